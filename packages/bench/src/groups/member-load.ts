// One member of a load: finds its coordinator, stays in its group and commits steadily. If the
// coordinator disappears, it finds the new one and continues with its epoch.

import type { Address, Connection } from '@weir/client'
import { ClientError } from '@weir/client'
import type { Env } from '@weir/core'
import { errorName, offsetCommitApi } from '@weir/protocol'
import { BenchError } from '../bench-error.ts'
import { connectCoordinator } from './connect-coordinator.ts'
import { COORDINATOR_ERRORS, type MemberProtocol } from './member-protocol.ts'

/** Addresses to ask for coordinators. Any of them may be gone. */
export interface Seeds {
  readonly addresses: readonly Address[]
}

/**
 * Receives the events of the load. Times are in milliseconds, from when a request was due until its
 * response.
 */
export interface LoadObserver {
  /** Increases with every call, so that later commits have higher offsets. */
  nextOffset(): number
  onStep(groupId: string, latencyMs: number, error: string): void
  onCommit(commit: MemberCommit, latencyMs: number, error: string): void
  /** Called when a connection broke or the coordinator had moved. */
  onTrouble(groupId: string, reason: string): void
}

export interface MemberCommit {
  readonly groupId: string
  readonly partitions: readonly number[]
  readonly offset: number
}

export interface MemberLoadOptions {
  readonly groupId: string
  readonly topic: string
  readonly commitIntervalMs: number
  /** The time of the first commit, so that members do not commit all at once. */
  readonly firstCommitMs: number
}

const RETRY_MS = 50
const CALL_TIMEOUT_MS = 3_000

export class MemberLoad {
  readonly protocol: MemberProtocol
  readonly #env: Env
  readonly #seeds: Seeds
  readonly #observer: LoadObserver
  readonly #options: MemberLoadOptions
  #connection: Connection | null = null
  #seedIndex = 0
  #isRunning = true

  constructor(
    env: Env,
    parts: {
      readonly seeds: Seeds
      readonly observer: LoadObserver
      readonly protocol: MemberProtocol
    },
    options: MemberLoadOptions,
  ) {
    this.#env = env
    this.#seeds = parts.seeds
    this.#observer = parts.observer
    this.protocol = parts.protocol
    this.#options = options
  }

  /** Runs until `stop`. Network errors are part of the load; anything else rejects. */
  async run(): Promise<void> {
    const { clock } = this.#env
    let stepDueMs = clock.monotonicMs()
    let commitDueMs = stepDueMs + this.#options.firstCommitMs
    while (this.#isRunning) {
      const dueMs = Math.min(stepDueMs, commitDueMs)
      const waitMs = dueMs - clock.monotonicMs()
      if (waitMs > 0) await clock.sleep(waitMs)
      if (!this.#isRunning) return
      try {
        this.#connection ??= await this.#connect()
        if (dueMs === stepDueMs) {
          const { error, delayMs } = await this.protocol.step(this.#connection)
          this.#observer.onStep(this.#options.groupId, clock.monotonicMs() - dueMs, error)
          if (COORDINATOR_ERRORS.has(error)) throw new BenchError(error)
          stepDueMs = clock.monotonicMs() + delayMs
        } else {
          await this.#commit(this.#connection, dueMs)
          commitDueMs = Math.max(dueMs, clock.monotonicMs() - this.#options.commitIntervalMs)
          commitDueMs += this.#options.commitIntervalMs
        }
      } catch (error) {
        if (!(error instanceof BenchError || error instanceof ClientError)) throw error
        if (!this.#isRunning) return
        this.#drop(error.message)
        await clock.sleep(RETRY_MS)
        stepDueMs = Math.min(stepDueMs, clock.monotonicMs())
      }
    }
  }

  stop(): void {
    this.#isRunning = false
  }

  /** Leaves the group, so that it does not have to wait for a session timeout. */
  async leave(): Promise<void> {
    try {
      if (this.#connection !== null) await this.protocol.leave(this.#connection)
    } catch (error) {
      // The member is gone either way.
      if (!(error instanceof BenchError || error instanceof ClientError)) throw error
    }
    this.#connection?.close()
  }

  #drop(reason: string): void {
    this.#connection?.close()
    this.#connection = null
    this.#observer.onTrouble(this.#options.groupId, reason)
  }

  async #connect(): Promise<Connection> {
    const { groupId } = this.#options
    const { addresses } = this.#seeds
    const seed = addresses[this.#seedIndex++ % addresses.length]
    if (seed === undefined) throw new BenchError('no address to ask for a coordinator')
    return await connectCoordinator(this.#env, seed, groupId)
  }

  async #commit(connection: Connection, dueMs: number): Promise<void> {
    const { groupId, topic } = this.#options
    const { memberId, epoch, owned } = this.protocol
    if (owned.length === 0) return
    const offset = this.#observer.nextOffset()
    const commit: MemberCommit = { groupId, partitions: [...owned], offset }
    const answer = await connection.requestAt(
      offsetCommitApi,
      9,
      {
        groupId,
        generationIdOrMemberEpoch: epoch,
        memberId,
        topics: [
          {
            name: topic,
            partitions: owned.map(partitionIndex => ({
              partitionIndex,
              committedOffset: offset,
              committedMetadata: '',
            })),
          },
        ],
      },
      CALL_TIMEOUT_MS,
    )
    const codes = answer.topics.flatMap(each => each.partitions.map(({ errorCode }) => errorCode))
    const error = errorName(codes.find(code => code !== 0) ?? 0)
    this.#observer.onCommit(commit, this.#env.clock.monotonicMs() - dueMs, error)
    if (COORDINATOR_ERRORS.has(error)) throw new BenchError(error)
  }
}
