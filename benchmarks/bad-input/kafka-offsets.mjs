import { commit } from './lib/groups.mjs'
import { expectErrors, tally } from './lib/kafka.mjs'

export { prepare, settings } from './lib/groups.mjs'

export const title =
  '100,000 offsets with 4 KB of metadata, then an ordinary commit of a known group'

export async function run(node) {
  await commit(node, 'known', 100)
  const metadata = 'm'.repeat(4_096)
  const counts = await tally(1_000, index => commit(node, `g${index}`, 100, metadata), 4)
  expectErrors(await tally(1, () => commit(node, 'known', 100)), 'NONE')
  return expectErrors(counts, 'NONE', 'INVALID_COMMIT_OFFSET_SIZE')
}
