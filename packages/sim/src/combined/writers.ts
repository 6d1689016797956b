// The producers of the combined simulation. Each notes what it sends in the history.

import { Producer, TransactionalProducer } from '@weir/client'
import { errorMessage } from '@weir/core'
import { clusterOf } from '../cluster/clients.ts'
import type { Sent, Transaction } from './model.ts'
import { NAME_HEADER, SCHEDULED_TOPIC, type Stage, WORK } from './plan.ts'

/** A key is in use for a while and then never again, so that some keys end with a tombstone. */
const RECORDS_PER_KEY = 5
const KEYS_IN_USE = 3
const TENANTS = 2

function newRecord(stage: Stage, transaction: Transaction | null, delayMs: number | null): Sent {
  const { random, history } = stage
  const { rules, sent } = history
  const newest = Math.floor(sent.length / RECORDS_PER_KEY)
  // An old id now and then tests the window after its record is gone.
  const draw = () =>
    random.chance(0.1) ? random.below(newest + 1) : newest + random.below(KEYS_IN_USE)
  const name = `r${sent.length}`
  const key = delayMs === null ? `k${draw()}` : name
  const record: Sent = {
    name,
    key,
    id: rules.dedup?.by === 'header' && delayMs === null ? `i${draw()}` : key,
    tenant: `t${random.below(TENANTS)}`,
    isTombstone: rules.deleteRetentionMs !== null && delayMs === null && random.chance(0.3),
    ttlMs: rules.ttlMs !== null && random.chance(0.2) ? 1 + random.below(rules.ttlMs) : null,
    dueMs: delayMs === null ? null : Math.floor(stage.nowMs) + delayMs,
    transaction,
    sentMs: stage.nowMs,
    ackedMs: null,
    ackedOffset: null,
  }
  sent.push(record)
  return record
}

function contentOf({ name, key, id, tenant, isTombstone, ttlMs, dueMs, sentMs }: Sent) {
  const headers = [
    { key: NAME_HEADER, value: name },
    { key: 'id', value: id },
    { key: 'tenant', value: tenant },
  ]
  if (ttlMs !== null) headers.push({ key: 'weir-ttl-ms', value: String(ttlMs) })
  if (dueMs !== null) headers.push({ key: 'weir-deliver-at', value: String(dueMs) })
  return { key, value: isTombstone ? null : name, headers, timestamp: Math.floor(sentMs) }
}

/** An idempotent producer that retries until it succeeds, so the fate of each record is known. */
export class PlainWriter {
  readonly #stage: Stage
  readonly #producer: Producer

  constructor(stage: Stage) {
    this.#stage = stage
    this.#producer = new Producer(clusterOf(stage.world, 'writer'), { lingerMs: 1 })
  }

  async writeBatch(): Promise<void> {
    const stage = this.#stage
    const count = 1 + stage.random.below(3)
    const batch = Array.from({ length: count }, () => newRecord(stage, null, null))
    await Promise.all(
      batch.map(async record => {
        const { offset } = await this.#producer.send({ ...WORK, ...contentOf(record) })
        record.ackedMs = stage.nowMs
        record.ackedOffset = offset
      }),
    )
  }

  async run(): Promise<void> {
    while (this.#stage.isBusy) {
      await this.writeBatch()
      await this.#stage.sleep(this.#stage.random.below(500))
    }
  }
}

export async function writeScheduled(stage: Stage): Promise<void> {
  const producer = new Producer(clusterOf(stage.world, 'scheduler'), { lingerMs: 0 })
  while (stage.isBusy) {
    const record = newRecord(stage, null, stage.random.below(1200))
    await producer.send({ topic: SCHEDULED_TOPIC, ...contentOf(record) })
    record.ackedMs = stage.nowMs
    await stage.sleep(stage.random.below(1500))
  }
}

/** Keeps a transaction open most of the time, so that faults meet one. */
export async function writeTransactions(stage: Stage): Promise<void> {
  const { random, world } = stage
  const cluster = clusterOf(world, 'transactor')
  const transactionVersion = random.chance(0.5) ? 1 : 2
  const options = { transactionalId: 'transactor', transactionVersion } as const
  let producer: TransactionalProducer | null = null
  while (stage.isBusy || producer === null) {
    try {
      if (producer === null) {
        // This also ends the transaction that a failed producer has left open.
        producer = new TransactionalProducer(cluster, options)
        await producer.init()
        continue
      }
      const transaction: Transaction = { outcome: 'aborted' }
      const batch = Array.from({ length: 1 + random.below(2) }, () =>
        newRecord(stage, transaction, null),
      )
      const [baseOffset = -1] = await producer.send([{ ...WORK, records: batch.map(contentOf) }])
      for (const [index, record] of batch.entries()) record.ackedOffset = baseOffset + index
      await stage.sleep(random.below(900))
      if (random.chance(0.5)) await producer.abort()
      else {
        transaction.outcome = 'unknown'
        await producer.commit()
        transaction.outcome = 'committed'
      }
    } catch (error) {
      world.note(`transactor: ${errorMessage(error)}`)
      producer = null
      await stage.sleep(100)
    }
  }
}
