// /v3/.../topics/{topic_name}/configs: the settings of a topic.

import { alterConfigs, type ConfigChange, type ConfigEntry, describeConfigs } from '@weir/client'
import { isArray, isObject } from '@weir/schemas'
import { type EndpointTable, type RestCall, textIn } from '../endpoint.ts'
import { flag, list, object, oneOf, orNull, text } from '../json-schemas.ts'
import { notFound } from '../rest-error.ts'
import { listed, listSchema, resource, resourceSchema } from './resources.ts'

const SYNONYM = object({ name: text, value: orNull(text), source: text })
const CONFIG = resourceSchema({
  topic_name: text,
  name: text,
  value: orNull(text),
  is_default: flag,
  is_read_only: flag,
  is_sensitive: flag,
  source: text,
  synonyms: list(SYNONYM),
})
const CHANGES = object({
  data: list(
    object({ name: text, 'value?': orNull(text), 'operation?': oneOf('SET', 'DELETE') }),
    100,
  ),
  'validate_only?': flag,
})

function resourceOf(call: RestCall) {
  return { type: 'topic', name: call.path('topic_name') } as const
}

async function entriesOf(call: RestCall): Promise<readonly ConfigEntry[]> {
  const { error, entries } = await describeConfigs(call.user.cluster, resourceOf(call))
  if (error !== null) throw error
  return entries
}

function configResource(call: RestCall, entry: ConfigEntry) {
  const topic = call.path('topic_name')
  const sourceName = (source: string) => source.toUpperCase().replaceAll('-', '_')
  return resource(call, {
    kind: 'KafkaTopicConfig',
    path: `/topics/${encodeURIComponent(topic)}/configs/${encodeURIComponent(entry.name)}`,
    members: {
      topic_name: topic,
      name: entry.name,
      value: entry.value,
      is_default: !entry.synonyms.some(({ source }) => /topic/i.test(source)),
      is_read_only: entry.isReadOnly,
      is_sensitive: entry.isSensitive,
      source: sourceName(entry.source),
      synonyms: entry.synonyms.map(({ name, value, source }) => {
        return { name, value, source: sourceName(source) }
      }),
    },
  })
}

async function change(call: RestCall, changes: readonly ConfigChange[]): Promise<undefined> {
  const validateOnly = call.body.get('validate_only') === true
  await alterConfigs(call.user.cluster, resourceOf(call), changes, { validateOnly })
  return undefined
}

export const CONFIG_ENDPOINTS: EndpointTable = {
  'GET /v3/clusters/{cluster_id}/topics/{topic_name}/configs': {
    summary: 'The settings of a topic',
    status: 200,
    response: listSchema(CONFIG),
    async handle(call) {
      const entries = await entriesOf(call)
      return listed(
        call,
        'KafkaTopicConfigList',
        entries.map(entry => configResource(call, entry)),
      )
    },
  },
  'GET /v3/clusters/{cluster_id}/topics/{topic_name}/configs/{name}': {
    summary: 'A setting of a topic',
    status: 200,
    response: CONFIG,
    async handle(call) {
      const name = call.path('name')
      const found = (await entriesOf(call)).find(entry => entry.name === name)
      if (found === undefined) throw notFound(`topics have no setting '${name}'`)
      return configResource(call, found)
    },
  },
  'PUT /v3/clusters/{cluster_id}/topics/{topic_name}/configs/{name}': {
    summary: 'Change a setting of a topic',
    body: { schema: object({ value: text }), example: { value: '3600000' } },
    status: 204,
    handle: async call =>
      await change(call, [{ name: call.path('name'), value: textIn(call.body, 'value') ?? '' }]),
  },
  'DELETE /v3/clusters/{cluster_id}/topics/{topic_name}/configs/{name}': {
    summary: 'Reset a setting of a topic to its default',
    status: 204,
    handle: async call =>
      await change(call, [{ name: call.path('name'), value: null, operation: 'delete' }]),
  },
  'POST /v3/clusters/{cluster_id}/topics/{topic_name}/configs:alter': {
    summary: 'Change several settings of a topic atomically',
    body: { schema: CHANGES, example: { data: [{ name: 'retention.ms', value: '3600000' }] } },
    status: 204,
    async handle(call) {
      const data = call.body.get('data')
      const changes = (isArray(data) ? data : []).filter(isObject).map((each): ConfigChange => {
        const name = textIn(each, 'name') ?? ''
        const value = textIn(each, 'value') ?? null
        const isDeletion = textIn(each, 'operation') === 'DELETE' || value === null
        return isDeletion ? { name, value: null, operation: 'delete' } : { name, value }
      })
      return await change(call, changes)
    },
  },
}
