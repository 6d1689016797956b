// Users of queues (docs/reference/queues.md) in the simulated cluster: a share group in order by key, records that come later,
// and records that are sent twice. What has to hold: no record of a key before an earlier one is settled, each
// scheduled record once and not early, each id once.

import {
  alterConfigs,
  type Cluster,
  type ConsumerRecord,
  createTopics,
  Fetcher,
  isPassing,
  listOffsets,
  OFFSET_LATEST,
  Producer,
  ShareConsumer,
  type ShareRecord,
} from '@weir/client'
import { errorMessage } from '@weir/core'
import { KafkaError } from '@weir/protocol'
import { clusterOf, isAboutBrokers, isOfDeposedLeader, persist } from './clients.ts'
import type { ClusterWorld } from './cluster-world.ts'

const GROUP = 'ordered'
const KEYS = 4
const PARTITIONS = 2
const MEMBERS = 2
const WORKERS = 3
const MAX_DELAY_MS = 3000
const RETRY_MS = 250
const PATIENCE = { ackTimeoutMs: 1500, deliveryTimeoutMs: 15_000 }
/** group.share.delivery.count.limit of the simulated brokers. */
const MAX_DELIVERIES = 10
/** Names of topics with their settings. */
const TOPICS = new Map([
  ['keyed', []],
  ['arrived', []],
  ['later', [['weir.schedule.to', 'arrived']]],
  ['unique', [['weir.dedup.by', 'key']]],
] as const)

export const QUEUE_MACHINES = ['queue-sender', 'queue-reader', 'queue-1', 'queue-2'] as const

/** A record of `keyed` that was acknowledged. */
interface Keyed {
  readonly partition: number
  readonly offset: number
}

export class QueueWork {
  readonly #world: ClusterWorld
  readonly #keyed = new Map<string, Keyed[]>()
  /** Records that a member has begun to settle, or that were given up. */
  readonly #settled = new Set<string>()
  readonly #dues = new Map<string, number>()
  readonly #arrived = new Map<string, number>()
  readonly #ids = new Set<string>()
  readonly #consumers: ShareConsumer[] = []
  #sendingCount = 0
  #isProducing = true
  #isOn = true

  constructor(world: ClusterWorld) {
    this.#world = world
    this.#begin().catch(error => world.fail(`queues: ${errorMessage(error)}`))
  }

