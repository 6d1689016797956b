// Misbehaving clients that a broker has to tolerate: idle ones, some that do not read, some that
// ask for too much, and some that announce data and do not send it. They run in a separate process,
// so that they do not slow down the measurement.

import type { Address } from '@weir/client'
import type { Env, Socket } from '@weir/core'
import { FrameSplitter } from '@weir/protocol'
import { parseBootstrap } from '../connect.ts'
import { CLIENT_ID, FetchRequest, type ProduceTemplate, produceRequest } from '../requests.ts'

export type BadPeerKind =
  | 'idle'
  | 'deaf'
  | 'greedy'
  | 'wide'
  | 'quick'
  | 'heavy'
  | 'steady'
  | 'even'
  | 'swarm'
  | 'crowd'
  | 'announcing'

export const BAD_PEERS: Readonly<Record<BadPeerKind, string>> = {
  idle: '1,000 connections that say nothing',
  deaf: '200 that fetch and never read the answers',
  greedy: 'one that sends requests of 100 MB, one after the other',
  wide: 'one that sends requests of 100 MB for 100 partitions',
  quick: 'one that keeps 5,000 small requests in flight, on 50 connections',
  heavy: 'one that writes as much as it can, 1 MB a request, on 50 connections',
  steady: 'one that writes 100 MB/s, 1 MB a request, on 50 connections',
  even: 'one that writes 100 MB/s, 100 KB a request, on 50 connections',
  swarm: 'one that keeps 5 requests of 1 KB in flight on each of 10,000 connections',
  crowd: 'one that opens 10,000 connections as fast as it can, and again when they are closed',
  announcing: '1,000 that announce 100 MiB and send one byte of it',
}

const IDLE_COUNT = 1_000
const DEAF_COUNT = 200
/** Requests that a peer sends before it stops reading. */
const DEAF_REQUESTS = 50
const ANNOUNCING_COUNT = 1_000
const ANNOUNCED_BYTES = 100 * 1024 * 1024
const GREEDY_BYTES = 100_000_000
export const WIDE_PARTITIONS = 100
const BUSY_CONNECTIONS = 50
const QUICK_REQUESTS = 100
const HEAVY_REQUESTS = 5
const SWARM_REQUESTS = 5
const STEADY_BYTES_PER_SECOND = 100_000_000
const BUSY_PARTITIONS = 4
const CROWD_COUNT = 10_000
/** Connections that the crowd opens at the same time. */
const CROWD_WIDTH = 100
const FETCH_BYTES = 1 << 20
const CONNECT_TIMEOUT_MS = 5_000

export interface BadPeersOptions {
  readonly kind: BadPeerKind
  readonly bootstrap: string
  /** A topic with one partition that contains some megabytes. */
  readonly topic: string
  /** A topic with `WIDE_PARTITIONS`; only for kinds that write there. */
  readonly wideTopic: string
}

/** Resolves when all of them are active. They continue until `close`. */
export class BadPeers {
  readonly #env: Env
  readonly #options: BadPeersOptions
  readonly #address: Address
  readonly #sockets: Socket[] = []
  /** Connections that the broker closed. */
  closedCount = 0
  /** Responses that the greedy peer received. */
  answerCount = 0

  private constructor(env: Env, options: BadPeersOptions) {
    this.#env = env
    this.#options = options
    this.#address = parseBootstrap(options.bootstrap)
  }

  static async start(env: Env, options: BadPeersOptions): Promise<BadPeers> {
    const peers = new BadPeers(env, options)
    await peers.#start()
    return peers
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy()
  }

  async #start(): Promise<void> {
    switch (this.#options.kind) {
      case 'idle':
        for (let i = 0; i < IDLE_COUNT; i++) await this.#connect()
        return
      case 'deaf':
        for (let i = 0; i < DEAF_COUNT; i++) this.#askAndNeverRead(await this.#connect())
        return
      case 'announcing': {
        const promise = Buffer.alloc(5)
        promise.writeInt32BE(ANNOUNCED_BYTES)
        for (let i = 0; i < ANNOUNCING_COUNT; i++) (await this.#connect()).write([promise])
        return
      }
      case 'greedy':
        await this.#sendForEver(this.#tooLarge())
        return
      case 'wide':
        await this.#sendForEver(this.#wide())
        return
      case 'quick':
        await this.#sendOnMany({ recordCount: 1, recordBytes: 100 }, QUICK_REQUESTS)
        return
      case 'heavy':
        await this.#sendOnMany({ recordCount: 1000, recordBytes: 1000 }, HEAVY_REQUESTS)
        return
      case 'steady':
        await this.#sendEvenly({ recordCount: 1000, recordBytes: 1000 })
        return
      case 'even':
        await this.#sendEvenly({ recordCount: 100, recordBytes: 1000 })
        return
      case 'swarm':
        await this.#sendOnMany({ recordCount: 1, recordBytes: 1000 }, SWARM_REQUESTS, CROWD_COUNT)
        return
      case 'crowd':
        for (let i = 0; i < CROWD_WIDTH; i++) void this.#open(CROWD_COUNT / CROWD_WIDTH)
    }
  }

