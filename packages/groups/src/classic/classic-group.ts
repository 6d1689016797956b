// One group of the classic protocol: members, votes, state. It knows nothing about requests, timers
// of other groups, or the log; `Rebalance` drives it.
//
// States: Empty -> PreparingRebalance (waiting for JoinGroup) -> CompletingRebalance (waiting for
// the leader's SyncGroup) -> Stable -> PreparingRebalance ...; Dead once it is deleted. Invariants:
// `#joinWaiters` counts the members whose `awaitingJoin` is set; `#support` counts, for each
// protocol name, the members that list it.

import { assert, type MemoryAccount, textBytes } from '@weir/core'
import { classicMemberBytes, pendingMemberBytes } from '../memory-estimates.ts'
import type { GroupMetadata } from '../records.ts'
import type { Timer } from '../timers.ts'
import type { MemberProtocol } from '../types.ts'
import { ClassicMember, EMPTY_BYTES, type Waiting } from './classic-member.ts'
import { CONSUMER_PROTOCOL_TYPE, subscribedTopicsOf } from './subscription.ts'

export type ClassicState =
  | 'Empty'
  | 'PreparingRebalance'
  | 'CompletingRebalance'
  | 'Stable'
  | 'Dead'

const LEGAL_PREDECESSORS: ReadonlyMap<ClassicState, readonly ClassicState[]> = new Map([
  ['Empty', ['PreparingRebalance']],
  ['PreparingRebalance', ['Stable', 'CompletingRebalance', 'Empty']],
  ['CompletingRebalance', ['PreparingRebalance']],
  ['Stable', ['CompletingRebalance']],
  ['Dead', ['Stable', 'PreparingRebalance', 'CompletingRebalance', 'Empty', 'Dead']],
])

export type MemberError = 'UNKNOWN_MEMBER_ID' | 'FENCED_INSTANCE_ID'

interface Accounts {
  readonly stored: MemoryAccount
  readonly members: MemoryAccount
}

export class ClassicGroup {
  readonly kind = 'classic'
  readonly groupId: string
  generationId = 0
  protocolName: string | null = null
  leaderId: string | null = null
  /** In the order of joining. */
  readonly members = new Map<string, ClassicMember>()
  /** Group instance id -> member id. */
  readonly staticMembers = new Map<string, string>()
  /** Ids that were assigned with MEMBER_ID_REQUIRED and did not join yet. */
  readonly pendingJoin = new Map<string, Timer>()
  /** Members of this generation that have not sent SyncGroup yet. */
  readonly pendingSync = new Set<string>()
  /** Set if a member joined during the initial delay, which extends it. */
  hasNewMember = false
  joinTimer: Timer | null = null
  syncTimer: Timer | null = null
  /** When the state was entered; null if an old record does not contain it. */
  stateChangedMs: number | null = null
  #state: ClassicState = 'Empty'
  #previousState: ClassicState = 'Empty'
  #subscribedTopics: ReadonlySet<string> | null = null
  #joinWaiters = 0
  readonly #support = new Map<string, number>()
  #protocolType: string | null = null
  #accounts: Accounts | null = null
  /** The estimated memory of the members, including the pending ones. */
  #memberBytes = 0

  constructor(groupId: string) {
    this.groupId = groupId
  }

  /** Moves the group's memory to other accounts, or to none. */
  countIn(accounts: Accounts | null): void {
    const typeBytes = textBytes(this.#protocolType ?? '')
    this.#accounts?.stored.add(-typeBytes)
    this.#accounts?.members.add(-this.#memberBytes)
    this.#accounts = accounts
    accounts?.stored.add(typeBytes)
    accounts?.members.add(this.#memberBytes)
  }

  #grow(bytes: number): void {
    this.#memberBytes += bytes
    this.#accounts?.members.add(bytes)
  }

  /** Renews the estimate of a member that was added, changed or removed. */
  #count(member: ClassicMember, isPresent: boolean): void {
    const bytes = isPresent ? classicMemberBytes(member) + member.assignment.length : 0
    this.#grow(bytes - member.countedBytes)
    member.countedBytes = bytes
  }

  /** Null in a group that only stores offsets. Kept when the last member leaves. */
  get protocolType(): string | null {
    return this.#protocolType
  }

  set protocolType(type: string | null) {
    this.#accounts?.stored.add(textBytes(type ?? '') - textBytes(this.#protocolType ?? ''))
    this.#protocolType = type
  }

  addPending(memberId: string, timer: Timer): void {
    this.pendingJoin.set(memberId, timer)
    this.#grow(pendingMemberBytes(memberId))
  }

