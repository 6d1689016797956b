import { Producer } from '../../packages/client/dist/index.js'
import { ask, expect } from './lib/http.mjs'
import { consume } from './lib/records.mjs'

export const title = 'the console and v2 consumers read records of 60 MB and 12 MB, stored as gzip'

export async function prepare({ createTopic, cluster, url }) {
  const producer = new Producer(cluster, { compression: 'gzip', lingerMs: 0 })
  for (const [topic, bytes] of [
    ['huge', 60e6],
    ['large', 12e6],
  ]) {
    await createTopic(topic)
    for (let count = 0; count < 3; count++) {
      await producer.send({ topic, key: null, value: Buffer.alloc(bytes, 'x') })
    }
  }
  await ask(`${url}/topics`)
  await ask(`${url}/api/me`)
}

export async function run({ url }) {
  expect(await ask(`${url}/api/topics/huge/records`), 200, /"isCut":true/)
  expect(await ask(`${url}/api/topics/huge/0/0/value`), 413)
  expect(await consume(url, 'huge', 'g'), 413, /set the position to 1/)
  const readers = Array.from({ length: 8 }, (_, index) => consume(url, 'large', `g${index}`))
  for (const each of await Promise.all(readers)) expect(each, 200, /"offset":0}]$/)
}
