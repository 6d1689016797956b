// POST redrives: sends dead letters back to the topics that they come from, oldest first, at a limited rate.
// GET and DELETE redrives/ID: its progress, and its end. It runs on the node that was asked.
//
// The algorithm is that of `weir queues redrive`. It connects with the rights of the node, so this file checks the
// user's rights first: READ and WRITE on the dead-letter topic, WRITE on each target, READ for original records.

import {
  type ChosenLetter,
  ClientError,
  Cluster,
  chosenLetter,
  openDeadLetters,
  Redrive,
} from '@weir/client'
import { errorMessage, type HttpResponse } from '@weir/core'
import { KafkaError } from '@weir/protocol'
import { type ApiCall, CLIENT_ID, json } from '../call/api-call.ts'
import { ApiError } from '../call/api-error.ts'
import { bodyOf, invalid, list, text, wholeNumber } from '../call/input.ts'
import { plural } from '../call/words.ts'
import { redrivenOf } from '../changes/changes.ts'
import { masksFor } from '../records/search-slice.ts'
import type { RedriveEffect, RedriveProgress } from '../types.ts'
import { shortReason } from './dead-letter-headers.ts'

/** @limit Console | Rate of a redrive, per second | records | The request is refused with status 400. */
export const MAX_RATE = 10_000
/** @limit Console | Dead-letter records in one redrive | records | The others stay for the next redrive. */
export const MAX_REDRIVEN = 100_000
/** @limit Console | Returns of one record by redrives | returns | The record stays in the dead-letter topic. `weir queues redrive` can still send it. */
export const MAX_SENT_BACK = 3
const MAX_KEPT = 20

/** The redrives of this node, by id. */
export class Redrives {
  readonly progress = new Map<string, RedriveProgress>()
  /** The records that each running redrive sends, as `partition:offset`. */
  readonly sending = new Map<string, ReadonlySet<string>>()
}

interface Wanted {
  readonly topic: string
  readonly reasons: ReadonlySet<unknown> | null
  readonly limit: number
}

interface Plan {
  readonly chosen: readonly ChosenLetter[]
  readonly sentBefore: number
  readonly tooOften: number
}

export async function startRedrive(call: ApiCall, redrives: Redrives): Promise<HttpResponse> {
  const fields = await bodyOf(call)
  const topic = text(fields, 'topic')
  const partitions = call.services.metadata.topic(topic)?.partitions
  call.need('READ', 'TOPIC', topic)
  if (masksFor(call, topic).length > 0) {
    // It would send what it sees: the masks.
    const message = `parts of these records are masked, so a redrive requires the ALTER permission on topic ${topic}`
    throw new ApiError(403, 'MASKED', message)
  }
  if (partitions === undefined)
    throw new ApiError(404, 'UNKNOWN_TOPIC', `topic ${topic} does not exist`)
  const reasons = fields['reasons'] === undefined ? null : new Set(list(fields, 'reasons'))
  const rate = fields['rate'] === undefined ? 50 : wholeNumber(fields['rate'], 'rate')
  if (rate < 1 || rate > MAX_RATE)
    throw invalid(`'rate' must be between 1 and ${MAX_RATE} records per second`)
  const limit =
    fields['limit'] === undefined ? Number.POSITIVE_INFINITY : wholeNumber(fields['limit'], 'limit')
  const planner = connect(call)
  const { chosen, sentBefore, tooOften } = await plan(call, redrives, planner, {
    topic,
    reasons,
    limit,
  })
    .catch(unavailable)
    .finally(() => planner.close())
  const targets = [...new Set(chosen.map(letter => letter.target))]
  for (const target of targets) call.need('WRITE', 'TOPIC', target)
  // The notes of the redrive are written there.
  if (chosen.length > 0) call.need('WRITE', 'TOPIC', topic)
  const effect: RedriveEffect = { total: chosen.length, topics: targets, sentBefore, tooOften }
  if (call.isDryRun) return json(effect)
  call.note(
    `started a redrive of ${plural(chosen.length, 'dead-letter record')} from ${topic} to ${targets.join(', ')}`,
  )
  const { services } = call
  const id = services.env.random.uuid()
  const redrive: RedriveProgress = {
    id,
    topic,
    total: chosen.length,
    sent: 0,
    sentByOthers: 0,
    endedMs: null,
    failure: null,
    isCancelled: false,
  }
  redrives.progress.set(id, redrive)
  redrives.sending.set(id, new Set(chosen.map(placeOf)))
  const oldest = [...redrives.progress.values()].find(({ endedMs }) => endedMs !== null)
  if (redrives.progress.size > MAX_KEPT && oldest !== undefined) redrives.progress.delete(oldest.id)
  services.env.log.background(
    run(call.detached(), redrive, chosen, rate).finally(() => redrives.sending.delete(id)),
    `sending dead letters of ${topic} back`,
  )
  return json({ ...redrive, ...effect }, 202)
}

