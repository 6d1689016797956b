// POST groups/G/offsets: moves a group back or forward. With ?dryRun=1 it says what would be read again
// and what skipped. Kafka takes commits from outside only while nobody reads; with `whenEmpty` the move
// waits on this node until the last member has left.

import { listGroups } from '@weir/broker/inspect'
import { planOffset, type ResetTarget, recordLag } from '@weir/client'
import type { HttpResponse } from '@weir/core'
import { offsetCommitApi, offsetDeleteApi } from '@weir/protocol'
import { type ApiCall, json, throwKafkaError, type Undo } from '../call/api-call.ts'
import { ApiError } from '../call/api-error.ts'
import {
  bodyOf,
  type Fields,
  invalid,
  list,
  optionalText,
  otherTopic,
  text,
  wholeNumber,
} from '../call/input.ts'
import { onCoordinator } from '../call/on-coordinator.ts'
import { plural } from '../call/words.ts'
import { noteChange, unendedResetOf, type WaitingReset } from '../changes/changes.ts'
import { findRecordIn } from '../records/record.ts'
import { isoTime } from '../records/record-json.ts'
import { bytesToRead, withSchemas } from '../records/with-schemas.ts'
import type { MoveEffect, ShownRecord } from '../types.ts'
import { type GroupLag, groupLags, lagOfGroup, type PartitionLag } from './group-lag.ts'
import { positionsOf } from './positions.ts'

interface WaitingMove {
  readonly what: string
  readonly moves: readonly Move[]
  /** The move is given up if the group still has members then. */
  readonly untilMs: number
  isCancelled: boolean
}

/** The offset resets that wait on this node until their groups have no members. */
export class WaitingMoves {
  readonly byGroup = new Map<string, WaitingMove>()
  /** By group: a waiting reset that the journal has and this node does not, and when that was read. */
  readonly dropped = new Map<string, { readonly atMs: number; readonly what: string | null }>()
}

interface Move {
  readonly topic: string
  readonly partition: number
  readonly from: number | null
  /** Null: forget the offset, as before the first commit. */
  readonly to: number | null
}

const POLL_MS = 250
const SHOWN_BYTES = 1_000
/** @limit Console | Time that an offset reset waits for the members of its group to leave | ms | The reset is given up, and Changes says so. */
export const MAX_WAIT_MS = 24 * 3_600_000
const JOURNAL_CACHE_MS = 30_000
const MAX_CACHED_GROUPS = 1_000

export async function moveGroup(call: ApiCall, waits: WaitingMoves): Promise<HttpResponse> {
  return await onCoordinator(call, async () => {
    const name = call.param('group')
    call.need('READ', 'GROUP', name)
    const fields = await bodyOf(call)
    const group = await lagOfGroup(call, name)
    const moves = (await movesOf(call, group, fields)).filter(({ from, to }) => from !== to)
    const effect = await effectOf(call, group, moves)
    if (call.isDryRun) return json(effect)
    if (group.members.length > 0 && fields['whenEmpty'] === true) {
      const untilMs = call.nowMs + MAX_WAIT_MS
      const what = whatIs(name, effect)
      const text = `requested to ${what}; the reset waits until ${isoTime(untilMs)} for the members to leave, and a restart of broker ${call.services.nodeId} cancels it`
      await noteWait(call, waits, { group: name, isWaiting: true }, text)
      waitForEnd(call.detached(), waits, name, { what, untilMs, moves, isCancelled: false })
      return json<MoveEffect>({ ...effect, isWaiting: true, untilMs }, 202)
    }
    call.note(whatIs(name, effect), undoOf(call, name, moves))
    if (group.members.length === 0) {
      await commit(call, name, moves)
      return json<MoveEffect>({ ...effect, isWaiting: false })
    }
    const message = `group ${name} has ${plural(group.members.length, 'active member')}, and offsets can only be reset while it has none`
    const fix = "stop the consumers, or set 'whenEmpty' to apply the reset when they have left"
    throw new ApiError(409, 'NON_EMPTY_GROUP', message, fix)
  })
}

