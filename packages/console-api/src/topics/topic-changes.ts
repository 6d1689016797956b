// POST topics, PATCH and DELETE topics/T, POST topics/T/purge. With ?dryRun=1 nothing changes, and the
// answer says what would.

import type { HttpResponse } from '@weir/core'
import {
  createPartitionsApi,
  createTopicsApi,
  deleteRecordsApi,
  deleteTopicsApi,
  incrementalAlterConfigsApi,
} from '@weir/protocol'
import { type ApiCall, json, throwKafkaError } from '../call/api-call.ts'
import { ApiError } from '../call/api-error.ts'
import { askNode, gather } from '../call/gather.ts'
import {
  bodyOf,
  type Fields,
  fieldsOf,
  invalid,
  optionalText,
  otherTopic,
  text,
  topicOf,
  wholeNumber,
} from '../call/input.ts'
import { noteChange } from '../changes/changes.ts'
import type { RetentionPreview, TopicChange } from '../types.ts'
import type { Rates } from './rates.ts'
import { previewRetention } from './retention-preview.ts'
import { addParts, topicPart } from './topic-parts.ts'

const TIMEOUT_MS = 30_000
const TOPIC_RESOURCE = 2
const SET = 0
const DELETE = 1
/** -1: as the broker's settings say. */
const DEFAULT_COUNT = -1
const HIGH_WATERMARK = -1

export async function createTopic(call: ApiCall): Promise<HttpResponse> {
  const fields = await bodyOf(call)
  const name = text(fields, 'name')
  const settings = settingsIn(fields)
  const count = (key: string) =>
    fields[key] === undefined ? DEFAULT_COUNT : wholeNumber(fields[key], key)
  call.note(`created topic ${name}`)
  const { topics } = await call.run(createTopicsApi, {
    topics: [
      {
        name,
        numPartitions: count('partitions'),
        replicationFactor: count('copies'),
        assignments: [],
        configs: settings.map(([key, value]) => ({ name: key, value })),
      },
    ],
    timeoutMs: TIMEOUT_MS,
    validateOnly: call.isDryRun,
  })
  const [created] = topics
  throwKafkaError(created?.errorCode ?? 0, created?.errorMessage)
  return json({ name, partitions: created?.numPartitions, copies: created?.replicationFactor }, 201)
}

export async function changeTopic(call: ApiCall): Promise<HttpResponse> {
  const { name, topicId, partitions } = topicOf(call)
  const fields = await bodyOf(call)
  const settings = settingsIn(fields)
  if ((optionalText(fields, 'topicId') ?? topicId) !== topicId) throw otherTopic(name)
  const count =
    fields['partitions'] === undefined
      ? partitions.length
      : wholeNumber(fields['partitions'], 'partitions')
  let preview: RetentionPreview = { deletedBytes: 0, deletedRecords: 0, effects: [] }
  const effects: string[] = []
  if (settings.length > 0) {
    const before = call.services.metadata.topicConfigs(name)
    checkUnchanged(name, before, fields)
    const old = Object.fromEntries(settings.map(([key]) => [key, before.get(key) ?? null]))
    const changes = settings.map(([key, value]) => `${key} = ${value ?? 'default'}`).join(', ')
    call.note(`changed ${name}: ${changes}`, {
      method: 'PATCH',
      path: `topics/${encodeURIComponent(name)}`,
      body: { settings: old, topicId, since: Object.fromEntries(settings) },
    })
    const alter = async (validateOnly: boolean) => {
      const { responses } = await call.run(incrementalAlterConfigsApi, {
        resources: [
          {
            resourceType: TOPIC_RESOURCE,
            resourceName: name,
            configs: settings.map(([key, value]) => ({
              name: key,
              configOperation: value === null ? DELETE : SET,
              value,
            })),
          },
        ],
        validateOnly,
      })
      throwKafkaError(responses[0]?.errorCode ?? 0, responses[0]?.errorMessage)
    }
    await alter(true)
    preview = await previewRetention(call, name, settings)
    if (!call.isDryRun) await alter(false)
  }
  if (count !== partitions.length) {
    // The settings are changed, whatever becomes of this.
    await noteChange(call)
    call.note(`gave ${name} ${count} partitions instead of ${partitions.length}`)
    const { results } = await call.run(createPartitionsApi, {
      topics: [{ name, count, assignments: null }],
      timeoutMs: TIMEOUT_MS,
      validateOnly: call.isDryRun,
    })
    throwKafkaError(results[0]?.errorCode ?? 0, results[0]?.errorMessage)
    effects.push('records with a key that is known may go to another partition from now on')
  }
  return json<TopicChange>({ name, ...preview, effects: [...preview.effects, ...effects] })
}

