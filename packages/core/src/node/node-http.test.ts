import { once } from 'node:events'
import http from 'node:http'
import net from 'node:net'
import t from 'tap'
import {
  HttpError,
  type HttpListener,
  type HttpRequest,
  type HttpResponse,
  type HttpSite,
  textResponse,
} from '../http/http.ts'
import { serveHttp } from './node-http.ts'
import { createLogger } from './node-logger.ts'
import { NodeProcessProbe } from './process-probe.ts'

const log = createLogger({ level: 'silent' })
let listener: HttpListener
let release: (() => void) | null = null

t.before(async () => {
  listener = await serveHttp(
    { host: '127.0.0.1', port: 0 },
    [siteOf('/events', events), siteOf('/body', echo), siteOf('/', answer)],
    log,
  )
})
t.teardown(() => listener.close())

function siteOf(prefix: string, handle: HttpSite['handle']): HttpSite {
  return { serves: path => path.startsWith(prefix), maxParallel: 4, handle }
}

async function answer({ method, path, query }: HttpRequest): Promise<HttpResponse> {
  if (path === '/broken') throw new Error('not today')
  if (path === '/refused') throw new HttpError(409, 'not twice')
  if (path === '/method') return textResponse(200, method)
  if (path === '/slow') {
    await new Promise<void>(resolve => {
      release = resolve
    })
  }
  return textResponse(200, `${path} ${query.get('a') ?? ''}`)
}

async function echo(request: HttpRequest): Promise<HttpResponse> {
  if (request.query.has('first')) {
    for await (const chunk of request.chunks()) return textResponse(200, `${chunk.length > 0}`)
  }
  if (request.query.has('ignored')) return textResponse(200, 'ignored')
  const body = await request.readBody({ maxBytes: 10 })
  return {
    ...textResponse(200, String(body)),
    headers: { 'x-type': request.headers.get('x-type') ?? '' },
  }
}

let eventsEnded = 0

async function events({ signal }: HttpRequest): Promise<HttpResponse> {
  async function* pieces() {
    try {
      for (let count = 0; !signal.aborted; count++) {
        yield `${count}\n`
        await new Promise(resolve => setImmediate(resolve))
      }
    } finally {
      eventsEnded++
    }
  }
  return { status: 200, contentType: 'text/event-stream', body: pieces() }
}

interface Answer {
  readonly status: number
  readonly body: string
  readonly headers: http.IncomingHttpHeaders
}

function ask(
  path: string,
  options: http.RequestOptions = {},
  body: string | Buffer = '',
): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const { host, port } = listener
    const request = http.request({ host, port, path, agent: false, ...options }, response => {
      let text = ''
      response.setEncoding('utf8')
      response.on('data', chunk => {
        text += chunk
      })
      response.on('end', () =>
        resolve({ status: response.statusCode ?? 0, body: text, headers: response.headers }),
      )
    })
    request.on('error', reject)
    request.end(body)
  })
}

t.test('GET and HEAD are answered, with the query', async t => {
  t.match(await ask('/metrics?a=1&b'), { status: 200, body: '/metrics 1' })
  t.match(await ask('/metrics?a=why?&b'), { body: '/metrics why?' })
  const head = await ask('/x', { method: 'HEAD' })
  t.match(head, { status: 200, body: '', headers: { 'content-length': '3' } })
})

t.test('a site reads bodies up to its limit', async t => {
  const put = { method: 'PUT', headers: { 'x-type': 'a' } }
  t.match(await ask('/method', put), { status: 200, body: 'PUT' })
  t.match(await ask('/body', put, 'short'), {
    status: 200,
    body: 'short',
    headers: { 'x-type': 'a' },
  })
  t.match(await ask('/body', put, 'longer than ten'), { status: 413, body: /longer than 10 bytes/ })
  t.match(await ask('/body?first', put, 'x'.repeat(200_000)), { status: 200, body: 'true' })
  const chunked = { method: 'POST', headers: { 'transfer-encoding': 'chunked' } }
  t.match(await ask('/body', chunked, 'longer than ten'), { status: 413 })
})

t.test('a body is read in the encoding that its first bytes name', async t => {
  const post = { method: 'POST' }
  t.equal((await ask('/body', post, '\ufeffäb')).body, 'äb')
  const wide = Buffer.from('\ufeffäb', 'utf16le')
  t.equal((await ask('/body', post, wide)).body, 'äb')
  t.equal((await ask('/body', post, Buffer.from(wide).swap16())).body, 'äb')
})

