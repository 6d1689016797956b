// What an HTTP listener asks and is answered. Several sites share a listener: each says which paths it
// serves and how many of its requests may be under way, so that one that is slow or long (a search, a
// stream) never keeps metrics and health from being answered.

import type { MemoryClaim } from './memory-budget.ts'

export interface JsonLimits {
  readonly maxValues: number
  /** Objects and arrays, which take more memory than other values; `maxValues` unless given. */
  readonly maxContainers?: number
}

export interface BodyLimits {
  readonly maxBytes: number
  /** Given for a body that will be parsed as JSON. Its depth is then limited, too. */
  readonly json?: JsonLimits
}

export interface HttpRequest {
  /** 'GET', 'POST' ... */
  readonly method: string
  /** As it was sent, without the query: '/metrics'. */
  readonly path: string
  readonly query: ReadonlyMap<string, string>
  /** The query as it was sent, without its question mark: a parameter may be there several times. */
  readonly search: string
  /** Names in lower case. */
  readonly headers: ReadonlyMap<string, string>
  readonly remoteAddress: string
  /** Aborted when the client is gone. */
  readonly signal: AbortSignal
  /**
   * The whole body, without a byte-order mark, and in UTF-8 if the mark says that it was UTF-16. Rejects with
   * HttpError 413 if it is past a limit. The body counts against the memory budget until the response is sent.
   */
  readBody(limits: BodyLimits): Promise<Buffer>
  /** The body in pieces, as fast as they are taken. The caller claims `memory` for what it keeps. */
  chunks(): AsyncIterable<Buffer>
  /** The share of this request in the memory budget of the listener. */
  readonly memory: MemoryClaim
}

export interface HttpResponse {
  readonly status: number
  readonly contentType: string
  readonly headers?: Readonly<Record<string, string>>
  /** An iterable is sent in pieces, as fast as the client reads them. */
  readonly body: string | Buffer | AsyncIterable<string | Buffer>
}

export interface HttpSite {
  /** `accept` is the header of that name: two sites may share a path. */
  serves(path: string, accept: string): boolean
  /** Requests of this site that may be under way at one time; others get 503. */
  readonly maxParallel: number
  /** Whether a request past `maxParallel` waits for a while before it gets 503. */
  readonly waitsForSlot?: boolean
  /** Whether the site is served on connections past the limit of the listener, too. */
  readonly isHealthCheck?: boolean
  handle(request: HttpRequest): Promise<HttpResponse>
}

/** Becomes a response with this status and the message as text. */
export class HttpError extends Error {
  readonly status: number

  constructor(status: number, message: string) {
    super(message)
    this.name = 'HttpError'
    this.status = status
  }
}

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/**
 * The text of a body. Throws HttpError if it is not in UTF-8: some programs send other encodings without a word,
 * and their letters would be lost.
 */
export function textOfBody(bytes: Buffer): string {
  try {
    return utf8.decode(bytes)
  } catch {
    throw new HttpError(400, 'the body is not in UTF-8')
  }
}

export interface HttpListener {
  readonly host: string
  readonly port: number
  /** Closes open connections, too. */
  close(): Promise<void>
}

const TEXT = 'text/plain; charset=utf-8'

export function textResponse(status: number, body: string): HttpResponse {
  return { status, contentType: TEXT, body }
}