export async function redriveOf(call: ApiCall, redrives: Redrives): Promise<HttpResponse> {
  return json(find(call, redrives))
}

export async function stopRedrive(call: ApiCall, redrives: Redrives): Promise<HttpResponse> {
  const redrive = find(call, redrives)
  if (!call.isDryRun) redrive.isCancelled = true
  return json(redrive)
}

function find(call: ApiCall, redrives: Redrives): RedriveProgress {
  const redrive = redrives.progress.get(call.param('id'))
  if (redrive !== undefined && call.sees('READ', 'TOPIC', redrive.topic)) return redrive
  throw new ApiError(
    404,
    'UNKNOWN_REDRIVE',
    'this broker does not know the redrive: it ended long ago or runs on another broker',
  )
}

function connect({ services }: ApiCall): Cluster {
  const { env, bootstrap } = services.ownClient()
  return new Cluster(env, { bootstrap: [bootstrap], clientId: CLIENT_ID })
}

function unavailable(error: unknown): never {
  if (!(error instanceof KafkaError || error instanceof ClientError)) throw error
  throw new ApiError(503, 'NOT_READABLE', error.message)
}

async function plan(
  call: ApiCall,
  { sending, progress }: Redrives,
  cluster: Cluster,
  wanted: Wanted,
): Promise<Plan> {
  const { topic, reasons } = wanted
  const limit = Math.min(wanted.limit, MAX_REDRIVEN)
  const inJournal = await redrivenOf(call, topic)
  const running = [...sending].filter(([id]) => progress.get(id)?.topic === topic)
  const chosen: ChosenLetter[] = []
  let sentBefore = 0
  let tooOften = 0
  for (const log of await openDeadLetters(cluster, topic)) {
    for await (const letter of log.letters()) {
      const { record, origin } = letter
      if (reasons !== null && !reasons.has(shortReason(origin.reason))) continue
      const place = placeOf(record)
      const isTaken = inJournal.has(place) || running.some(([, places]) => places.has(place))
      if (isTaken || log.ledger.isReturned(record.offset)) sentBefore++
      else if (origin.sentBack >= MAX_SENT_BACK && log.ledger.isFree(record.offset)) tooOften++
      else if (chosen.length < limit) chosen.push(chosenLetter(letter))
    }
  }
  return { chosen, sentBefore, tooOften }
}

async function run(
  call: ApiCall,
  progress: RedriveProgress,
  chosen: readonly ChosenLetter[],
  rate: number,
): Promise<void> {
  const cluster = connect(call)
  try {
    const redrive: Redrive = new Redrive(cluster, await openDeadLetters(cluster, progress.topic), {
      rate,
      countsReturns: true,
      isInterrupted: () => progress.isCancelled,
      mayRead: topic => call.sees('READ', 'TOPIC', topic) && masksFor(call, topic).length === 0,
      onProgress: () => {
        progress.sent = redrive.sent
        progress.sentByOthers = redrive.sentByOthers
      },
    })
    await redrive.run(chosen)
    progress.failure = redrive.describeFailures().join('; ') || null
  } catch (error) {
    progress.failure = errorMessage(error)
  } finally {
    cluster.close()
    progress.endedMs = call.nowMs
  }
}

function placeOf({ partition, offset }: Pick<ChosenLetter, 'partition' | 'offset'>): string {
  return `${partition}:${offset}`
}
