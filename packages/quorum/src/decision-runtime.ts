// Runs a pure state machine with the quorum as its log: decide, append, replay if the append was
// accepted, respond when it is committed. Made for the controller's metadata.
//
// There are two copies of the state. The machine belongs to the active leader. It is ahead by the
// decisions that are not committed yet, is dropped when leadership is lost ("failure = forget"),
// and is rebuilt from the committed state when this node leads again. Every node feeds the
// committed state with whole decisions, in the order of the log.

import { assert } from '@weir/core'
import type { ProposeOutcome } from '@weir/raft'
import type { CommittedEntry, Leadership, StateMachine } from './state-machine.ts'

/** The decision was not made, or may not be committed: ask the leader. */
export class NotLeaderError extends Error {
  /** Null if unknown. */
  readonly leaderId: number | null
  /** The decision was appended, so it may still be committed. */
  readonly mayStillCommit: boolean

  constructor(leaderId: number | null, mayStillCommit: boolean) {
    const who = leaderId === null ? 'no leader is known' : `node ${leaderId} is the leader`
    super(`this node is not the quorum leader: ${who}`)
    this.name = 'NotLeaderError'
    this.leaderId = leaderId
    this.mayStillCommit = mayStillCommit
  }
}

/** The log accepts no more entries at the moment. */
export class QuorumBusyError extends Error {
  constructor(reason: string) {
    super(`the quorum does not accept decisions at the moment: ${reason}`)
    this.name = 'QuorumBusyError'
  }
}

export interface DecisionMade<R, A> {
  readonly records: readonly R[]
  readonly response: A
}

/** A machine that makes decisions. Only `replay` changes it. */
export interface DecidingMachine<R> {
  replay(record: R): void
}

export interface DecisionParts<M extends DecidingMachine<R>, R> {
  encode(records: readonly R[]): Buffer
  /** Throws if the bytes have an unknown version: the node has to stop. */
  decode(data: Buffer): readonly R[]
  /** Creates a machine from the committed state. */
  rebuild(): M
  /** Applies one committed decision to the committed state. */
  commit(records: readonly R[], position: { readonly index: number; readonly term: number }): void
  /** All decisions of this turn were passed to `commit`: publish them. */
  published(index: number): void
  restore(data: readonly Buffer[], index: number, term: number): void
  /** The committed state as of now, in pieces that may be taken later. */
  snapshot(): Iterable<Buffer>
  leadershipChanged(leadership: Leadership): void
}

/** The part of the driver that the runtime needs. */
export interface Proposer {
  /** The last entry in the log, also of the consensus itself: a change of voters takes an index, too. */
  readonly lastIndex: number
  propose(data: readonly Buffer[]): ProposeOutcome
}

interface Waiting<R> {
  /** The response is sent once this index (inclusive) is applied. */
  readonly index: number
  readonly term: number
  /** Null for a response without records, which waits for the decisions before it. */
  readonly records: readonly R[] | null
  readonly settle: (error: Error | null) => void
}

export class DecisionRuntime<M extends DecidingMachine<R>, R> implements StateMachine {
  readonly #parts: DecisionParts<M, R>
  #proposer: Proposer | null = null
  #machine: M | null = null
  #leadership: Leadership = { term: -1, leaderId: null, isActive: false }
  /** Ordered by index. */
  #waiting: Waiting<R>[] = []
  #appliedIndex = 0
  /** The last entry that this leader appended. */
  #appendedIndex = 0

  constructor(parts: DecisionParts<M, R>) {
    this.#parts = parts
  }

  /** Connects the driver, which is created with this runtime. Call it before the first `submit`. */
  attach(proposer: Proposer): void {
    this.#proposer = proposer
  }

  get leadership(): Leadership {
    return this.#leadership
  }

  get appliedIndex(): number {
    return this.#appliedIndex
  }

  /** Null unless this node leads and has applied everything that was committed before its term. */
  get machine(): M | null {
    return this.#machine
  }

  /**
   * Decides now. Resolves with the response when the decision is committed and published here. A
   * response without records waits for all decisions before it. Rejects with NotLeaderError,
   * QuorumBusyError, or what `decide` throws (then nothing changed).
   */
  submit<A>(decide: (machine: M, nextIndex: number) => DecisionMade<R, A>): Promise<A> {
    return this.#submit(decide, response => this.#respondLater(response))
  }

