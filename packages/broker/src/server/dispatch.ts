// Turns a frame into a request, passes it to its handler, and sends the response.
//
// As in Kafka, an invalid request closes its connection with a reason: an unknown API, an
// unsupported version (except for ApiVersions), an invalid header or body. A broken invariant of
// ours goes to `onFatal`; any other error of a handler closes only that connection.

import { AssertionError, assert, type BufferPool, errorMessage, type Logger } from '@weir/core'
import {
  DecodeError,
  decodeMessage,
  decodeRequestHeader,
  decodeResponseHeader,
  errorCode,
  KafkaError,
  saslAuthenticateApi,
} from '@weir/protocol'
import type { ApiRow } from './api-row.ts'
import { errorResponse } from './error-response.ts'
import type { FrameStream } from './frame-stream.ts'
import { type AnswerSink, PendingRequest } from './pending-request.ts'
import {
  type ControllerForwarder,
  DEFERRED,
  type ForwardedResponse,
  type ListenerKind,
  type RequestContext,
} from './request-context.ts'
import type { RequestInterceptor } from './request-interceptor.ts'
import { type GuardedServices, runHandler } from './run-handler.ts'

const API_VERSIONS_KEY = 18
const API_KEY_BYTES = 2

export type DispatchOutcome =
  | { readonly kind: 'request'; readonly request: PendingRequest; readonly body: unknown }
  /** ApiVersions in a newer version than this broker knows. */
  | { readonly kind: 'unsupportedVersion'; readonly request: PendingRequest }
  | { readonly kind: 'unreadable'; readonly reason: string }

export interface DispatcherOptions {
  readonly rows: readonly ApiRow[]
  readonly listenerKind: ListenerKind
  readonly log: Logger
  /** The services for the handlers of this listener. */
  readonly services: GuardedServices
  /** On client listeners: forwards requests that the active controller has to handle. */
  readonly forwarder?: ControllerForwarder
  /** An invariant is broken: the node has to stop. */
  readonly onFatal: (error: Error) => void
  /** Receives each request before its handler; none by default. */
  readonly interceptor?: RequestInterceptor | undefined
}

export class Dispatcher {
  /** Indexed by API key. */
  readonly #rows: readonly (ApiRow | undefined)[]
  readonly #services: GuardedServices
  readonly #forwarder: ControllerForwarder | null
  readonly #log: Logger
  readonly #onFatal: (error: Error) => void
  readonly #interceptor: RequestInterceptor | null

  constructor(options: DispatcherOptions) {
    const rows: (ApiRow | undefined)[] = []
    for (const row of options.rows) {
      if (row.listeners.includes(options.listenerKind)) rows[row.definition.key] = row
    }
    this.#rows = rows
    this.#services = options.services
    this.#forwarder = options.forwarder ?? null
    this.#log = options.log
    this.#onFatal = options.onFatal
    this.#interceptor = options.interceptor ?? null
  }

  /** Whether the request may run in parallel to others of its connection. */
  mayOverlap(frame: Buffer | FrameStream): boolean {
    if (!Buffer.isBuffer(frame)) return this.#rows[frame.header.requestApiKey]?.overlaps ?? false
    if (frame.length < API_KEY_BYTES) return false
    return this.#rows[frame.readInt16BE(0)]?.overlaps ?? false
  }

  /**
   * Creates the reader for a large frame that starts with `start` (at least four bytes); null if it
   * is not streamed.
   */
  stream(start: Buffer, frameBytes: number, memory: BufferPool): FrameStream | null {
    const row = this.#rows[start.readInt16BE(0)]
    const version = start.readInt16BE(API_KEY_BYTES)
    if (row === undefined || row.stream === null) return null
    if (version < row.minVersion || version > row.maxVersion) return null
    return row.stream(this.#services as never, { version, frameBytes, memory })
  }

  /** Reads a token of a log-in that began with SaslHandshake v0: it has no header. */
  readToken(connection: AnswerSink, token: Buffer, receivedMs: number): DispatchOutcome {
    const row = this.#rows[saslAuthenticateApi.key]
    assert(row !== undefined, 'a log-in on a listener without SaslAuthenticate')
    const frameBytes = token.length
    const head = { clientId: null, apiVersion: 0, correlationId: 0, receivedMs, frameBytes }
    const request = new PendingRequest(connection, row, head)
    request.isToken = true
    return { kind: 'request', request, body: { authBytes: token } }
  }

  /** Decodes a frame without running anything. */
  read(connection: AnswerSink, frame: Buffer | FrameStream, receivedMs: number): DispatchOutcome {
    try {
      return Buffer.isBuffer(frame)
        ? this.#read(connection, frame, receivedMs)
        : this.#readStreamed(connection, frame, receivedMs)
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error
      return { kind: 'unreadable', reason: `invalid request: ${error.message}` }
    }
  }

  #read(connection: AnswerSink, frame: Buffer, receivedMs: number): DispatchOutcome {
    const header = decodeRequestHeader(frame)
    const { requestApiKey: key, requestApiVersion: version } = header
    const row = this.#rows[key]
    if (row === undefined) return { kind: 'unreadable', reason: `unknown API ${key} v${version}` }
    const head = {
      clientId: header.clientId,
      apiVersion: version,
      correlationId: header.correlationId,
      receivedMs,
      frameBytes: frame.length,
    }
    if (version < row.minVersion || version > row.maxVersion) {
      if (key === API_VERSIONS_KEY) {
        const request = new PendingRequest(connection, row, { ...head, apiVersion: 0 })
        return { kind: 'unsupportedVersion', request }
      }
      const served = `${row.minVersion} to ${row.maxVersion}`
      const reason = `${row.definition.name} v${version} is not supported; the supported versions are ${served}`
      return { kind: 'unreadable', reason }
    }
    const body = decodeMessage(row.definition.request, version, frame, header.bodyStart)
    const request = new PendingRequest(connection, row, head)
    if (row.definition.isOfController) request.frame = frame
    return { kind: 'request', request, body }
  }

