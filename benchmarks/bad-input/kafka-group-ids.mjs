import { listGroupsApi } from '../../packages/protocol/dist/index.js'
import { commit, longId } from './lib/groups.mjs'
import { callNode, expectErrors, tally } from './lib/kafka.mjs'

export { prepare, settings } from './lib/groups.mjs'

export const title = '10,000 groups with ids of 32 KB, which are then listed'

export async function run(node) {
  const counts = await tally(10_000, index => commit(node, longId(index), 1))
  await callNode(node, listGroupsApi, {})
  return expectErrors(counts, 'NONE', 'INVALID_COMMIT_OFFSET_SIZE')
}
