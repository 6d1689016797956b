// A worker of a share group: it takes records and accepts them with its next request, as consumers
// do, but does not look into them. It asks each broker that leads some of its partitions in turn.

import type { Address, Connection } from '@weir/client'
import { ClientError } from '@weir/client'
import { BufferPool, type Env } from '@weir/core'
import {
  errorName,
  incrementalAlterConfigsApi,
  type ShareFetchResponse,
  shareFetchApi,
  shareGroupHeartbeatApi,
} from '@weir/protocol'
import { BenchError } from './bench-error.ts'
import { connect } from './connect.ts'
import { connectCoordinator } from './groups/connect-coordinator.ts'
import { COORDINATOR_ERRORS } from './groups/member-protocol.ts'
import type { Meter } from './meter.ts'
import type { Load } from './scenario-loads.ts'

export interface ShareLoadOptions {
  readonly bootstrap: Address
  readonly groupId: string
  readonly topic: string
  /** By partition. */
  readonly leaders: readonly Address[]
  readonly recordBytes: number
}

interface Batch {
  readonly firstOffset: number
  readonly lastOffset: number
}

/** One broker's part of the assignment, with a share session. */
interface Session {
  readonly connection: Connection
  readonly partitions: readonly number[]
  epoch: number
  /** What the last response gave, by partition. */
  taken: ReadonlyMap<number, readonly Batch[]>
}

const GROUP_RESOURCE = 32
const SET = 0
const ACCEPT = 1
const LEAVE_EPOCH = -1
const ASSIGNMENT_TIMEOUT_MS = 30_000
const ASK_AGAIN_MS = 100
/** New memory for each response would take more time than the rest of the client. */
const MEMORY = { pool: new BufferPool(64 << 20), maxReusedBytes: 4 << 20 }
const MAX_RECORDS = 500
const MAX_WAIT_MS = 500

/** New groups would start at the end of the topic. */
export async function startAtFirstRecord(env: Env, at: Address, groupId: string): Promise<void> {
  const connection = await connect(env, at)
  const configs = [{ name: 'share.auto.offset.reset', configOperation: SET, value: 'earliest' }]
  const resources = [{ resourceType: GROUP_RESOURCE, resourceName: groupId, configs }]
  const request = { resources, validateOnly: false }
  const { responses } = await connection.requestAt(incrementalAlterConfigsApi, 1, request)
  connection.close()
  const error = errorName(responses[0]?.errorCode ?? 0)
  if (error !== 'NONE') throw new BenchError(`cannot set where a share group starts: ${error}`)
}

export class ShareLoad implements Load {
  readonly #env: Env
  readonly #meter: Meter
  readonly #options: ShareLoadOptions
  readonly #memberId: string
  #coordinator: Connection | null = null
  #memberEpoch = 0
  #topicId = ''
  #sessions: Session[] = []
  #isRunning = false
  #running: Promise<unknown> = Promise.resolve()

  constructor(env: Env, meter: Meter, options: ShareLoadOptions) {
    this.#env = env
    this.#meter = meter
    this.#options = options
    this.#memberId = env.random.bytes(16).toString('base64url')
  }

