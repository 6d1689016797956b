// GET topics/T/records: the newest records, or those that match `where`, as a stream of JSON lines:
// {"hits":[…]}, {"progress":{…}}, both with the place to go on from, and {"end":{…}} last. With format=jsonl or csv
// it is an export. With order=oldest it reads forward: from the start, from `offset`, or from the time `from`.

import { type HttpResponse, ownTurn } from '@weir/core'
import { type Filter, FilterError, parseFilter } from '@weir/filter'
import { type ApiCall, json } from '../call/api-call.ts'
import { ApiError } from '../call/api-error.ts'
import { bodyOf, invalid, queryNumber, topicOf, wholeNumber } from '../call/input.ts'
import type { SearchLine, SearchTerms, ShownRecord } from '../types.ts'
import { CSV_HEAD, checkWhole, csvLine, jsonLine, maxExportedBytes } from './record-json.ts'
import { type SearchPiece, searchRecords } from './record-search.ts'
import type { SearchOptions } from './search-lane.ts'
import { copyHere, type SliceRequest, searchSlice } from './search-slice.ts'
import { bytesToRead, withSchemas } from './with-schemas.ts'

const DEFAULT_LIMIT = 100
const MAX_LIMIT = 1_000
/** @limit Console | Export | records | The export ends there. By default it has the newest records. */
export const MAX_EXPORTED = 1_000_000
const SHOWN_BYTES = 1_000
const SENT_CHARS = 128 * 1024

const EXPORTS = {
  jsonl: { contentType: 'application/x-ndjson', head: '', line: jsonLine },
  csv: { contentType: 'text/csv; charset=utf-8', head: CSV_HEAD, line: csvLine },
} as const

export async function findRecords(call: ApiCall): Promise<HttpResponse> {
  const { name, partitions } = topicOf(call)
  call.need('READ', 'TOPIC', name)
  const format = call.query.get('format')
  if (format !== undefined && format !== 'jsonl' && format !== 'csv') {
    throw invalid("'format' must be jsonl or csv")
  }
  const filter = call.query.get('where') ?? ''
  const terms = termsOf(parsedFilter(filter))
  const order = call.query.get('order') ?? 'newest'
  if (order !== 'newest' && order !== 'oldest') throw invalid("'order' must be newest or oldest")
  const offset = queryNumber(call, 'offset')
  const starts =
    offset === null ? [] : partitions.map(each => [each.partitionIndex, offset] as const)
  const partition = queryNumber(call, 'partition')
  if (partition !== null && partitions[partition] === undefined) {
    throw new ApiError(404, 'UNKNOWN_PARTITION', `topic ${name} has no partition ${partition}`)
  }
  const [preset, maxLimit] =
    format === undefined ? [DEFAULT_LIMIT, MAX_LIMIT] : [MAX_EXPORTED, MAX_EXPORTED]
  const options: SearchOptions = {
    topic: name,
    partitions: partition === null ? partitions.map(each => each.partitionIndex) : [partition],
    filter,
    fromMs: queryNumber(call, 'from'),
    beforeMs: queryNumber(call, 'to'),
    before: offsetsIn(call.query.get('before')),
    after: new Map([...starts, ...offsetsIn(call.query.get('after'))]),
    isForward: order === 'oldest',
    limit: Math.max(1, Math.min(queryNumber(call, 'limit') ?? preset, maxLimit)),
    maxValueBytes:
      format === undefined ? bytesToRead(call, SHOWN_BYTES) : maxExportedBytes(call.services.env),
  }
  if (format !== undefined) checkReadable(call, options)
  const pieces = inTurn(call, options)
  if (format === undefined) {
    return {
      status: 200,
      contentType: 'application/x-ndjson',
      body: asLines(call, name, pieces, filter === '' ? {} : { terms }),
    }
  }
  const { contentType, head } = EXPORTS[format]
  return {
    status: 200,
    contentType,
    headers: { 'content-disposition': `attachment; filename="${name}.${format}"` },
    body: (async function* () {
      yield head
      for await (const piece of pieces) {
        if (piece.kind === 'hits') {
          for (const hit of piece.hits) checkWhole(hit, options.maxValueBytes)
          yield* exported(call, name, format, piece.hits)
        }
        const [missing] = piece.kind === 'end' ? piece.end.skipped : []
        // A file without them must not look like a whole one.
        if (missing !== undefined) throw new ApiError(503, 'NOT_READABLE', missing.reason)
      }
    })(),
  }
}

