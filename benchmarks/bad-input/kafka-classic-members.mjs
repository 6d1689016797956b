import { joinClassic } from './lib/groups.mjs'
import { expectErrors, tally } from './lib/kafka.mjs'

export { prepare, settings } from './lib/groups.mjs'

export const title = '1,000 classic members that subscribe to 100,000 topics each'

export async function run(node) {
  const count = 100_000
  const metadata = Buffer.alloc(6 + 8 * count + 4)
  metadata.writeInt32BE(count, 2)
  for (let index = 0; index < count; index++) {
    metadata.write(`\0\x06${`${index}`.padStart(6, 't')}`, 6 + 8 * index, 'latin1')
  }
  const counts = await tally(1_000, index => joinClassic(node, `g${index}`, metadata), 1)
  return expectErrors(counts, 'NONE', 'GROUP_MAX_SIZE_REACHED')
}
