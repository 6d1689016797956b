// The GUID of a schema: an MD5 over everything that makes it what it is, so that every registry gives
// the same schema the same one.

import { createHash } from 'node:crypto'
import type { Metadata, Reference, RuleSet } from './registry-types.ts'

export interface SchemaContent {
  readonly schema: string
  readonly references: readonly Reference[]
  readonly metadata: Metadata | null
  readonly ruleSet: RuleSet | null
}

const MARK = Buffer.from([1])

export function guidOf({ schema, references, metadata, ruleSet }: SchemaContent): string {
  const hash = createHash('md5').update(schema)
  for (const { name, subject, version } of references) {
    const number = Buffer.alloc(4)
    number.writeInt32BE(version)
    hash.update(name).update(subject).update(number)
  }
  if (metadata !== null) {
    // Other registries may have written null for nothing.
    const { tags, properties, sensitive } = metadata
    const parts = [
      ...sorted(tags ?? {}).flatMap(([key, values]) => [key, ...(values ?? [])]),
      ...sorted(properties ?? {}).flat(),
    ]
    hash.update(MARK).update([...parts, ...(sensitive ?? []).toSorted()].join(''))
  }
  if (ruleSet !== null) {
    const { migrationRules, domainRules, encodingRules } = ruleSet
    const rules = [migrationRules, domainRules, encodingRules].flatMap(each => each ?? [])
    hash.update(MARK).update(rules.map(ruleText).join(''))
  }
  const hex = hash.digest('hex')
  return [8, 12, 16, 20, 32].map((end, at, ends) => hex.slice(ends[at - 1] ?? 0, end)).join('-')
}

/** Stands for a text in indexes. */
export function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('base64')
}

function sorted<T>(members: Readonly<Record<string, T>>): [string, T][] {
  return Object.entries(members).sort(([a], [b]) => (a < b ? -1 : 1))
}

function ruleText(rule: Readonly<Record<string, unknown>>): string {
  return sorted(rule)
    .map(([, value]) => (typeof value === 'string' ? value : JSON.stringify(value)))
    .join('')
}
