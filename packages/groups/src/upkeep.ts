// Background work of a shard, for some groups at a time so that requests are served in between. It
// deletes expired offsets, empty groups whose last offset expired, and the offsets of deleted
// topics.

import { GroupDraft } from './consumer/group-draft.ts'
import { ownerOf } from './describe.ts'
import type { GroupEffects } from './effects.ts'
import type { GroupOffsets } from './group-offsets.ts'
import type { Group } from './group-types.ts'
import type { Offsets } from './offsets.ts'
import type { GroupRecord } from './records.ts'
import { StreamsDraft } from './streams/streams-draft.ts'
import type { Timers } from './timers.ts'
import type { GroupsConfig } from './types.ts'

/**
 * The number of groups per turn that are checked for expired offsets, and the pause before the next
 * turn.
 */
const GROUPS_PER_CLEAN_UP = 100
const CLEAN_UP_PAUSE_MS = 10
/** The maximum of groups times topics that one turn checks after topics were deleted. */
const LOOK_UPS_PER_DROP = 2000
/** The pause before groups are checked again whose records the log may have refused. */
export const LOOK_AGAIN_MS = 1000

export interface DeletedTopic {
  readonly name: string
  readonly topicId: string
}

/** Null topics means all topics that do not exist. */
interface OffsetDrop {
  readonly topics: readonly DeletedTopic[] | null
  /** The index of the next group. */
  readonly from: number
  readonly nowMs: number
}

/** The groups and offsets of the shard. */
export interface Kept {
  readonly groups: ReadonlyMap<string, Group>
  readonly offsets: Offsets
  readonly groupOffsets: GroupOffsets
}

export class Upkeep {
  readonly #config: GroupsConfig
  readonly #timers: Timers
  readonly #kept: Kept

  constructor(config: GroupsConfig, timers: Timers, kept: Kept) {
    this.#config = config
    this.#timers = timers
    this.#kept = kept
  }

  /**
   * Called after loading, since topics may have been deleted while nobody coordinated the groups.
   */
  start(nowMs: number): void {
    const groupIds = [...this.#kept.offsets.groupIds()]
    if (groupIds.length > 0) this.#dropOffsetsLater(groupIds, { topics: null, from: 0, nowMs })
    this.#scheduleCleanUp(nowMs)
  }

  /** These effects handle the first groups; the others follow soon. */
  topicsDeleted(topics: readonly DeletedTopic[], nowMs: number, effects: GroupEffects): void {
    this.#dropOffsets([...this.#kept.offsets.groupIds()], { topics, from: 0, nowMs }, effects)
  }

  #dropOffsets(groupIds: readonly string[], drop: OffsetDrop, effects: GroupEffects): void {
    const { topics, from, nowMs } = drop
    const { groupOffsets } = this.#kept
    const count = Math.max(1, Math.floor(LOOK_UPS_PER_DROP / (topics?.length ?? 1)))
    const end = Math.min(from + count, groupIds.length)
    const unsure: string[] = []
    for (const groupId of groupIds.slice(from, end)) {
      const { length } = effects.records
      let isDone = topics !== null || groupOffsets.deleteOfGoneTopics(groupId, effects.records)
      for (const topic of topics ?? []) {
        if (!groupOffsets.deleteOfTopic(groupId, topic, effects.records)) isDone = false
      }
      if (!isDone || effects.records.length > length) unsure.push(groupId)
    }
    if (end < groupIds.length) this.#dropOffsetsLater(groupIds, { topics, from: end, nowMs })
    if (unsure.length > 0) {
      this.#dropOffsetsLater(unsure, { topics, from: 0, nowMs }, LOOK_AGAIN_MS)
    }
  }

  #dropOffsetsLater(
    groupIds: readonly string[],
    drop: OffsetDrop,
    pauseMs = CLEAN_UP_PAUSE_MS,
  ): void {
    this.#timers.schedule(drop.nowMs + pauseMs, (nowMs, effects) =>
      this.#dropOffsets(groupIds, { ...drop, nowMs }, effects),
    )
  }

  #scheduleCleanUp(nowMs: number): void {
    const deadlineMs = nowMs + this.#config.offsetsRetentionCheckIntervalMs
    this.#timers.schedule(deadlineMs, (expiredMs, effects) => {
      this.#cleanUp([...this.#kept.groups.keys()], 0, expiredMs, effects.records)
    })
  }

  #cleanUp(groupIds: readonly string[], from: number, nowMs: number, records: GroupRecord[]): void {
    const end = Math.min(from + GROUPS_PER_CLEAN_UP, groupIds.length)
    for (const groupId of groupIds.slice(from, end)) {
      const group = this.#kept.groups.get(groupId)
      if (group === undefined) continue
      const isNothingLeft = this.#kept.groupOffsets.expire(ownerOf(group), nowMs, records)
      if (isNothingLeft && group.state === 'Empty') removeGroup(group, records)
    }
    if (end === groupIds.length) {
      this.#scheduleCleanUp(nowMs)
      return
    }
    this.#timers.schedule(nowMs + CLEAN_UP_PAUSE_MS, (expiredMs, effects) =>
      this.#cleanUp(groupIds, end, expiredMs, effects.records),
    )
  }
}

export function removeGroup(group: Group, records: GroupRecord[]): void {
  if (group.kind === 'consumer') new GroupDraft(group, records).removeGroup()
  else if (group.kind === 'streams') new StreamsDraft(group, records).removeGroup()
  else records.push({ kind: 'group-metadata', groupId: group.groupId, value: null })
}
