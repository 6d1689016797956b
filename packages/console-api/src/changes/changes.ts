// Who changed what through the console, from where, and how to undo it. The changes are records of the
// topic `_weir_changes`, which is made by the first one and kept for seven days, on all nodes.

import { CLUSTER_NODE } from '@weir/broker/inspect'
import { errorMessage, type HttpResponse } from '@weir/core'
import { createTopicsApi } from '@weir/protocol'
import { CLUSTER_NAME } from '@weir/security'
import { type ApiCall, CHANGES_TOPIC, json, type Undo } from '../call/api-call.ts'
import { ApiError } from '../call/api-error.ts'
import { wholeNumber } from '../call/input.ts'
import { findRecordIn } from '../records/record.ts'
import { searchRecords } from '../records/record-search.ts'
import { sendTo } from '../records/send-records.ts'
import type { ChangeFacts, ChangeList, ChangeRow } from '../types.ts'

const KEPT_MS = 7 * 24 * 3_600_000
const TIMEOUT_MS = 10_000
const MAX_LISTED = 500
const MAX_COPIES = 3
/** One that moves a group in thousands of partitions is long. */
const MAX_CHANGE_BYTES = 1_048_576
/** In the query of an undo, which another node may run. */
const UNDOES = 'undoes'
/** How long nodes may take to learn of a new topic. */
const NEW_TOPIC_MS = 5_000
const RETRY_MS = 50

export interface WaitingReset {
  readonly group: string
  readonly isWaiting: boolean
}

interface Change extends ChangeFacts {
  readonly undo: Undo | null
  /** The id of the change that this one has undone. */
  readonly undoes?: string | undefined
  /** An offset reset of this group began or ceased to wait for its members to leave. */
  readonly waitingReset?: WaitingReset | undefined
  /** Dead letters that were sent back, as `partition:offset`. */
  readonly redriven?: {
    readonly topic: string
    /** Not in old journals. One that was made again under this name has other letters. */
    readonly topicId?: string | undefined
    readonly letters: readonly string[]
  }
}

/** The journal belongs to the broker: users read and write it only through this file. */
function asNode(call: ApiCall): ApiCall {
  const user = { ...call.user, principal: CLUSTER_NODE, mayRead: true, mayChange: true }
  return call.derived({ user })
}

/** Never rejects: a change that is done is not undone for want of a journal. */
export async function noteChange(
  call: ApiCall,
  refusal: unknown = null,
  waitingReset?: WaitingReset,
): Promise<void> {
  const { noted } = call
  if (noted === null || call.isDryRun) return
  const change: Change = {
    timeMs: call.nowMs,
    user: call.user.principal.name,
    host: call.user.host,
    what: noted.what,
    refusal: refusal === null ? null : errorMessage(refusal),
    undo: refusal === null ? noted.undo : null,
    undoes: call.query.get(UNDOES),
    waitingReset,
  }
  await write(call, change)
}

async function write(call: ApiCall, change: Change): Promise<void> {
  const { metadata, env } = call.services
  const node = asNode(call)
  try {
    const isNew = metadata.topic(CHANGES_TOPIC) === undefined
    if (isNew) await createJournal(node)
    const endMs = env.clock.monotonicMs() + (isNew ? NEW_TOPIC_MS : 0)
    for (;;) {
      try {
        const record = { key: change.user, value: JSON.stringify(change) }
        await sendTo(node, CHANGES_TOPIC, 0, [record])
        return
      } catch (error) {
        // The node that leads a new topic may not know of it yet.
        if (env.clock.monotonicMs() >= endMs) throw error
        await env.clock.sleep(RETRY_MS)
      }
    }
  } catch (error) {
    const { user, what } = change
    const reason = errorMessage(error)
    env.log.warn('a change of the web console is not in its journal', { user, what, reason })
  }
}

/** The dead-letter records that consoles of earlier versions noted here as sent back, as `partition:offset`. */
export async function redrivenOf(call: ApiCall, topic: string): Promise<Set<string>> {
  const letters = new Set<string>()
  const now = call.services.metadata.topic(topic)?.topicId
  for await (const { redriven } of changesIn(call, '"redriven"')) {
    if (redriven?.topic !== topic || (redriven.topicId ?? now) !== now) continue
    for (const each of redriven.letters) letters.add(each)
  }
  return letters
}

/** The journal's text for the group's last waiting reset, unless the journal also has its end. */
export async function unendedResetOf(call: ApiCall, group: string): Promise<string | null> {
  for await (const { waitingReset, what } of changesIn(call, '"waitingReset"')) {
    if (waitingReset?.group === group) return waitingReset.isWaiting ? what : null
  }
  return null
}

