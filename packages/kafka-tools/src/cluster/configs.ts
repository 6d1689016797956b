// kafka-configs
import {
  alterConfigs,
  type ConfigChange,
  type ConfigEntry,
  type ConfigResource,
  type ConfigResourceType,
  describeConfigs,
  listConfigResources,
  listGroups,
  listTopics,
  liveBrokers,
} from '@weir/client'
import { splitList } from '@weir/core'
import { javaException } from '../java-errors.ts'
import {
  type ParsedOptions,
  refuseTogether,
  requireOptions,
  ToolError,
  usageError,
} from '../parsing/option-parser.ts'
import { alterScramUser, describeScramUsers, isScramKey } from '../security/scram-configs.ts'
import { type KafkaTool, readProperties, type ToolContext } from '../tool.ts'
import {
  alterQuotaConfigs,
  describeQuotaConfigs,
  isQuotaEntity,
  quotaFilters,
  refuseUnset,
} from './quota-configs.ts'

const ENTITY_TYPES = [
  'topics',
  'clients',
  'users',
  'brokers',
  'ips',
  'client-metrics',
  'groups',
  'broker-loggers',
] as const

const RESOURCE_TYPES: ReadonlyMap<string, ConfigResourceType> = new Map<string, ConfigResourceType>(
  [
    ['topics', 'topic'],
    ['brokers', 'broker'],
    ['broker-loggers', 'broker-logger'],
    ['client-metrics', 'client-metrics'],
    ['groups', 'group'],
  ],
)

/** Options that name a type and an entity together. */
const SHORTCUTS: ReadonlyMap<string, string> = new Map([
  ['topic', 'topics'],
  ['broker', 'brokers'],
  ['broker-logger', 'broker-loggers'],
  ['client-metrics', 'client-metrics'],
  ['group', 'groups'],
  ['client', 'clients'],
  ['user', 'users'],
  ['ip', 'ips'],
])

export const configsTool: KafkaTool = {
  description:
    'This tool helps to manipulate and describe entity config for a topic, client, user, broker, ip, client-metrics or group',
  options: {
    'add-config': { value: 'required', doc: "Settings to add: 'k1=v1,k2=[a,b],k3=v3'." },
    'add-config-file': { value: 'required', doc: 'A file of settings to add.' },
    all: { value: 'none', doc: 'List all settings, not only changed ones.' },
    alter: { value: 'none', doc: 'Change settings.' },
    'bootstrap-controller': { value: 'required', doc: 'Addresses of controllers.' },
    'bootstrap-server': { value: 'required', doc: 'The addresses to connect to.' },
    broker: { value: 'required', doc: "The broker's id." },
    'broker-defaults': { value: 'none', doc: 'The default of all brokers.' },
    'broker-logger': { value: 'required', doc: "The broker's id for its loggers." },
    client: { value: 'required', doc: "The client's id." },
    'client-defaults': { value: 'none', doc: 'The default of all clients.' },
    'client-metrics': { value: 'required', doc: "The client metrics resource's name." },
    'command-config': { value: 'required', doc: 'A file of client settings.' },
    'delete-config': { value: 'required', repeats: true, doc: "Settings to remove: 'k1,k2'." },
    describe: { value: 'none', doc: 'List settings.' },
    'entity-default': { value: 'none', doc: 'The default of the entity type.' },
    'entity-name': { value: 'required', repeats: true, doc: 'Name of the entity.' },
    'entity-type': { value: 'required', repeats: true, doc: ENTITY_TYPES.join('/') },
    force: { value: 'none', doc: 'Has no effect: nothing is asked.' },
    group: { value: 'required', doc: "The group's id." },
    ip: { value: 'required', doc: 'The address.' },
    'ip-defaults': { value: 'none', doc: 'The default of all addresses.' },
    topic: { value: 'required', doc: "The topic's name." },
    user: { value: 'required', doc: "The user's name." },
    'user-defaults': { value: 'none', doc: 'The default of all users.' },
  },
  async run(context) {
    const { options } = context
    const actions = ['alter', 'describe'].filter(name => options.has(name))
    if (actions.length !== 1) {
      throw usageError('Command must include exactly one action: --describe, --alter')
    }
    refuseTogether(options, 'describe', ['add-config', 'add-config-file', 'delete-config'])
    if (isAboutQuotas(options)) {
      requireOptions(options, 'bootstrap-server')
      if (options.has('alter')) {
        const { added, deleted } = changesOf(options)
        await alterQuotaConfigs(context, added, deleted)
        return 0
      }
      await describeQuotaConfigs(context)
      // Neither clients nor the default of all users have credentials.
      const isOfUsers = quotaFilters(options).every(
        ({ type, name }) => type === 'user' && name !== null,
      )
      if (!isOfUsers) return 0
    }
    if (options.values('entity-type').join() === 'users' || options.has('user')) {
      requireOptions(options, 'bootstrap-server')
      return await configureUser(context)
    }
    const entity = entityOf(options)
    if (!options.has('bootstrap-server')) requireOptions(options, 'bootstrap-server')
    return options.has('describe') ? await describe(context, entity) : await alter(context, entity)
  },
  fail(context, error) {
    const text = javaException(error)
    context.printError(
      `Error while executing config command with args '${withoutSecrets(context.words.join(' '))}'\njava.util.concurrent.ExecutionException: ${text}\n`,
    )
    return 1
  },
}

