// Measures the time from the start of a broker's processes to the first response, and their memory
// when idle.

import type { Connection } from '@weir/client'
import { ClientError } from '@weir/client'
import type { Env } from '@weir/core'
import { metadataApi } from '@weir/protocol'
import { BenchError } from './bench-error.ts'
import { connect, parseBootstrap } from './connect.ts'
import { readUsage } from './process-usage.ts'
import { NO_USAGE, resultOfTime, type ScenarioResult } from './results.ts'

/** Processes that were just started. */
export interface LaunchedBroker {
  readonly name: string
  /** HOST:PORT[,...], one address per node. */
  readonly bootstrap: string
  readonly pids: readonly number[]
  /** Why a process has ended; null while all of them run. */
  whyEnded(): string | null
  /** Ends all processes with SIGKILL, and keeps their data. */
  kill(): Promise<void>
  /** Resolves when all processes have ended and their data is deleted. */
  stop(): Promise<void>
}

const START_TIMEOUT_MS = 180_000
const CALL_TIMEOUT_MS = 5_000
const POLL_MS = 5

/** Stops the processes that it started. Memory is measured after `idleSeconds` without requests. */
export async function timeStart(
  env: Env,
  launch: () => LaunchedBroker,
  idleSeconds: number,
): Promise<ScenarioResult> {
  const startMs = env.clock.monotonicMs()
  const broker = launch()
  try {
    await untilAnswering(env, broker)
    const milliseconds = env.clock.monotonicMs() - startMs
    const { cpuSeconds } = readUsage(broker.pids)
    await env.clock.sleep(idleSeconds * 1_000)
    return resultOfTime(milliseconds, NO_USAGE, { ...readUsage(broker.pids), cpuSeconds })
  } finally {
    await broker.stop()
  }
}

/** Resolves when every node has listed all nodes in its metadata. */
export async function untilAnswering(
  env: Env,
  broker: Pick<LaunchedBroker, 'name' | 'bootstrap' | 'whyEnded'>,
): Promise<void> {
  const deadlineMs = env.clock.monotonicMs() + START_TIMEOUT_MS
  const addresses = broker.bootstrap.split(',')
  for (const address of addresses) {
    while ((await brokerCount(env, address)) < addresses.length) {
      const why = broker.whyEnded()
      if (why !== null) throw new BenchError(`${broker.name} ended: ${why}`)
      if (env.clock.monotonicMs() > deadlineMs) {
        throw new BenchError(`${broker.name} does not answer after ${START_TIMEOUT_MS} ms`)
      }
      await env.clock.sleep(POLL_MS)
    }
  }
}

/** The number of brokers that the node knows; 0 while it does not respond. */
async function brokerCount(env: Env, address: string): Promise<number> {
  let connection: Connection | null = null
  try {
    connection = await connect(env, parseBootstrap(address), { requestTimeoutMs: CALL_TIMEOUT_MS })
    const { brokers } = await connection.requestAt(metadataApi, 8, {
      topics: [],
      allowAutoTopicCreation: false,
      includeTopicAuthorizedOperations: false,
    })
    return brokers.length
  } catch (error) {
    if (error instanceof ClientError) return 0
    throw error
  } finally {
    connection?.close()
  }
}