  removePending(memberId: string): void {
    if (this.pendingJoin.delete(memberId)) this.#grow(-pendingMemberBytes(memberId))
  }

  get state(): ClassicState {
    return this.#state
  }

  get isInitialRebalance(): boolean {
    return this.#state === 'PreparingRebalance' && this.#previousState === 'Empty'
  }

  get joinWaiters(): number {
    return this.#joinWaiters
  }

  get hasAllMembersJoined(): boolean {
    return this.members.size === this.#joinWaiters && this.pendingJoin.size === 0
  }

  get canRebalance(): boolean {
    return LEGAL_PREDECESSORS.get('PreparingRebalance')?.includes(this.#state) === true
  }

  get usesConsumerProtocol(): boolean {
    return this.protocolType === CONSUMER_PROTOCOL_TYPE
  }

  /** Null if the members' subscriptions are invalid or not of the consumer protocol. */
  get subscribedTopics(): ReadonlySet<string> | null {
    return this.#subscribedTopics
  }

  /**
   * If the subscription of a group of consumers is unknown, it counts as subscribed to every topic.
   */
  isSubscribedToTopic(topic: string): boolean {
    return this.#subscribedTopics?.has(topic) ?? this.usesConsumerProtocol
  }

  transitionTo(state: ClassicState, nowMs: number): void {
    assert(
      LEGAL_PREDECESSORS.get(state)?.includes(this.#state) === true,
      'illegal state transition of a group',
      { groupId: this.groupId, from: this.#state, to: state },
    )
    this.#previousState = this.#state
    this.#state = state
    this.stateChangedMs = nowMs
  }

  /** The longest rebalance timeout of the members. */
  get rebalanceTimeoutMs(): number {
    let longestMs = 0
    for (const member of this.members.values()) {
      longestMs = Math.max(longestMs, member.rebalanceTimeoutMs)
    }
    return longestMs
  }

  addMember(member: ClassicMember): void {
    assert(!this.members.has(member.memberId), 'member added twice', { id: member.memberId })
    this.members.set(member.memberId, member)
    this.#count(member, true)
    if (member.groupInstanceId !== null) {
      this.staticMembers.set(member.groupInstanceId, member.memberId)
    }
    this.#countSupport(member.protocols, 1)
    if (this.leaderId === null) this.leaderId = member.memberId
    if (member.awaitingJoin !== null) this.#joinWaiters++
  }

  /** Removes a member. Its waiting requests must have been answered before. */
  removeMember(memberId: string): void {
    this.pendingSync.delete(memberId)
    const member = this.members.get(memberId)
    if (member === undefined) return
    assert(
      member.awaitingJoin === null && member.awaitingSync === null,
      'member is still waiting for a response',
      {
        memberId,
      },
    )
    this.members.delete(memberId)
    this.#count(member, false)
    this.#countSupport(member.protocols, -1)
    if (
      member.groupInstanceId !== null &&
      this.staticMembers.get(member.groupInstanceId) === memberId
    ) {
      this.staticMembers.delete(member.groupInstanceId)
    }
    if (this.leaderId === memberId) this.leaderId = this.members.keys().next().value ?? null
  }

  /** Replaces the static member `oldMemberId` by `member`, at the end of the order. */
  replaceMember(oldMemberId: string, member: ClassicMember): void {
    const wasLeader = this.leaderId === oldMemberId
    this.removeMember(oldMemberId)
    this.addMember(member)
    if (wasLeader) this.leaderId = member.memberId
  }

  setProtocols(member: ClassicMember, protocols: readonly MemberProtocol[]): void {
    this.#countSupport(member.protocols, -1)
    member.protocols = protocols
    this.#count(member, true)
    this.#countSupport(protocols, 1)
  }

  setAwaitingJoin(member: ClassicMember, waiting: Waiting | null): void {
    if (member.awaitingJoin !== null) this.#joinWaiters--
    if (waiting !== null) this.#joinWaiters++
    member.awaitingJoin = waiting
  }

  /** Checks the instance id first and then the member id, like Kafka. Null if both are correct. */
  memberError(memberId: string, groupInstanceId: string | null): MemberError | null {
    if (groupInstanceId !== null) {
      const current = this.staticMembers.get(groupInstanceId)
      if (current === undefined) return 'UNKNOWN_MEMBER_ID'
      if (current !== memberId) return 'FENCED_INSTANCE_ID'
    }
    return this.members.has(memberId) ? null : 'UNKNOWN_MEMBER_ID'
  }

  /** Whether a member with these protocols could join the current members. */
  supportsProtocols(protocolType: string, protocols: readonly MemberProtocol[]): boolean {
    if (this.#state === 'Empty') return protocolType !== '' && protocols.length > 0
    // Without members, while it waits for one with a new id, it accepts any protocol.
    return (
      protocolType === this.protocolType &&
      protocols.some(each => (this.#support.get(each.name) ?? 0) === this.members.size)
    )
  }

  /**
   * The protocol with the most votes among those that all members support. Each member votes for
   * the first of these in its list. In a tie the one that got its first vote earlier wins.
   */
  selectProtocol(members: Iterable<ClassicMember> = this.members.values()): string | null {
    const all = [...members]
    const counts = new Map<string, number>()
    for (const { protocols } of all) {
      for (const name of new Set(protocols.map(each => each.name))) {
        counts.set(name, (counts.get(name) ?? 0) + 1)
      }
    }
    const candidates = new Set([...counts].filter(each => each[1] === all.length).map(([n]) => n))
    const votes = new Map<string, number>()
    for (const member of all) {
      const name = member.vote(candidates)
      if (name !== null) votes.set(name, (votes.get(name) ?? 0) + 1)
    }
    let winner: string | null = null
    for (const [name, count] of votes) {
      if (winner === null || count > (votes.get(winner) ?? 0)) winner = name
    }
    return winner
  }

  /** False if no member has joined again, so that there is no leader. */
  electJoinedLeader(): boolean {
    const leader = this.leaderId === null ? undefined : this.members.get(this.leaderId)
    if (leader === undefined) return false
    if (leader.awaitingJoin !== null) return true
    for (const member of this.members.values()) {
      if (member.awaitingJoin === null) continue
      this.leaderId = member.memberId
      return true
    }
    return false
  }

  startNextGeneration(nowMs: number): void {
    this.generationId++
    this.protocolName = this.members.size === 0 ? null : this.selectProtocol()
    this.#subscribedTopics = subscribedTopicsOf(this)
    this.transitionTo(this.members.size === 0 ? 'Empty' : 'CompletingRebalance', nowMs)
    this.pendingSync.clear()
  }

  /** The group's record, with the given assignments. */
  toMetadata(assignments: ReadonlyMap<string, Buffer>, nowMs: number): GroupMetadata {
    return {
      protocolType: this.protocolType ?? '',
      generationId: this.generationId,
      protocolName: this.protocolName,
      leaderId: this.leaderId,
      stateChangedMs: nowMs,
      members: [...this.members.values()].map(each => ({
        memberId: each.memberId,
        groupInstanceId: each.groupInstanceId,
        clientId: each.clientId,
        clientHost: each.clientHost,
        rebalanceTimeoutMs: each.rebalanceTimeoutMs,
        sessionTimeoutMs: each.sessionTimeoutMs,
        subscription: each.metadata(this.protocolName),
        assignment: assignments.get(each.memberId) ?? EMPTY_BYTES,
      })),
    }
  }

  /**
   * Sets the group to the content of a record. Existing members keep their timers and their
   * complete list of protocols. Returns the members that were removed.
   */
  applyMetadata(metadata: GroupMetadata): ClassicMember[] {
    const previous = new Map(this.members)
    this.members.clear()
    this.staticMembers.clear()
    this.#support.clear()
    this.#joinWaiters = 0
    this.leaderId = null
    for (const each of metadata.members) {
      const live = previous.get(each.memberId)
      previous.delete(each.memberId)
      const member = live ?? memberOfRecord(each, metadata.protocolName)
      member.assignment = each.assignment
      this.addMember(member)
    }
    this.generationId = metadata.generationId
    this.protocolType = metadata.protocolType === '' ? null : metadata.protocolType
    this.protocolName = metadata.protocolName
    this.leaderId = metadata.leaderId
    this.stateChangedMs = metadata.stateChangedMs
    this.#previousState = this.#state
    this.#state = metadata.members.length === 0 ? 'Empty' : 'Stable'
    this.#subscribedTopics = subscribedTopicsOf(this)
    for (const member of previous.values()) this.#count(member, false)
    return [...previous.values()]
  }

  #countSupport(protocols: readonly MemberProtocol[], change: 1 | -1): void {
    for (const name of new Set(protocols.map(each => each.name))) {
      const count = (this.#support.get(name) ?? 0) + change
      if (count === 0) this.#support.delete(name)
      else this.#support.set(name, count)
    }
  }
}

function memberOfRecord(
  record: GroupMetadata['members'][number],
  protocolName: string | null,
): ClassicMember {
  const protocols =
    protocolName === null ? [] : [{ name: protocolName, metadata: record.subscription }]
  return new ClassicMember({ ...record, protocols })
}
