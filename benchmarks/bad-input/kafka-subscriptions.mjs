import { joinConsumer } from './lib/groups.mjs'
import { expectErrors, tally } from './lib/kafka.mjs'

export { prepare, settings } from './lib/groups.mjs'

export const title = '600 members of consumer groups with subscriptions of 800 KB'

export async function run(node) {
  const names = Array.from({ length: 4_000 }, (_, index) => `${index}`.padEnd(200, 't'))
  const counts = await tally(600, index => joinConsumer(node, `g${index}`, names), 2)
  return expectErrors(counts, 'NONE', 'GROUP_MAX_SIZE_REACHED')
}
