import { shareFetchApi } from '../../packages/protocol/dist/index.js'
import { longId } from './lib/groups.mjs'
import { callNode, expectErrors, tally, topicIdOf } from './lib/kafka.mjs'

export { prepare, settings } from './lib/groups.mjs'

export const title =
  '500 share sessions with 10,000 partitions each, and 10,000 with member ids of 32 KB'

export async function run(node) {
  const topicId = await topicIdOf(node, 't')
  const open = async (memberId, partitionCount) => {
    const partitions = Array.from({ length: partitionCount }, (_, partitionIndex) => ({
      partitionIndex,
      acknowledgementBatches: [],
    }))
    const response = await callNode(node, shareFetchApi, {
      groupId: 'g',
      memberId,
      shareSessionEpoch: 0,
      maxWaitMs: 0,
      minBytes: 0,
      maxBytes: 0,
      maxRecords: 0,
      batchSize: 0,
      topics: [{ topicId, partitions }],
      forgottenTopicsData: [],
    })
    return response.errorCode
  }
  await tally(10_000, index => open(longId(index), 1), 2)
  return expectErrors(
    await tally(500, index => open(`m${index}`, 10_000), 1),
    'SHARE_SESSION_LIMIT_REACHED',
  )
}
