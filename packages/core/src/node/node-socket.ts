// One connection based on net.Socket. The writes of one turn are collected and sent as one gather
// write: small ones are copied together, large ones are passed by reference.
//
// Invariant: `onFlushed` callbacks run in the order of their writes, each once, and at the latest
// when the socket closes. `onClose` runs once, as the last callback.

import type net from 'node:net'
import tls from 'node:tls'
import { assert } from '../assert.ts'
import type { Socket, SocketHandlers } from '../env.ts'
import { NetError } from '../errors.ts'
import { nextTick } from './real-timers.ts'
import type { SharedReads } from './shared-reads.ts'
import { REFUSED_EVENT } from './tls-refusal.ts'
import { tlsError } from './tls-sockets.ts'
import { TlsWrites } from './tls-writes.ts'

/** Above this, `write` asks the caller to wait. */
const HIGH_WATER_BYTES = 256 * 1024
/** At or below this, a waiting caller may continue. */
const LOW_WATER_BYTES = 64 * 1024
/** Up to this size, copying is cheaper than a list of buffers. */
const JOIN_BYTES = 16 * 1024

export class NodeSocket implements Socket {
  readonly remoteAddress: string
  readonly remotePort: number
  readonly localAddress: string
  readonly localPort: number
  readonly #socket: net.Socket
  readonly #reads: SharedReads | null
  /** Null: not encrypted. */
  readonly #tlsWrites: TlsWrites | null
  #handlers: SocketHandlers | null = null
  #pending: Buffer[] = []
  #pendingBytes = 0
  /** Bytes that were passed to the stream and not confirmed yet. */
  #sentBytes = 0
  #pendingFlushed: (() => void)[] = []
  readonly #unflushed: (readonly (() => void)[])[] = []
  #isFlushScheduled = false
  #needsDrain = false
  #isEnding = false
  #error: Error | null = null

  /** Without `reads`, the socket allocates a buffer for each read. */
  constructor(socket: net.Socket, reads: SharedReads | null) {
    this.#socket = socket
    this.#reads = reads
    this.#tlsWrites = socket instanceof tls.TLSSocket ? new TlsWrites(socket) : null
    this.remoteAddress = plainAddress(socket.remoteAddress)
    this.remotePort = socket.remotePort ?? 0
    this.localAddress = plainAddress(socket.localAddress)
    this.localPort = socket.localPort ?? 0
    socket.on('error', error => {
      this.#error ??= error
    })
  }

  get peerCertificate(): Buffer | null {
    const socket = this.#socket
    return socket instanceof tls.TLSSocket ? (socket.getPeerX509Certificate()?.raw ?? null) : null
  }

  get bufferedBytes(): number {
    return this.#pendingBytes + this.#sentBytes
  }

  start(handlers: SocketHandlers): void {
    assert(this.#handlers === null, 'socket started twice')
    this.#handlers = handlers
    const socket = this.#socket
    let onData = (chunk: Buffer) => handlers.onData(chunk)
    if (this.#tlsWrites !== null) {
      socket.once(REFUSED_EVENT, (error: NetError) => {
        this.#error = error
        onData = () => undefined
      })
    }
    socket.on('end', () => handlers.onEnd())
    socket.on('close', () => this.#onClose())
    if (this.#reads === null) socket.on('data', (chunk: Buffer) => onData(chunk))
    else this.#reads.onChunk = chunk => onData(chunk)
  }

  write(chunks: readonly Buffer[], onFlushed?: () => void): boolean {
    if (this.#isEnding || this.#socket.destroyed) {
      if (onFlushed !== undefined) nextTick(onFlushed)
      return false
    }
    for (const chunk of chunks) {
      this.#pending.push(chunk)
      this.#pendingBytes += chunk.length
    }
    if (onFlushed !== undefined) this.#pendingFlushed.push(onFlushed)
    if (!this.#isFlushScheduled) {
      this.#isFlushScheduled = true
      // Runs after this callback of the event loop and its microtasks.
      nextTick(flushSocket, this)
    }
    if (this.bufferedBytes <= HIGH_WATER_BYTES) return true
    this.#needsDrain = true
    return false
  }

  pause(): void {
    this.#socket.pause()
  }

  resume(): void {
    this.#socket.resume()
  }

  end(): void {
    if (this.#isEnding) return
    this.#isEnding = true
    this.flush()
    if (this.#tlsWrites === null) this.#socket.end()
    else this.#tlsWrites.end()
  }

  destroy(): void {
    this.#isEnding = true
    this.#socket.destroy()
  }

  /** Passes the data that was queued in this turn to the stream. */
  flush(): void {
    this.#isFlushScheduled = false
    const chunks = this.#pending
    if (chunks.length === 0 || this.#socket.destroyed) return
    const bytes = this.#pendingBytes
    this.#pending = []
    this.#pendingBytes = 0
    this.#sentBytes += bytes
    this.#unflushed.push(this.#pendingFlushed)
    this.#pendingFlushed = []
    const onWritten = () => this.#onWritten(bytes)
    const [first] = chunks
    if (this.#tlsWrites !== null) {
      this.#tlsWrites.write(chunks, onWritten)
    } else if (first !== undefined && chunks.length === 1) {
      this.#socket.write(first, onWritten)
    } else if (bytes <= JOIN_BYTES) {
      this.#socket.write(Buffer.concat(chunks, bytes), onWritten)
    } else {
      this.#socket.cork()
      const last = chunks.length - 1
      chunks.forEach((chunk, i) => {
        this.#socket.write(chunk, i === last ? onWritten : undefined)
      })
      this.#socket.uncork()
    }
  }

  #onWritten(bytes: number): void {
    this.#sentBytes -= bytes
    for (const onFlushed of this.#unflushed.shift() ?? []) onFlushed()
    if (!this.#needsDrain || this.#socket.destroyed || this.bufferedBytes > LOW_WATER_BYTES) return
    this.#needsDrain = false
    this.#handlers?.onDrain()
  }

  #onClose(): void {
    this.#isEnding = true
    this.#pending = []
    this.#pendingBytes = 0
    this.#unflushed.push(this.#pendingFlushed)
    this.#pendingFlushed = []
    for (const callbacks of this.#unflushed.splice(0)) {
      for (const onFlushed of callbacks) onFlushed()
    }
    this.#handlers?.onClose(this.#closeError())
  }

  #closeError(): NetError | null {
    const error = this.#error
    if (error === null || error instanceof NetError) return error
    const { code = 'EIO' } = error as NodeJS.ErrnoException
    // After the handshake a reset is one as on any connection.
    return code.startsWith('ERR_SSL') ? tlsError(error) : new NetError(code, error.message, error)
  }
}

function flushSocket(socket: NodeSocket): void {
  socket.flush()
}

/** Converts the IPv4 addresses of a dual-stack socket, which look like ::ffff:a.b.c.d. */
export function plainAddress(address: string | undefined): string {
  if (address === undefined) return ''
  return address.startsWith('::ffff:') ? address.slice(7) : address
}
