// Adds the JSON form to the keys and values of records that name a schema.

import type { ApiCall } from '../call/api-call.ts'
import type { ShownBytes, ShownRecord } from '../types.ts'
import { shortened } from './record-json.ts'

const SCHEMAS_TOPIC = '_schemas'
const PREFIX_BYTES = 5
const READ_FACTOR = 8
const PARTS = ['key', 'value'] as const

/** Without schemas the registry need not even be loaded. */
function hasSchemas({ services }: ApiCall): boolean {
  return services.metadata.topic(SCHEMAS_TOPIC) !== undefined
}

/** Data can only be decoded as a whole: where there are schemas more is read than is shown. */
export function bytesToRead(call: ApiCall, shownBytes: number): number {
  return hasSchemas(call) ? READ_FACTOR * shownBytes : shownBytes
}

/**
 * Adds the JSON form of keys and values that name a schema, unless they were truncated, and then leaves
 * `maxBytes` of each.
 */
export async function withSchemas(
  call: ApiCall,
  topic: string,
  records: readonly ShownRecord[],
  maxBytes = Number.POSITIVE_INFINITY,
): Promise<readonly ShownRecord[]> {
  const decoded = hasSchemas(call) ? await decodedBy(call, topic, records, maxBytes) : records
  return decoded.map(record => shortened(record, maxBytes))
}

async function decodedBy(
  call: ApiCall,
  topic: string,
  records: readonly ShownRecord[],
  shownChars: number,
): Promise<readonly ShownRecord[]> {
  const { reading, services } = call
  const places = records.flatMap((record, index) =>
    PARTS.flatMap(part => {
      const data = encodedIn(record, part)
      return data === null ? [] : { index, part, data }
    }),
  )
  if (places.length === 0) return records
  const decoded = await reading
    .decode(
      call.viewer,
      topic,
      places.map(({ data }) => data),
      shownChars,
    )
    .catch((error: unknown) => {
      services.env.log.debug('records are shown without their schemas', { error })
      return []
    })
  const shown = [...records]
  for (const [at, { index, part }] of places.entries()) {
    const record = shown[index]
    const bytes = record?.[part]
    const form = decoded[at] ?? null
    if (record && bytes && form !== null) {
      shown[index] = { ...record, [part]: { ...bytes, decoded: form } }
    }
  }
  return shown
}

function encodedIn(record: ShownRecord, part: 'key' | 'value') {
  const shown = record[part]
  if (shown === null || shown.isCut) return null
  const name = `__${part}_schema_id`
  const header = bufferOf(record.headers.findLast(([each]) => each === name)?.[1] ?? null)
  // Text never begins with the 0 in front of an id.
  if (header === null && shown.text !== undefined) return null
  const bytes = bufferOf(shown)
  if (bytes === null) return null
  return header !== null || (bytes.length >= PREFIX_BYTES && bytes[0] === 0)
    ? { bytes, header }
    : null
}

function bufferOf(shown: ShownBytes | null): Buffer | null {
  if (shown === null) return null
  return shown.text === undefined
    ? Buffer.from(shown.base64 ?? '', 'base64')
    : Buffer.from(shown.text)
}