  /** Resolves when the group has assigned partitions to this worker. */
  async join(): Promise<void> {
    const endMs = this.#env.clock.monotonicMs() + ASSIGNMENT_TIMEOUT_MS
    let partitions: readonly number[] = []
    while (partitions.length === 0) {
      if (this.#env.clock.monotonicMs() > endMs) throw new BenchError('no partition was assigned')
      if (this.#coordinator === null) await this.#findCoordinator()
      else partitions = await this.#heartbeat()
      if (partitions.length === 0) await this.#env.clock.sleep(ASK_AGAIN_MS)
    }
    await this.#openSessions(partitions)
    this.#isRunning = true
    this.#running = this.#keepMembership()
  }

  start(): void {
    this.#running = Promise.all([this.#running, this.#work()])
  }

  async stop(): Promise<void> {
    this.#isRunning = false
    await this.#running
    this.#memberEpoch = LEAVE_EPOCH
    await this.#heartbeat().catch(() => [])
  }

  close(): void {
    this.#coordinator?.close()
    for (const { connection } of this.#sessions) connection.close()
  }

  /** A new group has none for a moment. */
  async #findCoordinator(): Promise<void> {
    const { bootstrap, groupId } = this.#options
    try {
      this.#coordinator = await connectCoordinator(this.#env, bootstrap, groupId)
    } catch (error) {
      if (!(error instanceof BenchError || error instanceof ClientError)) throw error
    }
  }

  /** Returns the partitions of an assignment that is new, else none. */
  async #heartbeat(): Promise<readonly number[]> {
    const { groupId, topic } = this.#options
    const request = {
      groupId,
      memberId: this.#memberId,
      memberEpoch: this.#memberEpoch,
      subscribedTopicNames: this.#memberEpoch === 0 ? [topic] : null,
    }
    const answer = await this.#coordinator?.requestAt(shareGroupHeartbeatApi, 1, request)
    const error = errorName(answer?.errorCode ?? 0)
    // A coordinator that is not there yet is asked again.
    if (answer === undefined || COORDINATOR_ERRORS.has(error)) return []
    if (error !== 'NONE') throw new BenchError(`a share group refused a member: ${error}`)
    this.#memberEpoch = answer.memberEpoch
    const [assigned] = answer.assignment?.topicPartitions ?? []
    this.#topicId = assigned?.topicId ?? this.#topicId
    return assigned?.partitions ?? []
  }

  async #openSessions(partitions: readonly number[]): Promise<void> {
    const byLeader = new Map<string, { readonly leader: Address; readonly partitions: number[] }>()
    for (const partition of partitions) {
      const leader = this.#options.leaders[partition]
      if (leader === undefined) throw new BenchError(`partition ${partition} has no leader`)
      const key = `${leader.host}:${leader.port}`
      const known = byLeader.get(key) ?? { leader, partitions: [] }
      byLeader.set(key, known)
      known.partitions.push(partition)
    }
    for (const { leader, partitions: led } of byLeader.values()) {
      const connection = await connect(this.#env, leader, { memory: MEMORY })
      this.#sessions.push({ connection, partitions: led, epoch: 0, taken: new Map() })
    }
  }

  async #keepMembership(): Promise<void> {
    while (this.#isRunning && this.#meter.error === null) {
      for (let ms = 0; ms < 2_000 && this.#isRunning; ms += ASK_AGAIN_MS) {
        await this.#env.clock.sleep(ASK_AGAIN_MS)
      }
      await this.#heartbeat().catch(error => this.#fail(error))
    }
  }

  async #work(): Promise<void> {
    try {
      while (this.#isRunning && this.#meter.error === null) {
        for (const session of this.#sessions) await this.#fetch(session)
      }
    } catch (error) {
      this.#fail(error)
    }
  }

  async #fetch(session: Session): Promise<void> {
    const startedMs = this.#env.clock.monotonicMs()
    const listed = session.epoch === 0 ? session.partitions : [...session.taken.keys()]
    const answer = await session.connection.requestAt(shareFetchApi, 1, {
      groupId: this.#options.groupId,
      memberId: this.#memberId,
      shareSessionEpoch: session.epoch,
      maxWaitMs: MAX_WAIT_MS,
      minBytes: 1,
      maxRecords: MAX_RECORDS,
      batchSize: MAX_RECORDS,
      topics: [
        {
          topicId: this.#topicId,
          partitions: listed.map(partitionIndex => ({
            partitionIndex,
            acknowledgementBatches: (session.taken.get(partitionIndex) ?? []).map(batch => ({
              ...batch,
              acknowledgeTypes: [ACCEPT],
            })),
          })),
        },
      ],
      forgottenTopicsData: [],
    })
    session.epoch++
    session.taken = this.#take(answer)
    session.connection.giveBack()
    this.#meter.latency.record(this.#env.clock.monotonicMs() - startedMs)
  }

  #take({ errorCode, responses }: ShareFetchResponse): Map<number, readonly Batch[]> {
    this.#meter.accept(errorName(errorCode), 'a share fetch')
    const taken = new Map<number, readonly Batch[]>()
    for (const each of responses.flatMap(({ partitions }) => partitions)) {
      this.#meter.accept(errorName(each.errorCode), 'a partition of a share fetch')
      this.#meter.accept(errorName(each.acknowledgeErrorCode), 'an acknowledgement')
      const batches = each.acquiredRecords.map(({ firstOffset, lastOffset }) => ({
        firstOffset,
        lastOffset,
      }))
      if (batches.length === 0) continue
      taken.set(each.partitionIndex, batches)
      for (const { firstOffset, lastOffset } of batches) {
        const count = lastOffset - firstOffset + 1
        this.#meter.requests += count
        this.#meter.bytes += count * this.#options.recordBytes
      }
    }
    return taken
  }

  #fail(error: unknown): void {
    this.#meter.error ??= `a share group's member failed: ${String(error)}`
  }
}
