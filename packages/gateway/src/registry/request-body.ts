// The bodies of the registry's requests: a member of the wrong type is refused, an unknown one ignored.

import { textOfBody } from '@weir/core'
import { refusal } from './registry-error.ts'
import type { Metadata, Reference, RuleSet } from './registry-types.ts'

export type Body = Readonly<Record<string, unknown>>

export interface SchemaBody {
  readonly schema: string | undefined
  readonly schemaType: string | undefined
  readonly references: readonly Reference[]
  readonly metadata: Metadata | null
  readonly ruleSet: RuleSet | null
  readonly id: number | undefined
  readonly version: number | undefined
}

/** Throws RegistryError and HttpError. */
export function parseBody(bytes: Buffer): Body {
  const text = textOfBody(bytes)
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch (error) {
    throw refusal('bad request', `the body is not JSON: ${(error as Error).message}`)
  }
  if (!isObject(value)) throw refusal('bad request', 'the body is not a JSON object')
  return value
}

export function isObject(value: unknown): value is Body {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** The member, if it has the type; undefined if it is missing or null. */
export function member<T extends 'string' | 'number' | 'boolean'>(
  body: Body,
  name: string,
  type: T,
): (T extends 'string' ? string : T extends 'number' ? number : boolean) | undefined {
  const value = Object.hasOwn(body, name) ? body[name] : undefined
  if (value === undefined || value === null) return undefined
  if (typeof value !== type) throw refusal('bad request', `'${name}' is not a ${type}`)
  return value as never
}

export function objectMember(body: Body, name: string): Body | null {
  const value = Object.hasOwn(body, name) ? body[name] : undefined
  if (value === undefined || value === null) return null
  if (!isObject(value)) throw refusal('bad request', `'${name}' is not an object`)
  return value
}

export function schemaBody(body: Body): SchemaBody {
  const references = Object.hasOwn(body, 'references') ? (body['references'] ?? []) : []
  if (!Array.isArray(references)) throw refusal('bad request', "'references' is not a list")
  return {
    schema: member(body, 'schema', 'string'),
    schemaType: member(body, 'schemaType', 'string'),
    references: references.map(referenceOf),
    metadata: metadataIn(body, 'metadata'),
    ruleSet: ruleSetIn(body, 'ruleSet'),
    id: int32In(body, 'id'),
    version: int32In(body, 'version'),
  }
}

/** Serializers write ids as int32. */
function int32In(body: Body, name: string): number | undefined {
  const value = member(body, name, 'number')
  if (value === undefined || value === (value | 0)) return value
  throw refusal('bad request', `'${name}' is ${value}, not a whole number below 2^31`)
}

function referenceOf(value: unknown): Reference {
  if (!isObject(value)) throw refusal('bad request', 'a reference is not an object')
  return {
    name: member(value, 'name', 'string') ?? '',
    subject: member(value, 'subject', 'string') ?? '',
    version: int32In(value, 'version') ?? -1,
  }
}

const MIGRATIONS: ReadonlySet<string> = new Set(['UPGRADE', 'DOWNGRADE', 'UPDOWN'])
const DOMAIN: ReadonlySet<string> = new Set(['WRITE', 'READ', 'WRITEREAD'])
const KINDS: ReadonlySet<string> = new Set(['CONDITION', 'TRANSFORM'])

function listIn(body: Body, name: string): readonly unknown[] | null {
  const value = Object.hasOwn(body, name) ? (body[name] ?? null) : null
  if (value === null || Array.isArray(value)) return value
  throw refusal('bad request', `'${name}' is not a list`)
}

function textsIn(body: Body, name: string): readonly string[] | null {
  const texts = listIn(body, name)
  if (texts === null || texts.every(each => typeof each === 'string')) return texts
  throw refusal('bad request', `'${name}' is not a list of strings`)
}

/** Members that are null are left out. Throws RegistryError. */
export function metadataIn(body: Body, name: string): Metadata | null {
  const given = objectMember(body, name)
  if (given === null) return null
  const tags = objectMember(given, 'tags')
  const properties = objectMember(given, 'properties')
  const sensitive = textsIn(given, 'sensitive')
  const members = <T>(of: Body, read: (key: string) => T) =>
    Object.fromEntries(Object.keys(of).map(key => [key, read(key)]))
  return {
    ...(tags === null ? {} : { tags: members(tags, key => textsIn(tags, key) ?? []) }),
    ...(properties === null
      ? {}
      : { properties: members(properties, key => member(properties, key, 'string') ?? '') }),
    ...(sensitive === null ? {} : { sensitive }),
  }
}

/** Lists that are null are left out. Throws RegistryError. */
export function ruleSetIn(body: Body, name: string): RuleSet | null {
  const given = objectMember(body, name)
  if (given === null) return null
  const lists = RULE_LISTS.flatMap(each => {
    const rules = listIn(given, each)
    return rules === null ? [] : [[each, rules] as const]
  })
  const ruleSet = Object.fromEntries(lists) as RuleSet
  checkRules(ruleSet)
  return ruleSet
}

const RULE_LISTS = ['migrationRules', 'domainRules', 'encodingRules'] as const

/** Rules run in the clients: here only their place and kind can be wrong. */
function checkRules({ migrationRules = [], domainRules = [], encodingRules = [] }: RuleSet): void {
  const check = (rules: readonly unknown[], modes: ReadonlySet<string>, where: string) => {
    for (const rule of rules) {
      const { name, kind, mode } = isObject(rule) ? rule : {}
      const isFit =
        typeof name === 'string' &&
        (kind === undefined || KINDS.has(String(kind))) &&
        (mode === undefined || modes.has(String(mode)))
      if (isFit) continue
      const text = `${where} has a rule '${String(name)}' of kind ${String(kind)}, mode ${String(mode)}`
      throw refusal('invalid rule set', text)
    }
  }
  check(migrationRules, MIGRATIONS, 'migrationRules')
  check(domainRules, DOMAIN, 'domainRules')
  check(encodingRules, DOMAIN, 'encodingRules')
}