function whatIs(name: string, { againRecords, skippedRecords }: MoveEffect): string {
  return `reset the offsets of group ${name} (${plural(againRecords, 'record')} to consume again, ${plural(skippedRecords, 'record')} to skip)`
}

function undoOf({ services }: ApiCall, name: string, moves: readonly Move[]): Undo {
  const offsets = moves.map(({ topic, partition, from }) => {
    return [topic, partition, from, services.metadata.topic(topic)?.topicId ?? null]
  })
  const path = `groups/${encodeURIComponent(name)}/offsets`
  return { method: 'POST', path, body: { to: 'offsets', offsets } }
}

/** DELETE groups/G/offsets: a move that waits is given up. */
export async function cancelMove(call: ApiCall, waits: WaitingMoves): Promise<HttpResponse> {
  return await onCoordinator(call, async () => {
    const name = call.param('group')
    call.need('READ', 'GROUP', name)
    if (call.isDryRun) return json({})
    const waiting = waits.byGroup.get(name)
    const wasListed = waiting !== undefined || (await droppedMoveOf(call, waits, name)) !== null
    if (waiting !== undefined) waiting.isCancelled = true
    waits.byGroup.delete(name)
    if (wasListed)
      await noteWait(
        call,
        waits,
        { group: name, isWaiting: false },
        `cancelled the waiting offset reset of group ${name}`,
      )
    return json({})
  })
}

async function noteWait(
  call: ApiCall,
  waits: WaitingMoves,
  reset: WaitingReset,
  what: string,
): Promise<void> {
  const noting = call.detached()
  noting.note(what)
  await noteChange(noting, null, reset)
  waits.dropped.delete(reset.group)
}

/** The text of a move that was waiting when its node stopped. Null if there is none. */
export async function droppedMoveOf(
  call: ApiCall,
  waits: WaitingMoves,
  group: string,
): Promise<string | null> {
  const { byGroup: moves, dropped: droppedMoves } = waits
  if (moves.has(group)) return null
  const known = droppedMoves.get(group)
  if (known !== undefined && call.nowMs - known.atMs < JOURNAL_CACHE_MS) return known.what
  const what = await unendedResetOf(call, group)
  if (moves.has(group)) return null
  if (droppedMoves.size >= MAX_CACHED_GROUPS) droppedMoves.clear()
  droppedMoves.set(group, { atMs: call.nowMs, what })
  return what
}

async function movesOf(call: ApiCall, group: GroupLag, fields: Fields): Promise<Move[]> {
  const topic = optionalText(fields, 'topic')
  const partition =
    fields['partition'] === undefined ? null : wholeNumber(fields['partition'], 'partition')
  const isChosen = (each: Pick<PartitionLag, 'topic' | 'partition'>) =>
    (topic === null || each.topic === topic) && (partition === null || each.partition === partition)
  const chosen = group.partitions.filter(isChosen)
  const to = text(fields, 'to')
  const gap = group.gaps.find(isChosen)
  if (gap !== undefined && to !== 'offsets') {
    throw new ApiError(
      503,
      'NO_LEADER',
      `the offsets of ${gap.topic}/${gap.partition} are unknown: it has no leader that responds`,
    )
  }
  if (to === 'offsets') return offsetsIn(call, group, fields)
  const target = targetOf(to, fields)
  const byTime = target.kind === 'time' ? await offsetsAt(call, chosen, target.timestampMs) : []
  return chosen.map(({ topic, partition, committed, start, end }, index) => {
    // A partition without a committed offset is shifted from its first record.
    const known = { from: committed ?? start, first: start, end, byTime: byTime[index] ?? -1 }
    return { topic, partition, from: committed, to: planOffset(target, known).to }
  })
}

