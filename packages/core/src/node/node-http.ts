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
  type HttpResponse,
  type HttpSite,
  textResponse,
} from '../http.ts'
import { incomingRequest } from './node-http-request.ts'
import { acceptTlsStream, contextOf } from './tls-sockets.ts'

const MAX_CONNECTIONS = 256
const MAX_HEADER_BYTES = 16 * 1024
const MAX_URL_CHARS = 8 * 1024
const HEADERS_TIMEOUT_MS = 5_000
/** For a whole request with its body; a silent peer goes much earlier. */
const REQUEST_TIMEOUT_MS = 300_000
/** Without a byte in or out: also a peer that does not read its response. */
const SILENCE_TIMEOUT_MS = 10_000
const KEEP_ALIVE_MS = 5_000
const CHECK_INTERVAL_MS = 1_000

export interface HttpOptions {
  readonly host: string
  readonly port: number
  /** HTTPS, with the certificate of the moment for each new connection. */
  readonly tls?: () => ServerTls
}

/** The first site that serves a path gets its requests. Rejects with NetError (EADDRINUSE ...). */
export async function serveHttp(
  options: HttpOptions,
  sites: readonly HttpSite[],
  log: Logger,
): Promise<HttpListener> {
  const running = new Map<HttpSite, number>()
  const serve = async (request: http.IncomingMessage, response: http.ServerResponse) => {
    const [path = '/'] = (request.url ?? '/').split('?', 1)
    const site = sites.find(each => each.serves(path, request.headers.accept ?? ''))
    const count = site === undefined ? 0 : (running.get(site) ?? 0)
    const refusal = refusalOf(request, site, count)
    if (refusal !== null || site === undefined) {
      await send(request, response, refusal ?? NOT_FOUND)
      return
    }
    running.set(site, count + 1)
    try {
      await send(request, response, await handle(site, request, response, log))
    } finally {
      running.set(site, (running.get(site) ?? 1) - 1)
    }
  }
  const server = await createServer(options, (request, response) => {
    log.background(serve(request, response), 'HTTP request')
  })
  server.maxConnections = MAX_CONNECTIONS
  server.setTimeout(SILENCE_TIMEOUT_MS, socket => socket.destroy())
  return await listen(server, options, log)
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
      for (const read of readers) read.call(server, socket)
    })
  })
  return server
}

function listen(server: http.Server, options: HttpOptions, log: Logger): Promise<HttpListener> {
  const { host, port } = options
  // The server itself knows a connection only after its handshake.
  const connections = new Set<net.Socket>()
  server.on('connection', socket => {
    connections.add(socket)
    socket.once('close', () => connections.delete(socket))
  })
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
            for (const socket of connections) socket.destroy()
          }),
      })
    })
  })
}

const NOT_FOUND = textResponse(404, 'there is nothing here\n')

function refusalOf(
  request: http.IncomingMessage,
  site: HttpSite | undefined,
  running: number,
): HttpResponse | null {
  if ((request.url ?? '').length > MAX_URL_CHARS) return textResponse(414, 'the URL is too long\n')
  if (site === undefined) return NOT_FOUND
  if (running < site.maxParallel) return null
  return textResponse(503, 'too many requests at one time\n')
}

/** Never rejects. */
async function handle(
  site: HttpSite,
  request: http.IncomingMessage,
  response: http.ServerResponse,
  log: Logger,
): Promise<HttpResponse> {
  // How long a response may take to be made is the site's affair.
  request.socket.setTimeout(0)
  try {
    return await site.handle(incomingRequest(request, response))
  } catch (error) {
    if (error instanceof HttpError) return textResponse(error.status, `${error.message}\n`)
    log.error('an HTTP request failed', { error })
    return textResponse(500, `internal error: ${errorMessage(error)}\n`)
  } finally {
    request.socket.setTimeout(SILENCE_TIMEOUT_MS)
  }
}

async function send(
  request: http.IncomingMessage,
  response: http.ServerResponse,
  { status, contentType, headers, body }: HttpResponse,
): Promise<void> {
  const isWhole = typeof body === 'string' || Buffer.isBuffer(body)
  response.writeHead(status, {
    'content-type': contentType,
    'cache-control': 'no-store',
    'x-content-type-options': 'nosniff',
    ...(isWhole ? { 'content-length': Buffer.byteLength(body) } : {}),
    // A body that nobody has read is not worth the wait: the connection ends.
    ...(hasUnreadBody(request) ? { connection: 'close' } : {}),
    ...headers,
  })
  if (request.method === 'HEAD' || isWhole) {
    response.end(request.method === 'HEAD' ? undefined : body)
    return
  }
  await sendPieces(response, body)
}

/** A client that does not read ends it by the silence of its socket; one that waits for news does not. */
async function sendPieces(
  response: http.ServerResponse,
  pieces: AsyncIterable<string | Buffer>,
): Promise<void> {
  const { socket } = response
  const closed = new Promise(resolve => response.once('close', resolve))
  socket?.setTimeout(0)
  try {
    for await (const piece of pieces) {
      if (response.destroyed) return
      if (response.write(piece)) continue
      socket?.setTimeout(SILENCE_TIMEOUT_MS)
      const drained = new Promise(resolve => response.once('drain', resolve))
      await Promise.race([drained, closed])
      socket?.setTimeout(0)
    }
    response.end()
  } catch (error) {
    // Half a response must not look like a whole one.
    response.destroy()
    throw error
  } finally {
    socket?.setTimeout(SILENCE_TIMEOUT_MS)
  }
}

function hasUnreadBody(request: http.IncomingMessage): boolean {
  const { headers } = request
  const hasBody =
    headers['transfer-encoding'] !== undefined || (headers['content-length'] ?? '0') !== '0'
  return hasBody && !request.complete
}
