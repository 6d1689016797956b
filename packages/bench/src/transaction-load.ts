// A transactional producer at work: each transaction writes records to two partitions and commits offsets of a
// group with them, as a job does that reads, computes and writes exactly once.

import type { Address } from '@weir/client'
import { Cluster, type TransactionalBatch, TransactionalProducer } from '@weir/client'
import { type Env, errorMessage } from '@weir/core'
import type { Meter } from './meter.ts'
import type { Load } from './scenario-loads.ts'

export interface TransactionLoadOptions {
  readonly bootstrap: Address
  /** The transactional id, and the group whose offsets are committed. */
  readonly name: string
  readonly topic: string
  readonly partitions: readonly [number, number]
  /** In each transaction, half of them in each partition. */
  readonly recordCount: number
  readonly recordBytes: number
}

export class TransactionLoad implements Load {
  readonly #env: Env
  readonly #meter: Meter
  readonly #options: TransactionLoadOptions
  readonly #cluster: Cluster
  readonly #producer: TransactionalProducer
  #isRunning = false
  #running: Promise<void> = Promise.resolve()

  constructor(env: Env, meter: Meter, options: TransactionLoadOptions) {
    this.#env = env
    this.#meter = meter
    this.#options = options
    const { bootstrap, name } = options
    this.#cluster = new Cluster(env, { bootstrap: [bootstrap], clientId: name })
    this.#producer = new TransactionalProducer(this.#cluster, { transactionalId: name })
  }

  async start(): Promise<void> {
    await this.#producer.init()
    this.#isRunning = true
    this.#running = this.#run()
  }

  async stop(): Promise<void> {
    this.#isRunning = false
    await this.#running
  }

  close(): void {
    this.#cluster.close()
  }

  async #run(): Promise<void> {
    const { name, topic, partitions, recordCount, recordBytes } = this.#options
    const value = this.#env.random.bytes(recordBytes)
    try {
      for (let offset = 0; this.#isRunning; offset++) {
        const startedMs = this.#env.clock.monotonicMs()
        const record = { key: null, value, timestamp: this.#env.clock.nowMs() }
        const records = new Array<typeof record>(recordCount / 2).fill(record)
        const batches: TransactionalBatch[] = partitions.map(partition => ({
          topic,
          partition,
          records,
        }))
        await this.#producer.send(batches)
        await this.#producer.sendOffsets(name, [{ topic, partition: partitions[0], offset }])
        await this.#producer.commit()
        this.#meter.requests++
        this.#meter.bytes += recordCount * recordBytes
        this.#meter.latency.record(this.#env.clock.monotonicMs() - startedMs)
      }
    } catch (error) {
      this.#meter.error ??= `a transaction failed: ${errorMessage(error)}`
    }
  }
}
