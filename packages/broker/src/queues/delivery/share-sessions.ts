// Share sessions: the partitions that a member of a share group fetches from this broker. A session
// belongs to the connection of its last request; when that closes, the member counts as gone, unless the
// group's locks outlive connections.
//
// Fetches and acknowledgements share one epoch, which increases with each request.

import { MemoryAccount, MemoryBudget, shortText, textBytes } from '@weir/core'
import type { ErrorName } from '@weir/protocol'

export const FIRST_EPOCH = 0
export const FINAL_EPOCH = -1
const MAX_EPOCH = 0x7fff_ffff
const NO_CONNECTION = -1
const MAX_NAMES = 10_000
/** Estimates of memory. */
const SESSION_BYTES = 600
const PARTITION_BYTES = 200

export interface SessionPartition {
  readonly topicId: string
  readonly partitionIndex: number
}

export class ShareSession {
  readonly groupId: string
  readonly memberId: string
  /**
   * The id under which the member holds records. It stays the same as long as the member may hold
   * any.
   */
  readonly owner: number
  connectionId: number
  /** Whether the member is gone, or has begun a new session: this one gets no more records. */
  isEnded = false
  /** The epoch that the next request must contain. */
  nextEpoch = 1
  /**
   * The partitions in the order in which they are read. Each fetch moves the first one to the end.
   */
  readonly partitions = new Map<string, SessionPartition>()
  readonly memory: MemoryAccount

  constructor(
    member: { readonly groupId: string; readonly memberId: string; readonly owner: number },
    connectionId: number,
    budget?: MemoryBudget,
  ) {
    this.memory = new MemoryAccount(budget)
    this.memory.add(sessionBytes(member))
    this.groupId = member.groupId
    this.memberId = member.memberId
    this.owner = member.owner
    this.connectionId = connectionId
  }

  /** Whether the connection is closed, and the member may come back. */
  get isAbsent(): boolean {
    return this.connectionId === NO_CONNECTION && !this.isEnded
  }

  /** False if there is no memory for it. */
  add(partition: SessionPartition): boolean {
    const key = `${partition.topicId}:${partition.partitionIndex}`
    if (this.partitions.has(key)) return true
    if (!this.memory.budget.admits(PARTITION_BYTES)) return false
    this.memory.add(PARTITION_BYTES)
    this.partitions.set(key, partition)
    return true
  }

  remove({ topicId, partitionIndex }: SessionPartition): void {
    if (this.partitions.delete(`${topicId}:${partitionIndex}`)) this.memory.add(-PARTITION_BYTES)
  }

  /** Moves the first partition to the end, so that all get their turn. */
  rotate(): void {
    const [first] = this.partitions
    if (first === undefined || this.partitions.size === 1) return
    this.partitions.delete(first[0])
    this.partitions.set(...first)
  }
}

export type SessionChoice =
  | { readonly kind: 'session'; readonly session: ShareSession; readonly isFinal: boolean }
  | { readonly kind: 'failed'; readonly error: ErrorName }

export interface SessionRequest {
  readonly groupId: string
  readonly memberId: string
  readonly epoch: number
  readonly connectionId: number
}

export interface ShareSessionEvents {
  /** The connection closed. True if the member keeps its records for now. */
  readonly maySurvive: (session: ShareSession) => boolean
  /** The member is gone, so its records are released. */
  readonly onEnd: (session: ShareSession) => void
}

export class ShareSessions {
  readonly #maxCount: () => number
  readonly #events: ShareSessionEvents
  readonly #budget: MemoryBudget
  readonly #sessions = new Map<string, ShareSession>()
  readonly #countByGroup = new Map<string, number>()
  /** The last owners' names, for `weir queues explain`. */
  readonly #memberIds = new Map<number, string>()
  #nextOwner = 1

  constructor(maxCount: () => number, events: ShareSessionEvents, budget = new MemoryBudget()) {
    this.#budget = budget
    this.#maxCount = maxCount
    this.#events = events
  }

  get size(): number {
    return this.#sessions.size
  }

  memberIdOf(owner: number): string {
    return this.#memberIds.get(owner) ?? ''
  }

  hasSessions(groupId: string): boolean {
    return this.#countByGroup.has(groupId)
  }

  /** Opens a session, or replaces the member's previous one, whose locks are kept. */
  open({ groupId, memberId, connectionId }: SessionRequest): SessionChoice {
    const key = keyOf(groupId, memberId)
    const known = this.#sessions.get(key)
    const hasRoom = () =>
      this.#sessions.size < this.#maxCount() &&
      this.#budget.admits(sessionBytes({ groupId, memberId }))
    if (known === undefined && !hasRoom()) {
      return { kind: 'failed', error: 'SHARE_SESSION_LIMIT_REACHED' }
    }
    // Its fetch may still wait, on a connection that nobody reads from.
    if (known !== undefined) known.isEnded = true
    known?.memory.close()
    const owner = known?.owner ?? this.#nextOwner++
    const session = new ShareSession({ groupId, memberId, owner }, connectionId, this.#budget)
    this.#memberIds.set(owner, shortText(memberId))
    if (this.#memberIds.size > MAX_NAMES) this.#memberIds.delete(owner - MAX_NAMES)
    this.#sessions.set(key, session)
    if (known === undefined) {
      this.#countByGroup.set(groupId, (this.#countByGroup.get(groupId) ?? 0) + 1)
    }
    return { kind: 'session', session, isFinal: false }
  }

  /** Returns the session that the request continues. Epoch -1 ends it with this request. */
  resume({ groupId, memberId, epoch, connectionId }: SessionRequest): SessionChoice {
    const session = this.#sessions.get(keyOf(groupId, memberId))
    if (session === undefined) return { kind: 'failed', error: 'SHARE_SESSION_NOT_FOUND' }
    const isFinal = epoch === FINAL_EPOCH
    if (!isFinal && epoch !== session.nextEpoch) {
      return { kind: 'failed', error: 'INVALID_SHARE_SESSION_EPOCH' }
    }
    session.connectionId = connectionId
    if (!isFinal) session.nextEpoch = epoch === MAX_EPOCH ? 1 : epoch + 1
    return { kind: 'session', session, isFinal }
  }

  end(session: ShareSession): void {
    const { groupId, memberId } = session
    const key = keyOf(groupId, memberId)
    if (this.#sessions.get(key) !== session) return
    this.#sessions.delete(key)
    session.isEnded = true
    session.memory.close()
    const count = (this.#countByGroup.get(groupId) ?? 1) - 1
    if (count === 0) this.#countByGroup.delete(groupId)
    else this.#countByGroup.set(groupId, count)
    this.#events.onEnd(session)
  }

  onConnectionClosed(connectionId: number): void {
    for (const session of [...this.#sessions.values()]) {
      if (session.connectionId !== connectionId) continue
      session.connectionId = NO_CONNECTION
      if (!this.#events.maySurvive(session)) this.end(session)
    }
  }
}

function keyOf(groupId: string, memberId: string): string {
  return `${memberId}:${groupId}`
}

/** The session and its key both hold the ids. */
function sessionBytes(ids: { readonly groupId: string; readonly memberId: string }): number {
  return SESSION_BYTES + 2 * (textBytes(ids.groupId) + textBytes(ids.memberId))
}
