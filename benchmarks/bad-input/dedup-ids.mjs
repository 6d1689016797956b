import { Producer } from '../../packages/client/dist/index.js'

export const title =
  'weir.dedup.by: 50,000 keys of 10 KB, then 2,500,000 short ones in batches of 60,000'

export async function prepare({ createTopic }) {
  await createTopic('unique', { configs: new Map([['weir.dedup.by', 'key']]) })
}

export async function run({ cluster }) {
  const producer = new Producer(cluster, { lingerMs: 200, batchBytes: 1_000_000 })
  const value = Buffer.alloc(0)
  const sendAll = (count, keyOf) =>
    Promise.all(
      Array.from({ length: count }, (_, index) =>
        producer.send({ topic: 'unique', key: Buffer.from(keyOf(index)), value }),
      ),
    )
  for (let round = 0; round < 100; round++) {
    await sendAll(500, index => `${round}-${index}`.padEnd(10_000, 'k'))
  }
  for (let round = 0; round < 20; round++) {
    await sendAll(125_000, index => (round * 125_000 + index).toString(36))
  }
}
