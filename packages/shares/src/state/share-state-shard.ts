// One partition of __share_group_state: the durable state of share partitions, as their leaders read and
// write it. The state changes in `replay` only, after the log accepted the records.
//
// A partition's state begins with InitializeShareGroupState. Its state epoch fences writers from before a
// reset, its leader epoch those of a former leader of the topic partition.

import { type ErrorName, errorCode } from '@weir/protocol'
import type { StateBatch } from '../delivery/record-state.ts'
import { replyWith, type ShareStateEffects } from './effects.ts'
import { NO_START_OFFSET, ShareState, STORED_STATES } from './share-state.ts'
import {
  type SharePartitionKey,
  type ShareSnapshot,
  type ShareStateRecord,
  sharePartitionText,
} from './share-state-records.ts'

export interface ShareStateConfig {
  /** share.coordinator.snapshot.update.records.per.snapshot */
  readonly updatesPerSnapshot: number
}

export interface InitializeState extends SharePartitionKey {
  readonly stateEpoch: number
  readonly startOffset: number
}

export interface ReadState extends SharePartitionKey {
  /** The reader's; -1 if it does not lead the partition. */
  readonly leaderEpoch: number
}

export interface WriteState extends SharePartitionKey {
  readonly stateEpoch: number
  readonly leaderEpoch: number
  readonly startOffset: number
  readonly deliveryCompleteCount: number
  readonly stateBatches: readonly StateBatch[]
}

interface Result {
  readonly partition: number
  readonly errorCode: number
  readonly errorMessage: string | null
}

interface Entry {
  readonly key: SharePartitionKey
  state: ShareState
}

const NOTHING: ShareStateEffects = { records: [], replies: [], afterReplay: null }

export class ShareStateShard {
  readonly #config: ShareStateConfig
  readonly #entries = new Map<string, Entry>()
  /** Grows with each `refresh`; loaded states are of round 0. */
  #round = 0
  /** Topics that the last round did not find. */
  #missingTopics: ReadonlySet<string> = new Set()

  constructor(config: ShareStateConfig) {
    this.#config = config
  }

  get partitionCount(): number {
    return this.#entries.size
  }

