// A request of node:http as the sites of a listener see it.

import type http from 'node:http'
import type { HttpRequest } from '../http/http.ts'
import type { HttpExchange } from './http-exchange.ts'
import { plainAddress } from './node-socket.ts'

export function incomingRequest(
  request: http.IncomingMessage,
  response: http.ServerResponse,
  exchange: HttpExchange,
): HttpRequest {
  const url = request.url ?? '/'
  const [path = '/'] = url.split('?', 1)
  const search = url.slice(path.length + 1)
  let signal: AbortSignal | null = null
  return {
    method: request.method ?? 'GET',
    path,
    query: new Map(new URLSearchParams(search)),
    search,
    headers: headersOf(request),
    remoteAddress: plainAddress(request.socket.remoteAddress),
    get signal() {
      signal ??= signalOf(response)
      return signal
    },
    readBody: limits => exchange.readBody(limits),
    chunks: () => exchange.chunks(),
    memory: exchange.memory,
  }
}

/** Made for those who ask: one for each request costs as much as to look up a schema. */
function signalOf(response: http.ServerResponse): AbortSignal {
  const aborter = new AbortController()
  const abortIfGone = () => {
    if (!response.writableFinished) aborter.abort()
  }
  if (response.destroyed) abortIfGone()
  else response.once('close', abortIfGone)
  return aborter.signal
}

function headersOf(request: http.IncomingMessage): Map<string, string> {
  const headers = new Map<string, string>()
  for (const [name, value] of Object.entries(request.headers)) {
    if (value !== undefined) headers.set(name, Array.isArray(value) ? value.join(', ') : value)
  }
  return headers
}
