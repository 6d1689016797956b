// The connections that send and receive during a scenario, on one topic.

import type { Address } from '@weir/client'
import type { Env } from '@weir/core'
import type { TopicShape } from './admin.ts'
import { BenchError } from './bench-error.ts'
import { eventText } from './event-text.ts'
import { FetchLoad } from './fetch-load.ts'
import { Meter } from './meter.ts'
import { ProduceLoad } from './produce-load.ts'
import { QueueLoad } from './queue-load.ts'
import { produceRequest } from './requests.ts'
import type { Scenario } from './scenarios.ts'
import { ShareLoad, startAtFirstRecord } from './share-load.ts'
import { TransactionLoad } from './transaction-load.ts'

/** Usually one connection. */
export interface Load {
  /** False while a producer waits for its first success. */
  readonly isServed?: boolean
  start(): void | Promise<void>
  stop(): void | Promise<void>
  close(): void
}

const CONNECT_TIMEOUT_MS = 5_000
const DRAIN_TIMEOUT_MS = 30_000
const CONTENT_BYTES = 1 << 20
const FETCH_BYTES = 1 << 20
/** Longer than any run. */
const LATER_MS = 365 * 24 * 3_600_000

export class ScenarioLoads {
  readonly #env: Env
  readonly #scenario: Scenario
  readonly #topic: TopicShape
  readonly #leaders: readonly Address[]
  readonly #meter: Meter
  readonly #content: Buffer

  /** `leaders` has the address for each partition of the topic. */
  constructor(
    env: Env,
    scenario: Scenario,
    place: { readonly topic: TopicShape; readonly leaders: readonly Address[] },
    meter: Meter,
  ) {
    this.#env = env
    this.#scenario = scenario
    this.#topic = place.topic
    this.#leaders = place.leaders
    this.#meter = meter
    this.#content =
      scenario.codec === 'none' ? env.random.bytes(CONTENT_BYTES) : eventText(env, CONTENT_BYTES)
  }

  /** Each record begins with this id, as serializers write it. */
  nameSchema(id: number): void {
    const { recordCount, recordBytes } = this.#scenario
    for (let index = 0; index < recordCount; index++) {
      this.#content[index * recordBytes] = 0
      this.#content.writeInt32BE(id, index * recordBytes + 1)
    }
  }

