// The sessions and share partitions on this broker. They are created by the first request, and
// removed when the broker loses the partition or the group has no session here any more.

import { CONFIG_RESOURCE, type MetadataDelta, type MetadataImage } from '@weir/controller'
import type { Env } from '@weir/core'
import type { ErrorName } from '@weir/protocol'
import { type SharePartitionKey, sharePartitionText } from '@weir/shares'
import type { ShareStates } from '../../coordinator/share-state/share-state-client.ts'
import { shareSessionBudget } from '../../limits/heap-shares.ts'
import type { MetadataSubscriber } from '../../metadata/metadata-publisher.ts'
import type { NodeSettings } from '../../metadata/node-settings.ts'
import type { Partition } from '../../partition/partition.ts'
import type { LeadershipListener, ReplicaManager } from '../../replication/replica-manager.ts'
import type { DeadLetterSender } from '../dead-letters/dead-letters.ts'
import type { AbsentMembers } from './absent-members.ts'
import { DeliveryJournal, IdleJournals } from './delivery-journal.ts'
import { SharePartition } from './share-partition.ts'
import { LiveRules, type ShareGroupRules } from './share-rules.ts'
import {
  type SessionChoice,
  type SessionRequest,
  type ShareSession,
  ShareSessions,
} from './share-sessions.ts'

export interface ShareDeliveryParts {
  readonly metadata: MetadataImage
  readonly settings: NodeSettings
  readonly replicaManager: ReplicaManager
  readonly states: ShareStates
  readonly deadLetters: DeadLetterSender
  readonly absentMembers: AbsentMembers
}

export type FoundShare =
  | { readonly kind: 'found'; readonly share: SharePartition }
  | { readonly kind: 'failed'; readonly error: ErrorName }

/** The sessions and partitions of one share group. */
interface GroupShares {
  readonly rules: LiveRules
  /** Share partitions by topic id and partition. */
  readonly shares: Map<string, SharePartition>
}

export class ShareDelivery implements LeadershipListener, MetadataSubscriber {
  readonly sessions: ShareSessions
  readonly deadLetters: DeadLetterSender
  readonly #env: Env
  readonly #parts: ShareDeliveryParts
  readonly #groups = new Map<string, GroupShares>()
  readonly #idleJournals = new IdleJournals()

  constructor(env: Env, parts: ShareDeliveryParts) {
    this.#env = env
    this.#parts = parts
    this.deadLetters = parts.deadLetters
    this.sessions = new ShareSessions(
      () => parts.settings.get('group.share.max.share.sessions'),
      {
        maySurvive: session => this.#maySurvive(session),
        onEnd: session => this.#onSessionEnd(session),
      },
      shareSessionBudget(env),
    )
  }

  start(): void {
    this.#parts.replicaManager.addLeadershipListener(this)
  }

  close(): void {
    for (const share of [...this.shares()]) this.#drop(share)
  }

  /** All share partitions of this broker. */
  *shares(): Generator<SharePartition> {
    for (const group of this.#groups.values()) yield* group.shares.values()
  }

  /** The current settings of the group. */
  rulesOf(groupId: string): ShareGroupRules {
    return this.#groups.get(groupId)?.rules ?? this.#readRules(groupId)
  }

  #readRules(groupId: string): LiveRules {
    return new LiveRules(this.#parts.settings, this.#parts.metadata, groupId)
  }

  /** Returns the share partition if this broker may serve it. It may still be loading. */
  find(groupId: string, topicId: string, partitionIndex: number): FoundShare {
    const { metadata, replicaManager } = this.#parts
    const partition = replicaManager.getPartitionById(topicId, partitionIndex)
    if (partition === undefined) {
      const topic = metadata.topicById(topicId)
      if (topic === undefined) return { kind: 'failed', error: 'UNKNOWN_TOPIC_ID' }
      const isThere = topic.partitions[partitionIndex] !== undefined
      const error = isThere ? 'NOT_LEADER_OR_FOLLOWER' : 'UNKNOWN_TOPIC_OR_PARTITION'
      return { kind: 'failed', error }
    }
    const refusal = partition.checkLeader(-1)
    if (refusal !== null) return { kind: 'failed', error: refusal }
    const known = this.#groups.get(groupId)?.shares.get(`${topicId}:${partitionIndex}`)
    if (known?.leaderEpoch === partition.leaderEpoch) return { kind: 'found', share: known }
    if (known !== undefined) this.#drop(known)
    return { kind: 'found', share: this.#add(groupId, partition) }
  }

  #add(groupId: string, partition: Partition): SharePartition {
    const group = this.#groups.get(groupId) ?? {
      rules: this.#readRules(groupId),
      shares: new Map<string, SharePartition>(),
    }
    this.#groups.set(groupId, group)
    const { topicId, partitionIndex } = partition
    const key = { groupId, topicId, partition: partitionIndex }
    const memberIdOf = (owner: number) => this.sessions.memberIdOf(owner)
    const journal = this.#idleJournals.take(journalName(key, partition.leaderEpoch))
    const share = new SharePartition(this.#env, {
      key,
      partition,
      rules: group.rules,
      states: this.#parts.states,
      deadLetters: this.#parts.deadLetters,
      onLost: lost => this.#drop(lost),
      journal: journal ?? new DeliveryJournal(this.#env.clock, memberIdOf),
    })
    group.shares.set(`${topicId}:${partitionIndex}`, share)
    return share
  }

