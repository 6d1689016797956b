// The timers for members of consumer and streams groups. A member is fenced if it sends no
// heartbeat for a session, or does not do in time what it was asked to.

import type { MemberState } from './consumer/consumer-member.ts'
import type { GroupEffects } from './effects.ts'
import type { Timer, Timers } from './timers.ts'

/** The delay before the removal of a member is tried again, after the log refused it. */
const FENCE_RETRY_MS = 1000

/** What the timers need to know about a group. */
export interface TimedGroup {
  readonly groupId: string
  readonly members: ReadonlyMap<string, TimedMember>
  readonly sessionTimers: Map<string, Timer>
  readonly rebalanceTimers: Map<string, Timer>
}

interface TimedMember {
  readonly metadata: {
    readonly rebalanceTimeoutMs: number
    /** Classic members have their own session timeout. */
    readonly classic?: { readonly sessionTimeoutMs: number } | null
  }
  readonly current: { readonly state: MemberState }
}

export type Fence<G extends TimedGroup> = (
  group: G,
  memberId: string,
  nowMs: number,
  effects: GroupEffects,
) => void

export class MemberTimers<G extends TimedGroup> {
  readonly #sessionTimeoutMs: (groupId: string) => number
  readonly #timers: Timers
  readonly #fence: Fence<G>

  constructor(sessionTimeoutMs: (groupId: string) => number, timers: Timers, fence: Fence<G>) {
    this.#sessionTimeoutMs = sessionTimeoutMs
    this.#timers = timers
    this.#fence = fence
  }

  /** Restarts the session of a member that sent a request. */
  scheduleSession(group: G, memberId: string, nowMs: number): void {
    const member = group.members.get(memberId)
    const sessionMs =
      member?.metadata.classic?.sessionTimeoutMs ?? this.#sessionTimeoutMs(group.groupId)
    this.#fenceAt(group, group.sessionTimers, { memberId, deadlineMs: nowMs + sessionMs })
  }

  /** Gives a member its rebalance timeout to release partitions. */
  scheduleRebalance(group: G, memberId: string, nowMs: number): void {
    this.cancelRebalance(group, memberId)
    const member = group.members.get(memberId)
    if (member?.current.state !== 'unrevoked') return
    const deadlineMs = nowMs + member.metadata.rebalanceTimeoutMs
    this.#fenceAt(group, group.rebalanceTimers, { memberId, deadlineMs })
  }

  /**
   * Gives a classic member its rebalance timeout to join again, counted from the first request to
   * do so.
   */
  expectRejoin(group: G, memberId: string, nowMs: number): void {
    const member = group.members.get(memberId)
    if (member === undefined || group.rebalanceTimers.has(memberId)) return
    const deadlineMs = nowMs + member.metadata.rebalanceTimeoutMs
    this.#fenceAt(group, group.rebalanceTimers, { memberId, deadlineMs })
  }

  cancelRebalance(group: G, memberId: string): void {
    this.#cancel(group.rebalanceTimers, memberId)
  }

  /** Cancels the timers of a member that replay has removed. */
  cancelMember(group: G, memberId: string): void {
    this.#cancel(group.sessionTimers, memberId)
    this.#cancel(group.rebalanceTimers, memberId)
  }

  cancelAll(group: G): void {
    for (const timers of [group.sessionTimers, group.rebalanceTimers]) {
      for (const timer of timers.values()) this.#timers.cancel(timer)
      timers.clear()
    }
  }

  /**
   * Removes the member at the deadline. The timer stays until replay has removed the member, since
   * the log may refuse the records and the member must not stay forever.
   */
  #fenceAt(
    group: G,
    timers: TimedGroup['sessionTimers'],
    options: { readonly memberId: string; readonly deadlineMs: number },
  ): void {
    const { memberId, deadlineMs } = options
    this.#cancel(timers, memberId)
    if (!group.members.has(memberId)) return
    const timer = this.#timers.schedule(deadlineMs, (expiredMs, effects) => {
      const retryMs = expiredMs + FENCE_RETRY_MS
      this.#fenceAt(group, timers, { memberId, deadlineMs: retryMs })
      this.#fence(group, memberId, expiredMs, effects)
    })
    timers.set(memberId, timer)
  }

  #cancel(timers: TimedGroup['sessionTimers'], memberId: string): void {
    this.#timers.cancel(timers.get(memberId) ?? null)
    timers.delete(memberId)
  }
}
