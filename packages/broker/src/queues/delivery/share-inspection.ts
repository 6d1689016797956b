// Looks into the records of a share partition for administrators: which come next, whose they are, and which
// belong to a tenant or have a key.

import { type ErrorName, KafkaError, records } from '@weir/protocol'
import { type ChoiceRules, hashOf, type PartitionDeliveries } from '@weir/shares'
import type { Partition } from '../../partition/partition.ts'
import type { ReadView } from '../../partition/partition-types.ts'
import { spansOf } from './log-spans.ts'

const READ_BYTES = 256 * 1024
const NO_TIMESTAMP = -1

export interface PurgeFilter {
  readonly tenant: string | null
  readonly key: string | null
}

export interface TenantCount {
  readonly tenant: string
  readonly waiting: number
  readonly held: number
  readonly resting: number
}

interface Seen {
  readonly offset: number
  readonly timestamp: number
  readonly key: Buffer | null
  readonly tenant: Buffer | null
}

/** The deliverable records of [fromOffset, endOffset). Rejects with KafkaError. */
async function* seenRecords(
  partition: Partition,
  range: { readonly fromOffset: number; readonly endOffset: number; readonly view: ReadView },
  rules: ChoiceRules | null,
): AsyncGenerator<Seen> {
  let fetchOffset = Math.max(range.fromOffset, partition.log.logStartOffset)
  while (fetchOffset < range.endOffset) {
    const asked = { fetchOffset, maxBytes: READ_BYTES, minOneBatch: true, view: range.view }
    const outcome = await partition.read(asked)
    if (outcome.kind === 'failed') throw new KafkaError(outcome.error, outcome.message)
    if (outcome.bytes === 0) return
    try {
      for (const span of spansOf(outcome)) {
        fetchOffset = span.lastOffset + 1
        if (!span.isDeliverable) continue
        for (const record of records(span.chunk, span.position)) {
          if (record.offset < range.fromOffset) continue
          if (record.offset >= range.endOffset) return
          const { offset, timestamp, key } = record
          yield { offset, timestamp, key, tenant: tenantOf(record, rules) }
        }
      }
    } finally {
      outcome.release()
    }
  }
}

function tenantOf(
  record: {
    readonly key: Buffer | null
    readonly headers: readonly { readonly key: string; readonly value: Buffer | null }[]
  },
  rules: ChoiceRules | null,
): Buffer | null {
  if (rules === null || rules.tenant.kind === 'none') return null
  if (rules.tenant.kind === 'key') return record.key
  const { name } = rules.tenant
  return record.headers.find(header => header.key === name)?.value ?? null
}

export class ShareInspection {
  readonly #partition: Partition
  readonly #deliveries: PartitionDeliveries
  readonly #view: ReadView

  constructor(partition: Partition, deliveries: PartitionDeliveries, view: ReadView) {
    this.#partition = partition
    this.#deliveries = deliveries
    this.#view = view
  }

  get #endOffset(): number {
    return this.#partition.endOffsetOf(this.#view)
  }

  #seen(fromOffset: number, endOffset = this.#endOffset): AsyncGenerator<Seen> {
    const rules = this.#deliveries.choice?.rules ?? null
    return seenRecords(this.#partition, { fromOffset, endOffset, view: this.#view }, rules)
  }

  /** Of the first record that waits; -1 if it has none, or nothing waits. */
  async oldestTimestamp(): Promise<number> {
    const fromOffset = this.#deliveries.firstWaitingOffset
    for await (const { timestamp } of this.#seen(fromOffset)) return timestamp
    return NO_TIMESTAMP
  }

  /** The tenants with most records, or only the named one. */
  async tenants(maxCount: number, name: string | null): Promise<TenantCount[]> {
    const { choice } = this.#deliveries
    if (choice === null || choice.rules.tenant.kind === 'none') {
      throw invalid('the group has no tenants, because weir.share.fair.by is not set')
    }
    const wanted = name === null ? null : hashOf(Buffer.from(name))
    const counts = [...choice.tenants()]
      .filter(each => wanted === null || each.tenant === wanted)
      .sort((a, b) => b.waiting + b.held + b.resting - (a.waiting + a.held + a.resting))
    const named: TenantCount[] = []
    for (const { sampleOffset, waiting, held, resting } of counts.slice(0, maxCount)) {
      let tenant = ''
      for await (const seen of this.#seen(sampleOffset, sampleOffset + 1)) {
        tenant = seen.tenant?.toString('utf8') ?? ''
      }
      named.push({ tenant, waiting, held, resting })
    }
    return named
  }

  /** The offsets of records that the filter names, with those that members hold. */
  async matching({ tenant, key }: PurgeFilter): Promise<number[]> {
    const { choice } = this.#deliveries
    if (tenant !== null && (choice?.rules.tenant.kind ?? 'none') === 'none') {
      throw invalid('the group has no tenants, because weir.share.fair.by is not set')
    }
    const offsets: number[] = []
    for await (const seen of this.#seen(this.#deliveries.firstOpenOffset)) {
      const isTenant = tenant === null || seen.tenant?.toString('utf8') === tenant
      const isKey = key === null || seen.key?.toString('utf8') === key
      if (isTenant && isKey) offsets.push(seen.offset)
    }
    return offsets
  }
}

function invalid(message: string): KafkaError {
  const error: ErrorName = 'INVALID_CONFIG'
  return new KafkaError(error, message)
}