/** The line as it was typed, with its secrets hidden. */
function withoutSecrets(line: string): string {
  const credential = /(SCRAM-[\w-]+=\[[^\]]*?password=)[^\]]*/gi
  const secret = /((?:password|secret|jaas\.config|keystore\.key)[\w.-]*=)(\[[^\]]*\]|[^,\]]*)/gi
  return line.replace(credential, '$1[hidden]').replace(secret, '$1[hidden]')
}

/** Users, clients and addresses, unless SCRAM credentials are changed. */
function isAboutQuotas(options: ParsedOptions): boolean {
  const words = ['user', 'client', 'ip']
  const isAsked =
    options.values('entity-type').some(isQuotaEntity) ||
    words.some(word => options.has(word) || options.has(`${word}-defaults`))
  if (!isAsked || !options.has('alter')) return isAsked
  const { added, deleted } = changesOf(options)
  return ![...added.keys(), ...deleted].some(isScramKey)
}

/** SCRAM credentials. */
async function configureUser(context: ToolContext): Promise<number> {
  const { options } = context
  const name = options.value('user') ?? options.value('entity-name') ?? null
  if (options.has('describe')) {
    await describeScramUsers(context, name)
    return 0
  }
  if (name === null) throw new ToolError('An entity name must be specified with --alter of users')
  const { added, deleted } = changesOf(options)
  const unknown = [...added.keys(), ...deleted].find(key => !isScramKey(key))
  if (unknown !== undefined) {
    throw new ToolError(`${unknown} of users is not supported by this script yet`)
  }
  await alterScramUser(context, name, { added, deleted })
  context.print(`Completed updating config for user ${name}.\n`)
  return 0
}

interface Entity {
  readonly entityType: string
  readonly type: ConfigResourceType
  /** Null: all entities of the type. Empty: the default entity. */
  readonly name: string | null
}

function entityOf(options: ParsedOptions): Entity {
  const types = options.values('entity-type')
  const invalid = types.find(type => !ENTITY_TYPES.some(known => known === type))
  if (invalid !== undefined) {
    throw new ToolError(
      `Invalid entity type ${invalid}, the entity type must be one of ${ENTITY_TYPES.join(', ')} with a --bootstrap-server or --bootstrap-controller argument`,
    )
  }
  const [shortcut] = [...SHORTCUTS].filter(([name]) => options.has(name))
  const [defaults] = [...SHORTCUTS].filter(([name]) => options.has(`${name}-defaults`))
  const entityType = types[0] ?? shortcut?.[1] ?? defaults?.[1]
  if (entityType === undefined) {
    throw new ToolError('At least one entity type must be specified')
  }
  const type = RESOURCE_TYPES.get(entityType)
  if (type === undefined) {
    throw new ToolError(`The entity type ${entityType} is not supported by this script yet`)
  }
  if (options.has('entity-default') || defaults !== undefined) return { entityType, type, name: '' }
  const name =
    options.values('entity-name')[0] ??
    (shortcut === undefined ? undefined : options.value(shortcut[0]))
  const isNumbered = type === 'broker' || type === 'broker-logger'
  if (isNumbered && name !== undefined && !/^\d+$/.test(name)) {
    throw new ToolError(
      `The entity name for ${entityType} must be a valid integer broker id, found: ${name}`,
    )
  }
  return { entityType, type, name: name ?? null }
}

async function describe(context: ToolContext, entity: Entity): Promise<number> {
  const { name } = entity
  const singular = entity.entityType.slice(0, -1)
  const mustExist = name !== null && name !== '' && !context.options.has('all')
  const names = name === null || mustExist ? await allNames(context, entity) : []
  if (mustExist && !names.includes(name)) {
    context.print(`The ${singular} '${name}' doesn't exist and doesn't have dynamic config.\n`)
    return 0
  }
  for (const each of name === null ? names : [name]) {
    await describeOne(context, { type: entity.type, name: each }, singular)
  }
  return 0
}

