// Members of share groups whose locks go on without them: with weir.share.lock.duration.ms a worker may be busy for
// hours, and its connection is closed for idleness before that. They keep their records as long as they are members
// of the group, which its coordinator knows; an open connection does not say that.

import { ClientError } from '@weir/client'
import type { Env, Timer } from '@weir/core'
import {
  errorCode,
  KafkaError,
  type ShareGroupDescribeResponse,
  shareGroupDescribeApi,
} from '@weir/protocol'
import type { GroupShards } from '../../coordinator/groups/group-coordinator.ts'
import type { BrokerCalls } from '../../peers/broker-calls.ts'
import type { ShareSession } from './share-sessions.ts'

const CHECK_INTERVAL_MS = 5_000

type Described = ShareGroupDescribeResponse['groups'][number]

export interface AbsentMembersParts {
  readonly nodeId: number
  readonly groups: GroupShards
  readonly calls: BrokerCalls
}

export class AbsentMembers {
  readonly #env: Env
  readonly #parts: AbsentMembersParts
  readonly #sessions = new Map<ShareSession, () => void>()
  #timer: Timer | null = null
  #isClosed = false

  constructor(env: Env, parts: AbsentMembersParts) {
    this.#env = env
    this.#parts = parts
  }

  /** Calls `onGone` when the member has left the group, or was removed from it. */
  watch(session: ShareSession, onGone: () => void): void {
    this.#sessions.set(session, onGone)
    this.#schedule()
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
  }

  #schedule(): void {
    if (this.#timer !== null || this.#isClosed || this.#sessions.size === 0) return
    this.#timer = this.#env.clock.after(CHECK_INTERVAL_MS, () => {
      const check = this.#check().finally(() => {
        this.#timer = null
        this.#schedule()
      })
      this.#env.log.background(check, 'check for absent members of share groups')
    })
  }

  async #check(): Promise<void> {
    for (const session of [...this.#sessions.keys()]) {
      if (session.isEnded) this.#sessions.delete(session)
    }
    const groupIds = new Set([...this.#sessions.keys()].map(session => session.groupId))
    for (const groupId of groupIds) {
      // Who joins while the coordinator is asked is not in its answer.
      const asked = [...this.#sessions].filter(([session]) => session.groupId === groupId)
      const memberIds = await this.#membersOf(groupId)
      for (const [session, onGone] of asked) {
        if (memberIds === null || memberIds.has(session.memberId)) continue
        this.#sessions.delete(session)
        if (!session.isEnded) onGone()
      }
    }
  }

  /** Null if the coordinator cannot say it at the moment. */
  async #membersOf(groupId: string): Promise<ReadonlySet<string> | null> {
    try {
      const group = await this.#describe(groupId)
      const isKnown = group?.errorCode === 0 || group?.errorCode === errorCode('GROUP_ID_NOT_FOUND')
      return isKnown ? new Set(group.members.map(member => member.memberId)) : null
    } catch (error) {
      if (error instanceof KafkaError || error instanceof ClientError) return null
      throw error
    }
  }

  async #describe(groupId: string): Promise<Described | undefined> {
    const { nodeId, groups, calls } = this.#parts
    const found = await groups.find(groupId)
    if (found.kind === 'failed') return undefined
    if (found.nodeId === nodeId) {
      const described = await groups.submit<readonly Described[]>(groupId, (requestId, shard) =>
        shard.shareAdmin.describe(requestId, [groupId]),
      )
      return described[0]
    }
    const request = { groupIds: [groupId], includeAuthorizedOperations: false }
    return (await calls.request(found.nodeId, shareGroupDescribeApi, request)).groups[0]
  }
}
