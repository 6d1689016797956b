// One HTTP exchange over node:https, for the few things that a node asks of others: keys and tokens of an
// issuer. Nothing is followed, nothing is kept, and an answer that is too long or too late is an error.

import http from 'node:http'
import https from 'node:https'
import type { FetchRequest, FetchResponse } from '../env.ts'
import { NetError } from '../errors.ts'
import { contextOf } from './tls-sockets.ts'

export function fetchOnce(options: FetchRequest): Promise<FetchResponse> {
  const { url, method, headers = {}, body, maxBytes, timeoutMs } = options
  return new Promise((resolve, reject) => {
    const fail = (reason: string, cause?: unknown) =>
      reject(new NetError('EHTTP', `${method} ${withoutSecrets(url)} failed: ${reason}`, cause))
    const client = url.startsWith('https:') ? https : http
    const signal = AbortSignal.timeout(timeoutMs)
    const tls = options.tls === undefined ? {} : { secureContext: contextOf(options.tls) }
    const request = client.request(
      url,
      { method, headers, signal, agent: false, ...tls },
      response => {
        const chunks: Buffer[] = []
        let bytes = 0
        response.on('data', (chunk: Buffer) => {
          bytes += chunk.length
          chunks.push(chunk)
          if (bytes > maxBytes)
            request.destroy(new Error(`the response is larger than ${maxBytes} bytes`))
        })
        response.on('error', error => fail(error.message, error))
        response.on('end', () => {
          const {
            statusCode: status = 0,
            headers: { location },
          } = response
          const isRedirect = status >= 300 && status < 400 && location !== undefined
          resolve({
            status,
            body: Buffer.concat(chunks),
            ...(isRedirect ? { redirect: location } : {}),
          })
        })
      },
    )
    request.on('error', error => {
      fail(signal.aborted ? `no response within ${timeoutMs} ms` : error.message, error)
    })
    request.end(body)
  })
}

/** People write passwords into addresses. */
function withoutSecrets(url: string): string {
  const { protocol, host, pathname } = new URL(url)
  return `${protocol}//${host}${pathname}`
}