async function describeOne(
  context: ToolContext,
  resource: ConfigResource,
  singular: string,
): Promise<void> {
  const isAll = context.options.has('all') || resource.type === 'broker-logger'
  const { entries, error } = await describeConfigs(context.cluster, resource)
  if (error !== null) throw error
  if (resource.name === '') {
    context.print('Default configs for brokers in the cluster are:\n')
  } else {
    context.print(`${isAll ? 'All' : 'Dynamic'} configs for ${singular} ${resource.name} are:\n`)
  }
  const shown = entries.filter(entry => isAll || entry.source === dynamicSource(resource))
  for (const entry of shown.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    context.print(`  ${renderEntry(entry)}\n`)
  }
}

/** The source code that means "set for this resource itself". */
function dynamicSource(resource: ConfigResource): string {
  switch (resource.type) {
    case 'topic':
      return 'DYNAMIC_TOPIC_CONFIG'
    case 'broker':
      return resource.name === '' ? 'DYNAMIC_DEFAULT_BROKER_CONFIG' : 'DYNAMIC_BROKER_CONFIG'
    case 'broker-logger':
      return 'DYNAMIC_BROKER_LOGGER_CONFIG'
    case 'client-metrics':
      return 'DYNAMIC_CLIENT_METRICS_CONFIG'
    case 'group':
      return 'DYNAMIC_GROUP_CONFIG'
  }
}

function renderEntry(entry: ConfigEntry): string {
  const synonyms = entry.synonyms.map(({ source, name, value }) => `${source}:${name}=${value}`)
  return `${entry.name}=${entry.value} sensitive=${entry.isSensitive} synonyms={${synonyms.join(', ')}}`
}

async function allNames(context: ToolContext, entity: Entity): Promise<string[]> {
  const { cluster } = context
  switch (entity.type) {
    case 'topic':
      return (await listTopics(cluster)).map(topic => topic.name)
    case 'broker': {
      const brokers = await liveBrokers(cluster)
      return [...brokers.map(broker => String(broker.nodeId)), '']
    }
    case 'broker-logger': {
      const brokers = await liveBrokers(cluster)
      return brokers.map(broker => String(broker.nodeId))
    }
    case 'group': {
      const groups = (await listGroups(cluster)).map(({ groupId }) => groupId)
      return [...new Set([...groups, ...(await listConfigResources(cluster, entity.type))])]
    }
    case 'client-metrics':
      return await listConfigResources(cluster, entity.type)
  }
}

async function alter(context: ToolContext, entity: Entity): Promise<number> {
  const { options } = context
  if (entity.name === null) {
    throw new ToolError(`An entity name must be specified with --alter of ${entity.entityType}`)
  }
  const { added, deleted } = changesOf(options)
  const resource = { type: entity.type, name: entity.name }
  if (deleted.length > 0) {
    const { entries, error } = await describeConfigs(context.cluster, resource)
    if (error !== null) throw error
    const own = entries.filter(
      ({ source }) => entity.type === 'broker-logger' || source === dynamicSource(resource),
    )
    refuseUnset(
      deleted,
      own.map(({ name }) => name),
    )
  }
  const changes: ConfigChange[] = [
    ...[...added].map(([name, value]) => ({ name, value })),
    ...deleted.map(name => ({ name, value: null })),
  ]
  await alterConfigs(context.cluster, resource, changes)
  context.print(
    entity.name === ''
      ? `Completed updating default config for ${entity.entityType} in the cluster.\n`
      : `Completed updating config for ${entity.entityType.slice(0, -1)} ${entity.name}.\n`,
  )
  return 0
}

/** What --alter is to change, of any entity. Throws for nothing at all. */
function changesOf(options: ParsedOptions): { added: Map<string, string>; deleted: string[] } {
  const file = options.value('add-config-file')
  const added = new Map([
    ...(file === undefined ? [] : readProperties(file)),
    ...parseAdded(options.value('add-config') ?? ''),
  ])
  const deleted = options.values('delete-config').flatMap(splitList)
  if (added.size === 0 && deleted.length === 0) {
    throw usageError(
      'At least one of --add-config, --add-config-file, or --delete-config must be specified with --alter',
    )
  }
  return { added, deleted }
}

/** Parses `a=1,b=[x,y],c=`. */
function parseAdded(text: string): Map<string, string> {
  const added = new Map<string, string>()
  for (const part of text.split(/,(?=[^[\]]*(?:\[|$))/)) {
    if (part.trim() === '') continue
    const match = /^\s*([^=]+?)\s*=\s*(?:\[(.*)\]|(.*))\s*$/s.exec(part)
    if (match === null) {
      throw new ToolError(
        'requirement failed: Invalid entity config: all configs to be added must be in the format "key=val".',
      )
    }
    added.set(match[1] ?? '', (match[2] ?? match[3] ?? '').trim())
  }
  return added
}
