// Hides parts of records from who may not see them: before anything is compared, so that they cannot be
// found out by searching.
//
//   header.token      the header
//   customer.card     the field of a JSON value, by its path
//   *.card            each field of that name, wherever it is
//
// Data that names a schema and is not JSON (Avro, Protobuf) is hidden as a whole: its fields have no names
// here.

import type { DecodedRecord } from '@weir/protocol'
import { valuesAt } from './json-values.ts'
import { withoutSchemaId } from './schema-id.ts'

const HEADER = 'header.'
const HIDDEN = Buffer.from('•••')
const HIDDEN_JSON = '"•••"'

export function maskRecord(record: DecodedRecord, masks: readonly string[]): DecodedRecord {
  if (masks.length === 0) return record
  const headers = record.headers.map(header =>
    masks.includes(HEADER + header.key) ? { key: header.key, value: HIDDEN } : header,
  )
  const paths = masks.filter(mask => !mask.startsWith(HEADER)).map(mask => mask.split('.'))
  const hide = (part: 'key' | 'value') => {
    const bytes = record[part]
    if (bytes === null || paths.length === 0) return bytes
    const isNamed = record.headers.some(({ key }) => key === `__${part}_schema_id`)
    const data = withoutSchemaId(bytes)
    if (!isNamed && data === bytes) return maskJson(bytes, paths)
    if (!isJson(data)) return HIDDEN
    return Buffer.concat([bytes.subarray(0, bytes.length - data.length), maskJson(data, paths)])
  }
  return { ...record, headers, key: hide('key'), value: hide('value') }
}

function isJson(bytes: Buffer): boolean {
  try {
    const value: unknown = JSON.parse(bytes.toString('utf8'))
    return typeof value === 'object' && value !== null
  } catch {
    return false
  }
}

function maskJson(bytes: Buffer, paths: readonly (readonly string[])[]): Buffer {
  const text = bytes.toString('utf8')
  const places = paths.flatMap(path => [...valuesAt(text, path)])
  if (places.length === 0) return bytes
  places.sort((a, b) => a.from - b.from || b.to - a.to)
  let masked = ''
  let at = 0
  for (const { from, to } of places) {
    // One mask may lie within another.
    if (from < at) continue
    masked += text.slice(at, from) + HIDDEN_JSON
    at = to
  }
  return Buffer.from(masked + text.slice(at))
}