  #connect(partition: number) {
    const address = this.#leaders[partition]
    if (address === undefined) throw new BenchError(`partition ${partition} has no leader`)
    return this.#env.net.connect({ ...address, timeoutMs: CONNECT_TIMEOUT_MS })
  }

  #request(partitions: number[], recordCount: number, recordBytes: number, firstKey = 0): Buffer {
    const { acks, codec, keys, isLater } = this.#scenario
    const nowMs = this.#env.clock.nowMs()
    const topic = this.#topic.name
    const dueMs = String(Math.round(nowMs + LATER_MS))
    const headers = isLater ? [{ key: 'weir-deliver-at', value: dueMs }] : []
    const size = { recordCount, recordBytes }
    const template = { topic, partitions, acks, ...size, nowMs, codec, keys, firstKey, headers }
    return produceRequest(template, this.#content)
  }

  async produce(): Promise<Load[]> {
    const { connections, inFlight, recordCount, recordBytes, requestsPerSecond } = this.#scenario
    const { partitionsPerRequest } = this.#scenario
    const shares = this.#sharesOfConnections()
    const loads: Load[] = []
    for (let i = 0; i < connections; i++) {
      const own = shares[i] ?? []
      const size = Math.min(partitionsPerRequest, own.length)
      // The last request is filled up from the start, so that all have the same payload.
      const requests = Array.from({ length: Math.ceil(own.length / size) }, (_, index) => {
        const partitions = [...own, ...own].slice(index * size, (index + 1) * size)
        return this.#request(partitions, recordCount, recordBytes)
      })
      loads.push(
        new ProduceLoad(this.#env, await this.#connect(own[0] ?? 0), this.#meter, {
          requests,
          payloadBytes: size * recordCount * recordBytes,
          maxInFlight: inFlight,
          requestsPerSecond: requestsPerSecond === null ? null : requestsPerSecond / connections,
        }),
      )
    }
    return loads
  }

  /** The partitions of each connection. The connections to a broker share those that it leads. */
  #sharesOfConnections(): number[][] {
    const { partitions } = this.#topic
    const leaders = this.#leaders.map(({ host, port }) => `${host}:${port}`)
    const shares = Array.from({ length: this.#scenario.connections }, (_, i) => [i % partitions])
    for (let partition = shares.length; partition < partitions; partition++) {
      const candidates = shares.filter(([first = 0]) => leaders[first] === leaders[partition])
      candidates.sort((one, other) => one.length - other.length)[0]?.push(partition)
    }
    return shares
  }

  async fetch(): Promise<Load[]> {
    const loads: Load[] = []
    for (let i = 0; i < this.#scenario.connections; i++) {
      const partition = i % this.#topic.partitions
      const socket = await this.#connect(partition)
      loads.push(
        new FetchLoad(this.#env, socket, this.#meter, {
          topic: this.#topic.name,
          partition,
          maxBytes: FETCH_BYTES,
          maxWaitMs: 500,
          startOffset: 0,
          startsOver: true,
        }),
      )
    }
    return loads
  }

  queue(): Load[] {
    const { queue: shape, recordBytes } = this.#scenario
    const [bootstrap] = this.#leaders
    if (bootstrap === undefined || shape === null) throw new BenchError('a queue needs its shape')
    const { name: topic } = this.#topic
    return [new QueueLoad(this.#env, this.#meter, { bootstrap, topic, recordBytes, shape })]
  }

  transactions(): Load[] {
    const { connections, recordCount, recordBytes } = this.#scenario
    const { name: topic, partitions } = this.#topic
    const [bootstrap] = this.#leaders
    if (bootstrap === undefined) throw new BenchError('the topic has no partitions')
    return Array.from({ length: connections }, (_, index) => {
      return new TransactionLoad(this.#env, this.#meter, {
        bootstrap,
        name: `${topic}-${index}`,
        topic,
        partitions: [index % partitions, (index + 1) % partitions],
        recordCount,
        recordBytes,
      })
    })
  }

  async share(): Promise<Load[]> {
    const { connections, recordBytes } = this.#scenario
    const topic = this.#topic.name
    const [bootstrap] = this.#leaders
    if (bootstrap === undefined) throw new BenchError('the topic has no partitions')
    const groupId = `${topic}-workers`
    await startAtFirstRecord(this.#env, bootstrap, groupId)
    const options = { bootstrap, groupId, topic, leaders: this.#leaders, recordBytes }
    const loads = Array.from({ length: connections }, () => {
      return new ShareLoad(this.#env, this.#meter, options)
    })
    // They begin together: the first one would empty the topic meanwhile.
    await Promise.all(loads.map(load => load.join()))
    return loads
  }

  /** Measures latency from the time when a record was due to be sent until a consumer has it. */
  async tail(): Promise<Load[]> {
    const { recordCount, recordBytes, requestsPerSecond, inFlight } = this.#scenario
    const produced = new Meter()
    const dueByOffset: number[] = []
    const received: number[] = []
    const match = (offset: number) => {
      const dueMs = dueByOffset[offset]
      const receivedMs = received[offset]
      if (dueMs === undefined || receivedMs === undefined) return
      this.#meter.latency.record(receivedMs - dueMs)
      this.#meter.requests++
      this.#meter.bytes += recordBytes
    }
    const producer = new ProduceLoad(this.#env, await this.#connect(0), produced, {
      requests: [this.#request([0], recordCount, recordBytes)],
      payloadBytes: recordBytes,
      maxInFlight: inFlight,
      requestsPerSecond,
      // The record may arrive before or after its acknowledgement.
      onAnswer: (offset, dueMs) => {
        dueByOffset[offset] = dueMs
        this.#meter.error ??= produced.error
        match(offset)
      },
    })
    const fetched = new Meter()
    const consumer = new FetchLoad(this.#env, await this.#connect(0), fetched, {
      topic: this.#topic.name,
      partition: 0,
      maxBytes: FETCH_BYTES,
      maxWaitMs: 500,
      startOffset: 0,
      startsOver: false,
      onBatch: (baseOffset, endOffset, nowMs) => {
        this.#meter.error ??= fetched.error
        for (let offset = baseOffset; offset < endOffset; offset++) {
          received[offset] = nowMs
          match(offset)
        }
      },
    })
    return [consumer, producer]
  }

  /** Fills the topic before a fetch scenario. */
  async fill(): Promise<void> {
    const { recordCount, recordBytes, loadedBytes, keys } = this.#scenario
    const payloadBytes = recordCount * recordBytes
    const meter = new Meter()
    const loads: ProduceLoad[] = []
    for (let partition = 0; partition < this.#topic.partitions; partition++) {
      const requests = Array.from({ length: Math.max(1, keys / recordCount) }, (_, index) =>
        this.#request([partition], recordCount, recordBytes, index * recordCount),
      )
      const options = { requests, payloadBytes, maxInFlight: 3, requestsPerSecond: null }
      const socket = await this.#connect(partition)
      loads.push(new ProduceLoad(this.#env, socket, meter, options))
    }
    for (const load of loads) load.start()
    while (meter.bytes < loadedBytes * this.#topic.partitions && meter.error === null) {
      await this.#env.clock.sleep(20)
    }
    for (const load of loads) load.stop()
    await drain(this.#env, loads, meter)
    for (const load of loads) load.close()
    if (meter.error !== null) throw new BenchError(`filling the topic failed: ${meter.error}`)
  }
}

/** Waits for the requests in flight, so that they do not affect the next scenario. */
export async function drain(env: Env, loads: readonly Load[], meter: Meter): Promise<void> {
  const endMs = env.clock.monotonicMs() + DRAIN_TIMEOUT_MS
  const isBusy = () => loads.some(load => load instanceof ProduceLoad && load.inFlight > 0)
  while (isBusy() && meter.error === null && env.clock.monotonicMs() < endMs) {
    await env.clock.sleep(5)
  }
}
