import { ask, expect } from './lib/http.mjs'
import { append, stall } from './lib/records.mjs'

export const title = '60 event streams that are not read, each of which watches 12 records of 1 MB'

export async function prepare(node) {
  await node.createTopic('t')
  await append(node, 't', [{ value: Buffer.alloc(1e6, 'x') }])
  await ask(`${node.url}/api/me`)
}

export async function run({ url, env }) {
  const of = encodeURIComponent(new Array(12).fill('topics/t/0/0?all=1').join())
  const streams = Array.from({ length: 60 }, () => stall(`${url}/api/events?of=${of}`))
  await env.clock.sleep(6_000)
  expect(await ask(`${url}/api/topics/t/0/0?all=1`), 200)
  for (const request of streams) request.destroy()
}
