import { ask, expect } from './lib/http.mjs'
import { logIn } from './lib/records.mjs'

export const title =
  'valid console requests that send 32 MiB of records, and four of 16 MiB at once'
export const settings = ['message.max.bytes=40000000']

let headers

export async function prepare(node) {
  await node.createTopic('t')
  headers = await logIn(node)
}

export async function run({ url }) {
  const body = JSON.stringify({ records: [{ value: 'x'.repeat(33e6) }] })
  expect(await ask(`${url}/api/topics/t/records`, { body, headers }), 413, /16777216 bytes/)
  const values = [
    new Array(10_000).fill('x'.repeat(1_600)),
    ['x'.repeat(16e6)],
    new Array(10_000).fill({ base64: 'eHh4'.repeat(400) }),
    [{ base64: 'eHh4'.repeat(4e6) }],
  ]
  const requests = values.map(list => {
    const body = JSON.stringify({ records: list.map(value => ({ value })) })
    return ask(`${url}/api/topics/t/records`, { body, headers })
  })
  for (const each of await Promise.all(requests)) expect(each, 201)
}
