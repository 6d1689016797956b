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

/** What is written in one turn. */
interface Write {
  readonly chunks: Buffer[]
  bytes: number
  readonly onFlushed: (() => void)[]
}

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
  /**
   * Null between turns. An empty list would grow old on a connection that waits, and what is put into an
   * old object survives the next garbage collections.
   */
  #pending: Write | null = null
  /** Bytes that were passed to the stream and not confirmed yet. */
  #sentBytes = 0
  /** Passed to the stream and not confirmed yet, oldest first; only those that somebody waits for. */
  readonly #unconfirmed: Write[] = []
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
    return (this.#pending?.bytes ?? 0) + this.#sentBytes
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
    if (this.#pending === null) {
      this.#pending = { chunks: [], bytes: 0, onFlushed: [] }
      // Runs after this callback of the event loop and its microtasks.
      nextTick(flushSocket, this)
    }
    const write = this.#pending
    for (const chunk of chunks) {
      write.chunks.push(chunk)
      write.bytes += chunk.length
    }
    if (onFlushed !== undefined) write.onFlushed.push(onFlushed)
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
    const write = this.#pending
    if (write === null || this.#socket.destroyed) return
    this.#pending = null
    const { chunks, bytes } = write
    this.#sentBytes += bytes
    if (write.onFlushed.length > 0) this.#unconfirmed.push(write)
    const onWritten = () => this.#onWritten(write)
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

  #onWritten(write: Write): void {
    this.#sentBytes -= write.bytes
    if (this.#unconfirmed[0] === write) {
      this.#unconfirmed.shift()
      for (const onFlushed of write.onFlushed) onFlushed()
    }
    if (!this.#needsDrain || this.#socket.destroyed || this.bufferedBytes > LOW_WATER_BYTES) return
    this.#needsDrain = false
    this.#handlers?.onDrain()
  }

  #onClose(): void {
    this.#isEnding = true
    if (this.#pending !== null) this.#unconfirmed.push(this.#pending)
    this.#pending = null
    for (const write of this.#unconfirmed.splice(0)) {
      for (const onFlushed of write.onFlushed) onFlushed()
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
