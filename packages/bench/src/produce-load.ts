// One connection that produces, either with a fixed number of requests in flight or at a fixed
// rate.
//
// Latency is measured from the time when a request was due. With a fixed number in flight that is
// when the previous one was answered. At a fixed rate it is the scheduled time, even if the broker
// was too slow to send the request then.

import { assert, type Env, type Socket } from '@weir/core'
import { FrameSplitter } from '@weir/protocol'
import type { Meter } from './meter.ts'
import { readProduceAnswer } from './requests.ts'

/** Refused requests without a pause would slow down a broker that is still creating the partitions. */
const RETRY_MS = 100

export interface ProduceLoadOptions {
  /** The requests, sent in turn. */
  readonly requests: readonly Buffer[]
  /** Payload bytes per request. */
  readonly payloadBytes: number
  readonly maxInFlight: number
  /** The rate of this connection; null sends as fast as responses arrive. */
  readonly requestsPerSecond: number | null
  /** Called with the first offset of each response, and the time when its request was due. */
  readonly onAnswer?: (baseOffset: number, dueMs: number) => void
}

export class ProduceLoad {
  readonly #env: Env
  readonly #socket: Socket
  readonly #meter: Meter
  readonly #options: ProduceLoadOptions
  readonly #frames = new FrameSplitter()
  /** When the requests in flight were due, oldest first. */
  readonly #due: number[] = []
  #nextRequest = 0
  #nextDueMs = 0
  #isServed = false
  #isRunning = false
  #isClosed = false

  constructor(env: Env, socket: Socket, meter: Meter, options: ProduceLoadOptions) {
    this.#env = env
    this.#socket = socket
    this.#meter = meter
    this.#options = options
    socket.start({
      onData: chunk => this.#onData(chunk),
      onEnd: () => socket.destroy(),
      onDrain: () => undefined,
      onClose: error => this.#onClose(error),
    })
  }

  get inFlight(): number {
    return this.#due.length
  }

  /** Whether the broker has accepted a request. */
  get isServed(): boolean {
    return this.#isServed
  }

  start(): void {
    this.#isRunning = true
    const nowMs = this.#env.clock.monotonicMs()
    this.#nextDueMs = nowMs
    if (this.#options.requestsPerSecond === null) this.#send(this.#options.maxInFlight, nowMs)
    else this.#keepTime()
  }

  /** Sends nothing more. Requests in flight are still answered. */
  stop(): void {
    this.#isRunning = false
  }

  close(): void {
    this.#isClosed = true
    this.#socket.destroy()
  }

  #send(count: number, dueMs: number): void {
    if (count <= 0) return
    const chunks: Buffer[] = []
    for (let i = 0; i < count; i++) {
      chunks.push(this.#take())
      this.#due.push(dueMs)
    }
    this.#socket.write(chunks)
  }

  #take(): Buffer {
    const { requests } = this.#options
    const request = requests[this.#nextRequest]
    assert(request !== undefined, 'a load without requests')
    this.#nextRequest = (this.#nextRequest + 1) % requests.length
    return request
  }

  /**
   * Sends the requests that are due. Checks the clock in every turn, because timers are too coarse.
   */
  #keepTime(): void {
    if (!this.#isRunning || this.#isClosed) return
    const intervalMs = 1_000 / (this.#options.requestsPerSecond ?? 1)
    const nowMs = this.#env.clock.monotonicMs()
    while (this.#nextDueMs <= nowMs && this.#due.length < this.#options.maxInFlight) {
      this.#send(1, this.#nextDueMs)
      this.#nextDueMs += intervalMs
    }
    this.#env.clock.soon(() => this.#keepTime())
  }

  #onData(chunk: Buffer): void {
    const nowMs = this.#env.clock.monotonicMs()
    let answered = 0
    const isSound = this.#frames.push(chunk, frame => {
      answered++
      this.#count(frame, nowMs)
    })
    if (!isSound) this.#meter.error ??= 'the broker does not speak the Kafka protocol'
    const isPaced = this.#options.requestsPerSecond !== null
    if (!this.#isRunning || isPaced || this.#meter.error !== null) return
    if (this.#isServed) this.#send(answered, nowMs)
    else this.#env.clock.after(RETRY_MS, () => this.#retry(answered))
  }

  #retry(count: number): void {
    if (this.#isRunning && !this.#isClosed) this.#send(count, this.#env.clock.monotonicMs())
  }

  #count(frame: Buffer, nowMs: number): void {
    const dueMs = this.#due.shift() ?? nowMs
    const { error, baseOffset } = readProduceAnswer(frame)
    if (!this.#meter.accept(error, 'produce')) return
    this.#isServed = true
    this.#meter.requests++
    this.#meter.bytes += this.#options.payloadBytes
    this.#meter.latency.record(nowMs - dueMs)
    this.#options.onAnswer?.(baseOffset, dueMs)
  }

  #onClose(error: Error | null): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#meter.error ??= `the broker closed a connection${error === null ? '' : `: ${error.message}`}`
  }
}
