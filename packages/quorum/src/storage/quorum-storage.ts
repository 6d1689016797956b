// Everything that a quorum node stores on disk: entries, voter state, snapshots.
//
//   DIRECTORY/log/         the entries (a segment log)
//   DIRECTORY/voter-state  term, vote, and what was promised
//   DIRECTORY/snapshots/   snapshots of the state machine
//   DIRECTORY/reserve      space for the entries when the disk is full
//
// Invariant: after a crash at any point the parts fit together again, or show that something that
// was promised is missing.

import { type Env, errorMessage, isOutOfSpace, OperatorError } from '@weir/core'
import {
  bootstrapSnapshot,
  type Entry,
  type HardState,
  type Member,
  type Position,
  type Ready,
  type SnapshotMeta,
} from '@weir/raft'
import { EntryLog } from './entry-log.ts'
import { makeDirectory } from './files.ts'
import { type LoadedSnapshot, SnapshotStore } from './snapshot-store.ts'
import { SpaceReserve } from './space-reserve.ts'
import { VoterStateFile } from './voter-state-file.ts'

export interface Recovered {
  readonly hardState: HardState
  readonly snapshot: LoadedSnapshot | null
  /** Entries after the snapshot. */
  readonly entries: readonly Entry[]
}

interface Parts {
  readonly log: EntryLog
  readonly snapshots: SnapshotStore
  readonly voterState: VoterStateFile
  readonly reserve: SpaceReserve
}

/** The position where the log begins. */
const FIRST = { term: 1, index: 1 } as const
const SPACE_RETRY_MS = 250

/** Whether a node has taken part in a quorum with this directory: then its data names the voters. */
export async function knowsQuorum(env: Env, directory: string): Promise<boolean> {
  if ((await env.disk.stat(`${directory}/voter-state`)) === null) return false
  const { file, hardState } = await VoterStateFile.open(env, directory)
  await file.close()
  return hardState !== null && hardState.acked.index > FIRST.index
}

export class QuorumStorage {
  readonly log: EntryLog
  readonly snapshots: SnapshotStore
  readonly #voterState: VoterStateFile
  readonly #reserve: SpaceReserve
  /**
   * The reserve is written in the background: it has megabytes, and the start need not wait for it.
   */
  #reserving: Promise<void> = Promise.resolve()
  readonly #env: Env
  #isWaiting = false
  #isGivingUp = false

  private constructor(env: Env, parts: Parts) {
    this.#env = env
    this.log = parts.log
    this.snapshots = parts.snapshots
    this.#voterState = parts.voterState
    this.#reserve = parts.reserve
  }

  /**
   * Opens the directory. Until the node has voted or received the log, `voters` sets its first
   * voters; if the list is empty, the node waits for another one to send the log. Rejects with an
   * OperatorError if the voter state is lost or damaged.
   */
  static async open(
    env: Env,
    directory: string,
    voters: readonly Member[],
    reserveBytes = 0,
  ): Promise<{ storage: QuorumStorage; recovered: Recovered }> {
    await makeDirectory(env, directory)
    // The log comes first, because it locks the directory.
    const reserve = new SpaceReserve(env, directory, reserveBytes)
    const log = await EntryLog.open(env, `${directory}/log`, reserve)
    const snapshots = await SnapshotStore.open(env, `${directory}/snapshots`)
    const opened = await VoterStateFile.open(env, directory)
    const storage = new QuorumStorage(env, { log, snapshots, voterState: opened.file, reserve })
    storage.#reserving = reserve.ensure()
    const known = opened.hardState
    const isKept = known !== null && !storage.#isUntouched(known)
    const hardState = isKept ? known : await storage.#initialise(directory, voters)
    const snapshot = await snapshots.load()
    const entries = await storage.#fit(snapshot?.meta ?? null, await log.load())
    return { storage, recovered: { hardState, snapshot, entries } }
  }

