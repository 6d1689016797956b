// The HTTP listener of a node, over node:http.
//
// Nobody can hold it up: connections, header sizes and the time for each part of an exchange are
// bounded, and each site bounds the requests that it serves at one time.

import type http from 'node:http'
import type net from 'node:net'
import type { Logger, ServerTls } from '../env.ts'
import { errorMessage, NetError } from '../errors.ts'
import {
  HttpError,
  type HttpListener,
  type HttpRequest,
  type HttpResponse,
  type HttpSite,
  textResponse,
} from '../http/http.ts'
import { MemoryBudget } from '../http/memory-budget.ts'
import { HttpConnections } from './http-connections.ts'
import { HttpExchange, SILENCE_TIMEOUT_MS } from './http-exchange.ts'
import { HttpSlots } from './http-slots.ts'
import { incomingRequest } from './node-http-request.ts'
import { acceptTlsStream, contextOf } from './tls-sockets.ts'

const DEFAULT_MAX_CONNECTIONS = 1_000
/** @limit HTTP | Headers of a request | bytes | The request is refused with status 431. */
export const MAX_HEADER_BYTES = 16 * 1024
/** @limit HTTP | URL of a request | characters | The request is refused with status 414. */
export const MAX_URL_CHARS = 8 * 1024
/** @limit HTTP | Time to send the headers of a request | ms | The request gets status 408. */
export const HEADERS_TIMEOUT_MS = 5_000
/** @limit HTTP | Time to send a whole request, including a stream of records | ms | The connection is closed. */
export const REQUEST_TIMEOUT_MS = 300_000
const KEEP_ALIVE_MS = 5_000
const CHECK_INTERVAL_MS = 1_000

export interface HttpOptions {
  readonly host: string
  readonly port: number
  /** HTTPS, with the certificate of the moment for each new connection. */
  readonly tls?: () => ServerTls
  /** Further connections are served only health checks. */
  readonly maxConnections?: number
}

/** The accepted connection below each TLS socket. */
const acceptedOf = new WeakMap<net.Socket, net.Socket>()

/** The first site that serves a path gets its requests. Rejects with NetError (EADDRINUSE ...). */
export async function serveHttp(
  options: HttpOptions,
  sites: readonly HttpSite[],
  log: Logger,
): Promise<HttpListener> {
  const connections = new HttpConnections(options.maxConnections ?? DEFAULT_MAX_CONNECTIONS, log)
  const budget = new MemoryBudget()
  const places = sites.map(site => ({ site, slots: new HttpSlots(site) }))
  const respond = async (
    request: http.IncomingMessage,
    response: http.ServerResponse,
    exchange: HttpExchange,
  ) => {
    const { url = '/', socket } = request
    const [path = '/'] = url.split('?', 1)
    const place = places.find(({ site }) => site.serves(path, request.headers.accept ?? ''))
    if (!connections.admits(acceptedOf.get(socket) ?? socket)) {
      response.setHeader('connection', 'close')
      const limit = `${connections.limit} HTTP connections (weir.http.max.connections)`
      if (!place?.site.isHealthCheck) return await exchange.send(busy(limit))
    }
    if (url.length > MAX_URL_CHARS) return await exchange.send(URL_TOO_LONG)
    if (place === undefined) return await exchange.send(NOT_FOUND)
    const { site, slots } = place
    // The exchange times the client from here on, and the site decides how long its response may take.
    socket.setTimeout(0)
    const hasSlot = await slots.enter()
    try {
      const answer = hasSlot
        ? await handle(site, incomingRequest(request, response, exchange), log)
        : busy(`${site.maxParallel} parallel requests of this kind`)
      socket.setTimeout(SILENCE_TIMEOUT_MS)
      await exchange.send(answer)
    } finally {
      if (hasSlot) slots.leave()
    }
  }
  const serve = async (request: http.IncomingMessage, response: http.ServerResponse) => {
    const memory = budget.open()
    try {
      await respond(request, response, new HttpExchange(request, response, memory))
    } finally {
      memory.close()
    }
  }
  const server = await createServer(options, (request, response) => {
    log.background(serve(request, response), 'HTTP request')
  })
  // The server itself knows a connection only after its handshake.
  server.on('connection', socket => connections.add(socket))
  server.setTimeout(SILENCE_TIMEOUT_MS, socket => socket.destroy())
  return await listen(server, options, connections, log)
}

async function createServer(
  { tls }: HttpOptions,
  onRequest: http.RequestListener,
): Promise<http.Server> {
  const limits = {
    maxHeaderSize: MAX_HEADER_BYTES,
    headersTimeout: HEADERS_TIMEOUT_MS,
    requestTimeout: REQUEST_TIMEOUT_MS,
    keepAliveTimeout: KEEP_ALIVE_MS,
    connectionsCheckingInterval: CHECK_INTERVAL_MS,
  }
  const { createServer: create } = await import('node:http')
  const server = create(limits, onRequest)
  if (tls === undefined) return server
  // A key that does not fit its certificate is told at the start, not to the first client.
  contextOf(tls())
  // Not node:https, whose handshakes do not take turns.
  const readers = server.listeners('connection')
  server.removeAllListeners('connection')
  server.on('connection', accepted => {
    acceptTlsStream(accepted, tls(), socket => {
      acceptedOf.set(socket, accepted)
      for (const read of readers) read.call(server, socket)
    })
  })
  return server
}

function listen(
  server: http.Server,
  { host, port }: HttpOptions,
  connections: HttpConnections,
  log: Logger,
): Promise<HttpListener> {
  return new Promise((resolve, reject) => {
    const onError = (error: NodeJS.ErrnoException) => {
      const where = `cannot listen on ${host}:${port} (${error.code ?? error.message})`
      reject(new NetError(error.code ?? 'EIO', where, error))
    }
    server.once('error', onError)
    server.listen({ host, port }, () => {
      server.off('error', onError)
      server.on('error', error => log.error('the HTTP listener failed', { error }))
      const address = server.address()
      resolve({
        host,
        port: typeof address === 'object' && address !== null ? address.port : port,
        close: () =>
          new Promise(done => {
            server.close(() => done())
            connections.destroyAll()
          }),
      })
    })
  })
}

const NOT_FOUND = textResponse(404, 'not found\n')
const URL_TOO_LONG = textResponse(414, `the URL is longer than ${MAX_URL_CHARS} characters\n`)

function busy(limit: string): HttpResponse {
  const response = textResponse(503, `this node is at its limit of ${limit}\n`)
  return { ...response, headers: { 'retry-after': '1' } }
}

/** Never rejects. */
async function handle(site: HttpSite, request: HttpRequest, log: Logger): Promise<HttpResponse> {
  try {
    return await site.handle(request)
  } catch (error) {
    if (error instanceof HttpError) return textResponse(error.status, `${error.message}\n`)
    log.error('an HTTP request failed', { error })
    return textResponse(500, `internal error: ${errorMessage(error)}\n`)
  }
}
