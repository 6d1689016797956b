import http from 'node:http'
import { ask, expect } from './lib/http.mjs'

export const title = '300 clients keep their connections, with a limit of 256'
export const settings = ['weir.http.max.connections=256']

export async function prepare({ url }) {
  await ask(`${url}/subjects`)
}

export async function run({ url }) {
  const agent = new http.Agent({ keepAlive: true, maxFreeSockets: 300 })
  const requests = Array.from({ length: 300 }, () => ask(`${url}/subjects`, { agent }))
  const refused = (await Promise.all(requests)).filter(({ status }) => status !== 200)
  for (const each of refused) expect(each, 503, /weir.http.max.connections/)
  expect(await ask(`${url}/healthz`), 200)
  agent.destroy()
  return `${refused.length} got 503`
}
