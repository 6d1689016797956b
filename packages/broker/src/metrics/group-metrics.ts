// The groups that this broker coordinates, and their lag: in records, and as the age of the oldest
// uncommitted record.
//
// Limits: only the first groups by name have a lag, and a scrape reads a limited number of batches,
// whose timestamps are cached for the next one.

import { recordLag } from '@weir/client'
import type { Sample, Samples } from '@weir/core/metrics'
import type { FetchedGroup, FetchedTopic } from '@weir/groups'
import {
  batchAttributes,
  batchLastOffset,
  isControl,
  type ListGroupsResponse,
  RECORD_BATCH_HEADER_BYTES,
} from '@weir/protocol'
import type { Services } from '../handlers/services.ts'
import type { Partition } from '../partition/partition.ts'
import { firstTimestamp } from './first-timestamp.ts'

const MAX_GROUPS = 1_000
/** Groups that are looked at in one turn of the event loop. */
const GROUPS_PER_TURN = 50
/** Batches whose timestamps are read for one scrape. */
const MAX_READS = 500
/** Batches that are looked into for one record that was not compacted away. */
const MAX_BATCHES = 8
const ALL_GROUPS = { statesFilter: [], typesFilter: [] }

interface GroupTopicLag {
  readonly labels: readonly [group: string, topic: string]
  records: number
  seconds: number
  /** Whether this broker has a replica of one of the partitions. */
  isHere: boolean
  unknownPartitions: number
}

export class GroupMetrics {
  /** Timestamps of the batches at the groups' offsets, by partition and offset, from the last scrape. */
  #timestamps = new Map<string, number>()

  async collect(services: Services): Promise<Samples> {
    const groups = await listGroups(services)
    const shown = groups
      .map(group => group.groupId)
      .sort()
      .slice(0, MAX_GROUPS)
    const all = await this.#lagsOf(services, shown)
    const lags = all.filter(lag => lag.isHere)
    return {
      weir_groups: countByState(groups.map(group => group.groupState)),
      weir_groups_not_shown: [{ value: groups.length - shown.length }],
      weir_group_lag_unknown_partitions: all
        .filter(lag => lag.unknownPartitions > 0)
        .map(({ labels, unknownPartitions }) => ({ labels, value: unknownPartitions })),
      weir_group_lag_records: lags.map(({ labels, records }) => ({ labels, value: records })),
      weir_group_lag_seconds: lags.map(({ labels, seconds }) => ({ labels, value: seconds })),
    }
  }

  async #lagsOf(services: Services, groupIds: readonly string[]): Promise<GroupTopicLag[]> {
    const lags: GroupTopicLag[] = []
    const reader = new TimestampReader(services, this.#timestamps)
    for (let from = 0; from < groupIds.length; from += GROUPS_PER_TURN) {
      const committed = await committedOffsets(
        services,
        groupIds.slice(from, from + GROUPS_PER_TURN),
      )
      for (const [groupId, topics] of committed) {
        for (const topic of topics) {
          lags.push(await lagOf(services, reader, groupId, topic))
        }
      }
    }
    this.#timestamps = reader.seen
    return lags
  }
}

/** The groups that this broker coordinates. */
export async function listGroups(services: Services): Promise<ListGroupsResponse['groups']> {
  const answers = await services.groups.submitToServing<ListGroupsResponse>((requestId, shard) =>
    shard.listGroups(requestId, ALL_GROUPS),
  )
  return answers.flatMap(answer => answer.groups)
}

type Committed = readonly (readonly [groupId: string, topics: readonly FetchedTopic[]])[]

