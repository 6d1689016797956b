// GET schemas: the subjects of the schema registry. GET schemas/SUBJECT: one of its versions, with the one
// before it. Records whose keys or values name a schema get their JSON form from here.

import { errorMessage, type HttpResponse } from '@weir/core'
import { type ApiCall, json } from '../call/api-call.ts'
import { ApiError } from '../call/api-error.ts'
import { queryNumber } from '../call/input.ts'
import { type ShownBytes, type ShownRecord, shortened } from '../records/record-json.ts'

export interface SchemaViewer {
  /** As in ACLs: 'User:ada'. */
  readonly principal: string
  readonly address: string
}

export interface DecodedData {
  readonly subject: string
  readonly version: number
  readonly type: string
  /** JSON; null if the data does not fit the schema. */
  readonly text: string | null
  readonly problem: string | null
}

/** The schema registry of the process around the broker. */
export interface SchemaBook {
  subjects(viewer: SchemaViewer): Promise<readonly object[]>
  /** Null if there is none that the viewer may see. */
  subject(viewer: SchemaViewer, subject: string, version: number | null): Promise<object | null>
  decode(
    viewer: SchemaViewer,
    topic: string,
    data: readonly { readonly bytes: Buffer; readonly header: Buffer | null }[],
    shownChars?: number,
  ): Promise<readonly (DecodedData | null)[]>
}

const SCHEMAS_TOPIC = '_schemas'
const PREFIX_BYTES = 5
const READ_FACTOR = 8
const PARTS = ['key', 'value'] as const

function viewerOf({ user }: ApiCall): SchemaViewer {
  return { principal: `${user.principal.type}:${user.principal.name}`, address: user.host }
}

async function ask<T>(call: ApiCall, run: (book: SchemaBook) => Promise<T>): Promise<T> {
  const { schemas } = call.state
  if (schemas === null) throw new ApiError(501, 'NO_REGISTRY', 'this node has no schema registry')
  try {
    return await run(schemas)
  } catch (error) {
    throw new ApiError(503, 'REGISTRY_FAILED', errorMessage(error))
  }
}

export async function listSchemas(call: ApiCall): Promise<HttpResponse> {
  return json({ subjects: await ask(call, book => book.subjects(viewerOf(call))) })
}

export async function describeSchema(call: ApiCall): Promise<HttpResponse> {
  const name = call.param('subject')
  const version = queryNumber(call, 'version')
  const found = await ask(call, book => book.subject(viewerOf(call), name, version))
  if (found !== null) return json(found)
  const what = version === null ? `subject ${name}` : `version ${version} of subject ${name}`
  throw new ApiError(404, 'UNKNOWN_SCHEMA', `there is no ${what} that you may see`)
}

/** Without schemas the registry need not even be loaded. */
function hasSchemas({ state, services }: ApiCall): boolean {
  return state.schemas !== null && services.metadata.topic(SCHEMAS_TOPIC) !== undefined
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
  const { state, services } = call
  const places = records.flatMap((record, index) =>
    PARTS.flatMap(part => {
      const data = encodedIn(record, part)
      return data === null ? [] : { index, part, data }
    }),
  )
  if (places.length === 0) return records
  const decoded = await state.schemas
    ?.decode(
      viewerOf(call),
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
    const form = decoded?.[at] ?? null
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
