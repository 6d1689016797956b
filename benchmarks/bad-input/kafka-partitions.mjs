import { createPartitionsApi, createTopicsApi } from '../../packages/protocol/dist/index.js'
import { callNode, expectErrors, tally } from './lib/kafka.mjs'

export const title = '100 topics of 10,000 partitions, then 10,000 more for an existing topic'

export async function run(node) {
  const create = async index => {
    const topic = { name: `wide-${index}`, numPartitions: 10_000, replicationFactor: 1 }
    const topics = [{ ...topic, assignments: [], configs: [] }]
    const response = await callNode(node, createTopicsApi, {
      topics,
      timeoutMs: 30_000,
      validateOnly: false,
    })
    return response.topics[0].errorCode
  }
  const grow = async () => {
    const topics = [{ name: 'wide-0', count: 20_000, assignments: null }]
    const { results } = await callNode(node, createPartitionsApi, {
      topics,
      timeoutMs: 30_000,
      validateOnly: false,
    })
    return results[0].errorCode
  }
  const note = expectErrors(await tally(100, create, 1), 'NONE', 'POLICY_VIOLATION')
  expectErrors(await tally(1, grow), 'POLICY_VIOLATION')
  return note
}
