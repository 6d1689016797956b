// Decides whether one record matches a filter.

import type { DecodedRecord } from '@weir/protocol'
import { type Filter, isNumber, type Operator } from './filter.ts'
import { plainString, valuesAt } from './json-values.ts'
import { withoutSchemaId } from './schema-id.ts'

type FieldFilter = Extract<Filter, { kind: 'field' }>

export function matches(filter: Filter, record: DecodedRecord): boolean {
  switch (filter.kind) {
    case 'all':
      return true
    case 'text':
      return hasText(record, filter.text)
    case 'field':
      return hasField(record, filter)
    case 'and':
      return filter.parts.every(part => matches(part, record))
    case 'or':
      return filter.parts.some(part => matches(part, record))
    case 'not':
      return !matches(filter.part, record)
  }
}

function hasText({ key, value, headers }: DecodedRecord, text: string): boolean {
  if (value?.includes(text) === true || key?.includes(text) === true) return true
  return headers.some(each => each.key.includes(text) || each.value?.includes(text) === true)
}

function hasField(record: DecodedRecord, filter: FieldFilter): boolean {
  const { of, path, operator } = filter
  if (of === 'header') {
    const named = record.headers.filter(header => header.key === path[0])
    if (named.length === 0) return operator === '!='
    return named.some(({ value }) => compare(value?.toString('utf8') ?? null, filter))
  }
  const bytes = record[of]
  if (bytes === null || path.length === 0) {
    return compare(bytes?.toString('utf8') ?? null, filter)
  }
  const text = withoutSchemaId(bytes).toString('utf8')
  let hasAny = false
  for (const { from, to } of valuesAt(text, path)) {
    hasAny = true
    const raw = text.slice(from, to)
    if (raw.startsWith('"')) {
      if (compare(plainString(raw), filter, true)) return true
    } else if (compare(raw === 'null' ? null : raw, filter)) return true
  }
  return !hasAny && operator === '!='
}

/** Null is the value `null`, and no value at all. `isText`: the value was written with quotes, too. */
function compare(value: string | null, filter: FieldFilter, isText = false): boolean {
  const { operator, text, isQuoted } = filter
  if (value === null || (text === 'null' && !isQuoted && !isText)) {
    const isSame = value === null && text === 'null' && !isQuoted
    if (operator === '=') return isSame
    return operator === '!=' ? !isSame : false
  }
  if (operator === '~') return value.includes(text)
  if (!isQuoted && isNumber(text) && isNumber(value))
    return holds(operator, compareNumbers(value, text))
  return holds(operator, value === text ? 0 : value < text ? -1 : 1)
}

const INTEGER = /^-?\d+$/

/** Integers exactly, however long. */
function compareNumbers(a: string, b: string): number {
  if (INTEGER.test(a) && INTEGER.test(b)) {
    const difference = BigInt(a) - BigInt(b)
    return difference === 0n ? 0 : difference < 0n ? -1 : 1
  }
  return Number(a) - Number(b)
}

function holds(operator: Operator, order: number): boolean {
  switch (operator) {
    case '=':
      return order === 0
    case '!=':
      return order !== 0
    case '>':
      return order > 0
    case '>=':
      return order >= 0
    case '<':
      return order < 0
    case '<=':
      return order <= 0
    case '~':
      return false
  }
}
