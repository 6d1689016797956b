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
import { askNode } from '../call/gather.ts'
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
import { previewRetention } from './retention-preview.ts'
import { plainValue } from './setting-units.ts'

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
    call.note(`changed topic ${name} to ${count} partitions instead of ${partitions.length}`)
    const { results } = await call.run(createPartitionsApi, {
      topics: [{ name, count, assignments: null }],
      timeoutMs: TIMEOUT_MS,
      validateOnly: call.isDryRun,
    })
    throwKafkaError(results[0]?.errorCode ?? 0, results[0]?.errorMessage)
    effects.push(
      'new records may go to a different partition than earlier records with the same key',
    )
  }
  return json<TopicChange>({
    name,
    ...preview,
    effects: [...preview.effects, ...effects],
    settings: Object.fromEntries(settings),
  })
}

export async function deleteTopic(call: ApiCall): Promise<HttpResponse> {
  const { name, topicId } = topicOf(call)
  const fields = await bodyOf(call)
  if (!call.isDryRun && fields['name'] !== name) {
    throw invalid('deleting a topic cannot be undone, so the request body must repeat its name')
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
export async function purgeTopic(call: ApiCall): Promise<HttpResponse> {
  const { name, partitions } = topicOf(call)
  const { nodeId, replicaManager } = call.services
  if (partitions.some(({ leader }) => leader < 0)) {
    const message = `a partition of ${name} has no leader, so its records cannot be deleted`
    throw new ApiError(409, 'NO_LEADER', message, 'start the broker that has the partition')
  }
  const { cleanupCompact, cleanupDelete } = call.services.settings.topicConfig(name)
  if (cleanupCompact && !cleanupDelete) {
    const message = `records of ${name} cannot be deleted, because its cleanup.policy is compact`
    throw new ApiError(400, 'POLICY_VIOLATION', message, 'add delete to cleanup.policy first')
  }
  const own = partitions.filter(({ leader }) => leader === nodeId)
  const others = [...new Set(partitions.map(({ leader }) => leader))].filter(id => id !== nodeId)
  const askLeaders = async <T>(): Promise<T[]> =>
    call.isFromPeer ? [] : await Promise.all(others.map(id => askNode<T>(call, id, { body: {} })))
  if (call.isDryRun) {
    call.need('DELETE', 'TOPIC', name)
    let records = 0
    for (const { partitionIndex } of own) {
      const partition = replicaManager.getPartition(name, partitionIndex)
      if (partition === undefined) continue
      const { log, highWatermark } = partition
      records += Math.max(0, (await partition.retainedFrom(highWatermark)) - log.logStartOffset)
    }
    for (const part of await askLeaders<{ records: number }>()) records += part.records
    return json({ name, records })
  }
  if (!call.isFromPeer) call.note(`deleted all records of topic ${name}`)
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
  await askLeaders()
  return json({ name })
}

/** An undo says what its change has set: other tools may have changed it since. Throws an ApiError. */
function checkUnchanged(topic: string, now: ReadonlyMap<string, string>, fields: Fields): void {
  if (fields['since'] === undefined) return
  for (const [key, value] of Object.entries(fieldsOf(fields['since'], "'since'"))) {
    const current = now.get(key) ?? null
    if (current === value) continue
    const message = `${key} of ${topic} was changed again in the meantime and is now ${current ?? 'the default'}`
    throw new ApiError(409, 'CHANGED_SINCE', message)
  }
}

/** `{"retention.ms":"60000","cleanup.policy":null}`; null goes back to the default. */
function settingsIn(fields: Fields): (readonly [string, string | null])[] {
  if (fields['settings'] === undefined) return []
  return Object.entries(fieldsOf(fields['settings'], "'settings'")).map(([key, value]) => [
    key,
    value === null ? null : plainValue(key, String(value)),
  ])
}
