// WriteTxnMarkers to the brokers that lead the partitions of ending transactions. One request at a time
// for each broker: markers that come meanwhile share the next one.
//
// A marker waits for the replicas of its partition, and those beside it wait for its answer. So a leader
// answers soon for what is not committed, and such partitions have requests of their own from then on.

import type { Env } from '@weir/core'
import { type ErrorName, errorName, writeTxnMarkersApi } from '@weir/protocol'
import type { TransactionMarker } from '../../partition/transaction-marker.ts'
import type { BrokerCalls } from '../../peers/broker-calls.ts'

export interface PartitionMarker {
  readonly marker: TransactionMarker
  readonly topic: string
  readonly partitionIndex: number
}

interface Queued extends PartitionMarker {
  readonly resolve: (error: ErrorName) => void
}

interface BrokerQueue {
  queued: Queued[]
  isSending: boolean
}

/** The requests for one kind of partitions. */
interface Lane {
  /** With connections of its own: a broker answers one request after the other. */
  readonly calls: BrokerCalls
  readonly maxWaitMs: number
  readonly brokers: Map<number, BrokerQueue>
}

/** Partitions that one request names at most. */
const MAX_PER_REQUEST = 2000
/** The limit for all markers that wait beside one whose replicas are slow. */
const MAX_WAIT_MS = 500
/** The same among slow partitions. Each repetition leaves a marker in the log. */
const MAX_SLOW_WAIT_MS = 5_000

export class MarkerRequests {
  readonly #env: Env
  readonly #common: Lane
  readonly #slow: Lane
  /** Partitions whose last marker was not committed in time. */
  readonly #slowPartitions = new Set<string>()

  constructor(env: Env, calls: BrokerCalls, slowCalls: BrokerCalls) {
    this.#env = env
    this.#common = { calls, maxWaitMs: MAX_WAIT_MS, brokers: new Map() }
    this.#slow = { calls: slowCalls, maxWaitMs: MAX_SLOW_WAIT_MS, brokers: new Map() }
  }

  /** Resolves with what the partition's leader said, or NETWORK_EXCEPTION; 'NONE' when it is committed. */
  async write(brokerId: number, marker: PartitionMarker): Promise<ErrorName> {
    const partition = `${marker.partitionIndex}/${marker.topic}`
    const lane = this.#slowPartitions.has(partition) ? this.#slow : this.#common
    const error = await this.#write(lane, brokerId, marker)
    if (error === 'REQUEST_TIMED_OUT') this.#slowPartitions.add(partition)
    else this.#slowPartitions.delete(partition)
    return error
  }

  #write(lane: Lane, brokerId: number, marker: PartitionMarker): Promise<ErrorName> {
    const broker = lane.brokers.get(brokerId) ?? { queued: [], isSending: false }
    lane.brokers.set(brokerId, broker)
    return new Promise(resolve => {
      broker.queued.push({ ...marker, resolve })
      if (broker.isSending) return
      broker.isSending = true
      // What else comes in this turn goes along.
      this.#env.clock.soon(() =>
        this.#env.log.background(
          this.#sendAll(lane, brokerId, broker),
          'sending transaction markers',
        ),
      )
    })
  }

  async #sendAll(lane: Lane, brokerId: number, broker: BrokerQueue): Promise<void> {
    while (broker.queued.length > 0) {
      const batch = nextBatch(broker.queued)
      const taken = new Set(batch)
      broker.queued = broker.queued.filter(each => !taken.has(each))
      const errors = await this.#send(lane, brokerId, batch)
      for (const each of batch) each.resolve(errors.get(keyOf(each)) ?? 'NETWORK_EXCEPTION')
    }
    broker.isSending = false
  }

  async #send(
    { calls, maxWaitMs }: Lane,
    brokerId: number,
    batch: readonly Queued[],
  ): Promise<Map<string, ErrorName>> {
    const errors = new Map<string, ErrorName>()
    try {
      const request = { markers: markersOf(batch), maxWaitMs }
      const response = await calls.request(brokerId, writeTxnMarkersApi, request)
      for (const { producerId, topics } of response.markers) {
        for (const { name, partitions } of topics) {
          for (const { partitionIndex, errorCode } of partitions) {
            errors.set(`${producerId}/${partitionIndex}/${name}`, errorName(errorCode))
          }
        }
      }
    } catch (error) {
      this.#env.log.debug('no response from a broker to transaction markers', { brokerId, error })
    }
    return errors
  }
}

/**
 * The first markers of a queue, with only one of each producer: the response names nothing else. Another one
 * may be left from a transaction that a replaced coordinator has ended.
 */
function nextBatch(queued: readonly Queued[]): Queued[] {
  const markers = new Map<number, TransactionMarker>()
  const batch: Queued[] = []
  for (const each of queued) {
    if (batch.length === MAX_PER_REQUEST) break
    const { marker } = each
    const known = markers.get(marker.producerId) ?? marker
    if (known !== marker) continue
    markers.set(marker.producerId, marker)
    batch.push(each)
  }
  return batch
}

function keyOf({ marker, topic, partitionIndex }: PartitionMarker): string {
  return `${marker.producerId}/${partitionIndex}/${topic}`
}

function markersOf(batch: readonly PartitionMarker[]) {
  const byProducer = new Map<number, { marker: TransactionMarker; topics: Map<string, number[]> }>()
  for (const { marker, topic, partitionIndex } of batch) {
    const entry = byProducer.get(marker.producerId) ?? { marker, topics: new Map() }
    byProducer.set(marker.producerId, entry)
    const indexes = entry.topics.get(topic)
    if (indexes === undefined) entry.topics.set(topic, [partitionIndex])
    else indexes.push(partitionIndex)
  }
  return [...byProducer.values()].map(({ marker, topics }) => ({
    producerId: marker.producerId,
    producerEpoch: marker.producerEpoch,
    transactionResult: marker.isCommit,
    coordinatorEpoch: marker.coordinatorEpoch,
    transactionVersion: marker.transactionVersion,
    topics: [...topics].map(([name, partitionIndexes]) => ({ name, partitionIndexes })),
  }))
}
