// Client quotas: counts what clients use, and returns how long each has to pause. packages/security
// decides which quota applies to a client, and the connection makes the pause.
//
// Without any quota in the cluster a call costs one comparison.

import type { Clock } from '@weir/core'
import { hash, type QuotaKey, type QuotaScope, type QuotaTable, RateBudget } from '@weir/security'

/** Every RequestContext is one. */
export interface QuotaClient {
  readonly principal: { readonly type: string; readonly name: string }
  readonly clientId: string | null
  readonly connection: object
}

/** A quota that counts for a client, with the budget that it shares with others of its scope. */
interface Limit {
  readonly ratePerSecond: number
  readonly budget: RateBudget
}

interface KnownClient {
  readonly clientId: string | null
  readonly principal: QuotaClient['principal']
  /** The version of the quota table that `limits` is based on. */
  readonly version: number
  readonly limits: Map<QuotaKey, Limit | null>
}

const MAX_BUDGETS = 10_000
/** A request that took long must not cost its client more than this at a time. */
const MAX_REQUEST_TIME_PAUSE_MS = 1_000
/** Milliseconds of the event loop per second and percent. */
const LOOP_MS_PER_PERCENT = 10
/** A response has at most this part of the bytes of a second. */
const RESPONSE_SHARE = 0.2

export class ClientQuotas {
  readonly #clock: Clock
  readonly #table: QuotaTable
  readonly #clients = new WeakMap<object, KnownClient>()
  readonly #budgets = new Map<string, { readonly budget: RateBudget; ratePerSecond: number }>()

  constructor(clock: Clock, table: QuotaTable) {
    this.#clock = clock
    this.#table = table
  }

  /** Whether the cluster has no quotas, so that nothing is counted. */
  get isOff(): boolean {
    return this.#table.isEmpty
  }

  /** Another one after each change of a quota. */
  get version(): number {
    return this.#table.version
  }

  /** Counts bytes or mutations; the pause in milliseconds that follows, 0 for none. */
  use(client: QuotaClient, key: QuotaKey, units: number): number {
    const limit = this.#limitOf(client, key)
    if (limit === null) return 0
    return limit.budget.use(units, limit.ratePerSecond, this.#clock.monotonicMs())
  }

  /** Counts milliseconds of the event loop. */
  useRequestTime(client: QuotaClient, loopMs: number): number {
    return Math.min(MAX_REQUEST_TIME_PAUSE_MS, this.use(client, 'request_percentage', loopMs))
  }

  /** The pause that is due before anything more may be used; nothing is counted. */
  pauseMs(client: QuotaClient, key: QuotaKey): number {
    const limit = this.#limitOf(client, key)
    return limit?.budget.pauseMs(limit.ratePerSecond, this.#clock.monotonicMs()) ?? 0
  }

  /** Per second; Infinity for a client without such a quota. */
  rateOf(client: QuotaClient, key: QuotaKey): number {
    return this.#limitOf(client, key)?.ratePerSecond ?? Number.POSITIVE_INFINITY
  }

  /** The most bytes of records for one response, so that a consumer gets small ones with short pauses. */
  responseLimitOf(client: QuotaClient): number {
    return Math.max(1, Math.floor(this.rateOf(client, 'consumer_byte_rate') * RESPONSE_SHARE))
  }

  /** Counts a new connection from an address; the pause before it may be served. */
  useConnection(address: string): number {
    const ratePerSecond = this.#table.connectionRateOf(address)
    if (ratePerSecond === null) return 0
    const budget = this.#budget(JSON.stringify(['ip', address]), ratePerSecond)
    return budget.use(1, ratePerSecond, this.#clock.monotonicMs())
  }

  #limitOf(client: QuotaClient, key: QuotaKey): Limit | null {
    if (this.#table.isEmpty) return null
    const { connection, clientId, principal } = client
    let known = this.#clients.get(connection)
    if (
      known === undefined ||
      known.version !== this.#table.version ||
      known.clientId !== clientId ||
      known.principal !== principal
    ) {
      known = { clientId, principal, version: this.#table.version, limits: new Map() }
      this.#clients.set(connection, known)
    }
    let limit = known.limits.get(key)
    if (limit === undefined) {
      limit = this.#findLimit(principal.name, clientId ?? '', key)
      known.limits.set(key, limit)
    }
    return limit
  }

  #findLimit(user: string, clientId: string, key: QuotaKey): Limit | null {
    const found = this.#table.limitOf(key, user, clientId)
    if (found === null) return null
    const rate = found.value * (key === 'request_percentage' ? LOOP_MS_PER_PERCENT : 1)
    const budget = this.#budget(shortKey(budgetKey(key, found.scope, user, clientId)), rate)
    return { ratePerSecond: rate, budget }
  }

  #budget(key: string, ratePerSecond: number): RateBudget {
    const known = this.#budgets.get(key)
    if (known !== undefined) {
      known.ratePerSecond = ratePerSecond
      return known.budget
    }
    if (this.#budgets.size >= MAX_BUDGETS) this.#forgetBalanced()
    const budget = new RateBudget()
    this.#budgets.set(key, { budget, ratePerSecond })
    return budget
  }

  /** A budget that owes nothing is like a new one; if all owe something the oldest half goes. */
  #forgetBalanced(): void {
    const nowMs = this.#clock.monotonicMs()
    for (const [key, { budget, ratePerSecond }] of this.#budgets) {
      if (budget.isFull(ratePerSecond, nowMs)) this.#budgets.delete(key)
    }
    if (this.#budgets.size < MAX_BUDGETS) return
    let count = MAX_BUDGETS / 2
    for (const key of this.#budgets.keys()) {
      if (count-- === 0) return
      this.#budgets.delete(key)
    }
  }
}

/** Everybody with the same key shares a budget. */
function budgetKey(key: QuotaKey, scope: QuotaScope, user: string, clientId: string): string {
  switch (scope) {
    case 'pair':
      return JSON.stringify([key, scope, user, clientId])
    case 'user':
      return JSON.stringify([key, scope, user])
    default:
      return JSON.stringify([key, scope, clientId])
  }
}

const MAX_KEY_CHARS = 200

/** A client id may have 32 KB, so a long key is kept as its SHA-256. */
function shortKey(key: string): string {
  return key.length <= MAX_KEY_CHARS ? key : hash('sha256', Buffer.from(key)).toString('base64')
}
