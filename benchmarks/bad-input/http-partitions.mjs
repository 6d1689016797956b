import { ask, expect } from './lib/http.mjs'
import { append, countLines } from './lib/records.mjs'

export const title = 'console searches and an export over 1,000 partitions of 600 KB each'
const PARTITIONS = 1_000

export async function prepare(node) {
  await node.createTopic('t', { partitionCount: PARTITIONS })
  const small = new Array(100).fill({ value: Buffer.alloc(1_000, 'x') })
  for (let partition = 0; partition < PARTITIONS; partition++) {
    await append(node, 't', [...small, { value: Buffer.alloc(5e5, 'y') }], partition)
  }
  await ask(`${node.url}/api/me`)
}

export async function run({ url }) {
  const records = `${url}/api/topics/t/records`
  const searches = ['', 'xx', 'nowhere', ''].map(where =>
    ask(`${records}?limit=1000&where=${where}`),
  )
  for (const each of await Promise.all(searches)) expect(each, 200, /"skipped":\[\]/)
  expect(await countLines(`${records}?format=jsonl&limit=20000`), 200, /^20000$/)
}