function targetOf(to: string, fields: Fields): ResetTarget {
  switch (to) {
    case 'start':
      return { kind: 'earliest' }
    case 'end':
      return { kind: 'latest' }
    case 'by':
      return { kind: 'shift', by: wholeNumber(fields['by'], 'by') }
    case 'offset':
      return { kind: 'offset', offset: wholeNumber(fields['offset'], 'offset') }
    case 'time':
      return { kind: 'time', timestampMs: wholeNumber(fields['timeMs'], 'timeMs') }
    default:
      throw invalid("'to' must be time, start, end, by, offset or offsets")
  }
}

/** The first offset of each partition that is not older than the time. */
async function offsetsAt(
  call: ApiCall,
  partitions: readonly PartitionLag[],
  thenMs: number,
): Promise<number[]> {
  const questions = partitions.map(({ topic, partition }) => ({
    topic,
    partition,
    offset: null,
    thenMs,
  }))
  return (await positionsOf(call, questions)).map(position => {
    if (position !== null) return position.offsetThen ?? -1
    throw new ApiError(
      503,
      'NO_LEADER',
      'the leader of a partition did not respond, so its offsets are unknown',
    )
  })
}

/** `[topic, partition, offset]`, and perhaps the id of the topic: another one of its name is left alone. */
function offsetsIn(call: ApiCall, group: GroupLag, fields: Fields): Move[] {
  const given = list(fields, 'offsets') as readonly (readonly unknown[])[]
  const idOf = (name: unknown) => call.services.metadata.topic(String(name))?.topicId
  const left = given.filter(
    ([name, , , topicId = null]) => topicId === null || topicId === idOf(name),
  )
  if (left.length === 0 && given.length > 0) throw otherTopic(String(given[0]?.[0]))
  return left.map(([name, index, offset]) => {
    const lag = group.partitions.find(each => each.topic === name && each.partition === index)
    return {
      topic: String(name),
      partition: wholeNumber(index, 'partition'),
      from: lag?.committed ?? null,
      to: offset === null ? null : wholeNumber(offset, 'offset'),
    }
  })
}

async function effectOf(
  call: ApiCall,
  group: GroupLag,
  moves: readonly Move[],
): Promise<MoveEffect> {
  let againRecords = 0
  let skippedRecords = 0
  let back = 0
  let first: Move | null = null
  const known = new Map(group.partitions.map(each => [`${each.topic}/${each.partition}`, each]))
  for (const move of moves) {
    const lag = known.get(`${move.topic}/${move.partition}`)
    const start = lag?.start ?? 0
    // Records before the start offset are deleted already: they are neither skipped nor read again.
    const difference = Math.max(start, move.to ?? start) - Math.max(start, move.from ?? start)
    if (difference < 0) {
      againRecords -= difference
      back++
      first ??= move
    } else skippedRecords += difference
  }
  return {
    partitions: moves.map(({ topic, partition, from, to }) => {
      const ends = known.get(`${topic}/${partition}`)
      const lag = ends === undefined ? null : recordLag(to ?? ends.start, ends.end, ends.start)
      return { topic, partition, from: offsetText(from), to: offsetText(to), lag }
    }),
    againRecords,
    skippedRecords,
    backPartitions: back,
    forwardPartitions: moves.length - back,
    members: group.members.length,
    first: first === null ? null : await nextOf(call, first),
  }
}

/** Null if the user may not see it. */
async function nextOf(call: ApiCall, { topic, partition, to }: Move): Promise<ShownRecord | null> {
  if (to === null || !call.sees('READ', 'TOPIC', topic)) return null
  const record = await findRecordIn(
    call,
    { topic, partition, offset: to },
    bytesToRead(call, SHOWN_BYTES),
  )
  const [shown] = record === null ? [] : await withSchemas(call, topic, [record], SHOWN_BYTES)
  return shown ?? null
}

const offsetText = (offset: number | null) => (offset === null ? null : String(offset))

