// Limits the bytes of requests that a node holds for all its connections together: incomplete
// frames, and requests in progress. Above the limit, connections are not read until bytes are
// released. The last quarter is for clients that hold little, so that one that sends more than the
// node can take waits alone.
//
// Incomplete frames must not block each other forever. So if only they hold the memory, the
// connection that waited longest may continue; and a connection with an incomplete frame that sends
// nothing for a while is closed.

import { BufferPool } from '@weir/core'
import { FairQueue, type Waiter } from './fair-queue.ts'

/** The part of the memory that a single client may fill. */
const COMMON_PART = 0.75
/** A client that holds less than this part of the memory may use the rest, too. */
const LITTLE_PART = 1 / 16

export interface MemoryUser extends Waiter {
  /** The bytes of this connection alone. */
  readonly heldBytes: number
  /** The connection may read again. It calls `mayRead` as bytes arrive. */
  resumeReading(): void
}

export class RequestMemory {
  /** For frames, and the bodies of streamed requests. It keeps what they needed lately. */
  readonly pool: BufferPool
  readonly #limitBytes: number
  #heldBytes = 0
  /** The number of requests in progress, which will release their bytes without further reading. */
  #activeRequests = 0
  readonly #waiting = new FairQueue<MemoryUser>()
  /** Those that may use the last quarter, too, and wait only while everything is full. */
  readonly #waitingForRest = new FairQueue<MemoryUser>()
  #exempt: MemoryUser | null = null

  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes
    this.pool = new BufferPool(limitBytes)
  }

  get heldBytes(): number {
    return this.#heldBytes
  }

  /** Whether some connections have to wait. */
  get isShort(): boolean {
    return this.#heldBytes > this.#limitBytes * COMMON_PART
  }

  get #isFull(): boolean {
    return this.#heldBytes > this.#limitBytes
  }

  hold(user: MemoryUser, bytes: number): void {
    this.#heldBytes += bytes
    user.share.heldBytes += bytes
  }

  requestStarted(): void {
    this.#activeRequests++
  }

  requestEnded(): void {
    this.#activeRequests--
  }

  /** False means stop reading; `resumeReading` will be called. */
  mayRead(user: MemoryUser): boolean {
    if (!this.isShort || this.#exempt === user) return true
    const mayUseRest = this.#mayUseRest(user)
    if (mayUseRest && !this.#isFull) return true
    if (this.#activeRequests === 0 && this.#exempt === null) {
      this.#exempt = user
      return true
    }
    const queue = mayUseRest ? this.#waitingForRest : this.#waiting
    queue.add(user)
    return false
  }

  release(user: MemoryUser, bytes: number): void {
    this.#heldBytes -= bytes
    user.share.heldBytes -= bytes
    this.#wake()
  }

  /** The connection has no incomplete frame any more. */
  frameCompleted(user: MemoryUser): void {
    if (this.#exempt !== user) return
    this.#exempt = null
    this.#wake()
  }

  /** The connection was closed. */
  leave(user: MemoryUser): void {
    this.#waiting.delete(user)
    this.#waitingForRest.delete(user)
    if (this.#exempt === user) this.#exempt = null
    this.#wake()
  }

  /** A request that fills half of the memory alone has to be completed, or it would stay there. */
  #mayUseRest({ share, heldBytes }: MemoryUser): boolean {
    const limit = this.#limitBytes
    return share.heldBytes <= limit * LITTLE_PART || heldBytes > limit / 2
  }

  #wake(): void {
    this.#resume(this.#waitingForRest, () => !this.#isFull)
    this.#resume(this.#waiting, () => !this.isShort)
    if (!this.isShort || this.#activeRequests > 0 || this.#exempt !== null) return
    const first = this.#waitingForRest.next() ?? this.#waiting.next()
    if (first === undefined) return
    this.#exempt = first
    first.resumeReading()
  }

  /** Resumes those that wait now. Each may wait again at once. */
  #resume(queue: FairQueue<MemoryUser>, mayGoOn: () => boolean): void {
    for (let count = queue.size; count > 0 && mayGoOn(); count--) queue.next()?.resumeReading()
  }
}
