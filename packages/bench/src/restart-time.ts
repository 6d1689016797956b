// Measures how soon scheduled records arrive again after a restart, while many others wait for their time.

import type { Address } from '@weir/client'
import { Cluster, listOffsets, OFFSET_LATEST, Producer } from '@weir/client'
import type { Env } from '@weir/core'
import { BenchError } from './bench-error.ts'
import { parseBootstrap } from './connect.ts'
import type { BenchTarget } from './scenario-run.ts'
import { untilAnswering } from './start-time.ts'

const ARRIVAL_TIMEOUT_MS = 120_000
const POLL_MS = 10

export interface LaterTopics {
  readonly topic: string
  /** Where its records arrive. It has one partition. */
  readonly target: string
}

/** The time from the restart until a record that is due at once has arrived. */
export async function timeRestart(
  env: Env,
  broker: BenchTarget,
  topics: LaterTopics,
): Promise<number> {
  if (broker.restart === undefined) throw new BenchError('a running broker is not restarted')
  await broker.restart()
  const startMs = env.clock.monotonicMs()
  await untilAnswering(env, { ...broker, whyEnded: () => null })
  const bootstrap: Address[] = [parseBootstrap(broker.bootstrap)]
  const cluster = new Cluster(env, { bootstrap, clientId: topics.topic })
  try {
    const producer = new Producer(cluster)
    await producer.send({ topic: topics.topic, key: 'now', value: 'now' })
    while ((await endOffset(cluster, topics.target)) === 0) {
      if (env.clock.monotonicMs() > startMs + ARRIVAL_TIMEOUT_MS) {
        throw new BenchError(`no record arrived within ${ARRIVAL_TIMEOUT_MS} ms`)
      }
      await env.clock.sleep(POLL_MS)
    }
    return env.clock.monotonicMs() - startMs
  } finally {
    cluster.close()
  }
}

async function endOffset(cluster: Cluster, topic: string): Promise<number> {
  const query = { topic, partition: 0, timestamp: OFFSET_LATEST }
  const [outcome] = await listOffsets(cluster, [query])
  return outcome?.value?.offset ?? 0
}
