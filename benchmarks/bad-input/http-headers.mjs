import { commitGroupOffsets } from '../../packages/client/dist/index.js'
import { ask, expect } from './lib/http.mjs'
import { append, consume } from './lib/records.mjs'

export const title = 'the console, metrics and a v2 consumer read a batch with 3 million headers'

export async function prepare(node) {
  await node.createTopic('t')
  const headers = new Array(32_768).fill({ key: '', value: '' })
  await append(node, 't', new Array(92).fill({ value: 'x', headers }))
  await commitGroupOffsets(node.cluster, 'behind', [{ topic: 't', partition: 0, offset: 0 }])
  await ask(`${node.url}/topics`)
  await ask(`${node.url}/api/me`)
}

export async function run({ url }) {
  for (const path of ['records?limit=5', '0/0', '0/0?all=1']) {
    expect(await ask(`${url}/api/topics/t/${path}`), 200, /"headers":/)
  }
  expect(await ask(`${url}/api/topics/t/0/0/value`), 200, /^x$/)
  for (const path of ['metrics', 'api/groups', 'api/dead-letters', 'api/topics/t/0/0/life']) {
    expect(await ask(`${url}/${path}`), 200)
  }
  expect(await consume(url, 't', 'g'), 200, /"value":"eA=="/)
}
