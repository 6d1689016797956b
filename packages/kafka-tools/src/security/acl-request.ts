// What kafka-acls was asked for: the resources, and the entries for each.
import type { AclOperation, AclPattern, AclResourceType } from '@weir/client'
import { OPERATIONS_BY_TYPE } from '@weir/security'
import { type ParsedOptions, usageError } from '../parsing/option-parser.ts'
import { type AclEntry, parseOperation, parsePatternType } from './acl-text.ts'

export interface AclsOfPattern {
  readonly pattern: AclPattern
  readonly entries: readonly AclEntry[]
}

const CLUSTER: AclPattern = {
  resourceType: 'CLUSTER',
  name: 'kafka-cluster',
  patternType: 'LITERAL',
}

const RESOURCE_OPTIONS: readonly (readonly [string, AclResourceType])[] = [
  ['topic', 'TOPIC'],
  ['group', 'GROUP'],
  ['transactional-id', 'TRANSACTIONAL_ID'],
  ['delegation-token', 'DELEGATION_TOKEN'],
  ['user-principal', 'USER'],
]

/** The resources of the options; none: all of them. */
export function askedPatterns(options: ParsedOptions): AclPattern[] {
  const patternType = parsePatternType(options.value('resource-pattern-type') ?? 'literal')
  const patterns: AclPattern[] = []
  for (const [option, resourceType] of RESOURCE_OPTIONS) {
    for (const name of options.values(option)) {
      patterns.push({ resourceType, name: name.trim(), patternType })
    }
  }
  const isCluster = options.has('cluster') || options.has('idempotent')
  if (patternType === 'LITERAL' && isCluster) patterns.push(CLUSTER)
  return patterns
}

/** What --add and --remove are about. */
export function askedAcls(options: ParsedOptions): AclsOfPattern[] {
  const patterns = askedPatterns(options)
  if (patterns.length === 0) {
    throw usageError(
      'You must provide at least one resource: --topic <topic> or --cluster or --group <group> or --delegation-token <Delegation Token ID>',
    )
  }
  const acls = new Map<AclPattern, AclEntry[]>()
  const add = (pattern: AclPattern, operations: readonly AclOperation[]) => {
    const known = acls.get(pattern) ?? []
    acls.set(pattern, known)
    for (const entry of entriesOf(options, operations)) {
      if (!known.some(each => isSame(each, entry))) known.push(entry)
    }
  }
  const isFor = { producer: options.has('producer'), consumer: options.has('consumer') }
  for (const pattern of patterns) {
    if (!isFor.producer && !isFor.consumer) add(pattern, askedOperations(options))
    if (isFor.producer) {
      if (pattern.resourceType === 'TOPIC') add(pattern, ['WRITE', 'DESCRIBE', 'CREATE'])
      if (pattern.resourceType === 'TRANSACTIONAL_ID') add(pattern, ['WRITE', 'DESCRIBE'])
      if (pattern === CLUSTER && options.has('idempotent')) add(pattern, ['IDEMPOTENT_WRITE'])
    }
    if (isFor.consumer) {
      if (pattern.resourceType === 'TOPIC') add(pattern, ['READ', 'DESCRIBE'])
      if (pattern.resourceType === 'GROUP') add(pattern, ['READ'])
    }
  }
  const list = [...acls].map(([pattern, entries]) => ({ pattern, entries }))
  for (const each of list) checkOperations(each)
  return list
}

function askedOperations(options: ParsedOptions): AclOperation[] {
  const words = options.values('operation')
  return words.length === 0 ? ['ALL'] : words.map(parseOperation)
}

function checkOperations({ pattern, entries }: AclsOfPattern): void {
  const { resourceType } = pattern
  const valid = [...(resourceType === 'ANY' ? [] : OPERATIONS_BY_TYPE[resourceType]), 'ALL']
  if (entries.every(({ operation }) => valid.includes(operation))) return
  throw usageError(
    `ResourceType ${pattern.resourceType} only supports operations [${valid.join(', ')}]`,
  )
}

function entriesOf(options: ParsedOptions, operations: readonly AclOperation[]): AclEntry[] {
  const entries: AclEntry[] = []
  for (const [permission, side] of [
    ['ALLOW', 'allow'],
    ['DENY', 'deny'],
  ] as const) {
    const hosts = options.has(`${side}-host`) ? options.values(`${side}-host`) : ['*']
    for (const principal of parsePrincipals(options.values(`${side}-principal`))) {
      for (const operation of operations) {
        for (const host of hosts) {
          entries.push({ principal, host: host.trim(), operation, permission })
        }
      }
    }
  }
  return entries
}

/** Throws what the Java tool prints for a name without a type. */
export function parsePrincipals(names: readonly string[]): string[] {
  return names.map(text => {
    const principal = text.trim()
    if (/^[^:]+:./s.test(principal)) return principal
    throw new Error(`expected a string in format principalType:principalName but got ${principal}`)
  })
}

function isSame(a: AclEntry, b: AclEntry): boolean {
  return (
    a.principal === b.principal &&
    a.host === b.host &&
    a.operation === b.operation &&
    a.permission === b.permission
  )
}
