// Sends single requests of the Kafka protocol to the node of a case.
import { errorName, findCoordinatorApi } from '../../../packages/protocol/dist/index.js'

export const callNode = ({ cluster }, api, request, options) =>
  cluster.request(1, api, request, options)

export const topicIdOf = async ({ cluster }, name) => (await cluster.topic(name)).topicId

/** Makes the node create and load its internal topics. `keyType` is 0 for groups and 1 for transactions. */
export async function loadCoordinator(node, keyType) {
  const coordinatorKeys = Array.from({ length: 200 }, (_, index) => `key-${index}`)
  await callNode(node, findCoordinatorApi, { key: '', keyType, coordinatorKeys })
}

/** Calls `send(index)`, which resolves with an error code, `count` times. Resolves with the number of each error. */
export async function tally(count, send, atOnce = 16) {
  const counts = {}
  let next = 0
  const work = async () => {
    while (next < count) {
      const name = errorName(await send(next++))
      counts[name] = (counts[name] ?? 0) + 1
    }
  }
  await Promise.all(Array.from({ length: atOnce }, work))
  return counts
}

/** The counts as a note. Throws unless exactly the expected errors occurred. */
export function expectErrors(counts, ...expected) {
  const note = Object.entries(counts)
    .map(([name, count]) => `${count} ${name}`)
    .join(', ')
  if (Object.keys(counts).sort().join() !== expected.sort().join()) throw new Error(note)
  return note
}
