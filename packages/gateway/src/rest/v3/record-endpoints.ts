// /v3/.../records: producing one record, a stream of them, or a batch.

import { isArray, isObject, type JsonValue } from '@weir/schemas'
import { type EndpointTable, type RestCall, textIn, WholeResponse } from '../endpoint.ts'
import { int, type JsonSchema, list, long, object, oneOf, orNull, text } from '../json-schemas.ts'
import { MAX_V3_BATCH_RECORDS, PRODUCE_LIMITS } from '../limits.ts'
import { badRequest } from '../rest-error.ts'
import { RecordReports, reportOfFailure } from './record-reports.ts'

const PART: JsonSchema = {
  type: ['object', 'null'],
  properties: {
    type: oneOf('BINARY', 'JSON', 'STRING', 'AVRO', 'JSONSCHEMA', 'PROTOBUF'),
    data: {
      description: 'Base64 for BINARY, a string for STRING, and any JSON value for the other types',
    },
    schema_id: int,
    schema: text,
    subject: text,
    subject_name_strategy: oneOf('TOPIC_NAME', 'RECORD_NAME', 'TOPIC_RECORD_NAME'),
    schema_version: int,
  },
}
const RECORD_MEMBERS = {
  'partition_id?': orNull(int),
  'headers?': orNull(list(object({ name: text, 'value?': orNull(text) }))),
  'key?': PART,
  'value?': PART,
  'timestamp?': { type: ['string', 'integer', 'null'] },
}
const SIZE = object({ 'type?': text, 'size?': long })
const REPORT: JsonSchema = {
  type: 'object',
  properties: {
    error_code: long,
    message: text,
    cluster_id: text,
    topic_name: text,
    partition_id: int,
    offset: long,
    timestamp: text,
    key: SIZE,
    value: SIZE,
  },
  required: ['error_code'],
}
/** A whole response is sent for bodies up to this size, so that their connection can be used again. */
const MAX_WHOLE_BYTES = 64 * 1024

async function produceStream(call: RestCall): Promise<WholeResponse> {
  const contentType = 'application/json'
  const reports = new RecordReports(call).stream()
  const length = Number(call.request.headers.get('content-length') ?? Number.POSITIVE_INFINITY)
  if (length > MAX_WHOLE_BYTES) {
    return new WholeResponse({ status: 200, contentType, body: reports })
  }
  let body = ''
  for await (const report of reports) body += report
  if (body === '') throw badRequest('the request has no record')
  return new WholeResponse({ status: 200, contentType, body })
}

async function produceBatch(call: RestCall) {
  const given = call.body.get('entries')
  const entries = isArray(given) ? given : []
  const reports = new RecordReports(call)
  const running: Promise<{ readonly id: string; readonly report: Record<string, unknown> }>[] = []
  for (const entry of entries) {
    let finish: (report: string) => void = () => undefined
    const told = new Promise<string>(resolve => {
      finish = resolve
    })
    running.push(told.then(text => ({ id: idOf(entry), report: JSON.parse(text) })))
    // In the order of the request, although one may need a schema that has to be found first.
    await reports.produce(entry, finish).catch(error => finish(reportOfFailure(error)))
  }
  const results = await Promise.all(running)
  const successes = results.filter(({ report }) => report['error_code'] === 200)
  const failures = results.filter(({ report }) => report['error_code'] !== 200)
  return {
    successes: successes.map(({ id, report: { error_code: _, ...report } }) => ({ id, ...report })),
    failures: failures.map(({ id, report }) => ({ id, ...report })),
  }
}

function idOf(entry: JsonValue): string {
  return (isObject(entry) ? textIn(entry, 'id') : undefined) ?? ''
}

const BASE = '/v3/clusters/{cluster_id}/topics/{topic_name}'

export const RECORD_ENDPOINTS: EndpointTable = {
  [`POST ${BASE}/records`]: {
    summary:
      'Produce one record, or a stream of JSON objects. The response has a delivery report for each record, in order. The status is 200 even if records fail',
    body: {
      schema: object(RECORD_MEMBERS),
      isStreamed: true,
      example: { key: { type: 'STRING', data: 'k' }, value: { type: 'JSON', data: { id: 1 } } },
    },
    status: 200,
    response: REPORT,
    handle: produceStream,
  },
  [`POST ${BASE}/records:batch`]: {
    summary: 'Produce up to 1,000 records; the response lists successes and failures',
    body: {
      schema: object({
        entries: {
          ...list(object({ id: text, ...RECORD_MEMBERS }), MAX_V3_BATCH_RECORDS),
          minItems: 1,
        },
      }),
      limits: PRODUCE_LIMITS,
      example: { entries: [{ id: '1', value: { type: 'STRING', data: 'hello' } }] },
    },
    status: 207,
    response: object({ successes: list(object({ id: text })), failures: list(REPORT) }),
    handle: produceBatch,
  },
}
