// Many groups with steady members on one topic. Every group consumes all partitions.

import type { Address, Connection } from '@weir/client'
import type { Env } from '@weir/core'
import { errorName, offsetFetchApi } from '@weir/protocol'
import { BenchError } from '../bench-error.ts'
import { ClassicMember } from './classic-member.ts'
import { ConsumerMember } from './consumer-member.ts'
import { type LoadObserver, MemberLoad } from './member-load.ts'

export type GroupProtocol = 'classic' | 'consumer'

export interface GroupLoadOptions {
  readonly protocol: GroupProtocol
  /** Addresses to ask for coordinators. */
  readonly seeds: readonly Address[]
  /** The groups are named by this prefix and a number. */
  readonly prefix: string
  readonly groups: number
  readonly membersPerGroup: number
  readonly topic: string
  readonly partitionCount: number
  readonly commitIntervalMs: number
  readonly sessionTimeoutMs: number
}

/** The number of members that start at the same time, limited by the broker's backlog. */
const START_BATCH = 50
const START_PAUSE_MS = 20
const SETTLE_TIMEOUT_MS = 180_000
const SETTLE_POLL_MS = 20

export class GroupLoad {
  readonly #env: Env
  readonly #options: GroupLoadOptions
  readonly #groups = new Map<string, MemberLoad[]>()
  readonly #onFailure: (error: unknown) => void

  /** `onFailure` is called if a member ends because of an error of its own. */
  constructor(
    env: Env,
    options: GroupLoadOptions,
    parts: { readonly observer: LoadObserver; readonly onFailure: (error: unknown) => void },
  ) {
    this.#env = env
    this.#options = options
    this.#onFailure = parts.onFailure
    const { prefix, groups, membersPerGroup, topic, partitionCount } = options
    const { sessionTimeoutMs, commitIntervalMs, protocol, seeds } = options
    for (let index = 0; index < groups; index++) {
      const groupId = `${prefix}-${index}`
      const shape = { groupId, topic, partitionCount, sessionTimeoutMs }
      const members: MemberLoad[] = []
      for (let member = 0; member < membersPerGroup; member++) {
        const name = `${groupId}-member-${member}`
        const spoken =
          protocol === 'classic' ? new ClassicMember(shape) : new ConsumerMember(shape, name)
        const firstCommitMs = ((index + member / membersPerGroup) * 37) % commitIntervalMs
        members.push(
          new MemberLoad(
            env,
            { seeds: { addresses: seeds }, observer: parts.observer, protocol: spoken },
            { groupId, topic, commitIntervalMs, firstCommitMs },
          ),
        )
      }
      this.#groups.set(groupId, members)
    }
  }

  get groupIds(): readonly string[] {
    return [...this.#groups.keys()]
  }

  /**
   * Whether every partition of the group has exactly one owner, and every member has a partition.
   */
  isStable(groupId: string): boolean {
    const parts = (this.#groups.get(groupId) ?? []).map(({ protocol }) => protocol.owned)
    const owned = parts.flat()
    const { partitionCount } = this.#options
    if (owned.length !== partitionCount || new Set(owned).size !== partitionCount) return false
    return partitionCount < parts.length || parts.every(part => part.length > 0)
  }

  /** Resolves when every group is stable. */
  async start(): Promise<void> {
    const members = [...this.#groups.values()].flat()
    for (let at = 0; at < members.length; at += START_BATCH) {
      for (const member of members.slice(at, at + START_BATCH)) {
        member.run().catch(this.#onFailure)
      }
      await this.#env.clock.sleep(START_PAUSE_MS)
    }
    await this.settled()
  }

  /** Resolves when every group is stable. */
  async settled(): Promise<void> {
    const endMs = this.#env.clock.monotonicMs() + SETTLE_TIMEOUT_MS
    while (!this.groupIds.every(groupId => this.isStable(groupId))) {
      if (this.#env.clock.monotonicMs() > endMs) {
        const count = this.groupIds.filter(groupId => !this.isStable(groupId)).length
        throw new BenchError(`${count} groups are not stable after ${SETTLE_TIMEOUT_MS} ms`)
      }
      await this.#env.clock.sleep(SETTLE_POLL_MS)
    }
  }

  /** Makes the first member of every group leave for good. */
  async leaveFirst(): Promise<void> {
    const first = [...this.#groups.values()].flatMap(members => members.splice(0, 1))
    for (const member of first) member.stop()
    await Promise.all(first.map(member => member.leave()))
  }

  async stop(): Promise<void> {
    const members = [...this.#groups.values()].flat()
    for (const member of members) member.stop()
    await Promise.all(members.map(member => member.leave()))
  }
}

/** The committed offsets of a group, by partition. */
export async function committedOffsets(
  connection: Connection,
  groupId: string,
  topic: string,
): Promise<Map<number, number>> {
  const answer = await connection.requestAt(offsetFetchApi, 9, {
    groups: [{ groupId, topics: null }],
    requireStable: true,
  })
  const [group] = answer.groups
  const error = errorName(group?.errorCode ?? -1)
  if (error !== 'NONE') throw new BenchError(error)
  const partitions = group?.topics.find(each => each.name === topic)?.partitions ?? []
  return new Map(partitions.map(each => [each.partitionIndex, each.committedOffset]))
}
