// Drives the consensus core of one node. Ticks, messages and proposals go in; each round of work
// goes out to the disk, the network and the state machine.
//
// Invariant: no message leaves before what it promises is on disk. The promises of a round are sent
// after its writes are synced. A leader sends entries before its own sync, since its own copy counts
// only afterwards. A disk error ends the node: it calls `onFatal` and sends nothing more.

import { type Env, errorMessage, type Timer } from '@weir/core'
import {
  type ConfigChange,
  type Entry,
  type Membership,
  type Message,
  type ProposeOutcome,
  Raft,
  type RaftLimits,
  type RaftStatus,
  type Ready,
} from '@weir/raft'
import { ApplyTurns } from './apply-turns.ts'
import { ContactTimes, type QuorumStatus } from './quorum-status.ts'
import { resetCampaignDelayMs } from './reset-campaign.ts'
import { type MessageSink, SnapshotTasks } from './snapshot-tasks.ts'
import type { Leadership, StateMachine } from './state-machine.ts'
import type { QuorumStorage, Recovered } from './storage/quorum-storage.ts'
import { type ProposalOutcome, ProposalWaiters, ReadWaiters } from './waiters.ts'

export interface DriverOptions {
  readonly nodeId: number
  readonly tickMs: number
  readonly limits: RaftLimits
  /** A snapshot is taken when the log has grown by this much since the last one. */
  readonly snapshotBytes: number
  /** Entries that stay in the log after a snapshot, for followers that are slightly behind. */
  readonly trailingEntries: number
}

export interface DriverEvents {
  /** The node has to stop: its disk failed, or an invariant is broken. Called once. */
  onFatal(error: Error): void
}

export class RaftDriver {
  readonly #env: Env
  readonly #options: DriverOptions
  readonly #storage: QuorumStorage
  readonly #machine: StateMachine
  readonly #sink: MessageSink
  readonly #events: DriverEvents
  readonly #raft: Raft
  readonly #proposals = new ProposalWaiters()
  readonly #reads = new ReadWaiters()
  readonly #contacts = new ContactTimes()
  readonly #snapshots: SnapshotTasks
  readonly #turns: ApplyTurns
  #leadership: Leadership = { term: -1, leaderId: null, isActive: false }
  #ticker: Timer | null = null
  /** When the leader was last heard from. */
  #heardMs = 0
  #isStopped = false
  #isScheduled = false
  /** The running rounds; null when there is nothing to do. */
  #pump: Promise<void> | null = null
  /** Tasks that run between two rounds. */
  #between: (() => Promise<void>)[] = []

