// What every site of the HTTP port refuses, and whom it keeps serving.

import http from 'node:http'
import t from 'tap'
import { startConsoleNode } from '../testing/console-node.ts'

const node = await startConsoleNode()
t.teardown(() => node.stop())

function ask(path: string, headers: http.OutgoingHttpHeaders = {}, body?: string) {
  return new Promise<{ status: number | undefined; text: string }>((resolve, reject) => {
    const options = {
      method: body === undefined ? 'GET' : 'POST',
      headers: { 'content-type': 'application/json', ...headers },
      agent: false,
    }
    const request = http.request(`${node.origin}${path}`, options, async response => {
      resolve({ status: response.statusCode, text: (await response.toArray()).join('') })
    })
    request.on('error', reject).end(body)
  })
}

t.test('a name that nobody gave the node reads nothing, with or without Origin', async t => {
  const host = 'other.example'
  for (const path of ['/subjects', '/topics', '/v3/clusters', '/metrics', '/api/topics']) {
    for (const more of [{}, { 'sec-fetch-site': 'same-origin' }, { authorization: 'Basic YTpi' }]) {
      t.match(await ask(path, { host, ...more }), { status: 421, text: /weir.console.hosts/ }, path)
    }
  }
  t.match(await ask('/healthz', { host }), { status: 200 })
  t.match(await ask('/metrics', { host: 'weir.kafka.svc.cluster.local:8080' }), { status: 200 })
  t.match(await ask('/subjects', { host: 'registry:8081' }), { status: 200 })
  t.match(await ask('/subjects', { host: 'registry', 'user-agent': 'Mozilla/5.0' }), {
    status: 421,
  })
})

t.test('a request from a page of another origin is listed under Changes', async t => {
  t.match(await ask('/api/topics', { origin: 'http://other.example' }, '{}'), { status: 403 })
  t.match(await ask('/topics/t', { origin: 'http://third.example' }, '{}'), { status: 403 })
  let text = ''
  while (!text.includes('other.example')) text = (await ask('/api/changes')).text
  t.match(text, /POST \/api\/topics from a page of another origin/)
})

t.test('bodies are refused by bytes, values and depth before they are parsed', async t => {
  const objects = (count: number) => `[${'{},'.repeat(count)}{}]`
  t.match(await ask('/api/session', {}, objects(10_000)), { status: 413, text: /16384 bytes/ })
  t.match(
    await ask(
      '/topics/t',
      { 'content-type': 'application/vnd.kafka.json.v2+json' },
      objects(300_000),
    ),
    { status: 413, text: /200000 objects/ },
  )
  const params = `${'{"a":'.repeat(100_000)}1${'}'.repeat(100_000)}`
  const body = `{"schema":"\\"int\\"","ruleSet":{"domainRules":[{"name":"r","params":${params}}]}}`
  t.match(await ask('/subjects/s/versions', {}, body), { status: 422, text: /200 levels/ })
})
