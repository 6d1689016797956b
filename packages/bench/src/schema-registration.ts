// Registers a schema for the values of a topic by a record of the registry's own topic, as the registry
// would write it. Only for brokers that the benchmark started itself: the id could be taken elsewhere.

import type { Env } from '@weir/core'
import { errorName, produceApi, RecordBatchBuilder } from '@weir/protocol'
import type { Admin } from './admin.ts'
import { BenchError } from './bench-error.ts'
import { connect } from './connect.ts'

const SCHEMAS = {
  name: '_schemas',
  partitions: 1,
  replicationFactor: 1,
  configs: { 'cleanup.policy': 'compact' },
}
const PRODUCE_VERSION = 7
const TIMEOUT_MS = 30_000

export async function registerSchema(env: Env, admin: Admin, topic: string): Promise<number> {
  if (!(await admin.hasTopic(SCHEMAS.name))) await admin.createTopic(SCHEMAS)
  const [leader] = await admin.leaders(SCHEMAS)
  if (leader === undefined) throw new BenchError(`the topic ${SCHEMAS.name} has no leader`)
  const subject = `${topic}-value`
  const id = 1 + env.random.below(2 ** 30)
  const builder = new RecordBatchBuilder({})
  builder.append({
    timestamp: env.clock.nowMs(),
    key: JSON.stringify({ keytype: 'SCHEMA', subject, version: 1, magic: 1 }),
    value: JSON.stringify({ subject, version: 1, id, schema: '"bytes"', deleted: false }),
  })
  const connection = await connect(env, leader)
  try {
    const { responses } = await connection.requestAt(produceApi, PRODUCE_VERSION, {
      acks: -1,
      timeoutMs: TIMEOUT_MS,
      topicData: [{ name: SCHEMAS.name, partitionData: [{ index: 0, records: builder.build() }] }],
    })
    const code = responses[0]?.partitionResponses[0]?.errorCode ?? 0
    if (code !== 0) throw new BenchError(`cannot register a schema: ${errorName(code)}`)
    return id
  } finally {
    connection.close()
  }
}
