import { initProducerIdApi } from '../../packages/protocol/dist/index.js'
import { callNode, expectErrors, loadCoordinator, tally } from './lib/kafka.mjs'

export const title = '12,000 transactional ids of 32 KB'

export const prepare = node => loadCoordinator(node, 1)

export async function run(node) {
  const init = async index => {
    const request = {
      transactionalId: `${index}`.padEnd(32_000, 'x'),
      transactionTimeoutMs: 60_000,
    }
    return (await callNode(node, initProducerIdApi, request)).errorCode
  }
  await tally(1, init)
  const { COORDINATOR_LOAD_IN_PROGRESS: _, ...counts } = await tally(12_000, init)
  return expectErrors(counts, 'NONE', 'POLICY_VIOLATION')
}
