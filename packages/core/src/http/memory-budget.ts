// The memory that all requests of an HTTP listener share. A request claims memory as its body arrives, so a slow
// sender holds only what it has sent.
//
// Invariants: small claims never wait. When the budget is used up, exactly one claim may exceed it, so that some
// request always finishes and frees memory. The total therefore stays below the budget plus one request.

/** @limit HTTP | Estimated memory of all requests in progress | bytes | Large requests are queued, and small ones are still served. */
export const HTTP_MEMORY_BYTES = 48 * 1024 * 1024
/** Claims up to this size are bounded by the number of parallel requests instead. */
const SMALL_CLAIM_BYTES = 320 * 1024
/** A byte of a body is in memory as received, as a string, as a record and in a batch. */
export const MEMORY_PER_BODY_BYTE = 4

/** The memory of one request. It is released when the response has been sent or the client has left. */
export interface MemoryClaim {
  /** Resolves when the bytes may be allocated. Calls must not overlap. */
  take(bytes: number): Promise<void>
  give(bytes: number): void
  /** Whether this claim is large while other requests wait for memory. */
  readonly isInTheWay: boolean
}

interface Account {
  bytes: number
  isClosed: boolean
}

interface Waiter {
  readonly account: Account
  readonly bytes: number
  readonly resolve: () => void
}

export class MemoryBudget {
  readonly #limitBytes: number
  #usedBytes = 0
  #overdrawn: Account | null = null
  #waiters: Waiter[] = []

  constructor(limitBytes: number = HTTP_MEMORY_BYTES) {
    this.#limitBytes = limitBytes
  }

  get usedBytes(): number {
    return this.#usedBytes
  }

  /** After `close` the claim holds nothing and never waits. */
  open(): MemoryClaim & { close(): void } {
    const account: Account = { bytes: 0, isClosed: false }
    const isInTheWay = () => this.#waiters.length > 0 && account.bytes > SMALL_CLAIM_BYTES
    return {
      take: bytes => this.#take(account, bytes),
      give: bytes => this.#give(account, bytes),
      close: () => {
        account.isClosed = true
        this.#give(account, account.bytes)
      },
      get isInTheWay() {
        return isInTheWay()
      },
    }
  }

  async #take(account: Account, bytes: number): Promise<void> {
    if (this.#grant(account, bytes, this.#waiters.length === 0)) return
    await new Promise<void>(resolve => this.#waiters.push({ account, bytes, resolve }))
  }

  #grant(account: Account, bytes: number, isFirst: boolean): boolean {
    if (account.isClosed) return true
    const isExempt = account.bytes + bytes <= SMALL_CLAIM_BYTES || this.#overdrawn === account
    if (!isExempt && !isFirst) return false
    if (!isExempt && this.#usedBytes + bytes > this.#limitBytes) {
      if (this.#overdrawn !== null) return false
      this.#overdrawn = account
    }
    account.bytes += bytes
    this.#usedBytes += bytes
    return true
  }

  #give(account: Account, bytes: number): void {
    const given = Math.min(bytes, account.bytes)
    account.bytes -= given
    this.#usedBytes -= given
    const isRepaid = this.#overdrawn === account && account.bytes <= SMALL_CLAIM_BYTES
    if (isRepaid || this.#usedBytes <= this.#limitBytes) this.#overdrawn = null
    if (this.#waiters.length === 0) return
    const left: Waiter[] = []
    for (const waiter of this.#waiters) {
      if (this.#grant(waiter.account, waiter.bytes, left.length === 0)) waiter.resolve()
      else left.push(waiter)
    }
    this.#waiters = left
  }
}
