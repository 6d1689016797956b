// Checks which records come next (docs/reference/queues.md): the records of a key in their order, tenants in turn, high
// priorities first, no more held than allowed, nothing of a paused tenant.

import type { SharePartition } from '@weir/broker/internals'
import type { WitnessParts } from './delivery-witness.ts'
import type { GroupRecord } from './group-record.ts'

/** After this time a record has been seen by those who choose. */
const SEEN_MS = 300
/** From the choice to the delivery: others may be chosen later, and come first. */
const READ_MS = 100
/** What was chosen before a tenant was paused may still arrive. */
const PAUSE_MS = 300
/** Deliveries by which the turns may differ: a choice may be given back. */
const TURN_SLACK = 3

interface Given {
  readonly record: GroupRecord
  readonly atMs: number
}

export interface RecordViews {
  readonly isHeld: (record: GroupRecord) => boolean
  readonly isGone: (record: GroupRecord) => boolean
}

export class ChoiceChecks {
  readonly #parts: WitnessParts
  readonly #views: RecordViews
  /** Records of each partition and key, in the order of the log. */
  readonly #byKey = new Map<string, GroupRecord[]>()
  /** Since the leader began. */
  readonly #given = new Map<SharePartition, { readonly sinceMs: number; readonly given: Given[] }>()
  /** Since when tenants are paused; '*' is everybody. */
  readonly #pausedMs = new Map<string, number>()
  #altered = Number.NEGATIVE_INFINITY

  constructor(parts: WitnessParts, views: RecordViews) {
    this.#parts = parts
    this.#views = views
  }

  add(record: GroupRecord): void {
    if (record.key === null || !this.#parts.options.isOrderedByKey) return
    const name = `${record.partition}/${record.key}`
    const known = this.#byKey.get(name)
    if (known === undefined) this.#byKey.set(name, [record])
    else known.push(record)
  }

  get hasPause(): boolean {
    return this.#pausedMs.size > 0
  }

  paused(tenants: readonly string[]): void {
    this.#altered = this.#parts.nowMs()
    this.#pausedMs.clear()
    for (const tenant of tenants) this.#pausedMs.set(tenant, this.#altered)
  }

  forget(): void {
    this.#given.clear()
  }

  /** One member was given these records at once. */
  given(share: SharePartition, records: readonly GroupRecord[]): void {
    const nowMs = this.#parts.nowMs()
    const known = this.#given.get(share) ?? { sinceMs: nowMs, given: [] }
    this.#given.set(share, known)
    for (const record of records) {
      this.#checkPause(record, nowMs)
      this.#checkKey(record)
      this.#checkTurn(record, known)
    }
    for (const record of records) known.given.push({ record, atMs: nowMs })
    this.#checkHeld(records)
  }

  #checkPause({ name, tenant }: GroupRecord, nowMs: number): void {
    const sinceMs = Math.min(
      this.#pausedMs.get('*') ?? nowMs,
      this.#parts.options.isFair ? (this.#pausedMs.get(tenant) ?? nowMs) : nowMs,
    )
    if (nowMs - sinceMs > PAUSE_MS) this.#parts.fail(`${name} comes while ${tenant} is paused`)
  }

  #checkKey(record: GroupRecord): void {
    if (record.key === null) return
    const others = this.#byKey.get(`${record.partition}/${record.key}`) ?? []
    for (const earlier of others) {
      if (earlier.offset >= record.offset) return
      if (earlier.fate !== 'open' || this.#views.isGone(earlier)) continue
      this.#parts.fail(`${record.name} comes before ${earlier.name}, both of ${record.key}`)
    }
  }

  /** Others were served while this record waited: not more often than turns and priorities allow. */
  #checkTurn(record: GroupRecord, { sinceMs, given }: { sinceMs: number; given: Given[] }): void {
    const { isFair, hasPriorities, isOrderedByKey, maxHeldPerTenant, ttlMs } = this.#parts.options
    const isFirst = record.hold?.deliveryCount === 1
    // A record that is found to be too old takes a turn, too.
    const mayExpire = Number.isFinite(ttlMs)
    const mayWait = isOrderedByKey || maxHeldPerTenant > 0 || this.#pausedMs.size > 0 || mayExpire
    if (!isFirst || mayWait || !(isFair || hasPriorities)) return
    const fromMs = Math.max(record.committedMs, sinceMs, this.#altered) + SEEN_MS
    const untilMs = this.#parts.nowMs() - READ_MS
    const counts = new Map<string, number>()
    let lowerCount = 0
    let count = 0
    for (let at = given.length - 1; at >= 0 && (given[at]?.atMs ?? 0) > fromMs; at--) {
      const { record: other, atMs } = given[at] as Given
      if (atMs > untilMs) continue
      count++
      if (other.priority < record.priority) lowerCount++
      counts.set(other.tenant, (counts.get(other.tenant) ?? 0) + 1)
    }
    if (hasPriorities) {
      if (lowerCount > count / 10 + TURN_SLACK) {
        this.#parts.fail(`${record.name} waits behind ${lowerCount} records of lower priority`)
      }
      return
    }
    const ownCount = counts.get(record.tenant) ?? 0
    for (const [tenant, otherCount] of counts) {
      if (otherCount <= ownCount + TURN_SLACK) continue
      this.#parts.fail(`${tenant} had ${otherCount} turns, ${record.tenant} ${ownCount}`)
    }
  }

  #checkHeld([first]: readonly GroupRecord[]): void {
    const { maxHeld, maxHeldPerTenant } = this.#parts.options
    const share = first?.hold?.share
    if (share === undefined || (maxHeld === Number.POSITIVE_INFINITY && maxHeldPerTenant === 0)) {
      return
    }
    const counts = new Map<string, number>()
    let count = 0
    const held = new Set((this.#given.get(share)?.given ?? []).map(each => each.record))
    for (const record of held) {
      // What is gone from the log is not counted after a change of the settings.
      const startOffset = this.#parts.orders[record.partition]?.deletedOffset ?? 0
      const isThere = !record.batch.isRemoved && record.offset >= startOffset
      const isCounted = record.fate === 'open' && isThere
      if (!isCounted || !this.#views.isHeld(record)) continue
      count++
      counts.set(record.tenant, (counts.get(record.tenant) ?? 0) + 1)
    }
    if (count > maxHeld) this.#parts.fail(`${count} records are held, ${maxHeld} may be`)
    for (const [tenant, tenantCount] of counts) {
      if (maxHeldPerTenant === 0 || tenantCount <= maxHeldPerTenant) continue
      this.#parts.fail(`${tenant} holds ${tenantCount} records, ${maxHeldPerTenant} may be`)
    }
  }
}