  #find(key: SharePartitionKey): ShareState | undefined {
    return this.#entries.get(sharePartitionText(key))?.state
  }

  /** Each method answers with one result per partition, in their order. */
  initialize(
    requestId: number,
    partitions: readonly InitializeState[],
    nowMs: number,
  ): ShareStateEffects {
    const records: ShareStateRecord[] = []
    const results = partitions.map(({ stateEpoch, startOffset, ...key }): Result => {
      const known = this.#find(key)
      if (stateEpoch < 0) return failed(key, 'INVALID_REQUEST', `state epoch ${stateEpoch}`)
      if (known !== undefined && known.stateEpoch > stateEpoch) {
        return failed(key, 'FENCED_STATE_EPOCH', `the state epoch is ${known.stateEpoch}`)
      }
      // A request that came twice must not undo what was written since the first one.
      if (known?.stateEpoch === stateEpoch) return done(key)
      const value: ShareSnapshot = {
        snapshotEpoch: (known?.snapshotEpoch ?? -1) + 1,
        stateEpoch,
        leaderEpoch: known?.leaderEpoch ?? 0,
        startOffset,
        deliveryCompleteCount: startOffset < 0 ? -1 : 0,
        createTimestamp: nowMs,
        writeTimestamp: nowMs,
        stateBatches: [],
      }
      records.push({ kind: 'share-snapshot', key, value })
      return done(key)
    })
    return replyWith(requestId, results, records)
  }

  /** A new leader makes itself known by its epoch. */
  read(requestId: number, partitions: readonly ReadState[]): ShareStateEffects {
    const records: ShareStateRecord[] = []
    const results = partitions.map(({ leaderEpoch, ...key }) => {
      const known = this.#find(key)
      const refusal = refusalOf(key, known, { leaderEpoch, stateEpoch: null })
      if (refusal !== null || known === undefined) {
        return { ...refusal, stateEpoch: 0, startOffset: NO_START_OFFSET, stateBatches: [] }
      }
      if (leaderEpoch > known.leaderEpoch) {
        const { snapshotEpoch, startOffset, deliveryCompleteCount } = known
        const value = {
          snapshotEpoch,
          leaderEpoch,
          startOffset,
          deliveryCompleteCount,
          stateBatches: [],
        }
        records.push({ kind: 'share-update', key, value })
      }
      const { stateEpoch, startOffset, stateBatches } = known
      return { ...done(key), stateEpoch, startOffset, stateBatches }
    })
    return replyWith(requestId, results, records)
  }

  write(requestId: number, partitions: readonly WriteState[], nowMs: number): ShareStateEffects {
    const records: ShareStateRecord[] = []
    const results = partitions.map((write): Result => {
      const { groupId, topicId, partition, stateEpoch, leaderEpoch, startOffset } = write
      const key = { groupId, topicId, partition }
      const known = this.#find(key)
      const refusal = refusalOf(key, known, { leaderEpoch, stateEpoch })
      if (refusal !== null || known === undefined) return refusal ?? done(key)
      const isValid = write.stateBatches.every(isValidBatch)
      if (!isValid) return failed(key, 'INVALID_REQUEST', 'a state batch is invalid')
      const { deliveryCompleteCount, stateBatches } = write
      const { snapshotEpoch } = known
      const value = {
        snapshotEpoch,
        leaderEpoch,
        startOffset,
        deliveryCompleteCount,
        stateBatches,
      }
      records.push(
        known.updateCount < this.#config.updatesPerSnapshot
          ? { kind: 'share-update', key, value }
          : { kind: 'share-snapshot', key, value: snapshotWith(known, value, nowMs) },
      )
      return done(key)
    })
    return replyWith(requestId, results, records)
  }

  delete(requestId: number, partitions: readonly SharePartitionKey[]): ShareStateEffects {
    const records: ShareStateRecord[] = []
    const results = partitions.map((key): Result => {
      if (this.#find(key) !== undefined) records.push({ kind: 'share-snapshot', key, value: null })
      return done(key)
    })
    return replyWith(requestId, results, records)
  }

  /** For administrators: a partition without a state has no start offset, which is no error. */
  summarize(requestId: number, partitions: readonly SharePartitionKey[]): ShareStateEffects {
    const results = partitions.map(key => {
      const known = this.#find(key)
      return {
        ...done(key),
        stateEpoch: known?.stateEpoch ?? 0,
        leaderEpoch: known?.leaderEpoch ?? 0,
        startOffset: known?.startOffset ?? NO_START_OFFSET,
        deliveryCompleteCount: known?.deliveryCompleteCount ?? -1,
      }
    })
    return replyWith(requestId, results)
  }

  /** The partitions with records that wait for the dead letter topic. */
  withDeadLetters(requestId: number): ShareStateEffects {
    const keys: SharePartitionKey[] = []
    for (const { key, state } of this.#entries.values()) if (state.setAsideCount > 0) keys.push(key)
    return replyWith(requestId, keys)
  }

  /** The state of deleted topics goes with them. */
  topicsDeleted(topicIds: ReadonlySet<string>): ShareStateEffects {
    const records: ShareStateRecord[] = []
    for (const { key } of this.#entries.values()) {
      if (topicIds.has(key.topicId)) records.push({ kind: 'share-snapshot', key, value: null })
    }
    return { records, replies: [], afterReplay: null }
  }

  /**
   * Writes a snapshot of each partition that had none since the last call began. When they are committed,
   * all that was in the log when the last call began can be deleted. Topics that two calls do not find are
   * gone.
   */
  refresh(
    requestId: number,
    hasTopic: (topicId: string) => boolean,
    nowMs: number,
  ): ShareStateEffects {
    const records: ShareStateRecord[] = []
    const missingTopics = new Set<string>()
    for (const { key, state } of this.#entries.values()) {
      if (!hasTopic(key.topicId)) missingTopics.add(key.topicId)
      if (missingTopics.has(key.topicId) && this.#missingTopics.has(key.topicId)) {
        records.push({ kind: 'share-snapshot', key, value: null })
      } else if (state.round < this.#round) {
        records.push({ kind: 'share-snapshot', key, value: state.snapshot(nowMs) })
      }
    }
    // The snapshots of this round count as written after it. If the log refuses them the next one has more.
    this.#round++
    this.#missingTopics = missingTopics
    return replyWith(requestId, null, records)
  }

  replay(record: ShareStateRecord): void {
    const { key } = record
    const text = sharePartitionText(key)
    if (record.kind === 'share-update') {
      this.#entries.get(text)?.state.update(record.value)
      return
    }
    if (record.value === null) {
      this.#entries.delete(text)
      return
    }
    const state = new ShareState(record.value)
    state.round = this.#round
    const known = this.#entries.get(text)
    if (known === undefined) this.#entries.set(text, { key, state })
    else known.state = state
  }

  /** The state topic has no transactions. */
  replayTransactionEnd(): void {}

  /** After the load. */
  start(): ShareStateEffects {
    this.#round = 1
    return NOTHING
  }

  nextDeadlineMs(): number {
    return Number.POSITIVE_INFINITY
  }

  expire(): ShareStateEffects {
    return NOTHING
  }
}

/** What the state will be with the update, as one record. */
function snapshotWith(
  known: ShareState,
  update: Parameters<ShareState['update']>[0],
  nowMs: number,
): ShareSnapshot {
  const next = new ShareState(known.snapshot(nowMs))
  next.update(update)
  return { ...next.snapshot(nowMs), snapshotEpoch: known.snapshotEpoch + 1 }
}

function isValidBatch({ firstOffset, lastOffset, deliveryState, deliveryCount }: StateBatch) {
  return (
    firstOffset >= 0 &&
    firstOffset <= lastOffset &&
    deliveryCount >= 0 &&
    STORED_STATES.has(deliveryState)
  )
}

function refusalOf(
  key: SharePartitionKey,
  known: ShareState | undefined,
  epochs: { readonly leaderEpoch: number; readonly stateEpoch: number | null },
): Result | null {
  const { leaderEpoch, stateEpoch } = epochs
  if (known === undefined) return failed(key, 'INVALID_REQUEST', 'the state was not initialized')
  if (leaderEpoch < 0 || (stateEpoch ?? 0) < 0) {
    return failed(key, 'INVALID_REQUEST', 'an epoch is negative')
  }
  if (leaderEpoch < known.leaderEpoch) {
    return failed(key, 'FENCED_LEADER_EPOCH', `the leader epoch is ${known.leaderEpoch}`)
  }
  // A greater one is of a group that was deleted: the epochs of a new one of its name may begin anew.
  if (stateEpoch !== null && stateEpoch !== known.stateEpoch) {
    return failed(key, 'FENCED_STATE_EPOCH', `the state epoch is ${known.stateEpoch}`)
  }
  return null
}

function done({ partition }: SharePartitionKey): Result {
  return { partition, errorCode: 0, errorMessage: null }
}

function failed({ partition }: SharePartitionKey, error: ErrorName, errorMessage: string): Result {
  return { partition, errorCode: errorCode(error), errorMessage }
}
