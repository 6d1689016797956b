// Sends records that share groups gave up to their dead letter topics, in order within each share
// partition.
//
// Difference from Kafka: a record is not lost if its topic is missing or refuses it. It stays set
// aside in the share state, is counted, and is sent as soon as the topic accepts it. To drop such
// records, remove the topic's name from the group's settings.

import { ClientError, isPassing } from '@weir/client'
import { type Env, errorMessage, LogThrottle } from '@weir/core'
import { KafkaError } from '@weir/protocol'
import type { DeadLetters } from '@weir/shares'
import type { SharePartition } from '../delivery/share-partition.ts'
import { deadLetterBatches } from './dead-letter-records.ts'
import type { DeadLetterTopic } from './dead-letter-topic.ts'

const FIRST_PAUSE_MS = 1_000
const MAX_PAUSE_MS = 30_000

interface Waiting {
  readonly letters: DeadLetters
  readonly onDone: (sent: DeadLetters) => void
}

export class DeadLetterSender {
  /** Records written to dead letter topics, and failed attempts. */
  sentCount = 0
  failedCount = 0
  readonly #env: Env
  readonly #topic: DeadLetterTopic
  readonly #throttle: LogThrottle
  readonly #queues = new Map<SharePartition, Waiting[]>()

  constructor(env: Env, topic: DeadLetterTopic) {
    this.#env = env
    this.#topic = topic
    this.#throttle = new LogThrottle(env.clock, env.log)
  }

  /**
   * Sends the records. `onDone` is called with those that are written, in one or several parts, or when the group has
   * no dead letter topic any more.
   */
  send(share: SharePartition, letters: DeadLetters, onDone: Waiting['onDone']): void {
    const queue = this.#queues.get(share)
    if (queue !== undefined) {
      queue.push({ letters, onDone })
      return
    }
    const fresh = [{ letters, onDone }]
    this.#queues.set(share, fresh)
    this.#env.log.background(this.#run(share, fresh), 'writing dead-letter records')
  }

  async #run(share: SharePartition, queue: Waiting[]): Promise<void> {
    let pauseMs = FIRST_PAUSE_MS
    try {
      for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
        if (share.isClosed) return
        const failure = await this.#sendAll(share, next, queue)
        if (failure === null) {
          pauseMs = FIRST_PAUSE_MS
          continue
        }
        this.failedCount++
        this.#throttle.warn('postponing dead-letter records: their topic does not accept them', {
          groupId: share.key.groupId,
          deadLetterTopic: share.rules.deadLetterTopic,
          topic: share.partition.topic,
          partitionIndex: share.partition.partitionIndex,
          setAside: share.deliveries?.setAsideCount ?? 0,
          reason: errorMessage(failure),
          retryMs: pauseMs,
        })
        await this.#env.clock.sleep(pauseMs)
        pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS)
      }
    } finally {
      this.#queues.delete(share)
    }
  }

  /** What cannot be sent goes to the end of the queue. Returns the reason, or null. */
  async #sendAll(
    share: SharePartition,
    { letters, onDone }: Waiting,
    queue: Waiting[],
  ): Promise<Error | null> {
    let failure: Error | null = null
    let { firstOffset } = letters
    const putBack = (endOffset: number, error: unknown): void => {
      if (!(error instanceof KafkaError || error instanceof ClientError)) throw error
      queue.push({ letters: { ...letters, firstOffset, endOffset }, onDone })
      failure ??= error
    }
    try {
      const name = share.rules.deadLetterTopic
      if (name === '') {
        onDone(letters)
        return null
      }
      const { partitionCount, batches } = await this.#batchesOf(share, letters)
      for (const { batch, endOffset } of batches) {
        try {
          await this.#topic.append(name, share.partition.partitionIndex % partitionCount, batch)
          this.sentCount += endOffset - firstOffset
          onDone({ ...letters, firstOffset, endOffset })
        } catch (error) {
          if (isPassing(error)) throw error
          // The topic may accept the others.
          putBack(endOffset, error)
        }
        firstOffset = endOffset
      }
    } catch (error) {
      putBack(letters.endOffset, error)
    }
    return failure
  }

  async #batchesOf({ key, partition, rules }: SharePartition, letters: DeadLetters) {
    const { partitionCount, maxBytes } = await this.#topic.open(rules.deadLetterTopic)
    const batches = await deadLetterBatches({ groupId: key.groupId, partition }, letters, {
      copies: rules.copiesDeadLetters,
      copiesHeaders: rules.copiesHeaders,
      maxBytes,
      maxDeliveryCount: rules.maxDeliveryCount,
      nowMs: this.#env.clock.nowMs(),
    })
    return { partitionCount, batches }
  }
}
