import { ask, expect } from './lib/http.mjs'
import { append, countLines, stall } from './lib/records.mjs'

export const title = '8 exports of records of 12 MB that JSON escapes, beside 24 readers that stall'

export async function prepare(node) {
  await node.createTopic('t', { partitionCount: 3 })
  for (const partition of [0, 1, 2]) {
    await append(node, 't', [{ value: Buffer.alloc(12e6, partition === 0 ? 1 : '"') }], partition)
  }
  await ask(`${node.url}/api/me`)
}

export async function run({ url }) {
  const topic = `${url}/api/topics/t`
  const paths = ['records?format=jsonl', '0/0/value', '0/0?all=1', '0/0?all=1']
  const stalled = Array.from({ length: 24 }, (_, index) => stall(`${topic}/${paths[index % 4]}`))
  const exports = Array.from({ length: 8 }, async (_, index) => {
    const [format, lines] = index % 2 === 0 ? ['jsonl', /^3$/] : ['csv', /^4$/]
    expect(await countLines(`${topic}/records?format=${format}`), 200, lines)
  })
  await Promise.all(exports)
  for (const request of stalled) request.destroy()
}
