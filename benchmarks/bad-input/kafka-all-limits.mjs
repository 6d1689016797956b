import * as offsets from './kafka-offsets.mjs'
import * as producerIds from './kafka-producer-ids.mjs'
import * as settings from './kafka-settings.mjs'
import * as transactionalIds from './kafka-transactional-ids.mjs'
import { commit, joinConsumer, prepare as prepareGroups } from './lib/groups.mjs'
import { expectErrors, tally } from './lib/kafka.mjs'

export const title =
  'offsets, members, transactional ids, settings and producer ids fill one node together'

export async function prepare(node) {
  await prepareGroups(node)
  await transactionalIds.prepare(node)
}

export async function run(node) {
  await offsets.run(node)
  const names = Array.from({ length: 4_000 }, (_, index) => `${index}`.padEnd(200, 't'))
  await tally(200, index => joinConsumer(node, `g${index}`, names), 2)
  await transactionalIds.run(node)
  await settings.flood(node, 2_000)
  await producerIds.flood(node, 300_000)
  expectErrors(await tally(1, () => commit(node, 'known', 100)), 'NONE')
}
