// kafka-configs for users, clients and addresses: their quotas.
import {
  alterQuotas,
  describeQuotas,
  type QuotaEntityNames,
  type QuotaEntityType,
  type QuotaFilter,
} from '@weir/client'
import { javaDouble } from '../parsing/deserializers.ts'
import { type ParsedOptions, ToolError } from '../parsing/option-parser.ts'
import type { ToolContext } from '../tool.ts'

const TYPES: ReadonlyMap<string, { readonly type: QuotaEntityType; readonly word: string }> =
  new Map([
    ['users', { type: 'user', word: 'user-principal' }],
    ['clients', { type: 'client-id', word: 'client-id' }],
    ['ips', { type: 'ip', word: 'ip' }],
  ])
const SHORTCUTS = { user: 'users', client: 'clients', ip: 'ips' } as const

export function isQuotaEntity(entityType: string): boolean {
  return TYPES.has(entityType)
}

/** The entities of the options, in their order; without a name: any. A name or default is for the type at its place. */
export function quotaFilters(options: ParsedOptions): QuotaFilter[] {
  const given = options.values('entity-name').values()
  const names = options
    .orderOf('entity-name', 'entity-default')
    .map(option => (option === 'entity-default' ? null : (given.next().value ?? null)))
  const types = options.values('entity-type')
  if (names.length > types.length) {
    throw new ToolError('More entity names specified than entity types')
  }
  const filters: QuotaFilter[] = types.map((entityType, index) => {
    const type = TYPES.get(entityType)?.type
    if (type === undefined) throw new ToolError(`${entityType} cannot stand beside other types`)
    const name = names[index]
    return name === undefined ? { type } : { type, name }
  })
  for (const [shortcut, entityType] of Object.entries(SHORTCUTS)) {
    const type = TYPES.get(entityType)?.type ?? 'user'
    const name = options.value(shortcut)
    if (name !== undefined) filters.push({ type, name })
    if (options.has(`${shortcut}-defaults`)) filters.push({ type, name: null })
  }
  return filters
}

export async function describeQuotaConfigs(context: ToolContext): Promise<void> {
  const filters = quotaFilters(context.options)
  for (const { entity, values } of await describeQuotas(context.cluster, filters, true)) {
    const whose = [...TYPES.values()]
      .filter(({ type }) => entity[type] !== undefined)
      .map(({ type, word }) =>
        entity[type] === null ? `the default ${word}` : `${word} '${entity[type]}'`,
      )
    const shown = Object.entries(values).map(([key, value]) => `${key}=${javaDouble(value)}`)
    context.print(`Quota configs for ${whose.join(', ')} are ${shown.join(', ')}\n`)
  }
}

/** As Java writes them. */
const NUMBER = /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i

/** Throws for what is to be removed and is not there. */
export function refuseUnset(deleted: readonly string[], present: readonly string[]): void {
  const invalid = deleted.filter(key => !present.includes(key))
  if (invalid.length > 0) throw new ToolError(`Invalid config(s): ${invalid.join(',')}`)
}

export async function alterQuotaConfigs(
  context: ToolContext,
  added: ReadonlyMap<string, string>,
  deleted: readonly string[],
): Promise<void> {
  const filters = quotaFilters(context.options)
  const entity: QuotaEntityNames = Object.fromEntries(
    filters.map(({ type, name }) => {
      if (name === undefined) {
        throw new ToolError('An entity name must be specified for every entity type')
      }
      return [type, name]
    }),
  )
  const [present] = deleted.length === 0 ? [] : await describeQuotas(context.cluster, filters, true)
  refuseUnset(deleted, Object.keys(present?.values ?? {}))
  const changes = new Map<string, number | null>(deleted.map(key => [key, null]))
  for (const [key, text] of added) {
    if (key.startsWith('SCRAM-')) {
      throw new ToolError(`${key} is a credential, which this script cannot change yet`)
    }
    if (!NUMBER.test(text)) {
      throw new ToolError(`Cannot parse quota configuration value for ${key}: ${text}`)
    }
    changes.set(key, Number(text))
  }
  await alterQuotas(context.cluster, entity, changes)
  const [first] = filters
  const word = [...TYPES].find(([, { type }]) => type === first?.type)?.[0] ?? ''
  context.print(
    first?.name === null
      ? `Completed updating default config for ${word} in the cluster.\n`
      : `Completed updating config for ${word.slice(0, -1)} ${first?.name}.\n`,
  )
}
