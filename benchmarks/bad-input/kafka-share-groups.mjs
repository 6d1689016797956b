import { joinShare } from './lib/groups.mjs'
import { expectErrors, tally } from './lib/kafka.mjs'

export { prepare, settings } from './lib/groups.mjs'

export const title = '5,000 share groups on 100 partitions'

export async function run(node) {
  const counts = await tally(5_000, index => joinShare(node, `g${index}`, ['t']), 4)
  return expectErrors(counts, 'NONE', 'GROUP_MAX_SIZE_REACHED')
}
