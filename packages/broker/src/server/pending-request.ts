// One request from the dispatcher to its response: the context for its handler, and its position in
// the order of the connection's responses.
//
// Invariant: the handler calls exactly one of respond, respondNothing and close; a second call is a
// bug of ours. If the connection is closed, the response is dropped, and its `onSent` still runs.

import { AssertionError, assert } from '@weir/core'
import {
  encodeResponseFrame,
  FRAME_SIZE_BYTES,
  type SaslAuthenticateResponse,
} from '@weir/protocol'
import type { ApiRow } from './api-row.ts'
import type { FrameStream } from './frame-stream.ts'
import type {
  ClientConnection,
  ListenerInfo,
  Principal,
  RequestContext,
} from './request-context.ts'

/** The part of a connection that requests use. */
export interface AnswerSink extends ClientConnection {
  readonly listener: ListenerInfo
  readonly principal: Principal
  /** Before the response is encoded: its client may have to pause. */
  onResponse(request: PendingRequest): void
  onAnswered(): void
  /** A handler's response does not fit its table. */
  onUnencodable(request: PendingRequest, error: unknown): void
  fail(reason: string): void
}

export interface RequestHead {
  readonly clientId: string | null
  readonly apiVersion: number
  readonly correlationId: number
  readonly receivedMs: number
  /** The size of header and body. */
  readonly frameBytes: number
}

export class PendingRequest implements RequestContext {
  readonly connection: AnswerSink
  readonly row: ApiRow
  readonly clientId: string | null
  readonly apiVersion: number
  readonly correlationId: number
  readonly receivedMs: number
  readonly frameBytes: number
  /** Header and body as they arrived, for requests that may be forwarded to another node. */
  frame: Buffer = NO_FRAME
  /** The bytes to send once there is a response; none for acks=0. */
  chunks: readonly Buffer[] = NO_CHUNKS
  onSent: (() => void) | undefined = undefined
  /** Bytes that the node's memory counts until the request is answered. */
  heldBytes = 0
  /** What the body was read by if it is large. */
  stream: FrameStream | null = null
  /** Its handler failed halfway: the rest may still be in progress, and needs the memory of the request. */
  isAbandoned = false
  isAnswered = false
  /** A bare token of a log-in: so is its answer, and a refusal is none. */
  isToken = false
  /** Quotas of clients do not count for it. */
  isOfNode = false
  /** What the client has to pause for afterwards. */
  pauseMs = 0
  /** While its handler runs for the first time: when that began. */
  runningSinceMs: number | null = null
  /** Time that the event loop has spent on it, once the handler has returned. */
  loopMs = 0
  #onNextRequest: (() => void) | null = null

  constructor(connection: AnswerSink, row: ApiRow, head: RequestHead) {
    this.connection = connection
    this.row = row
    this.clientId = head.clientId
    this.apiVersion = head.apiVersion
    this.correlationId = head.correlationId
    this.receivedMs = head.receivedMs
    this.frameBytes = head.frameBytes
  }

  get apiKey(): number {
    return this.row.definition.key
  }

  get listener(): ListenerInfo {
    return this.connection.listener
  }

  get principal(): Principal {
    return this.connection.principal
  }

  throttle(pauseMs: number): void {
    this.pauseMs = Math.max(this.pauseMs, pauseMs)
  }

  respond(response: unknown, onSent?: () => void): void {
    if (this.isToken) {
      const { errorCode, authBytes } = response as SaslAuthenticateResponse
      if (errorCode === 0) this.respondEncoded(authBytes)
      else this.respondNothing()
      return
    }
    this.#answered()
    this.connection.onResponse(this)
    if (!this.connection.isOpen) {
      onSent?.()
      return
    }
    const { definition } = this.row
    try {
      this.chunks = encodeResponseFrame(
        definition,
        this.apiVersion,
        this.correlationId,
        this.#withPause(response as Record<string, unknown>),
      )
    } catch (error) {
      // The caller is often a timer or the disk. An invalid response must only close this
      // connection; without that the peer would wait forever.
      if (error instanceof AssertionError) throw error
      onSent?.()
      this.connection.onUnencodable(this, error)
      return
    }
    this.onSent = onSent
    this.connection.onAnswered()
  }

  #withPause(response: Record<string, unknown>): Record<string, unknown> {
    if (this.pauseMs === 0) return response
    const field = this.row.definition.response.fields['throttleTimeMs']
    const isKnown =
      field !== undefined && this.apiVersion >= field.since && this.apiVersion <= field.until
    return isKnown ? { ...response, throttleTimeMs: Math.ceil(this.pauseMs) } : response
  }

  /** Responds with header and body that another node has encoded. */
  respondEncoded(bytes: Buffer): void {
    this.#answered()
    if (!this.connection.isOpen) return
    const size = Buffer.alloc(FRAME_SIZE_BYTES)
    size.writeInt32BE(bytes.length)
    this.chunks = [size, bytes]
    this.connection.onAnswered()
  }

  onNextRequest(listener: () => void): void {
    this.#onNextRequest = listener
  }

  /** Another request of the connection waits for this one. */
  nextRequestWaits(): void {
    const listener = this.#onNextRequest
    this.#onNextRequest = null
    if (!this.isAnswered) listener?.()
  }

  respondNothing(): void {
    this.#answered()
    this.connection.onResponse(this)
    this.connection.onAnswered()
  }

  close(reason: string): void {
    this.#answered()
    this.connection.fail(`${this.row.definition.name} v${this.apiVersion}: ${reason}`)
  }

  #answered(): void {
    assert(!this.isAnswered, 'second response to a request', {
      api: this.row.definition.name,
      correlationId: this.correlationId,
    })
    this.isAnswered = true
  }
}

const NO_CHUNKS: readonly Buffer[] = []
const NO_FRAME = Buffer.alloc(0)