  constructor(
    env: Env,
    options: DriverOptions,
    parts: {
      readonly storage: QuorumStorage
      readonly recovered: Recovered
      readonly machine: StateMachine
      readonly sink: MessageSink
      readonly events: DriverEvents
    },
  ) {
    this.#env = env
    this.#turns = new ApplyTurns(env.clock)
    this.#options = options
    this.#storage = parts.storage
    this.#machine = parts.machine
    this.#sink = parts.sink
    this.#events = parts.events
    const { hardState, snapshot, entries } = parts.recovered
    this.#raft = new Raft({
      ...options.limits,
      id: options.nodeId,
      hardState,
      snapshot: snapshot?.meta ?? null,
      entries,
      random: limit => env.random.below(limit),
    })
    this.#snapshots = new SnapshotTasks(env, options, {
      raft: this.#raft,
      storage: this.#storage,
      machine: this.#machine,
      sink: this.#sink,
      betweenRounds: task => this.#later(task),
      failed: error => this.#fail(error),
    })
    if (snapshot !== null)
      this.#machine.restore(snapshot.data, snapshot.meta.index, snapshot.meta.term)
    if (this.#raft.status().isDamaged)
      env.log.error(
        'the disk lost entries that this node had acknowledged: it does not vote until a leader has restored them',
        { lastIndex: this.#raft.lastIndex, promisedIndex: hardState.acked.index },
      )
  }

  get leadership(): Leadership {
    return this.#leadership
  }

  get lastIndex(): number {
    return this.#raft.lastIndex
  }

  get membership(): Membership {
    return this.#raft.membership
  }

  raftStatus(): RaftStatus {
    return this.#raft.status()
  }

  start(): void {
    this.#tickLater()
    const { voters, outgoingVoters } = this.#raft.membership
    // There is nobody to wait for.
    const isAlone = voters.length === 1 && outgoingVoters.length === 0
    if (isAlone && voters[0] === this.#options.nodeId) this.#raft.campaign()
    this.#kick()
  }

  #tickLater(): void {
    this.#ticker = this.#env.clock.after(this.#options.tickMs, () => {
      if (this.#isStopped) return
      if (!this.#isIdle) this.#raft.tick()
      this.#kick()
      this.#tickLater()
    })
  }

  /** Finishes the current round and sends nothing more. The storage stays open. */
  async stop(): Promise<void> {
    this.#halt()
    await this.#pump
    await this.#snapshots.stopped()
  }

  /** Takes no part now. While the disk is full, answers to other nodes would pile up. */
  get #isIdle(): boolean {
    return this.#isStopped || this.#storage.isWaiting
  }

  #halt(): void {
    this.#isStopped = true
    this.#storage.giveUp()
    this.#snapshots.stop()
    this.#ticker?.cancel()
    this.#proposals.abandonAll()
    this.#reads.abandonAll()
  }

  #fail(error: unknown): void {
    if (this.#isStopped) return
    this.#halt()
    const cause = error instanceof Error ? error : new Error(errorMessage(error))
    this.#env.log.error('the quorum node has to stop', { error: cause.message })
    this.#events.onFatal(cause)
  }

  // --- Input ---

  /** Handles a message from another node. */
  step(message: Message): void {
    if (this.#isIdle) return
    try {
      this.#raft.step(message)
    } catch (error) {
      this.#fail(error)
      return
    }
    if (message.from === this.#raft.leaderId) this.#heardMs = this.#env.clock.monotonicMs()
    if (this.#raft.role === 'leader') this.#noteContact(message)
    this.#kick()
  }

  #noteContact({ type, from }: Message): void {
    if (type !== 'append-reply' && type !== 'heartbeat-reply' && type !== 'snapshot-reply') return
    const member = this.#raft.memberStatus(from)
    if (member !== null) this.#contacts.heard(member, this.#raft.lastIndex, this.#env.clock.nowMs())
  }

  /** Appends all entries or none. `whenApplied` reports their outcome. */
  propose(data: readonly Buffer[]): ProposeOutcome {
    if (this.#isStopped) return { kind: 'refused', reason: 'not-leader' }
    const outcome = this.#raft.propose(data)
    if (outcome.kind === 'appended') this.#kick()
    return outcome
  }

  /** Resolves with the outcome of the entry `index` that was proposed in `term`. */
  whenApplied(index: number, term: number): Promise<ProposalOutcome> {
    if (this.#isStopped) return Promise.resolve({ kind: 'unknown' })
    return this.#proposals.wait(index, term)
  }

  /** Proposes one entry and waits until it is applied here. Null if it was refused. */
  async proposeAndWait(data: Buffer): Promise<ProposalOutcome | null> {
    const outcome = this.propose([data])
    if (outcome.kind === 'refused') return null
    return await this.whenApplied(outcome.firstIndex, outcome.term)
  }

  proposeChange(change: ConfigChange): ProposeOutcome {
    if (this.#isStopped) return { kind: 'refused', reason: 'not-leader' }
    const outcome = this.#raft.proposeChange(change)
    this.#kick()
    return outcome
  }

  /** The reason why a change would be refused, in words; null if it would be accepted. */
  changeRefusal(change: ConfigChange): string | null {
    return this.#raft.changeRefusal(change)
  }

  transferLeadership(to: number): boolean {
    const isBegun = !this.#isStopped && this.#raft.transferLeadership(to)
    this.#kick()
    return isBegun
  }

  /**
   * Resolves when this node's state includes everything that was acknowledged before the call. Null
   * after `timeoutMs` or if leadership changes: ask again.
   */
  async readBarrier(timeoutMs: number): Promise<number | null> {
    if (this.#isIdle) return null
    const { context, answer } = this.#reads.ask()
    if (!this.#raft.readIndex(context)) this.#reads.cancel(context)
    this.#kick()
    const timer = this.#env.clock.after(timeoutMs, () => this.#reads.cancel(context))
    const index = await answer
    timer.cancel()
    return index
  }

  /** Asks the node `to` to send its log. For nodes that are no members. */
  observe(to: number): void {
    if (this.#isIdle) return
    this.#raft.observe(to)
    this.#kick()
  }

  /** Forgets a leader that was silent for `limitMs`. For nodes that do not campaign. */
  forgetSilentLeader(limitMs: number): void {
    const isSilent = this.#env.clock.monotonicMs() - this.#heardMs > limitMs
    if (this.#isStopped || !isSilent || this.#raft.role !== 'follower') return
    this.#raft.forgetLeader()
    this.#leadershipMayHaveChanged()
  }

  /**
   * Another log uses that id from now on. Never happens to voters, which are known by their disks.
   */
  forgetObserver(nodeId: number): void {
    if (!this.#isStopped) this.#raft.forgetObserver(nodeId)
  }

  /** The connection to a node broke. If that node leads, its process is probably gone. */
  connectionReset(nodeId: number): void {
    if (this.#isStopped) return
    this.#raft.reportUnreachable(nodeId)
    if (this.#raft.leaderId !== nodeId) return
    const { term } = this.#raft
    this.#raft.forgetLeader()
    this.#leadershipMayHaveChanged()
    const delayMs = resetCampaignDelayMs({
      voters: this.#raft.membership.voters,
      nodeId: this.#options.nodeId,
      leaderId: nodeId,
      fraction: this.#env.random.fraction(),
    })
    this.#env.clock.after(delayMs, () => {
      if (this.#isStopped || this.#raft.term !== term || this.#raft.leaderId !== null) return
      this.#raft.campaign()
      this.#kick()
    })
  }

  status(directoryOf: (id: number) => string): QuorumStatus {
    return this.#contacts.status(this.#raft.status(), directoryOf, this.#env.clock.nowMs())
  }

  // --- Rounds ---

  /**
   * Starts the rounds after this turn, so that everything that arrives until then shares one sync.
   */
  #kick(): void {
    this.#leadershipMayHaveChanged()
    if (!this.#isStopped) this.#send(this.#raft.heartbeats())
    if (this.#isScheduled || this.#pump !== null || this.#isStopped) return
    if (!this.#raft.hasReady()) return
    this.#isScheduled = true
    this.#env.clock.soon(() => {
      this.#isScheduled = false
      if (this.#pump !== null || this.#isStopped) return
      this.#pump = this.#rounds()
      this.#env.log.background(this.#pump, 'rounds of the quorum')
    })
  }

  async #rounds(): Promise<void> {
    try {
      while (!this.#isStopped && (this.#raft.hasReady() || this.#between.length > 0)) {
        for (const task of this.#between.splice(0)) await task()
        if (this.#raft.hasReady()) await this.#round(this.#raft.ready())
        await this.#turns.next()
      }
    } catch (error) {
      this.#fail(error)
    } finally {
      this.#pump = null
    }
  }

  async #round(ready: Ready): Promise<void> {
    this.#send(ready.messages)
    await this.#storage.write(ready)
    if (this.#isStopped) return
    if (ready.snapshot !== null) await this.#restore()
    this.#send(ready.promises)
    this.#apply(ready.committed)
    for (const read of ready.reads) this.#reads.confirmed(read)
    this.#raft.advance()
    this.#reads.applied(this.#raft.appliedIndex)
    this.#leadershipMayHaveChanged()
    this.#snapshots.maybeTake()
  }

  async #restore(): Promise<void> {
    const loaded = await this.#storage.snapshots.load()
    if (loaded === null) throw new Error('the snapshot that was just installed cannot be read')
    this.#machine.restore(loaded.data, loaded.meta.index, loaded.meta.term)
    this.#snapshots.restored()
  }

  #apply(entries: readonly Entry[]): void {
    if (entries.length === 0) return
    this.#machine.apply(
      entries.map(({ index, term, kind, data }) => ({
        index,
        term,
        data: kind === 'normal' ? data : null,
      })),
    )
    for (const entry of entries) {
      this.#turns.applied(entry.data.length)
      this.#snapshots.applied(entry.data.length)
      this.#proposals.applied(entry)
    }
  }

  #send(messages: readonly Message[]): void {
    for (const message of messages) {
      if (message.type === 'snapshot')
        this.#env.log.background(this.#snapshots.send(message), 'sending a snapshot')
      else this.#sink.send(message)
    }
  }

  // --- Leadership ---

  #leadershipMayHaveChanged(): void {
    const { term, leaderId, role, appliedIndex } = this.#raft
    const isActive = role === 'leader' && this.#raft.termAt(appliedIndex) === term
    const known = this.#leadership
    if (known.term === term && known.leaderId === leaderId && known.isActive === isActive) return
    const wasLeader = known.leaderId === this.#options.nodeId
    this.#leadership = { term, leaderId, isActive }
    if (wasLeader && (leaderId !== this.#options.nodeId || known.term !== term)) {
      this.#proposals.abandonAll()
      this.#contacts.clear()
    }
    if (known.leaderId !== leaderId) this.#reads.abandonAll()
    this.#machine.leadershipChanged(this.#leadership)
  }

  // --- Snapshots ---

  /** Saves the current state and removes the entries that it covers. */
  takeSnapshot(): Promise<void> {
    return this.#snapshots.take()
  }

  /** Runs a task between two rounds. */
  #later(task: () => Promise<void>): void {
    this.#between.push(task)
    if (this.#pump !== null || this.#isStopped) return
    this.#pump = this.#rounds()
    this.#env.log.background(this.#pump, 'rounds of the quorum')
  }
}
