// Measures the restart after kill -9 of one node whose partitions all have records: the time and CPU time
// until every partition has served its newest record.

import { ClientError, type Connection } from '@weir/client'
import type { Env } from '@weir/core'
import { errorName, fetchApi, produceApi, RecordBatchBuilder } from '@weir/protocol'
import { Admin } from './admin.ts'
import { BenchError } from './bench-error.ts'
import { connect, parseBootstrap } from './connect.ts'
import { readUsage } from './process-usage.ts'
import { NO_USAGE, resultOfTime, type ScenarioResult } from './results.ts'
import type { Trial } from './rounds.ts'
import { type LaunchedBroker, untilAnswering } from './start-time.ts'

const PARTITIONS_PER_TOPIC = 1_000
const RECORD_BYTES = 1_000
const TIMEOUT_MS = 300_000
/** More frequent requests would take CPU time from the starting broker. */
const POLL_MS = 25
/** A refused write to many partitions is expensive, and would slow down their creation. */
const CREATION_POLL_MS = 500

interface Topic {
  readonly name: string
  /** The offset of the newest acknowledged record, by partition. */
  readonly newest: number[]
}

export class CrashRestartTrial implements Trial {
  readonly target: string
  readonly #env: Env
  readonly #launch: () => LaunchedBroker
  readonly #topics: Topic[] = []
  #broker: LaunchedBroker | null = null

  /** Each call of `launch` starts the node on the same data. */
  constructor(env: Env, target: string, launch: () => LaunchedBroker) {
    this.#env = env
    this.target = target
    this.#launch = launch
  }

  /** Creates and fills the partitions, and kills the node. */
  async prepare(partitionCount: number): Promise<void> {
    const broker = this.#start()
    await untilAnswering(this.#env, broker)
    const admin = await Admin.connect(this.#env, broker.bootstrap)
    for (let left = partitionCount; left > 0; left -= PARTITIONS_PER_TOPIC) {
      const name = `weir-bench-restart-${this.#topics.length}`
      const partitions = Math.min(left, PARTITIONS_PER_TOPIC)
      await admin.createTopic({ name, partitions, replicationFactor: 1, configs: {} })
      const topic = { name, newest: new Array<number>(partitions).fill(0) }
      this.#topics.push(topic)
      await this.#until(broker, connection => this.#write(connection, topic), CREATION_POLL_MS)
    }
    admin.close()
    await broker.kill()
  }

  async warmUp(): Promise<number> {
    return 0
  }

  /** A round ends with new records and the kill, so that the node is silent while others are measured. */
  async measure(): Promise<ScenarioResult> {
    const startMs = this.#env.clock.monotonicMs()
    const broker = this.#start()
    for (const topic of this.#topics) {
      await this.#until(broker, connection => serves(connection, topic, 1))
      await this.#until(broker, connection => serves(connection, topic, topic.newest.length))
    }
    const milliseconds = this.#env.clock.monotonicMs() - startMs
    const result = resultOfTime(milliseconds, NO_USAGE, readUsage(broker.pids))
    for (const topic of this.#topics) {
      await this.#until(broker, connection => this.#write(connection, topic))
    }
    await broker.kill()
    return result
  }

  async close(): Promise<void> {
    await this.#broker?.stop()
  }

  #start(): LaunchedBroker {
    this.#broker = this.#launch()
    return this.#broker
  }

  /** Repeats an attempt until it returns no problem. */
  async #until(
    broker: LaunchedBroker,
    attempt: (connection: Connection) => Promise<string | null>,
    pollMs = POLL_MS,
  ): Promise<void> {
    const { clock } = this.#env
    const endMs = clock.monotonicMs() + TIMEOUT_MS
    for (;;) {
      let connection: Connection | undefined
      let problem: string | null
      try {
        connection = await connect(this.#env, parseBootstrap(broker.bootstrap))
        problem = await attempt(connection)
      } catch (error) {
        if (!(error instanceof ClientError)) throw error
        problem = error.message
      } finally {
        connection?.close()
      }
      if (problem === null) return
      const why = broker.whyEnded() ?? (clock.monotonicMs() > endMs ? problem : null)
      if (why !== null) throw new BenchError(`${this.target} does not serve its partitions: ${why}`)
      await clock.sleep(pollMs)
    }
  }

  async #write(connection: Connection, { name, newest }: Topic): Promise<string | null> {
    const builder = new RecordBatchBuilder({ codec: 'none' })
    const value = this.#env.random.bytes(RECORD_BYTES)
    builder.append({ timestamp: this.#env.clock.nowMs(), key: null, value, headers: [] })
    const records = builder.build()
    const topicData = [{ name, partitionData: newest.map((_, index) => ({ index, records })) }]
    const request = { acks: -1, timeoutMs: 30_000, topicData }
    const { responses } = await connection.requestAt(produceApi, 7, request)
    for (const { index, errorCode, baseOffset } of responses[0]?.partitionResponses ?? []) {
      if (errorCode !== 0) return `${name}-${index} responded with ${errorName(errorCode)}`
      newest[index] = baseOffset
    }
    return null
  }
}

/** Fetches the newest record of the last `count` partitions. Returns null if all of them have sent it. */
async function serves(connection: Connection, topic: Topic, count: number): Promise<string | null> {
  const partitions = topic.newest
    .map((fetchOffset, partition) => ({ partition, fetchOffset, partitionMaxBytes: 1 << 20 }))
    .slice(-count)
  const { responses } = await connection.requestAt(fetchApi, 11, {
    maxWaitMs: 0,
    minBytes: 1,
    topics: [{ topic: topic.name, partitions }],
    forgottenTopicsData: [],
  })
  const served = (responses[0]?.partitions ?? []).filter(
    ({ errorCode, records }) => errorCode === 0 && (records?.length ?? 0) >= RECORD_BYTES,
  )
  return served.length === count ? null : `${topic.name} served ${served.length} of ${count}`
}