  /** API and version were checked before the frame was read. */
  #readStreamed(
    connection: AnswerSink,
    { header, body, frameBytes }: FrameStream,
    receivedMs: number,
  ): DispatchOutcome {
    const row = this.#rows[header.requestApiKey]
    assert(row !== undefined, 'streamed request without a table row')
    const request = new PendingRequest(connection, row, {
      clientId: header.clientId,
      apiVersion: header.requestApiVersion,
      correlationId: header.correlationId,
      receivedMs,
      frameBytes,
    })
    return { kind: 'request', request, body }
  }

  /** Calls the handler. In any case the request is answered or its connection closed. */
  run(request: PendingRequest, body: unknown): void {
    if (this.#interceptor !== null) {
      const run = (context: RequestContext = request) => this.#run(request, body, context)
      if (this.#interceptor.intercept(request, body, run)) return
    }
    this.#run(request, body, request)
  }

  #run(request: PendingRequest, body: unknown, context: RequestContext): void {
    if (this.#forwarder !== null && request.row.definition.isOfController) {
      this.#forward(this.#forwarder, request, { body, context })
      return
    }
    try {
      const result = runHandler(request.row, this.#services, context, body)
      if (result === DEFERRED) return
      if (result instanceof Promise) {
        result.then(
          response => this.#respond(request, body, { context, response }),
          error => this.#fail(request, body, error),
        )
        return
      }
      context.respond(result)
    } catch (error) {
      this.#fail(request, body, error)
    }
  }

  #forward(
    forwarder: ControllerForwarder,
    request: PendingRequest,
    { body, context }: { readonly body: unknown; readonly context: RequestContext },
  ): void {
    const { row } = request
    const serveHere = () => runHandler(row, this.#services, context, body)
    const forward = () => forwarder.forward(request, body, serveHere)
    const checked = row.checkHere?.(this.#services as never, context, body as never)
    const answered: Promise<ForwardedResponse> =
      checked === undefined
        ? forward()
        : checked.then(refusal =>
            refusal === null ? forward() : { kind: 'response', response: refusal },
          )
    answered.then(
      answer => {
        if (answer.kind === 'response') {
          this.#respond(request, body, { context, response: answer.response })
        } else if (context === request) request.respondEncoded(answer.bytes)
        else
          this.#respond(request, body, { context, response: decodeAnswer(request, answer.bytes) })
      },
      error => this.#fail(request, body, error),
    )
  }

  /** Responds to an unsupported version of ApiVersions in version 0: an error and one row. */
  refuseVersion(request: PendingRequest): void {
    const { minVersion, maxVersion } = request.row
    request.respond({
      errorCode: errorCode('UNSUPPORTED_VERSION'),
      apiKeys: [{ apiKey: API_VERSIONS_KEY, minVersion, maxVersion }],
    })
  }

  #respond(
    request: PendingRequest,
    body: unknown,
    { context, response }: { readonly context: RequestContext; readonly response: unknown },
  ): void {
    try {
      if (response !== DEFERRED) context.respond(response)
    } catch (error) {
      this.#fail(request, body, error)
    }
  }

  #fail(request: PendingRequest, body: unknown, error: unknown): void {
    if (error instanceof AssertionError) {
      this.#onFatal(error)
      return
    }
    const api = `${request.row.definition.name} v${request.apiVersion}`
    if (request.isAnswered) {
      this.#log.error(`${api} failed after its response`, { error })
      return
    }
    if (!(error instanceof KafkaError)) {
      this.#log.error(`${api} failed`, { error, peer: request.connection.remoteAddress })
      request.isAbandoned = true
      request.close(`internal error: ${errorMessage(error)}`)
      return
    }
    const response = errorResponse(request.row, body, error)
    if (response === null) request.close(`${error.errorName}: ${error.message}`)
    else request.respond(response)
  }
}

/** Decodes a response for an interceptor between handler and client. */
function decodeAnswer({ row, apiVersion }: PendingRequest, bytes: Buffer): unknown {
  const { bodyStart } = decodeResponseHeader(row.definition.key, apiVersion, bytes)
  return decodeMessage(row.definition.response, apiVersion, bytes, bodyStart)
}
