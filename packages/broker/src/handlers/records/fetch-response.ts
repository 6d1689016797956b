// Creates the response from the result of a fetch: all partitions, or only changes for an
// incremental session. Record chunks are passed by reference.

import { errorCode, type FetchRequest, type FetchResponseInit } from '@weir/protocol'
import { MAX_NOTED_PER_RESPONSE } from '../../server/client-errors.ts'
import type { RequestContext } from '../../server/request-context.ts'
import type { BrokerViews, FetchServices, NodeServices, RecordServices } from '../services.ts'
import type { FetchEntry } from './fetch-entry.ts'
import type { EntryResult, FetchRead } from './fetch-read.ts'
import type { FetchSession } from './fetch-session.ts'
import {
  type LeaderHint,
  leaderEndpoints,
  leaderHint,
  wantsLeaderHint,
} from './partition-lookup.ts'

type Used = NodeServices & RecordServices & FetchServices & BrokerViews

const LEADER_HINT_MIN_VERSION = 16

type PartitionAnswer = {
  partitionIndex: number
  errorCode: number
  highWatermark: number
  lastStableOffset: number
  logStartOffset: number
  abortedTransactions: readonly { producerId: number; firstOffset: number }[] | null
  preferredReadReplica: number
  records: readonly Buffer[]
  divergingEpoch?: { epoch: number; endOffset: number }
  currentLeader?: LeaderHint
  compactedOffset?: number
}

interface TopicAnswer {
  readonly topic: string
  readonly topicId: string
  readonly partitions: PartitionAnswer[]
}

/** How to respond to a request. */
export interface FetchPlan {
  readonly request: FetchRequest
  readonly session: FetchSession | null
  /** Whether the response contains every partition, changed or not. */
  readonly isFull: boolean
}

export function buildFetchResponse(
  services: Used,
  context: RequestContext,
  plan: FetchPlan,
  read: FetchRead,
): FetchResponseInit {
  const responses: TopicAnswer[] = []
  const leaderIds = new Set<number>()
  let failedCount = 0
  read.entries.forEach((entry, index) => {
    const result = read.results[index] ?? { kind: 'skipped' as const }
    const answer = answerOf(entry, result)
    if (result.kind === 'failed' && wantsLeaderHint(result.error)) {
      if (context.apiVersion >= LEADER_HINT_MIN_VERSION) {
        const topic = { name: entry.topic, topicId: entry.topicId }
        answer.currentLeader = leaderHint(services, topic, entry.partitionIndex)
        leaderIds.add(answer.currentLeader.leaderId)
      }
    }
    // Only followers of compacted topics send this offset.
    if (entry.compactedOffset >= 0 && entry.partition !== null) {
      answer.compactedOffset = entry.partition.compactedByAllOffset()
    }
    const isNews = noteAnswer(plan.session, entry, result, answer)
    if (!isNews && !plan.isFull) return
    if (result.kind === 'failed' && failedCount++ < MAX_NOTED_PER_RESPONSE) {
      context.connection.onError?.(
        result.error,
        entry.topic || (entry.partition?.topic ?? null),
        null,
      )
    }
    topicAnswer(entry, responses).partitions.push(answer)
  })
  const response: FetchResponseInit = {
    errorCode: 0,
    sessionId: plan.session?.id ?? 0,
    responses,
  }
  if (leaderIds.size === 0) return response
  return { ...response, nodeEndpoints: leaderEndpoints(services, context, leaderIds) }
}

/** As in Kafka, the answer has the order of the request, so a topic may come more than once. */
function topicAnswer(entry: FetchEntry, responses: TopicAnswer[]): TopicAnswer {
  const last = responses.at(-1)
  if (last?.topic === entry.topic && last.topicId === entry.topicId) return last
  const answer = { topic: entry.topic, topicId: entry.topicId, partitions: [] }
  responses.push(answer)
  return answer
}

function answerOf(entry: FetchEntry, result: EntryResult): PartitionAnswer {
  const { partition } = entry
  const isKnown = partition !== null && result.kind !== 'failed'
  const answer: PartitionAnswer = {
    partitionIndex: entry.partitionIndex,
    errorCode: result.kind === 'failed' ? errorCode(result.error) : 0,
    highWatermark: isKnown ? partition.highWatermark : -1,
    lastStableOffset: isKnown ? partition.log.lastStableOffset : -1,
    logStartOffset: isKnown ? partition.log.logStartOffset : -1,
    abortedTransactions: result.kind === 'read' ? inOrder(result.abortedTransactions) : null,
    preferredReadReplica: result.kind === 'elsewhere' ? result.replicaId : -1,
    records: result.kind === 'read' ? result.chunks : [],
  }
  if (result.kind === 'read' && result.ends !== undefined) Object.assign(answer, result.ends)
  if (result.kind === 'diverged') {
    answer.divergingEpoch = { epoch: result.epoch, endOffset: result.endOffset }
  }
  return answer
}

/** The log lists them by their markers, but kafkajs relies on the order of their first offsets. */
function inOrder(
  aborted: PartitionAnswer['abortedTransactions'],
): PartitionAnswer['abortedTransactions'] {
  if (aborted === null || aborted.length < 2) return aborted
  return aborted.toSorted((a, b) => a.firstOffset - b.firstOffset)
}

/**
 * Records in the session what the client is told; true if there is something to tell. Entries with
 * more records or an error stay in the session's list.
 */
function noteAnswer(
  session: FetchSession | null,
  entry: FetchEntry,
  result: EntryResult,
  answer: PartitionAnswer,
): boolean {
  if (session === null) return true
  const hasRecords = result.kind === 'read' && result.bytes > 0
  entry.isLate = result.kind === 'skipped'
  const staysReady = hasRecords || result.kind !== 'read'
  if (staysReady) session.keepReady(entry)
  const isNews =
    hasRecords ||
    result.kind === 'failed' ||
    result.kind === 'diverged' ||
    result.kind === 'elsewhere' ||
    answer.highWatermark !== entry.sentHighWatermark ||
    answer.logStartOffset !== entry.sentLogStartOffset
  // The client ignores records if it has to truncate or use another replica.
  const isTaken = result.kind === 'read' || result.kind === 'skipped'
  entry.sentHighWatermark = isTaken ? answer.highWatermark : -1
  entry.sentLogStartOffset = isTaken ? answer.logStartOffset : -1
  return isNews
}