/** What the groups on this broker have committed, by group. */
export async function committedOffsets(
  services: Pick<Services, 'groups'>,
  groupIds: readonly string[],
): Promise<Map<string, readonly FetchedTopic[]>> {
  const fetched = await services.groups.submitByShard<Committed>(
    groupIds,
    ids => (requestId, shard) => {
      const response = ids.map(groupId => {
        const fetch = { groupId, topics: null, requireStable: false, memberId: null }
        const [reply] = shard.offsets.fetch(requestId, { ...fetch, memberEpoch: -1 }).replies
        const fetched = reply?.response as FetchedGroup | undefined
        return [groupId, fetched?.topics ?? []]
      })
      return { records: [], replies: [{ requestId, response }], afterReplay: null }
    },
    // A shard that has moved since is another broker's to show.
    () => [],
  )
  return new Map(fetched.flat())
}

async function lagOf(
  services: Services,
  reader: TimestampReader,
  groupId: string,
  topic: FetchedTopic,
): Promise<GroupTopicLag> {
  const lag: GroupTopicLag = {
    labels: [groupId, topic.name],
    records: 0,
    seconds: 0,
    isHere: false,
    unknownPartitions: 0,
  }
  for (const { partitionIndex, committedOffset } of topic.partitions) {
    const partition = services.replicaManager.getPartition(topic.name, partitionIndex)
    const leader = services.metadata.partition(topic.name, partitionIndex)?.leader
    if (committedOffset < 0) continue
    if (leader !== undefined && (leader < 0 || partition === undefined)) lag.unknownPartitions++
    if (partition === undefined) continue
    lag.isHere = true
    const { logStartOffset } = partition.log
    const records = recordLag(committedOffset, await partition.consumerEndOffset(), logStartOffset)
    if (records === 0) continue
    lag.records += records
    const timestampMs = await reader.timestampAt(
      partition,
      Math.max(committedOffset, logStartOffset),
    )
    if (timestampMs === null) continue
    const ageMs = services.env.clock.nowMs() - timestampMs
    lag.seconds = Math.max(lag.seconds, ageMs / 1_000)
  }
  return lag
}

function countByState(states: readonly string[]): Sample[] {
  const counts = new Map<string, number>()
  for (const state of states) counts.set(state, (counts.get(state) ?? 0) + 1)
  return [...counts].map(([state, value]) => ({ labels: [state], value }))
}

/** Reads the first timestamp of batches, each at most once as long as it is asked for. */
class TimestampReader {
  readonly seen = new Map<string, number>()
  readonly #services: Services
  readonly #known: ReadonlyMap<string, number>
  #readsLeft = MAX_READS

  constructor(services: Services, known: ReadonlyMap<string, number>) {
    this.#services = services
    this.#known = known
  }

  /** Null if it cannot be read, or not any more in this scrape. */
  async timestampAt(partition: Partition, offset: number): Promise<number | null> {
    const key = `${partition.topicId} ${partition.partitionIndex} ${offset}`
    const known = this.seen.get(key) ?? this.#known.get(key)
    if (known !== undefined) {
      this.seen.set(key, known)
      return known
    }
    if (this.#readsLeft-- <= 0) return null
    const timestampMs = await this.#read(partition, offset)
    if (timestampMs !== null) this.seen.set(key, timestampMs)
    return timestampMs
  }

  async #read(partition: Partition, fetchOffset: number): Promise<number | null> {
    try {
      let offset = fetchOffset
      for (let batchCount = 0; batchCount < MAX_BATCHES; batchCount++) {
        const request = { fetchOffset: offset, maxBytes: 1, minOneBatch: true }
        const result = await partition.read({ ...request, view: 'uncommitted' })
        if (result.kind === 'failed') return null
        const batch = Buffer.concat(result.chunks)
        result.release()
        if (batch.length < RECORD_BATCH_HEADER_BYTES) return null
        const isMarker = isControl(batchAttributes(batch, 0))
        const timestampMs = isMarker ? undefined : firstTimestamp(batch, fetchOffset)
        // Records that nobody has read may have been compacted away: then the next batch counts.
        if (timestampMs !== undefined) return timestampMs < 0 ? null : timestampMs
        offset = batchLastOffset(batch, 0) + 1
      }
      return null
    } catch (error) {
      this.#services.env.log.debug('could not read a timestamp for the lag of a group', { error })
      return null
    }
  }
}
