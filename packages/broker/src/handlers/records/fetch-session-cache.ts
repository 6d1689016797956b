// The incremental fetch sessions of a broker: finds or creates the session of a request. Limits:
// `maxSessions` sessions and MAX_ENTRIES partitions. A client without a session gets id 0, which is
// valid.

import type { Env } from '@weir/core'
import type { ErrorName, FetchRequest } from '@weir/protocol'
import { FetchSession } from './fetch-session.ts'

/** A session that was unused for this long may be replaced by a new one. */
const EVICTION_MS = 120_000
/**
 * The maximum number of partitions in all sessions; each takes about 300 bytes.
 * @limit Kafka protocol | Partitions in all fetch sessions | partitions | Further clients fetch without a session.
 */
const MAX_ENTRIES = 200_000
/** The session id for no session, and the epochs that request none or a new one. */
export const NO_SESSION_ID = 0
const FINAL_EPOCH = -1
const INITIAL_EPOCH = 0
const MAX_EPOCH = 0x7fff_ffff

export type SessionChoice =
  /** There is no session: only the partitions of the request. */
  | { readonly kind: 'sessionless' }
  /** A new session with a full response. */
  | { readonly kind: 'new'; readonly session: FetchSession }
  /** An existing session: only changes. */
  | { readonly kind: 'incremental'; readonly session: FetchSession }
  | { readonly kind: 'failed'; readonly error: ErrorName }

export class FetchSessionCache {
  readonly #env: Env
  readonly #maxSessions: number
  readonly #maxEntries: number
  /** Least recently used first. */
  readonly #sessions = new Map<number, FetchSession>()
  /** Sessions that were created and not used since, by connection. */
  readonly #unused = new Map<number, FetchSession>()
  /** The number of partitions in all sessions. */
  #entryCount = 0

  constructor(env: Env, maxSessions: number, maxEntries = MAX_ENTRIES) {
    this.#env = env
    this.#maxSessions = maxSessions
    this.#maxEntries = maxEntries
  }

  get size(): number {
    return this.#sessions.size
  }

  /** Partitions that all sessions remember. */
  get entryCount(): number {
    return this.#entryCount
  }

  /** Finds or creates the session of a request, and applies the request to it. */
  resolve(request: FetchRequest, version: number, connectionId: number): SessionChoice {
    const { sessionId, sessionEpoch } = request
    if (sessionEpoch === INITIAL_EPOCH || sessionEpoch === FINAL_EPOCH) {
      if (sessionId !== NO_SESSION_ID) this.#remove(sessionId)
      if (sessionEpoch === FINAL_EPOCH) return { kind: 'sessionless' }
      return this.#create(request, version, connectionId)
    }
    const session = this.#sessions.get(sessionId)
    if (session === undefined) return { kind: 'failed', error: 'FETCH_SESSION_ID_NOT_FOUND' }
    if (sessionEpoch !== session.nextEpoch) {
      return { kind: 'failed', error: 'INVALID_FETCH_SESSION_EPOCH' }
    }
    if (session.usesTopicIds !== version >= 13) {
      return { kind: 'failed', error: 'FETCH_SESSION_TOPIC_ID_ERROR' }
    }
    session.nextEpoch = sessionEpoch === MAX_EPOCH ? 1 : sessionEpoch + 1
    this.#unused.delete(connectionId)
    this.#touch(session)
    this.#apply(session, request)
    if (this.#entryCount > this.#maxEntries) {
      this.#remove(session.id)
      return { kind: 'failed', error: 'FETCH_SESSION_ID_NOT_FOUND' }
    }
    return { kind: 'incremental', session }
  }

  /** Removes a session that was created by this connection and never used. */
  onConnectionClosed(connectionId: number): void {
    const session = this.#unused.get(connectionId)
    if (session !== undefined) this.#remove(session.id)
    this.#unused.delete(connectionId)
  }

  close(): void {
    for (const session of this.#sessions.values()) session.close()
    this.#sessions.clear()
    this.#unused.clear()
    this.#entryCount = 0
  }

  #create(request: FetchRequest, version: number, connectionId: number): SessionChoice {
    // A client that always starts a new session (epoch 0) uses only one place.
    const unused = this.#unused.get(connectionId)
    if (unused !== undefined) this.#remove(unused.id)
    this.#unused.delete(connectionId)
    if (request.topics.length === 0) return { kind: 'sessionless' }
    const isPrivileged = request.replicaId >= 0 || request.replicaState.replicaId >= 0
    if (!this.#hasRoom(isPrivileged)) return { kind: 'sessionless' }
    const session = new FetchSession(this.#newId(), version >= 13, isPrivileged)
    this.#apply(session, request)
    if (this.#entryCount > this.#maxEntries) {
      this.#entryCount -= session.size
      session.close()
      return { kind: 'sessionless' }
    }
    this.#unused.set(connectionId, session)
    this.#touch(session)
    return { kind: 'new', session }
  }

  #apply(session: FetchSession, request: FetchRequest): void {
    const before = session.size
    session.apply(request)
    this.#entryCount += session.size - before
  }

  #touch(session: FetchSession): void {
    session.lastUsedMs = this.#env.clock.monotonicMs()
    this.#sessions.delete(session.id)
    this.#sessions.set(session.id, session)
  }

  #hasRoom(isPrivileged: boolean): boolean {
    if (this.#sessions.size < this.#maxSessions) return true
    const nowMs = this.#env.clock.monotonicMs()
    for (const session of this.#sessions.values()) {
      const isIdle = nowMs - session.lastUsedMs > EVICTION_MS
      if (isIdle || (isPrivileged && !session.isPrivileged)) {
        this.#remove(session.id)
        return true
      }
      // All others were used more recently.
      if (!isPrivileged) return false
    }
    return false
  }

  #newId(): number {
    for (;;) {
      const id = this.#env.random.u32() & 0x7fff_ffff
      if (id !== NO_SESSION_ID && !this.#sessions.has(id)) return id
    }
  }

  #remove(sessionId: number): void {
    const session = this.#sessions.get(sessionId)
    if (session === undefined) return
    this.#sessions.delete(sessionId)
    this.#entryCount -= session.size
    session.close()
  }
}
