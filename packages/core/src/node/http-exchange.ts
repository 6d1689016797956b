// The bytes of one HTTP request and its response, under the listener's memory budget. A client may be slow as long
// as no other request waits for the memory that it holds.

import type { EventEmitter } from 'node:events'
import type http from 'node:http'
import { FewAtOnce } from '../few-at-once.ts'
import { type BodyLimits, HttpError, type HttpResponse } from '../http/http.ts'
import { JsonMeter } from '../http/json-meter.ts'
import { MEMORY_PER_BODY_BYTE, type MemoryClaim } from '../http/memory-budget.ts'
import { clearTimeout, setImmediate, setTimeout } from './real-timers.ts'

/** @limit HTTP | Inactivity of a client that sends a body or receives a response | ms | The request gets status 408, or the connection is closed. Streams of records may pause. */
export const SILENCE_TIMEOUT_MS = 10_000
/** @limit HTTP | Time that a slow client may hold memory that other requests wait for | ms | The request gets status 408, or the connection is closed. */
export const MAX_IN_THE_WAY_MS = 3_000
/** @limit HTTP | Minimum average rate per second of a request body, after its first ten seconds | bytes | The request gets status 408. */
export const MIN_BODY_BYTES_PER_SECOND = 1_024
const CHECK_MS = 250
/** A refused client needs this long to finish sending. Closing earlier resets it before it reads the reason. */
const LINGER_MS = 2_000
const SLICE_BYTES = 256 * 1024
const COMPRESSED = /gzip|deflate|br|zstd/i

const turns = new FewAtOnce(1)
/** One slice of all exchanges runs per iteration of the event loop. */
const nextTurn = () => turns.run(() => new Promise<void>(resolve => void setImmediate(resolve)))

export class HttpExchange {
  readonly #request: http.IncomingMessage
  readonly #response: http.ServerResponse
  readonly memory: MemoryClaim
  #inTheWayMs = 0
  #waitedForBodyMs = 0

  constructor(request: http.IncomingMessage, response: http.ServerResponse, memory: MemoryClaim) {
    this.#request = request
    this.#response = response
    this.memory = memory
  }

