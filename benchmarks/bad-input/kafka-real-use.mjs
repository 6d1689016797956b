import { errorName, initProducerIdApi } from '../../packages/protocol/dist/index.js'
import { commit, joinConsumer } from './lib/groups.mjs'
import { callNode, expectErrors, loadCoordinator, tally } from './lib/kafka.mjs'

export { prepare, settings } from './lib/groups.mjs'

export const title =
  'within the limits: 20,000 groups with a member and 5 offsets each, and 20,000 transactional ids'

export async function run(node) {
  await node.createTopic('small', { partitionCount: 5 })
  await loadCoordinator(node, 1)
  const groupId = index => `orders-service-of-tenant-${index}`
  const init = async index => {
    const request = { transactionalId: groupId(index), transactionTimeoutMs: 60_000 }
    const { errorCode } = await callNode(node, initProducerIdApi, request)
    return errorName(errorCode) === 'COORDINATOR_LOAD_IN_PROGRESS' ? init(index) : errorCode
  }
  expectErrors(await tally(20_000, init), 'NONE')
  expectErrors(await tally(20_000, index => commit(node, groupId(index), 5)), 'NONE')
  expectErrors(await tally(20_000, index => joinConsumer(node, groupId(index), ['small'])), 'NONE')
}