  async #begin(): Promise<void> {
    const cluster = clusterOf(this.#world, 'queue-sender')
    for (const [name, configs] of TOPICS) {
      const settings = new Map<string, string>([['min.insync.replicas', '2'], ...configs])
      const topic = { name, partitionCount: PARTITIONS, replicationFactor: 3, configs: settings }
      await persist(this.#world, `topic ${name}`, async () => {
        const [outcome] = await createTopics(cluster, [topic])
        const error = outcome?.error ?? null
        if (error !== null && error.errorName !== 'TOPIC_ALREADY_EXISTS') throw error
      })
    }
    await persist(this.#world, 'settings of the queue', () =>
      alterConfigs(cluster, { type: 'group', name: GROUP }, [
        { name: 'weir.share.order', value: 'key' },
        { name: 'weir.share.retry.backoff.ms', value: '50' },
      ]),
    )
    const producer = new Producer(cluster, { lingerMs: 0, ...PATIENCE })
    for (let key = 0; key < KEYS; key++) this.#run(() => this.#sendKeyed(producer, `k${key}`))
    this.#run(() => this.#sendLater(producer))
    this.#run(() => this.#sendTwice(cluster))
    for (let member = 1; member <= MEMBERS; member++) this.#startMember(`queue-${member}`)
    this.#run(() => this.#read())
  }

  #run(task: () => Promise<void>): void {
    task().catch(error => {
      if (this.#isOn) this.#world.fail(`queues: ${errorMessage(error)}`)
    })
  }

  #sleep(ms: number): Promise<void> {
    return new Promise(resolve => this.#world.sim.after(ms, resolve))
  }

  /** Sends until `stopProducing`; a record whose fate is unknown has another name than the next. */
  async #sendAll(everyMs: number, send: (number: number) => Promise<void>): Promise<void> {
    for (let number = 0; this.#isProducing; number++) {
      this.#sendingCount++
      try {
        await send(number)
      } catch (error) {
        if (!isPassing(error) && !isAboutBrokers(error) && !(error instanceof KafkaError))
          throw error
        this.#world.note(`queues: ${errorMessage(error)}`)
      } finally {
        this.#sendingCount--
      }
      await this.#sleep(this.#world.random.fraction() * 2 * everyMs)
    }
  }

  async #sendKeyed(producer: Producer, key: string): Promise<void> {
    await this.#sendAll(150, async number => {
      const { partition, offset } = await producer.send({ topic: 'keyed', key, value: `${number}` })
      const known = this.#keyed.get(key) ?? []
      this.#keyed.set(key, [...known, { partition, offset }])
    })
  }

  async #sendLater(producer: Producer): Promise<void> {
    await this.#sendAll(60, async number => {
      const dueMs = this.#world.sim.env('queue-sender').clock.nowMs()
      const delayMs = this.#world.random.below(MAX_DELAY_MS)
      const id = `later-${number}`
      const headers = [{ key: 'weir-deliver-at', value: String(Math.round(dueMs + delayMs)) }]
      await producer.send({ topic: 'later', key: null, value: id, headers })
      this.#dues.set(id, Math.round(dueMs + delayMs))
    })
  }

  /** Without sequences, as many times as it takes, and once more. */
  async #sendTwice(cluster: Cluster): Promise<void> {
    const producer = new Producer(cluster, { isIdempotent: false, lingerMs: 0, ...PATIENCE })
    await this.#sendAll(100, async number => {
      const key = `id-${number}`
      await producer.send({ topic: 'unique', key, value: key })
      this.#ids.add(key)
      await producer.send({ topic: 'unique', key, value: key })
    })
  }

  #startMember(name: string): void {
    if (!this.#isOn) return
    const consumer = new ShareConsumer(clusterOf(this.#world, name), {
      groupId: GROUP,
      topics: ['keyed'],
      startAt: 'earliest',
      maxWaitMs: 400,
    })
    this.#consumers.push(consumer)
    let isReplaced = false
    const replace = (error: unknown) => {
      this.#world.note(`${name}: ${errorMessage(error)}`)
      if (isReplaced) return
      isReplaced = true
      consumer.stop()
      this.#world.sim.after(RETRY_MS, () => this.#startMember(name))
    }
    for (let worker = 0; worker < WORKERS; worker++) this.#work(name, consumer).catch(replace)
  }

  async #work(name: string, consumer: ShareConsumer): Promise<void> {
    while (this.#isOn) {
      const record = await consumer.next()
      if (record === null) return
      this.#checkOrder(name, record)
      await this.#sleep(this.#world.random.below(20))
      const isFailing = this.#isProducing && this.#world.random.below(10) === 0
      try {
        if (isFailing) await record.release()
        else {
          this.#settled.add(placeOf(record))
          await record.accept()
        }
      } catch (error) {
        this.#world.note(`${name}: ${errorMessage(error)}`)
      }
    }
  }

  #checkOrder(name: string, record: ShareRecord): void {
    const key = String(record.key)
    if (record.deliveryCount >= MAX_DELIVERIES) this.#settled.add(placeOf(record))
    for (const { partition, offset } of this.#keyed.get(key) ?? []) {
      if (partition !== record.partition || offset >= record.offset) continue
      const place = `${partition}/${offset}`
      if (this.#settled.has(place)) continue
      this.#world.fail(`${name} got ${key} at ${placeOf(record)} before ${place} was settled`)
    }
  }

  /** Follows what arrives. */
  async #read(): Promise<void> {
    const fetcher = new Fetcher(clusterOf(this.#world, 'queue-reader'), { maxWaitMs: 300 })
    const partitions = Array.from({ length: PARTITIONS }, (_, partition) => partition)
    fetcher.assign(partitions.map(partition => ({ topic: 'arrived', partition, offset: 0 })))
    while (this.#isOn) {
      const poll = () => fetcher.poll(300).catch(error => this.#nothingOf(error))
      const records = (await persist(this.#world, 'queue-reader', poll)) ?? []
      for (const { value, timestamp } of records) {
        const id = String(value)
        if (this.#arrived.has(id)) this.#world.fail(`${id} arrived twice`)
        this.#arrived.set(id, timestamp)
      }
    }
    fetcher.close()
  }

  async #nothingOf(error: unknown): Promise<readonly ConsumerRecord[]> {
    if (!isOfDeposedLeader(error)) throw error
    this.#world.note(`queue-reader: ${errorMessage(error)}`)
    await this.#sleep(RETRY_MS)
    return []
  }

  stopProducing(): void {
    this.#isProducing = false
  }

  /** What is not done yet; null if all is. */
  missing(): string | null {
    if (this.#sendingCount > 0) return `${this.#sendingCount} records are being sent`
    for (const [id, dueMs] of this.#dues) {
      const arrivedMs = this.#arrived.get(id)
      if (arrivedMs === undefined) return `${id} has not arrived`
      // By a clock that jumps the time may have come.
      const isEarly = arrivedMs < dueMs && !this.#world.options.faults.includes('clockJump')
      if (isEarly) this.#world.fail(`${id} arrived ${dueMs - arrivedMs} ms early`)
    }
    for (const [key, places] of this.#keyed) {
      const open = places.find(each => !this.#settled.has(`${each.partition}/${each.offset}`))
      if (open !== undefined) return `${key} at ${open.partition}/${open.offset} is not settled`
    }
    return null
  }

  stop(): void {
    this.#isOn = false
    for (const consumer of this.#consumers) consumer.stop()
  }

  /** Each id is in its topic once. */
  async audit(): Promise<void> {
    const cluster = clusterOf(this.#world, 'queue-reader')
    const partitions = Array.from({ length: PARTITIONS }, (_, partition) => ({
      topic: 'unique',
      partition,
    }))
    const queries = partitions.map(each => ({ ...each, timestamp: OFFSET_LATEST }))
    const ends = (await persist(this.#world, 'audit', () => listOffsets(cluster, queries))) ?? []
    const counts = new Map<string, number>()
    const fetcher = new Fetcher(cluster, { maxWaitMs: 100 })
    fetcher.assign(partitions.map(each => ({ ...each, offset: 0 })))
    const isBehind = () =>
      fetcher.positions().some(({ partition, offset }) => {
        return offset < (ends[partition]?.value?.offset ?? 0)
      })
    while (isBehind()) {
      for (const { key } of (await persist(this.#world, 'audit', () => fetcher.poll(300))) ?? []) {
        counts.set(String(key), (counts.get(String(key)) ?? 0) + 1)
      }
    }
    fetcher.close()
    for (const [id, count] of counts) {
      if (count > 1) this.#world.fail(`${id} was stored ${count} times`)
    }
    for (const id of this.#ids)
      if (!counts.has(id)) this.#world.fail(`${id} was acknowledged and is gone`)
  }
}

function placeOf({ partition, offset }: { readonly partition: number; readonly offset: number }) {
  return `${partition}/${offset}`
}
