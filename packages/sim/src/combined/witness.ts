// Notes each record of the partition in the history when the leader commits it, before retention or
// compaction can remove it. It reads inside the leader, so it does not depend on what consumers are served.

import type { Partition } from '@weir/broker/internals'
import {
  batchAttributes,
  batchLastOffset,
  batchPositions,
  batchProducerId,
  isControl,
  isTransactional,
  records,
} from '@weir/protocol'
import type { Stored } from './model.ts'
import { NAME_HEADER, type Stage, WORK } from './plan.ts'

const READ_BYTES = 1024 * 1024
const CONTROL_ABORT = 0

export function nameOf(record: {
  readonly headers: readonly { readonly key: string; readonly value: Buffer | null }[]
}): string {
  return record.headers.find(each => each.key === NAME_HEADER)?.value?.toString() ?? ''
}

export class Witness {
  /** Everything below this offset is in the history. */
  #readOffset = 0
  /** The offset after the last record or marker, which every consumer has to reach. */
  endOffset = 0
  readonly #stage: Stage
  readonly #watched = new WeakSet<Partition>()
  /** The records of open transactions, by producer id. */
  readonly #open = new Map<number, Stored[]>()

  constructor(stage: Stage) {
    this.#stage = stage
  }

  /** Finds the replicas of nodes that have started since the last call. */
  look(): void {
    for (const { node } of this.#stage.world.running) {
      const partition = node?.services.replicaManager.getPartition(WORK.topic, WORK.partition)
      if (partition === undefined || this.#watched.has(partition)) continue
      this.#watched.add(partition)
      const onHighWatermark = () => void this.#stage.start('witness', this.#read(partition))
      partition.watchers.addListener({ onHighWatermark, onAppendsLost() {} })
      onHighWatermark()
    }
  }

  async #read(partition: Partition): Promise<void> {
    while (partition.isLeader && this.#readOffset < partition.highWatermark) {
      const outcome = await partition.read({
        fetchOffset: this.#readOffset,
        maxBytes: READ_BYTES,
        minOneBatch: true,
        view: 'uncommitted',
      })
      if (outcome.kind === 'failed' || outcome.bytes === 0) return
      for (const chunk of outcome.chunks) {
        for (const at of batchPositions(chunk)) this.#note(chunk, at)
      }
      outcome.release()
    }
  }

  #note(chunk: Buffer, at: number): void {
    if (batchLastOffset(chunk, at) < this.#readOffset) return
    this.#readOffset = batchLastOffset(chunk, at) + 1
    const { history, nowMs } = this.#stage
    const attributes = batchAttributes(chunk, at)
    const producerId = batchProducerId(chunk, at)
    for (const record of records(chunk, at)) {
      this.endOffset = record.offset + 1
      const open = this.#open.get(producerId) ?? []
      if (isControl(attributes)) {
        const state = record.key?.readInt16BE(2) === CONTROL_ABORT ? 'aborted' : 'committed'
        for (const each of open) each.state = state
        this.#open.delete(producerId)
        continue
      }
      const { offset, timestamp } = record
      const sent = history.sent.find(each => each.name === nameOf(record))
      if (sent?.key !== String(record.key) || sent.isTombstone !== (record.value === null)) {
        throw new Error(`offset ${offset} has a record that no producer sent: '${nameOf(record)}'`)
      }
      // An aborted delivery of a scheduled record or of a redrive is repeated, and that is no copy.
      const isCopy = history.stored.some(
        each => each.sent === sent && (each.state !== 'aborted' || sent.transaction !== null),
      )
      const state = isTransactional(attributes) ? 'open' : 'committed'
      const stored: Stored = { offset, sent, timestamp, committedMs: nowMs, isCopy, state }
      history.stored.push(stored)
      if (state === 'open') this.#open.set(producerId, [...open, stored])
    }
  }
}