  /**
   * Like `submit`, but a response without records does not wait for the decisions before it. Meant
   * for requests that concern no decided state, such as a heartbeat that changes nothing.
   */
  submitSoft<A>(decide: (machine: M, nextIndex: number) => DecisionMade<R, A>): Promise<A> {
    return this.#submit(decide, response => Promise.resolve(response))
  }

  #submit<A>(
    decide: (machine: M, nextIndex: number) => DecisionMade<R, A>,
    withoutRecords: (response: A) => Promise<A>,
  ): Promise<A> {
    const machine = this.#machine
    if (machine === null)
      return Promise.reject(new NotLeaderError(this.#leadership.leaderId, false))
    const nextIndex = Math.max(this.#appliedIndex, this.#proposer?.lastIndex ?? 0) + 1
    let made: DecisionMade<R, A>
    try {
      made = decide(machine, nextIndex)
    } catch (error) {
      return Promise.reject(error)
    }
    const { records, response } = made
    if (records.length === 0) return withoutRecords(response)
    const refusal = this.#append(machine, records)
    if (refusal !== null) return Promise.reject(refusal)
    return this.#wait(records, response)
  }

  #append(machine: M, records: readonly R[]): Error | null {
    assert(this.#proposer !== null, 'a decision before the driver is attached')
    const outcome = this.#proposer.propose([this.#parts.encode(records)])
    if (outcome.kind === 'refused') {
      return outcome.reason === 'not-leader' || outcome.reason === 'transferring'
        ? new NotLeaderError(this.#leadership.leaderId, false)
        : new QuorumBusyError(outcome.reason)
    }
    this.#appendedIndex = outcome.firstIndex
    for (const record of records) machine.replay(record)
    return null
  }

  #respondLater<A>(response: A): Promise<A> {
    if (this.#appendedIndex <= this.#appliedIndex) return Promise.resolve(response)
    return this.#wait(null, response)
  }

  #wait<A>(records: readonly R[] | null, response: A): Promise<A> {
    const { term } = this.#leadership
    return new Promise((resolve, reject) => {
      const settle = (error: Error | null) => (error === null ? resolve(response) : reject(error))
      this.#waiting.push({ index: this.#appendedIndex, term, records, settle })
    })
  }

  // --- StateMachine ---

  apply(entries: readonly CommittedEntry[]): void {
    let isChanged = false
    for (const { index, term, data } of entries) {
      this.#appliedIndex = index
      if (data === null) continue
      this.#parts.commit(this.#decisionAt(index, term) ?? this.#parts.decode(data), { index, term })
      isChanged = true
    }
    if (isChanged) this.#parts.published(this.#appliedIndex)
    this.#settleUpTo(this.#appliedIndex)
  }

  /** The records of a decision that this leader made, which need no decoding; null for others. */
  #decisionAt(index: number, term: number): readonly R[] | null {
    for (const waiting of this.#waiting) {
      if (waiting.index > index) return null
      if (waiting.index === index && waiting.term === term && waiting.records !== null)
        return waiting.records
    }
    return null
  }

  #settleUpTo(index: number): void {
    while ((this.#waiting[0]?.index ?? Number.POSITIVE_INFINITY) <= index)
      this.#waiting.shift()?.settle(null)
  }

  restore(data: readonly Buffer[], index: number, term: number): void {
    this.#appliedIndex = index
    this.#parts.restore(data, index, term)
    this.#parts.published(index)
  }

  snapshot(): Iterable<Buffer> {
    return this.#parts.snapshot()
  }

  leadershipChanged(leadership: Leadership): void {
    const before = this.#leadership
    this.#leadership = leadership
    if (before.isActive && (!leadership.isActive || before.term !== leadership.term)) this.#forget()
    if (leadership.isActive && this.#machine === null) {
      this.#appendedIndex = this.#appliedIndex
      this.#machine = this.#parts.rebuild()
    }
    this.#parts.leadershipChanged(leadership)
  }

  /** Drops the machine. Pending decisions may still be committed, and their callers are told so. */
  #forget(): void {
    this.#machine = null
    const waiting = this.#waiting
    this.#waiting = []
    for (const { settle, records } of waiting)
      settle(new NotLeaderError(this.#leadership.leaderId, records !== null))
  }
}
