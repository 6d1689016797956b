// GET queues: share groups with what waits, is held, rests and died. GET queues/G: one of them, with its
// deepest tenants and next records; no delivery is counted. PATCH queues/G: pauses it, or some tenants.

import { CONFIG_RESOURCE } from '@weir/controller'
import type { HttpResponse } from '@weir/core'
import { incrementalAlterConfigsApi } from '@weir/protocol'
import { type ApiCall, json, throwKafkaError } from '../call/api-call.ts'
import { ApiError } from '../call/api-error.ts'
import { gather } from '../call/gather.ts'
import { bodyOf, type Fields, invalid, list, optionalText } from '../call/input.ts'
import { onCoordinator } from '../call/on-coordinator.ts'
import { type DeadCounts, deadCounts } from '../dead-letters/dead-counts.ts'
import { findRecordIn } from '../records/record.ts'
import { bytesToRead, withSchemas } from '../records/with-schemas.ts'
import type {
  Queue,
  QueueList,
  QueueNames,
  QueueRow,
  QueueSettings,
  TenantDepth,
} from '../types.ts'
import { type QueuePartition, type QueuePlace, queueStates, queuesHere } from './queue-states.ts'

const PAUSED = 'weir.share.paused'
const SHOWN_RECORDS = 10
const SHOWN_TENANTS = 10
/** The tenants that are counted per partition: one that has much in all partitions may be first in none. */
const COUNTED_TENANTS = 100
const SHOWN_BYTES = 1_000
const SET = 0
const DELETE = 1
const APPEND = 2
const SUBTRACT = 3

/** With ?names=1 only their names and topics, at once. */
export async function listQueues(call: ApiCall, counts: DeadCounts): Promise<HttpResponse> {
  const { parts, silent } = await gather(call, () => queuesHere(call))
  if (call.isFromPeer) return json(parts[0])
  const places = parts
    .flat()
    .sort((a, b) => (`${a.group} ${a.topic}` < `${b.group} ${b.topic}` ? -1 : 1))
  if (call.query.get('names') === '1') {
    return json<QueueNames>({
      queues: places.map(({ group, topic }) => ({ group, topic })),
      silent,
    })
  }
  const states = await queueStates(
    call,
    places.map(place => ({ ...place, nextCount: 0, tenantCount: 0 })),
  )
  const rows = places.map(async (place, index) => ({
    ...(await rowOf(call, counts, place, states[index] ?? [])),
    ...settingsOf(call, place.group),
  }))
  return json<QueueList>({ queues: await Promise.all(rows), silent })
}

async function rowOf(
  call: ApiCall,
  counts: DeadCounts,
  { group, topic, hasMembers, partitions }: QueuePlace,
  states: readonly QueuePartition[],
): Promise<QueueRow> {
  const sum = (value: (state: QueuePartition) => number) =>
    states.reduce((total, state) => total + value(state), 0)
  const times = states.map(({ oldestMs }) => oldestMs).filter(timeMs => timeMs >= 0)
  const { deadLetterTopic } = settingsOf(call, group)
  const letters =
    deadLetterTopic === null ? new Map() : await deadCounts(call, counts, deadLetterTopic)
  return {
    group,
    topic,
    hasMembers,
    waiting: sum(each => each.waiting),
    held: sum(each => each.held),
    retrying: sum(each => each.retrying),
    dead:
      letters === null
        ? null
        : (letters.get(`${group} ${topic}`) ?? 0) + sum(each => each.setAside),
    oldestMs: times.length === 0 ? -1 : Math.min(...times),
    silentPartitions: partitions.length - states.length,
  }
}

function settingsOf({ services }: ApiCall, group: string): QueueSettings {
  const settings = services.metadata.configs(CONFIG_RESOURCE.group, group)
  const paused = (settings.get(PAUSED) ?? '').split(',').filter(each => each !== '')
  return {
    paused,
    deadLetterTopic: settings.get('errors.deadletterqueue.topic.name') || null,
    fairBy: settings.get('weir.share.fair.by') ?? 'none',
  }
}

export async function describeQueue(call: ApiCall, counts: DeadCounts): Promise<HttpResponse> {
  return await onCoordinator(call, async () => {
    const places = await queueOf(call)
    const group = call.param('group')
    const settings = settingsOf(call, group)
    const tenantCount = settings.fairBy === 'none' ? 0 : COUNTED_TENANTS
    const states = await queueStates(
      call,
      places.map(place => ({ ...place, nextCount: SHOWN_RECORDS, tenantCount })),
    )
    const topics = places.map(async (place, index) => ({
      ...(await rowOf(call, counts, place, states[index] ?? [])),
      next: await nextRecords(call, place.topic, states[index] ?? []),
      lack: call.lack('WRITE', 'TOPIC', place.topic),
    }))
    return json<Queue>({
      group,
      ...settings,
      topics: await Promise.all(topics),
      tenants: deepest(states.flat().flatMap(({ tenants }) => tenants)),
      lacks: { pause: call.lack('ALTER_CONFIGS', 'GROUP', group) },
    })
  })
}

