import { buildRecordBatch, produceApi } from '../../packages/protocol/dist/index.js'
import { callNode, expectErrors, tally, topicIdOf } from './lib/kafka.mjs'

export const title = '1,000,000 producer ids with a record each'

const PARTITIONS = 50

export const prepare = ({ createTopic }) => createTopic('t', { partitionCount: PARTITIONS })

export async function flood(node, count) {
  const topicId = await topicIdOf(node, 't')
  const produce = async round => {
    const partitionData = Array.from({ length: PARTITIONS }, (_, index) => {
      const producer = {
        producerId: 1_000_000 + round * PARTITIONS + index,
        producerEpoch: 0,
        baseSequence: 0,
      }
      return {
        index,
        records: buildRecordBatch([{ timestamp: Date.now(), key: null, value: null }], producer),
      }
    })
    const topicData = [{ name: 't', topicId, partitionData }]
    const { responses } = await callNode(node, produceApi, {
      acks: -1,
      timeoutMs: 60_000,
      topicData,
    })
    return responses[0].partitionResponses[0].errorCode
  }
  return await tally(count / PARTITIONS, produce, 4)
}

export const run = async node =>
  expectErrors(await flood(node, 1_000_000), 'NONE', 'POLICY_VIOLATION')