export async function deleteTopic(call: ApiCall): Promise<HttpResponse> {
  const { name, topicId } = topicOf(call)
  const fields = await bodyOf(call)
  if (!call.isDryRun && fields['name'] !== name) {
    throw invalid("the body has to repeat the topic's name: deleting it is final")
  }
  if (call.isDryRun) {
    call.need('DELETE', 'TOPIC', name)
    return json({ name })
  }
  call.note(`deleted topic ${name}`)
  const { responses } = await call.run(deleteTopicsApi, {
    topics: [{ topicId }],
    timeoutMs: TIMEOUT_MS,
  })
  throwKafkaError(responses[0]?.errorCode ?? 0, responses[0]?.errorMessage)
  return json({ name })
}

/** Deletes all records that are there now. Each leader does it for its partitions. */
export async function purgeTopic(call: ApiCall, rates: Rates): Promise<HttpResponse> {
  const topic = topicOf(call)
  const { name, partitions } = topic
  const { services } = call
  const { nodeId } = services
  if (call.isDryRun) {
    call.need('DELETE', 'TOPIC', name)
    const { parts } = await gather(call, () => topicPart(services, rates, topic))
    return json(call.isFromPeer ? parts[0] : { name, records: addParts(parts).records })
  }
  if (partitions.some(({ leader }) => leader < 0)) {
    throw new ApiError(409, 'NO_LEADER', `a partition of ${name} has no leader`)
  }
  if (!call.isFromPeer) call.note(`emptied ${name}`)
  const own = partitions.filter(({ leader }) => leader === nodeId)
  if (own.length > 0) {
    const { topics } = await call.run(deleteRecordsApi, {
      topics: [
        {
          name,
          partitions: own.map(({ partitionIndex }) => ({ partitionIndex, offset: HIGH_WATERMARK })),
        },
      ],
      timeoutMs: TIMEOUT_MS,
    })
    for (const each of topics[0]?.partitions ?? []) throwKafkaError(each.errorCode)
  }
  if (!call.isFromPeer) {
    const leaders = new Set(partitions.map(({ leader }) => leader))
    leaders.delete(nodeId)
    await Promise.all([...leaders].map(leader => askNode(call, leader, { body: {} })))
  }
  return json({ name })
}

/** An undo says what its change has set: other tools may have changed it since. Throws an ApiError. */
function checkUnchanged(topic: string, now: ReadonlyMap<string, string>, fields: Fields): void {
  if (fields['since'] === undefined) return
  for (const [key, value] of Object.entries(fieldsOf(fields['since'], "'since'"))) {
    const current = now.get(key) ?? null
    if (current === value) continue
    const message = `${key} of ${topic} was changed again since: it is ${current ?? 'the default'}`
    throw new ApiError(409, 'CHANGED_SINCE', message)
  }
}

/** `{"retention.ms":"60000","cleanup.policy":null}`; null goes back to the default. */
function settingsIn(fields: Fields): (readonly [string, string | null])[] {
  if (fields['settings'] === undefined) return []
  return Object.entries(fieldsOf(fields['settings'], "'settings'")).map(([key, value]) => [
    key,
    value === null ? null : String(value),
  ])
}
