// Share groups with Weir's settings of queues at work: order by key with slow handlers, or a tenant with a backlog
// beside others.

import type { Address } from '@weir/client'
import { alterConfigs, Cluster, Producer, ShareConsumer, type ShareRecord } from '@weir/client'
import { type Env, errorMessage } from '@weir/core'
import { BenchError } from './bench-error.ts'
import type { Meter } from './meter.ts'
import type { Load } from './scenario-loads.ts'

export interface QueueShape {
  readonly groupSettings: Readonly<Record<string, string>>
  readonly members: number
  /** How long a member works on a record; it works on one at a time. */
  readonly handlerMs: number
  /** Records that a member locks in advance. */
  readonly prefetch: number
  /** The latency is that of records of other keys, one sent every so many ms; null: that of handlers. */
  readonly othersEveryMs: number | null
}

export interface QueueLoadOptions {
  readonly bootstrap: Address
  readonly topic: string
  readonly recordBytes: number
  readonly shape: QueueShape
}

const OTHER_KEYS = 100_000
const FIRST_RECORD_TIMEOUT_MS = 120_000

export class QueueLoad implements Load {
  readonly #env: Env
  readonly #meter: Meter
  readonly #options: QueueLoadOptions
  readonly #clusters: Cluster[] = []
  readonly #members: ShareConsumer[] = []
  /** When each of the other records was sent. */
  readonly #sentMs = new Map<string, number>()
  /** The last offset of each key and partition that a member has begun with; below 0 when it was done. */
  readonly #begun = new Map<string, number>()
  /** Whether a record was handled whose latency counts. */
  #isMeasuring = false
  #isRunning = true

  constructor(env: Env, meter: Meter, options: QueueLoadOptions) {
    this.#env = env
    this.#meter = meter
    this.#options = options
  }

  /** As processes of their own: requests of one connection wait for each other. */
  #newCluster(): Cluster {
    const { bootstrap, topic } = this.#options
    const cluster = new Cluster(this.#env, { bootstrap: [bootstrap], clientId: topic })
    this.#clusters.push(cluster)
    return cluster
  }

  /** Resolves when the group has found its way through the backlog. */
  async start(): Promise<void> {
    const { topic, shape } = this.#options
    const { clock } = this.#env
    const changes = Object.entries(shape.groupSettings).map(([name, value]) => ({ name, value }))
    await alterConfigs(this.#newCluster(), { type: 'group', name: topic }, changes)
    for (let member = 0; member < shape.members; member++) this.#join()
    if (shape.othersEveryMs !== null) this.#watch(this.#sendOthers(shape.othersEveryMs))
    const deadlineMs = clock.monotonicMs() + FIRST_RECORD_TIMEOUT_MS
    while (!this.#isMeasuring && this.#meter.error === null) {
      if (clock.monotonicMs() > deadlineMs) throw new BenchError('the queue gave no record')
      await clock.sleep(20)
    }
  }

  #join(): void {
    const { topic, shape } = this.#options
    const member = new ShareConsumer(this.#newCluster(), {
      groupId: topic,
      topics: [topic],
      startAt: 'earliest',
      prefetch: shape.prefetch,
    })
    this.#members.push(member)
    this.#watch(this.#work(member))
  }

  async #work(member: ShareConsumer): Promise<void> {
    const { clock } = this.#env
    const { recordBytes, shape } = this.#options
    while (this.#isRunning) {
      const record = await member.next()
      if (record === null) return
      const startedMs = clock.monotonicMs()
      const isOrdered = shape.groupSettings['weir.share.order'] === 'key'
      if (isOrdered) this.#begin(record)
      if (shape.handlerMs > 0) await clock.sleep(shape.handlerMs)
      if (isOrdered) this.#begun.set(laneOf(record), -1 - record.offset)
      await record.accept()
      this.#meter.requests++
      this.#meter.bytes += recordBytes
      const sentMs = this.#sentMs.get(String(record.key))
      const waitedMs = sentMs === undefined ? null : startedMs - sentMs
      const latencyMs = shape.othersEveryMs === null ? clock.monotonicMs() - startedMs : waitedMs
      if (latencyMs === null) continue
      this.#isMeasuring = true
      this.#meter.latency.record(latencyMs)
    }
  }

  /** Nobody else may work on the key, and none of its later records may be done. */
  #begin(record: ShareRecord): void {
    const lane = laneOf(record)
    const last = this.#begun.get(lane) ?? -1
    if (last >= 0 || record.offset < -1 - last) {
      this.#meter.error ??= `offset ${record.offset} of ${lane} came out of order`
    }
    this.#begun.set(lane, record.offset)
  }

  async #sendOthers(everyMs: number): Promise<void> {
    const { topic, recordBytes } = this.#options
    const producer = new Producer(this.#newCluster(), { lingerMs: 0 })
    const value = this.#env.random.bytes(recordBytes)
    for (let index = 0; this.#isRunning; index = (index + 1) % OTHER_KEYS) {
      const key = `other-${index}`
      this.#sentMs.set(key, this.#env.clock.monotonicMs())
      await producer.send({ topic, key, value })
      await this.#env.clock.sleep(everyMs)
    }
  }

  #watch(running: Promise<void>): void {
    running.catch(error => {
      if (this.#isRunning) this.#meter.error ??= `the queue failed: ${errorMessage(error)}`
    })
  }

  async stop(): Promise<void> {
    this.#isRunning = false
    await Promise.all(this.#members.map(member => member.close()))
  }

  close(): void {
    for (const cluster of this.#clusters) cluster.close()
  }
}

function laneOf({ partition, key }: ShareRecord): string {
  return `${partition}:${key}`
}