  async #sendOnMany(
    records: Pick<ProduceTemplate, 'recordCount' | 'recordBytes'>,
    inFlight: number,
    connectionCount = BUSY_CONNECTIONS,
  ): Promise<void> {
    const { wideTopic: topic } = this.#options
    const nowMs = this.#env.clock.nowMs()
    const content = this.#env.random.bytes(records.recordBytes + 1)
    const senders = new Map<Socket, Buffer>()
    for (let i = 0; i < connectionCount; i++) {
      const partition = i % BUSY_PARTITIONS
      const request = floodRequest(
        { topic, partitions: [partition], acks: -1, nowMs, ...records },
        content,
      )
      const frames = new FrameSplitter()
      const socket = await this.#connect(chunk => {
        let answers = 0
        frames.push(chunk, () => answers++)
        this.answerCount += answers
        if (answers > 0) socket.write(new Array<Buffer>(answers).fill(request))
      })
      senders.set(socket, request)
    }
    for (const [socket, request] of senders) socket.write(new Array<Buffer>(inFlight).fill(request))
  }

  /** Sends one request after the other at `STEADY_BYTES_PER_SECOND`, whatever the answers do. */
  async #sendEvenly(records: Pick<ProduceTemplate, 'recordCount' | 'recordBytes'>): Promise<void> {
    const { wideTopic: topic } = this.#options
    const { clock } = this.#env
    const content = this.#env.random.bytes(records.recordBytes + 1)
    const sockets: Socket[] = []
    const requests: Buffer[] = []
    for (let i = 0; i < BUSY_CONNECTIONS; i++) {
      const template = { topic, partitions: [i % BUSY_PARTITIONS], acks: -1, nowMs: clock.nowMs() }
      requests.push(floodRequest({ ...template, ...records }, content))
      sockets.push(
        await this.#connect(() => {
          this.answerCount++
        }),
      )
    }
    const everyMs = (1_000 * (requests[0] as Buffer).length) / STEADY_BYTES_PER_SECOND
    const startMs = clock.monotonicMs()
    let sent = 0
    const send = (): void => {
      while (startMs + sent * everyMs <= clock.monotonicMs()) {
        const i = sent++ % BUSY_CONNECTIONS
        sockets[i]?.write([requests[i] as Buffer])
      }
      clock.after(everyMs, send)
    }
    send()
  }

  /** Opens connections one after the other, and keeps them. */
  async #open(count: number): Promise<void> {
    for (let open = 0; open < count; open++) {
      try {
        await this.#connect()
      } catch {
        // Refused, which is what the broker should do with too many. The next one is tried.
        this.closedCount++
      }
    }
  }

  async #connect(onData: (chunk: Buffer) => void = () => undefined): Promise<Socket> {
    const { host, port } = this.#address
    const socket = await this.#env.net.connect({ host, port, timeoutMs: CONNECT_TIMEOUT_MS })
    socket.start({
      onData,
      onEnd: () => socket.destroy(),
      onDrain: () => undefined,
      onClose: () => {
        this.closedCount++
      },
    })
    this.#sockets.push(socket)
    return socket
  }

  #askAndNeverRead(socket: Socket): void {
    const { topic } = this.#options
    const template = { topic, partition: 0, maxBytes: FETCH_BYTES, maxWaitMs: 500 }
    const request = new FetchRequest(template).from(0)
    socket.pause()
    for (let i = 0; i < DEAF_REQUESTS; i++) socket.write([request])
  }

  /** One batch that is larger than any topic allows: it is refused, and the next one follows. */
  #tooLarge(): Buffer {
    const recordBytes = 1_000_000
    return this.#produce(this.#options.topic, GREEDY_BYTES / recordBytes, recordBytes, 1)
  }

  /** As large in total, but each partition accepts its batch. */
  #wide(): Buffer {
    const recordBytes = 1_000
    const recordCount = GREEDY_BYTES / WIDE_PARTITIONS / recordBytes
    return this.#produce(this.#options.wideTopic, recordCount, recordBytes, WIDE_PARTITIONS)
  }

  #produce(
    topic: string,
    recordCount: number,
    recordBytes: number,
    partitionCount: number,
  ): Buffer {
    const nowMs = this.#env.clock.nowMs()
    const partitions = Array.from({ length: partitionCount }, (_, index) => index)
    const template = { topic, partitions, acks: -1, recordCount, recordBytes, nowMs }
    return floodRequest(template, this.#env.random.bytes(recordBytes + 1))
  }

  async #sendForEver(request: Buffer): Promise<void> {
    const socket = await this.#connect(() => {
      this.answerCount++
      socket.write([request])
    })
    socket.write([request])
  }
}

/** A Produce request of another client than the one that is measured. */
function floodRequest(template: ProduceTemplate, content: Buffer): Buffer {
  const request = produceRequest(template, content)
  request.write(CLIENT_ID.toUpperCase(), request.indexOf(CLIENT_ID))
  return request
}