/** The topics of the group that the path names. Throws an ApiError if there is no such queue. */
async function queueOf(call: ApiCall): Promise<QueuePlace[]> {
  const group = call.param('group')
  const places = await queuesHere(call, group)
  if (places.length > 0) return places
  const message = `share group ${group} does not exist, or you lack permission to read its topics`
  throw new ApiError(404, 'UNKNOWN_QUEUE', message)
}

/** Each partition gives its records in its own order: the first of each, then the second ones. */
async function nextRecords(call: ApiCall, topic: string, states: readonly QueuePartition[]) {
  const places: (readonly [partition: number, offset: number])[] = []
  for (let turn = 0; turn < SHOWN_RECORDS; turn++) {
    for (const { partition, next } of states) {
      const offset = next[turn]
      if (offset !== undefined) places.push([partition, offset])
    }
  }
  const readBytes = bytesToRead(call, SHOWN_BYTES)
  const found = places
    .slice(0, SHOWN_RECORDS)
    .map(([partition, offset]) => findRecordIn(call, { topic, partition, offset }, readBytes))
  const records = (await Promise.all(found)).filter(record => record !== null)
  return await withSchemas(call, topic, records, SHOWN_BYTES)
}

function deepest(counts: readonly TenantDepth[]): TenantDepth[] {
  const tenants = new Map<string, TenantDepth>()
  for (const { tenant, waiting, held, retrying } of counts) {
    const known = tenants.get(tenant)
    tenants.set(tenant, {
      tenant,
      waiting: waiting + (known?.waiting ?? 0),
      held: held + (known?.held ?? 0),
      retrying: retrying + (known?.retrying ?? 0),
    })
  }
  const depth = (each: TenantDepth) => each.waiting + each.held + each.retrying
  return [...tenants.values()].sort((a, b) => depth(b) - depth(a)).slice(0, SHOWN_TENANTS)
}

/**
 * `{"paused":["*"]}` pauses the whole queue, `["acme"]` one tenant, and `[]` nobody. `{"pause":"acme"}` and
 * `{"resume":"acme"}` leave the others as they are: somebody else may be changing them.
 */
export async function pauseQueue(call: ApiCall): Promise<HttpResponse> {
  return await onCoordinator(call, async () => {
    await queueOf(call)
    const group = call.param('group')
    const { what, ...change } = pauseIn(await bodyOf(call))
    call.note(`${what} in queue ${group}`, {
      method: 'PATCH',
      path: `queues/${encodeURIComponent(group)}`,
      body: { paused: settingsOf(call, group).paused },
    })
    const { responses } = await call.run(incrementalAlterConfigsApi, {
      resources: [
        {
          resourceType: CONFIG_RESOURCE.group,
          resourceName: group,
          configs: [{ name: PAUSED, ...change }],
        },
      ],
      validateOnly: call.isDryRun,
    })
    throwKafkaError(responses[0]?.errorCode ?? 0, responses[0]?.errorMessage)
    return json({ group, paused: settingsOf(call, group).paused })
  })
}

function pauseIn(fields: Fields) {
  const pause = optionalText(fields, 'pause')
  if (pause !== null) {
    return { what: `paused ${wordOf(pause)}`, configOperation: APPEND, value: tenantIn(pause) }
  }
  const resume = optionalText(fields, 'resume')
  if (resume !== null) {
    return { what: `resumed ${wordOf(resume)}`, configOperation: SUBTRACT, value: tenantIn(resume) }
  }
  const paused = [...new Set(list(fields, 'paused'))].map(tenantIn)
  return paused.length === 0
    ? { what: 'resumed all tenants', configOperation: DELETE, value: null }
    : {
        what: `paused ${paused.map(wordOf).join(', ')}`,
        configOperation: SET,
        value: paused.join(),
      }
}

const wordOf = (tenant: string) => (tenant === '*' ? 'all' : tenant)

function tenantIn(name: unknown): string {
  if (typeof name === 'string' && /^[^,\s]([^,]*[^,\s])?$/.test(name)) return name
  const given = JSON.stringify(name)
  throw invalid(`a tenant to pause must be * or a name without commas, not ${given}`)
}