async function commit(call: ApiCall, groupId: string, moves: readonly Move[]): Promise<void> {
  const { metadata } = call.services
  const byTopic = new Map<string, Move[]>()
  for (const move of moves) byTopic.set(move.topic, [...(byTopic.get(move.topic) ?? []), move])
  const topics = [...byTopic].map(([name, of]) => {
    return { name, topicId: metadata.topic(name)?.topicId ?? '', of }
  })
  const commits = topics.map(({ name, topicId, of }) => ({
    name,
    topicId,
    partitions: of.flatMap(({ partition, to }) =>
      to === null ? [] : { partitionIndex: partition, committedOffset: to, committedMetadata: '' },
    ),
  }))
  const { topics: answers } = await call.run(offsetCommitApi, {
    groupId,
    memberId: '',
    topics: commits,
  })
  for (const { partitions } of answers)
    for (const each of partitions) throwKafkaError(each.errorCode)
  const forgotten = topics.flatMap(({ name, of }) => {
    const partitions = of.flatMap(({ partition, to }) =>
      to === null ? { partitionIndex: partition } : [],
    )
    return partitions.length === 0 ? [] : { name, partitions }
  })
  if (forgotten.length > 0) await call.run(offsetDeleteApi, { groupId, topics: forgotten })
}

function waitForEnd(call: ApiCall, waits: WaitingMoves, name: string, waiting: WaitingMove): void {
  const { services } = call
  const before = waits.byGroup.get(name)
  if (before !== undefined) before.isCancelled = true
  waits.byGroup.set(name, waiting)
  const { clock, log } = services.env
  const idOf = (topic: string) => services.metadata.topic(topic)?.topicId
  const asked = waiting.moves.map(move => ({ move, topicId: idOf(move.topic) }))
  const isEmpty = async () => {
    const group = (await listGroups(services)).find(each => each.groupId === name)
    return group === undefined || group.groupState === 'Empty'
  }
  const wait = async () => {
    const endMs = clock.monotonicMs() + MAX_WAIT_MS
    while (!waiting.isCancelled && clock.monotonicMs() < endMs) {
      if ((await isEmpty()) && !waiting.isCancelled) {
        // A topic that was made again under this name has other records.
        const left = asked.filter(({ move, topicId }) => idOf(move.topic) === topicId)
        const failure = await moveNow(
          call,
          name,
          left.map(({ move }) => move),
        )
        // Somebody may have joined meanwhile.
        if (failure === null || (await isEmpty())) {
          if (call.noted === null) call.note(waiting.what)
          await noteChange(call, failure, { group: name, isWaiting: false })
          waits.dropped.delete(name)
          return
        }
      }
      await clock.sleep(POLL_MS)
    }
    if (waiting.isCancelled) return
    await noteWait(
      call,
      waits,
      { group: name, isWaiting: false },
      `gave up the waiting offset reset of group ${name}: its members did not leave in time`,
    )
  }
  const end = () => {
    if (waits.byGroup.get(name) === waiting) waits.byGroup.delete(name)
  }
  log.background(wait().finally(end), `moving the offsets of group ${name}`)
}

/** From where the group is now. Returns why it failed, or null. */
async function moveNow(call: ApiCall, name: string, moves: readonly Move[]): Promise<unknown> {
  try {
    const [group] = await groupLags(call, name)
    const known = group ?? { name, state: 'Empty', type: '', members: [], partitions: [], gaps: [] }
    const current = moves.map(move => {
      const isSame = (lag: PartitionLag) =>
        lag.topic === move.topic && lag.partition === move.partition
      return { ...move, from: known.partitions.find(isSame)?.committed ?? null }
    })
    call.note(whatIs(name, await effectOf(call, known, current)), undoOf(call, name, current))
    if (current.length > 0) await commit(call, name, current)
    return null
  } catch (error) {
    return error
  }
}
