// Creates the topics of a test and deletes all topics at a reset. It sends requests as any client
// does, so that one broker and three work the same way.

import {
  Cluster,
  createTopics as createOnCluster,
  deleteTopics as deleteOnCluster,
  listTopics,
  secureEnv,
  setScramPasswords,
} from '@weir/client'
import { createNodeEnv, performance, setImmediate } from '@weir/core/node'
import type { TopicOptions } from '../weir.ts'
import { KillableEnv } from './killable-env.ts'
import type { TestBroker } from './test-broker.ts'

/** The client id of the test's own requests, which faults do not affect. */
export const OWN_CLIENT_ID = 'weir-test'

const DEADLINE_MS = 10_000

/** Resolves when every running broker knows the topics and their leaders. Throws KafkaError. */
export async function createTopics(
  brokers: readonly TestBroker[],
  topics: readonly (string | TopicOptions)[],
): Promise<void> {
  if (topics.length === 0) return
  const wanted = topics.map(topic => (typeof topic === 'string' ? { name: topic } : topic))
  await withCluster(brokers, async cluster => {
    const created = await createOnCluster(
      cluster,
      wanted.map(({ name, partitions, replicationFactor, settings }) => ({
        name,
        partitionCount: partitions ?? -1,
        replicationFactor: replicationFactor ?? -1,
        configs: new Map(
          Object.entries(settings ?? {}).map(([key, value]) => [key, String(value)]),
        ),
      })),
    )
    for (const { error } of created) if (error !== null) throw error
  })
  await untilAll(brokers, broker =>
    wanted.every(({ name }) => {
      const topic = broker.node.services.metadata.topic(name)
      return topic?.partitions.every(partition => partition.leader >= 0) === true
    }),
  )
}

/** Lets the users of the test log in by SCRAM, too. */
export async function createUsers(brokers: readonly TestBroker[]): Promise<void> {
  const users = brokers[0]?.security.users ?? new Map<string, string>()
  if (users.size === 0) return
  await withCluster(brokers, async cluster => {
    // A request may change only one credential per user.
    for (const mechanism of ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const) {
      const passwords = [...users].map(([name, password]) => ({ name, password, mechanism }))
      await setScramPasswords(cluster, passwords)
    }
  })
  await untilAll(brokers, ({ node }) => {
    const { credentials } = node.services.metadata
    return [...users.keys()].every(name => credentials.users.get(name)?.size === 2)
  })
}

/**
 * Deletes all topics, including those made by clients or the broker itself. Groups are deleted with
 * their topic.
 */
export async function deleteAllTopics(brokers: readonly TestBroker[]): Promise<void> {
  await withCluster(brokers, async cluster => {
    const names = (await listTopics(cluster)).map(topic => topic.name)
    if (names.length === 0) return
    for (const { error } of await deleteOnCluster(cluster, names)) if (error !== null) throw error
  })
  await untilAll(brokers, broker => [...broker.node.services.metadata.topics].length === 0)
}

async function withCluster(
  brokers: readonly TestBroker[],
  use: (cluster: Cluster) => Promise<void>,
): Promise<void> {
  const running = brokers.filter(broker => broker.isRunning)
  const life = new KillableEnv(createNodeEnv({ log: { level: 'silent' } }))
  const bootstrap = running.map(({ host, port }) => ({ host, port }))
  const [first] = running
  const env = first === undefined ? life.env : secureEnv(life.env, first.security.client)
  const cluster = new Cluster(env, { bootstrap, clientId: OWN_CLIENT_ID })
  try {
    await use(cluster)
  } finally {
    cluster.close()
    await life.end()
  }
}

async function untilAll(
  brokers: readonly TestBroker[],
  isDone: (broker: TestBroker) => boolean,
): Promise<void> {
  const deadlineMs = performance.now() + DEADLINE_MS
  const waiting = () => brokers.some(broker => broker.isRunning && !isDone(broker))
  while (waiting()) {
    if (performance.now() > deadlineMs) throw new Error('the brokers do not agree on the topics')
    await new Promise(resolve => setImmediate(resolve))
  }
}
