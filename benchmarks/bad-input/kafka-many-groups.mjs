import { commit } from './lib/groups.mjs'
import { expectErrors, tally } from './lib/kafka.mjs'

export { prepare, settings } from './lib/groups.mjs'

export const title = '250,000 groups with one offset each'

export async function run(node) {
  const counts = await tally(250_000, index => commit(node, `g${index}`, 1))
  return expectErrors(counts, 'NONE', 'INVALID_COMMIT_OFFSET_SIZE')
}
