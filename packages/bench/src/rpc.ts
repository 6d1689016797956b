// Decoded requests over one connection. Responses arrive in order.

import type { Env, Socket } from '@weir/core'
import {
  type ApiDefinition,
  type Decoded,
  decodeMessage,
  decodeResponseHeader,
  encodeRequestFrame,
  type Fields,
  type InitFields,
  type Message,
} from '@weir/protocol'
import { BenchError } from './bench-error.ts'
import { CLIENT_ID } from './requests.ts'

export interface Address {
  readonly host: string
  readonly port: number
}

export interface CallOptions {
  readonly version: number
  readonly timeoutMs?: number
}

interface Waiting {
  resolve(frame: Buffer): void
  reject(error: Error): void
}

const CONNECT_TIMEOUT_MS = 5_000
const CALL_TIMEOUT_MS = 35_000
const SIZE_BYTES = 4
/** Responses with records: new memory for each would take more time than the rest of the client. */
const LARGE_FRAME_BYTES = 64 * 1024

/** Parses HOST:PORT; of several, separated by commas, it uses the first. */
export function parseBootstrap(text: string): Address {
  const match = /^\[?([^\]]+?)\]?:(\d+)$/.exec(text.split(',')[0]?.trim() ?? '')
  if (match === null) throw new BenchError(`'${text}' is not HOST:PORT`)
  return { host: match[1] ?? '', port: Number(match[2]) }
}

export class Rpc {
  readonly #env: Env
  readonly #socket: Socket
  readonly #waiting: Waiting[] = []
  readonly #size = Buffer.alloc(SIZE_BYTES)
  /** The frame that is arriving; null while its size is. */
  #frame: Buffer | null = null
  /** How much of the frame or its size is there. */
  #filledBytes = 0
  /** Each large frame uses this memory again. */
  #large = Buffer.alloc(0)
  #isClosed = false

  /** Throws NetError. */
  static async connect(env: Env, address: Address): Promise<Rpc> {
    const socket = await env.net.connect({ ...address, timeoutMs: CONNECT_TIMEOUT_MS })
    return new Rpc(env, socket)
  }

  constructor(env: Env, socket: Socket) {
    this.#env = env
    this.#socket = socket
    const events = {
      onData: (chunk: Buffer) => this.#onData(chunk),
      onEnd: () => this.close(),
      onDrain: () => undefined,
      onClose: () => this.#fail('the broker closed the connection'),
    }
    socket.start(events)
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /**
   * Rejects with BenchError if there is no response; then the connection is closed. The bytes in a large
   * response are valid until the next one.
   */
  async call<Q extends Fields, S extends Fields>(
    api: ApiDefinition<Q, S>,
    { version, timeoutMs = CALL_TIMEOUT_MS }: CallOptions,
    body: InitFields<Q>,
  ): Promise<Decoded<Message<S>>> {
    if (this.#isClosed) throw new BenchError('the broker closed the connection')
    const answer = new Promise<Buffer>((resolve, reject) => {
      this.#waiting.push({ resolve, reject })
    })
    const timer = this.#env.clock.after(timeoutMs, () => {
      this.#fail(`no answer to ${api.name} in ${timeoutMs} ms`)
      this.close()
    })
    const options = { version, correlationId: 1, clientId: CLIENT_ID }
    this.#socket.write(encodeRequestFrame(api, options, body))
    try {
      const frame = await answer
      const { bodyStart } = decodeResponseHeader(api.key, version, frame)
      return decodeMessage(api.response, version, frame, bodyStart)
    } finally {
      timer.cancel()
    }
  }

  close(): void {
    this.#socket.destroy()
    this.#fail('the connection was closed')
  }

  #fail(reason: string): void {
    this.#isClosed = true
    for (const { reject } of this.#waiting.splice(0)) reject(new BenchError(reason))
  }

  #onData(chunk: Buffer): void {
    for (let at = 0; at < chunk.length; ) {
      const target = this.#frame ?? this.#size
      const copiedBytes = chunk.copy(target, this.#filledBytes, at)
      at += copiedBytes
      this.#filledBytes += copiedBytes
      if (this.#filledBytes < target.length) break
      this.#filledBytes = 0
      const frame = this.#frame
      this.#frame = frame === null ? this.#newFrame(this.#size.readInt32BE()) : null
      if (frame !== null) this.#waiting.shift()?.resolve(frame)
    }
  }

  #newFrame(bytes: number): Buffer {
    if (bytes < LARGE_FRAME_BYTES) return Buffer.allocUnsafe(bytes)
    if (this.#large.length < bytes) this.#large = Buffer.allocUnsafeSlow(bytes)
    return this.#large.subarray(0, bytes)
  }
}