t.test('a stream ends when its client is gone', async t => {
  const { host, port } = listener
  const request = http.request({ host, port, path: '/events', agent: false })
  request.end()
  const [response] = (await once(request, 'response')) as [http.IncomingMessage]
  const [first] = await once(response.setEncoding('utf8'), 'data')
  t.match(first, /^0\n/)
  response.destroy()
  while (eventsEnded === 0) await new Promise(resolve => setImmediate(resolve))
  t.equal(eventsEnded, 1)
})

t.test('what cannot be served says why', async t => {
  t.match(await ask('/refused'), { status: 409, body: 'not twice\n' })
  t.match(await ask(`/${'x'.repeat(9_000)}`), { status: 414 })
  t.match(await ask(`/${'x'.repeat(20_000)}`), { status: 431 })
  t.match(await ask('/broken'), { status: 500, body: 'internal error: not today\n' })
})

t.test('requests are refused while too many responses are in progress', async t => {
  const releases: (() => void)[] = []
  const slow = []
  for (let i = 0; i < 4; i++) {
    slow.push(ask('/slow'))
    while (release === null) await new Promise(resolve => setImmediate(resolve))
    releases.push(release)
    release = null
  }
  t.match(await ask('/metrics'), { status: 503 })
  for (const each of releases) each()
  for (const answer of await Promise.all(slow)) t.match(answer, { status: 200 })
  t.match(await ask('/metrics'), { status: 200 })
})

t.test('connections past the limit get health checks, a reason and one log line', async t => {
  const lines: string[] = []
  const watched = Object.assign(Object.create(null), {
    background: log.background.bind(log),
    warn: (line: string) => lines.push(line),
  })
  const sites = [{ ...siteOf('/healthz', answer), isHealthCheck: true }, siteOf('/', answer)]
  const small = await serveHttp({ host: '127.0.0.1', port: 0, maxConnections: 5 }, sites, watched)
  t.teardown(() => small.close())
  for (let count = 0; count < 300; count++) {
    const socket = net.connect(small.port, small.host).on('error', () => undefined)
    await once(socket.resume(), 'connect')
  }
  const { port } = small
  t.match(await ask('/healthz', { port }), { status: 200 })
  t.match(await ask('/x', { port }), { status: 503, body: /5 HTTP connections .weir.http.max/ })
  t.same(lines.length, 1)
})

t.test('a client that sends far too much still receives the reason', async t => {
  for (const headers of [{}, { 'transfer-encoding': 'chunked' }]) {
    t.match(await ask('/body', { method: 'POST', headers }, Buffer.alloc(20e6)), { status: 413 })
  }
  const headers = { 'content-encoding': 'gzip' }
  t.match(await ask('/body', { method: 'POST', headers }, 'x'), { status: 415 })
})

t.test('close ends open connections', async t => {
  const other = await serveHttp(
    { host: '127.0.0.1', port: 0 },
    [siteOf('/', async () => BODY)],
    log,
  )
  const socket = net.connect(other.port, other.host)
  await new Promise(resolve => socket.once('connect', resolve))
  socket.write('GET / HTTP/1.1\r\nhost: x\r\n')
  socket.on('error', () => undefined)
  const closed = new Promise(resolve => socket.on('close', resolve))
  await other.close()
  await closed
  await t.rejects(serveHttp(listener, [siteOf('/', async () => BODY)], log), { code: 'EADDRINUSE' })
})

t.test('a probe counts delays of the event loop and garbage collections', async t => {
  const probe = new NodeProcessProbe()
  t.teardown(() => probe.close())
  await new Promise(resolve => setTimeout(resolve, 30))
  const endMs = performance.now() + 40
  const kept: object[] = []
  while (performance.now() < endMs) kept.push({ a: [1, 2, 3] })
  await new Promise(resolve => setTimeout(resolve, 30))
  const stats = probe.read()
  const { counts, boundsSeconds, holdCount, sumSeconds } = stats.eventLoop
  t.equal(counts.length, boundsSeconds.length + 1)
  t.ok(holdCount >= 1, 'the hold is seen')
  t.ok(counts.every(count => count >= 0))
  t.equal(
    counts.slice(boundsSeconds.indexOf(0.01) + 1).reduce((sum, count) => sum + count, 0),
    holdCount,
  )
  t.ok(sumSeconds > 0.02)
  t.ok(stats.residentBytes > 1e6 && stats.cpuSeconds > 0 && stats.startedAtMs > 1e12)
})

const BODY = { status: 200, contentType: 'text/plain', body: '' }

t.test('a client has the same address on a socket for IPv6, too', async t => {
  const site = siteOf('/', async ({ remoteAddress }) => textResponse(200, remoteAddress))
  const both = await serveHttp({ host: '::ffff:127.0.0.1', port: 0 }, [site], log)
  t.teardown(() => both.close())
  const response = await fetch(`http://127.0.0.1:${both.port}/`)
  t.equal(await response.text(), '127.0.0.1')
})