  #drop(share: SharePartition): void {
    const { groupId, topicId, partition } = share.key
    const group = this.#groups.get(groupId)
    const text = `${topicId}:${partition}`
    if (group?.shares.get(text) === share) {
      group.shares.delete(text)
      if (group.shares.size === 0) this.#groups.delete(groupId)
    }
    share.close()
    this.#idleJournals.keep(journalName(share.key, share.leaderEpoch), share.journal)
  }

  /** After a look at a group that has no members here. */
  dropUnused(share: SharePartition): void {
    const hasWork = (share.deliveries?.setAsideCount ?? 0) > 0
    if (!this.sessions.hasSessions(share.key.groupId) && share.isIdle && !hasWork) this.#drop(share)
  }

  #sharesOf(groupId: string): SharePartition[] {
    return [...(this.#groups.get(groupId)?.shares.values() ?? [])]
  }

  /**
   * Opens a session. The first session of a group reloads the durable state, which may have changed
   * meanwhile.
   */
  openSession(request: SessionRequest): SessionChoice {
    if (!this.sessions.hasSessions(request.groupId)) {
      for (const share of this.#sharesOf(request.groupId)) if (share.isIdle) this.#drop(share)
    } else {
      for (const share of this.#sharesOf(request.groupId)) share.onMemberBegins()
    }
    const choice = this.sessions.open(request)
    // A member that begins anew has forgotten its records. Short locks run out, as in Kafka.
    if (choice.kind === 'session' && this.#maySurvive(choice.session)) {
      for (const share of this.#sharesOf(request.groupId)) share.releaseAll(choice.session.owner)
    }
    return choice
  }

  /** With long locks a member keeps its records until it has left the group, whatever its connection does. */
  #maySurvive(session: ShareSession): boolean {
    if (!this.rulesOf(session.groupId).locksOutliveConnections) return false
    this.#parts.absentMembers.watch(session, () => this.sessions.end(session))
    return true
  }

  #onSessionEnd({ groupId, owner }: ShareSession): void {
    const isLast = !this.sessions.hasSessions(groupId)
    for (const share of this.#sharesOf(groupId)) {
      share.releaseAll(owner)
      // Dead letters that wait for their topic are still sent.
      const hasWork = (share.deliveries?.setAsideCount ?? 0) > 0
      if (isLast && share.isIdle && !hasWork) this.#drop(share)
    }
  }

  /** Does nothing: share partitions are created by their first request. */
  onLeader(): void {}

  onNotLeader(partition: Partition): void {
    for (const share of [...this.shares()]) if (share.partition === partition) this.#drop(share)
  }

  onMetadata(_image: MetadataImage, { changedConfigs }: MetadataDelta): void {
    const brokerPrefix = `${CONFIG_RESOURCE.broker}:`
    const isOfBroker = [...changedConfigs].some(each => each.startsWith(brokerPrefix))
    for (const [groupId, { rules, shares }] of this.#groups) {
      if (!isOfBroker && !changedConfigs.has(`${CONFIG_RESOURCE.group}:${groupId}`)) continue
      rules.refresh()
      for (const share of shares.values()) share.onRulesChanged()
    }
  }
}

/** Under another leader epoch others may have delivered records in between. */
function journalName(key: SharePartitionKey, leaderEpoch: number): string {
  return `${sharePartitionText(key)}:${leaderEpoch}`
}