async function* exported(
  call: ApiCall,
  topic: string,
  format: keyof typeof EXPORTS,
  hits: readonly ShownRecord[],
): AsyncGenerator<string> {
  const { clock } = call.services.env
  let text = ''
  for (const hit of hits) {
    // People read CSV; the lines of JSON have the exact bytes. Decoded data may be far larger, so it is made singly.
    const [record = hit] = format === 'csv' ? await withSchemas(call, topic, [hit]) : []
    for (const piece of EXPORTS[format].line(record)) {
      text += piece
      if (text.length < SENT_CHARS) continue
      yield text
      text = ''
      await ownTurn(clock)
    }
  }
  yield text
}

/** An export that would lack records is refused before it begins. */
function checkReadable({ services }: ApiCall, { topic, partitions }: SearchOptions): void {
  const isReadable = (partition: number) =>
    copyHere(services, topic, partition) !== null ||
    (services.metadata.partition(topic, partition)?.leader ?? -1) >= 0
  const missing = partitions.filter(partition => !isReadable(partition))
  if (missing.length === 0) return
  const message = `the export would be incomplete, because ${topic}/${missing.join(', ')} has no leader`
  throw new ApiError(
    503,
    'NO_LEADER',
    message,
    'start the broker that has the partition, or export the other partitions one by one',
  )
}

/** A search that has to look into the log waits until no more than one other runs. */
async function* inTurn(call: ApiCall, options: SearchOptions): AsyncGenerator<SearchPiece> {
  if (options.filter === '') {
    yield* searchRecords(call, options)
    return
  }
  const { searches } = call.reading
  if (!(await searches.enter(call.signal))) return
  try {
    yield* searchRecords(call, options)
  } finally {
    searches.leave()
  }
}

async function* asLines(
  call: ApiCall,
  topic: string,
  pieces: AsyncIterable<SearchPiece>,
  withHits: Pick<SearchLine, 'terms'>,
): AsyncGenerator<string> {
  for await (const piece of pieces) {
    const { kind, ...content } = piece
    const shown: SearchLine =
      piece.kind === 'hits'
        ? { ...content, ...withHits, hits: await withSchemas(call, topic, piece.hits, SHOWN_BYTES) }
        : content
    yield `${JSON.stringify(shown)}\n`
  }
}

/** The strings that make a record match. Negations and comparisons have none. */
function termsOf(filter: Filter): SearchTerms {
  const terms: Record<keyof SearchTerms, string[]> = { key: [], value: [], header: [] }
  const visit = (part: Filter): void => {
    if (part.kind === 'and' || part.kind === 'or') part.parts.forEach(visit)
    else if (part.kind === 'text') for (const list of Object.values(terms)) list.push(part.text)
    else if (part.kind === 'field' && ['=', '~'].includes(part.operator))
      terms[part.of].push(part.text)
  }
  visit(filter)
  return terms
}

function parsedFilter(filter: string): Filter {
  try {
    return parseFilter(filter)
  } catch (error) {
    if (!(error instanceof FilterError)) throw error
    throw new ApiError(400, 'INVALID_FILTER', error.message)
  }
}

/** `0:1200,1:7`: offsets by partition. */
function offsetsIn(text: string | undefined): Map<number, number> {
  const pairs = (text ?? '').split(',').filter(each => each !== '')
  return new Map(
    pairs.map(pair => {
      const [partition, offset] = pair.split(':', 2)
      return [wholeNumber(partition, 'partition'), wholeNumber(offset, 'offset')]
    }),
  )
}

/** Another node searches in the partitions of this one. */
export async function searchHere(call: ApiCall): Promise<HttpResponse> {
  const request = (await bodyOf(call)) as unknown as SliceRequest
  call.need('READ', 'TOPIC', request.topic)
  return json(await searchSlice(call, request))
}
