import net from 'node:net'
import { ask, expect } from './lib/http.mjs'

export const title = '60 REST v2 requests of 7 MB at once, behind senders that stall'

export async function prepare(node) {
  await node.createTopic('t')
  await ask(`${node.url}/topics`)
}

export async function run({ url }) {
  const type = 'application/vnd.kafka.json.v2+json'
  const record = JSON.stringify({ value: { id: 1, text: 'x'.repeat(7_000) } })
  const body = Buffer.from(`{"records":[${new Array(1_000).fill(record)}]}`)
  const stalled = [1, 2].map(() => {
    const socket = net.connect(new URL(url).port, '127.0.0.1').on('error', () => undefined)
    socket.write(`POST /topics/t HTTP/1.1\r\nhost: localhost\r\ncontent-length: 8000000\r\n\r\n`)
    socket.write(body)
    return socket
  })
  const requests = Array.from({ length: 60 }, () => ask(`${url}/topics/t`, { body, type }))
  for (const each of await Promise.all(requests)) expect(each, 200, /"offset":\d/)
  for (const socket of stalled) socket.destroy()
}
