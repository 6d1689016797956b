import { errorName, produceApi, RecordBatchBuilder } from '../../packages/protocol/dist/index.js'
import { callNode, topicIdOf } from './lib/kafka.mjs'

export const title =
  'scheduled topic: a batch of 200,000 different cron expressions, and a record with 5,000,000 headers'

export async function prepare({ createTopic }) {
  await createTopic('target')
  const configs = new Map([
    ['weir.schedule.to', 'target'],
    ['cleanup.policy', 'compact'],
    ['max.message.bytes', '8000000'],
  ])
  await createTopic('later', { configs })
}

async function produce(node, records) {
  const builder = new RecordBatchBuilder({ codec: 'gzip' })
  for (const record of records) builder.append({ timestamp: Date.now(), ...record })
  const partitionData = [{ index: 0, records: builder.build() }]
  const topicData = [{ name: 'later', topicId: await topicIdOf(node, 'later'), partitionData }]
  const { responses } = await callNode(node, produceApi, { acks: -1, timeoutMs: 60_000, topicData })
  return errorName(responses[0].partitionResponses[0].errorCode)
}

export async function run(node) {
  const key = Buffer.from('k')
  const crons = Array.from({ length: 200_000 }, (_, index) => {
    const text = `${index % 59} ${index % 23} ${1 + (index % 28)} ${1 + (index % 11)} *`
    return { key, value: key, headers: [{ key: 'weir-cron', value: Buffer.from(text) }] }
  })
  const accepted = await produce(node, crons)
  const headers = new Array(5_000_000).fill({ key: '', value: null })
  const refused = await produce(node, [{ key, value: key, headers }])
  if (accepted !== 'NONE' || refused !== 'INVALID_RECORD')
    throw new Error(`${accepted}, ${refused}`)
  // The schedule reads the batch after it was acknowledged.
  await node.env.clock.sleep(5_000)
}