interface ListedChange extends Change {
  readonly id: string
  readonly isUndone: boolean
}

/** Newest first. */
async function* changesIn(call: ApiCall, filter: string): AsyncGenerator<ListedChange> {
  if (call.services.metadata.topic(CHANGES_TOPIC) === undefined) return
  const search = searchRecords(asNode(call), {
    topic: CHANGES_TOPIC,
    partitions: [0],
    filter,
    limit: MAX_LISTED,
    maxValueBytes: MAX_CHANGE_BYTES,
  })
  const undone = new Set<string>()
  for await (const piece of search) {
    if (piece.kind !== 'hits') continue
    for (const { offset: id, value } of piece.hits) {
      const change = JSON.parse(value?.text ?? '{}') as Change
      const isUndone = undone.has(id)
      // An undo may be undone itself.
      if (change.undoes !== undefined && change.refusal === null && !isUndone) {
        undone.add(change.undoes)
      }
      yield { id, isUndone, ...change }
    }
  }
}

async function createJournal(node: ApiCall): Promise<void> {
  const running = [...node.services.metadata.brokers.values()].filter(({ fenced }) => !fenced)
  await node.run(createTopicsApi, {
    topics: [
      {
        name: CHANGES_TOPIC,
        numPartitions: 1,
        // A node that is away must not take the way back along.
        replicationFactor: Math.max(1, Math.min(MAX_COPIES, running.length)),
        assignments: [],
        configs: [{ name: 'retention.ms', value: String(KEPT_MS) }],
      },
    ],
    timeoutMs: TIMEOUT_MS,
  })
}

/** GET changes, newest first. Users who may not describe the cluster see only their own. */
export async function listChanges(call: ApiCall): Promise<HttpResponse> {
  const seesAll = call.sees('DESCRIBE', 'CLUSTER', CLUSTER_NAME)
  const changes: ChangeRow[] = []
  for await (const { undo, undoes: _, redriven, ...change } of changesIn(call, '')) {
    const isOwn = change.user === call.user.principal.name
    if (redriven === undefined && (seesAll || isOwn))
      changes.push({ ...change, canUndo: undo !== null && !change.isUndone })
  }
  return json<ChangeList>({ changes })
}

/** POST changes/ID/undo: runs with the rights of the user who asks for it. */
export async function undoChange(
  call: ApiCall,
  run: (call: ApiCall) => Promise<HttpResponse>,
): Promise<HttpResponse> {
  const offset = wholeNumber(call.param('id'), 'id')
  const record = await findRecordIn(
    asNode(call),
    { topic: CHANGES_TOPIC, partition: 0, offset },
    MAX_CHANGE_BYTES,
  )
  const { undo = null } = JSON.parse(record?.value?.text ?? '{}') as Partial<Change>
  if (undo === null) throw new ApiError(409, 'FINAL', 'this change cannot be undone')
  await checkNewest(call, offset, undo)
  const { method, path, body } = undo
  const query = new Map([[UNDOES, String(offset)]])
  if (call.isDryRun) query.set('dryRun', '1')
  return await run(call.derived({ method, path, query, body: async () => body }))
}

/** Throws an ApiError if something of it was changed again since, which the undo would take back, too. */
async function checkNewest(call: ApiCall, offset: number, undo: Undo): Promise<void> {
  const things = new Set(thingsOf(undo))
  for await (const change of changesIn(call, '')) {
    const { id, isUndone, refusal, undoes = '-1', user, what } = change
    if (Number(id) <= offset) {
      if (isUndone) throw new ApiError(409, 'UNDONE', 'this change was already undone')
      return
    }
    // What was changed and changed back since is as this change has left it.
    if (isUndone || refusal !== null || change.undo === null || Number(undoes) >= offset) continue
    if (!thingsOf(change.undo).some(thing => things.has(thing))) continue
    const message = `user ${user} made a later change to the same thing: ${what}`
    throw new ApiError(409, 'CHANGED_SINCE', message, 'undo the later change first')
  }
}

/** What an undo sets: a setting, the offset of a group in a partition, or all that its path names. */
function thingsOf({ path, body }: Undo): string[] {
  const { settings, offsets } = body as {
    readonly settings?: object
    readonly offsets?: readonly (readonly [topic: string, partition: number])[]
  }
  const parts =
    offsets?.map(([topic, partition]) => `${topic}/${partition}`) ??
    Object.keys(settings ?? { '': 0 })
  return parts.map(part => `${path} ${part}`)
}