  async readBody(limits: BodyLimits): Promise<Buffer> {
    const { maxBytes, json } = limits
    const tooLong = () => new HttpError(413, `the body is longer than ${maxBytes} bytes`)
    if (Number(this.#request.headers['content-length'] ?? 0) > maxBytes) throw tooLong()
    const pieces = new BodyPieces()
    const mayWaitMs = () => {
      const earnedMs = (pieces.length * 1_000) / MIN_BODY_BYTES_PER_SECOND
      return SILENCE_TIMEOUT_MS + Math.min(0, earnedMs - this.#waitedForBodyMs)
    }
    for await (const chunk of this.chunks(mayWaitMs)) {
      if (pieces.length + chunk.length > maxBytes) throw tooLong()
      await this.memory.take(chunk.length * MEMORY_PER_BODY_BYTE)
      pieces.push(chunk)
    }
    if (pieces.length > SLICE_BYTES) await nextTurn()
    const body = inUtf8(pieces.join())
    if (json === undefined) return body
    const meter = new JsonMeter(json)
    for (let at = 0; at < body.length; at += SLICE_BYTES) {
      if (at > 0) await nextTurn()
      meter.push(body.subarray(at, at + SLICE_BYTES))
    }
    await this.memory.take(meter.memoryBytes)
    // The caller parses next, and many requests may be ready at once.
    if (meter.memoryBytes + body.length > SLICE_BYTES / 4) await nextTurn()
    return body
  }

  /** A reader that stops early can still respond. Throws HttpError. */
  async *chunks(mayWaitMs = () => Number.POSITIVE_INFINITY): AsyncGenerator<Buffer> {
    const request = this.#request
    const encoding = request.headers['content-encoding'] ?? ''
    if (COMPRESSED.test(encoding)) {
      throw new HttpError(415, `compressed bodies (${encoding.slice(0, 40)}) are not accepted`)
    }
    let sliceBytes = 0
    for (;;) {
      const chunk: Buffer | null = request.read()
      if (chunk !== null) {
        yield chunk
        sliceBytes += chunk.length
        if (sliceBytes < SLICE_BYTES) continue
        sliceBytes = 0
        await nextTurn()
      } else if (request.complete) return
      else if (request.destroyed)
        throw new HttpError(400, 'the client disconnected during the request')
      else {
        const startMs = performance.now()
        const isInTime = await this.#waitForClient(request, 'readable', mayWaitMs())
        if (!isInTime) throw new HttpError(408, 'the body of the request arrives too slowly')
        this.#waitedForBodyMs += performance.now() - startMs
      }
    }
  }

  async send({ status, contentType, headers, body }: HttpResponse): Promise<void> {
    const request = this.#request
    const response = this.#response
    const isWhole = typeof body === 'string' || Buffer.isBuffer(body)
    const isUnread = hasUnreadBody(request)
    response.writeHead(status, {
      'content-type': contentType,
      'cache-control': 'no-store',
      'x-content-type-options': 'nosniff',
      ...(isWhole ? { 'content-length': Buffer.byteLength(body) } : {}),
      // A body that nobody has read is not worth the wait: the connection ends.
      ...(isUnread ? { connection: 'close' } : {}),
      ...headers,
    })
    if (request.method === 'HEAD') response.end()
    else if (!isWhole) await this.#sendPieces(body)
    else if (body.length > SLICE_BYTES) await this.#sendPieces([body])
    else if (!isUnread) response.end(body)
    else {
      response.write(body)
      this.#end()
    }
  }

  /** A client that does not read is cut off; one that waits for news is not. */
  async #sendPieces(
    pieces: AsyncIterable<string | Buffer> | Iterable<string | Buffer>,
  ): Promise<void> {
    const response = this.#response
    const { socket } = this.#request
    socket.setTimeout(0)
    try {
      for await (const piece of pieces) {
        const bytes = typeof piece === 'string' ? Buffer.from(piece) : piece
        for (let at = 0; at < bytes.length && !socket.destroyed; at += SLICE_BYTES) {
          if (at > 0) await nextTurn()
          if (response.write(bytes.subarray(at, at + SLICE_BYTES))) continue
          if (!(await this.#waitForClient(response, 'drain', SILENCE_TIMEOUT_MS))) socket.destroy()
        }
        if (socket.destroyed) return
        if (bytes.length === 0) response.flushHeaders()
      }
      this.#end()
    } catch (error) {
      // Half a response must not look like a whole one.
      response.destroy()
      throw error
    } finally {
      socket.setTimeout(SILENCE_TIMEOUT_MS)
    }
  }

  /** Discards what is left of the request for a while, and then ends the response. */
  #end(): void {
    const request = this.#request
    if (!hasUnreadBody(request) || request.destroyed) {
      this.#response.end()
      return
    }
    const end = () => {
      clearTimeout(timeout)
      request.off('end', end).off('close', end)
      this.#response.end()
    }
    const timeout = setTimeout(end, LINGER_MS)
    request.once('end', end).once('close', end).resume()
  }

  /** Resolves to true on the event or when the connection closes, and to false if the client is too slow. */
  #waitForClient(emitter: EventEmitter, event: string, timeoutMs: number): Promise<boolean> {
    const { socket } = this.#request
    if (socket.destroyed) return nextTurn().then(() => false)
    const startMs = performance.now()
    let checkedMs = startMs
    const isTooSlow = () => {
      const nowMs = performance.now()
      if (this.memory.isInTheWay) this.#inTheWayMs += Math.min(CHECK_MS, nowMs - checkedMs)
      checkedMs = nowMs
      return this.#inTheWayMs > MAX_IN_THE_WAY_MS || nowMs - startMs > timeoutMs
    }
    return new Promise(resolve => {
      const finish = (isInTime: boolean) => {
        clearTimeout(timer)
        emitter.off(event, onEvent).off('close', onEvent)
        resolve(isInTime)
      }
      const onEvent = () => finish(!isTooSlow())
      const timer = setTimeout(() => {
        if (isTooSlow() || socket.destroyed) finish(false)
        else timer.refresh()
      }, CHECK_MS)
      emitter.on(event, onEvent).on('close', onEvent)
    })
  }
}

/** The chunks of a body. Tiny ones are joined early, since each costs far more than its bytes. */
class BodyPieces {
  length = 0
  readonly #joined: Buffer[] = []
  #recent: Buffer[] = []

  push(chunk: Buffer): void {
    this.length += chunk.length
    if (this.#recent.push(chunk) < 1_024) return
    this.#joined.push(Buffer.concat(this.#recent))
    this.#recent = []
  }

  join(): Buffer {
    return Buffer.concat([...this.#joined.splice(0), ...this.#recent.splice(0)])
  }
}

function hasUnreadBody({ headers, complete }: http.IncomingMessage): boolean {
  const hasBody =
    headers['transfer-encoding'] !== undefined || (headers['content-length'] ?? '0') !== '0'
  return hasBody && !complete
}

/** Editors and shells of Windows save text in the encoding that these first bytes name. */
function inUtf8(bytes: Buffer): Buffer {
  const mark = bytes.toString('hex', 0, 3)
  if (mark === 'efbbbf') return bytes.subarray(3)
  if (mark.startsWith('fffe')) return Buffer.from(bytes.toString('utf16le', 2))
  if (!mark.startsWith('feff')) return bytes
  const even = bytes.subarray(2, bytes.length - (bytes.length % 2))
  return Buffer.from(Buffer.from(even).swap16().toString('utf16le'))
}