  /**
   * Whether nothing was voted, promised or followed yet, so that the list of first voters may still
   * change.
   */
  #isUntouched({ term, vote, acked }: HardState): boolean {
    const isFirst = term <= FIRST.term && acked.index <= FIRST.index && vote === null
    const isEmpty = this.log.lastIndex < this.log.firstIndex
    return isFirst && isEmpty && (this.snapshots.newest?.index ?? 0) <= FIRST.index
  }

  async #initialise(directory: string, voters: readonly Member[]): Promise<HardState> {
    const newest = this.snapshots.newest
    if (this.log.lastIndex >= this.log.firstIndex)
      throw new OperatorError(
        `${directory} holds a log but no voter state: this node cannot know how it voted. ` +
          'Remove it from the cluster, empty its directory and add it again.',
      )
    if (newest !== null && newest.index > 1)
      throw new OperatorError(`${directory} holds a snapshot but no voter state`)
    const start = voters.length === 0 ? null : bootstrapSnapshot(voters)
    await this.snapshots.removeAll()
    if (start !== null) await this.snapshots.save(start, [])
    const acked = { term: start?.term ?? 0, index: start?.index ?? 0 }
    const hardState = { term: acked.term, vote: null, commitIndex: acked.index, acked }
    await this.#voterState.write(hardState)
    return hardState
  }

  /** Returns the entries that continue the snapshot, and removes those that do not fit it. */
  async #fit(snapshot: SnapshotMeta | null, entries: readonly Entry[]): Promise<Entry[]> {
    const base = snapshot?.index ?? 0
    const first = entries[0]
    const at = first === undefined ? -1 : base - first.index
    const isContinued =
      first === undefined
        ? this.log.lastIndex === base
        : at === -1 || (at >= 0 && entries[at]?.term === snapshot?.term)
    if (isContinued) return entries.slice(at + 1)
    await this.log.restartAfter(base)
    return []
  }

  /** Whether a round waits for space on a full disk. */
  get isWaiting(): boolean {
    return this.#isWaiting
  }

  /** The node stops: no round waits any more. */
  giveUp(): void {
    this.#isGivingUp = true
  }

  /**
   * Writes the work of one round, in its order; all of it is durable when resolved. After a
   * rejection the process must end, since the content of the disk is unknown.
   */
  async write(ready: Ready): Promise<void> {
    for (const chunk of ready.chunks) await this.#withSpace(() => this.snapshots.receive(chunk))
    const { snapshot } = ready
    if (snapshot !== null) {
      await this.snapshots.install(snapshot)
      await this.#withSpace(() => this.log.restartAfter(snapshot.index))
      await this.snapshots.removeOld()
    }
    const first = ready.entries[0]
    if (first !== undefined) {
      if (ready.truncation !== null) {
        await this.#voterState.write(ready.truncation)
        await this.#withSpace(() => this.log.cutFrom(first.index))
      }
      await this.log.write(ready.entries)
    }
    if (ready.hardState !== null && ready.mustSync) await this.#voterState.write(ready.hardState)
  }

  /**
   * Repeats what a full disk prevents until there is space. The leader has replaced what this node has, so
   * it could not go on without it.
   */
  async #withSpace(task: () => Promise<void>): Promise<void> {
    for (;;) {
      try {
        await task()
        this.#isWaiting = false
        return
      } catch (error) {
        if (!isOutOfSpace(error) || this.#isGivingUp) throw error
        if (await this.#reserve.release()) continue
        if (!this.#isWaiting) {
          this.#env.log.warn(
            'no disk space for the metadata from the leader: waiting for free space',
            {
              error: errorMessage(error),
            },
          )
        }
        this.#isWaiting = true
      }
      await this.#env.clock.sleep(SPACE_RETRY_MS)
    }
  }

  /** Reduces the promise to what exists: for a voter that lost entries that no other node has. */
  async acceptEnd({ term, vote, commitIndex }: HardState, end: Position): Promise<void> {
    const kept = Math.min(commitIndex, end.index)
    await this.#voterState.write({ term, vote, commitIndex: kept, acked: end })
  }

  /**
   * A snapshot is durable: entries up to `index` (inclusive) and older snapshots may be deleted.
   */
  async trimTo(index: number): Promise<void> {
    await this.log.trimTo(index)
    await this.snapshots.removeOld()
    await this.#reserving
    await this.#reserve.ensure()
  }

  async close(): Promise<void> {
    await this.#reserving
    await this.log.close()
    await this.snapshots.close()
    await this.#voterState.close()
  }
}
