// Produces the records of one v3 request as they arrive, and reports on each in the same order.
//
// Back-pressure: only so many records are on their way at one time. When they are, the request is not read
// further, and neither is it when the client does not read its reports.

import type { RecordMetadata } from '@weir/client'
import { MEMORY_PER_BODY_BYTE, textOfBody } from '@weir/core'
import {
  formatTimestamp,
  isArray,
  isObject,
  JsonNumber,
  type JsonObject,
  type JsonValue,
  parseTimestamp,
} from '@weir/schemas'
import { JsonSplitter } from '../../http/json-splitter.ts'
import { type RestCall, textIn } from '../endpoint.ts'
import { MAX_PRODUCE_BYTES, PRODUCE_LIMITS } from '../limits.ts'
import { binaryOf, type EncodedPart, encodePart } from '../record-parts.ts'
import { badRequest, restErrorOf } from '../rest-error.ts'

const MAX_PENDING = 2_000
const MAX_PENDING_BYTES = 16 * 1024 * 1024
/** @limit REST Proxy | Headers of a v3 record | headers | The record is refused with 400. */
export const MAX_HEADERS = 10_000

interface Pending {
  report: string | null
  readonly bytes: number
}

export class RecordReports {
  readonly #call: RestCall
  readonly #topic: string
  /** Reports in the order of the records; the first ones may be waited for. */
  readonly #pending: Pending[] = []
  #pendingBytes = 0
  /** The records that the broker has not responded to. */
  #sending = 0
  #hasEnded = false
  #failure: unknown = null
  #tellNews: () => void = () => undefined
  #tellRoom: () => void = () => undefined

  constructor(call: RestCall) {
    this.#call = call
    this.#topic = call.path('topic_name')
  }

  /** The reports for a whole stream of records, each with a line break. */
  async *stream(): AsyncGenerator<string> {
    const reading = this.#readAll()
    try {
      for (;;) {
        const ready = this.#takeReady()
        if (ready !== '') yield ready
        else if (this.#pending.length === 0 && this.#hasEnded) break
        else {
          await new Promise<void>(resolve => {
            this.#tellNews = resolve
          })
        }
      }
      if (this.#failure !== null) yield reportOfFailure(this.#failure)
    } finally {
      // The client may be gone: the reader must not wait for room for ever.
      this.#hasEnded = true
      this.#tellRoom()
      await reading
    }
  }

  async #readAll(): Promise<void> {
    const splitter = new JsonSplitter(MAX_PRODUCE_BYTES)
    const { memory } = this.#call.request
    try {
      for await (const chunk of this.#call.request.chunks()) {
        // Each record gives its bytes back when it is done, and the bytes between records go back at once.
        await memory.take(chunk.length * MEMORY_PER_BODY_BYTE)
        const before = splitter.keptBytes + chunk.length
        const objects = splitter.push(chunk)
        const used = objects.reduce((sum, { length }) => sum + length, splitter.keptBytes)
        memory.give((before - used) * MEMORY_PER_BODY_BYTE)
        for (const object of objects) {
          await this.#room()
          if (this.#hasEnded) return
          await this.#begin(object)
        }
        await this.#room()
        if (this.#hasEnded) return
      }
      if (!splitter.isBetweenObjects) throw badRequest('the request ends within a record')
    } catch (error) {
      this.#failure = error
    } finally {
      this.#hasEnded = true
      this.#tellNews()
    }
  }

  async #room(): Promise<void> {
    while (
      !this.#hasEnded &&
      (this.#pending.length >= MAX_PENDING ||
        (this.#sending > 0 && this.#call.request.memory.isInTheWay) ||
        this.#pendingBytes >= MAX_PENDING_BYTES)
    ) {
      await new Promise<void>(resolve => {
        this.#tellRoom = resolve
      })
    }
  }

  async #begin(object: Buffer): Promise<void> {
    const pending: Pending = { report: null, bytes: object.length }
    this.#pending.push(pending)
    this.#pendingBytes += pending.bytes
    this.#sending++
    const {
      slices,
      request: { memory },
    } = this.#call
    const finish = (report: string) => {
      memory.give(pending.bytes * MEMORY_PER_BODY_BYTE)
      if (--this.#sending === 0) this.#tellRoom()
      pending.report = report
      if (this.#pending[0] === pending) this.#tellNews()
    }
    try {
      const parsedBytes = await slices.measure(object, PRODUCE_LIMITS.json)
      await memory.take(parsedBytes)
      try {
        await this.produce(await slices.parse(textOfBody(object)), finish)
      } finally {
        memory.give(parsedBytes)
      }
    } catch (error) {
      finish(reportOfFailure(error))
    }
  }

  /** All reports that are there, from the oldest on. */
  #takeReady(): string {
    let text = ''
    while (this.#pending[0]?.report) {
      const { report, bytes } = this.#pending.shift() as Pending
      text += report
      this.#pendingBytes -= bytes
    }
    if (text !== '') this.#tellRoom()
    return text
  }

  /** Resolves when the record has its place among others. Throws what `reportOfFailure` takes. */
  async produce(record: JsonValue, finish: (report: string) => void): Promise<void> {
    if (!isObject(record)) throw badRequest('a record is not an object')
    const { user, services, slices } = this.#call
    if (slices.isOver) await slices.next()
    const place = { user, slices, topic: this.#topic }
    const encodedKey = encodePart(services.schemas, { ...place, part: 'key' }, record.get('key'))
    const key = encodedKey instanceof Promise ? await encodedKey : encodedKey
    const encoded = encodePart(services.schemas, { ...place, part: 'value' }, record.get('value'))
    const value = encoded instanceof Promise ? await encoded : encoded
    const partition = record.get('partition_id')
    const timestamp = timestampOf(record)
    await user.producer.enqueue(
      {
        topic: this.#topic,
        key: key.bytes,
        value: value.bytes,
        headers: headersOf(record.get('headers')),
        ...(partition instanceof JsonNumber ? { partition: partition.value } : {}),
        ...(timestamp === undefined ? {} : { timestamp }),
      },
      (error, metadata) => {
        if (metadata === null) finish(reportOfFailure(error))
        else finish(this.#report(metadata, timestamp, { key, value }))
      },
    )
  }

  #report(
    { partition, offset, timestamp: appendMs }: RecordMetadata,
    givenMs: number | undefined,
    { key, value }: { readonly key: EncodedPart; readonly value: EncodedPart },
  ): string {
    const { user } = this.#call
    const timeMs = appendMs >= 0 ? appendMs : (givenMs ?? user.cluster.env.clock.nowMs())
    const sizeOf = ({ type, bytes }: EncodedPart) =>
      bytes === null ? {} : { type, size: bytes.length }
    const report = {
      error_code: 200,
      cluster_id: user.cluster.clusterId ?? '',
      topic_name: this.#topic,
      partition_id: partition,
      offset,
      timestamp: textOfTime(timeMs),
      ...(key.bytes === null ? {} : { key: sizeOf(key) }),
      ...(value.bytes === null ? {} : { value: sizeOf(value) }),
    }
    return `${JSON.stringify(report)}\n`
  }
}

export function reportOfFailure(error: unknown): string {
  const known = restErrorOf(error)
  const { code, message } = known ?? {
    code: 500,
    message: 'internal error, see the log of the node',
  }
  return `${JSON.stringify({ error_code: code, message })}\n`
}

/** The year 9999 ends before it. */
const MAX_TIME_MS = 253_402_300_800_000
const NANOS_PER_MS = 1_000_000

function textOfTime(timeMs: number): string {
  const nanos = (timeMs % 1_000) * NANOS_PER_MS
  return formatTimestamp({ seconds: BigInt(Math.floor(timeMs / 1_000)), nanos }) ?? ''
}

/** Milliseconds, or a time as text. */
function timestampOf(record: JsonObject): number | undefined {
  const given = record.get('timestamp')
  if (given === undefined || given === null) return undefined
  const time = typeof given === 'string' ? parseTimestamp(given) : null
  const timeMs =
    time === null
      ? given instanceof JsonNumber
        ? given.value
        : -1
      : Number(time.seconds) * 1_000 + Math.floor(time.nanos / NANOS_PER_MS)
  if (Number.isInteger(timeMs) && timeMs >= 0 && timeMs < MAX_TIME_MS) return timeMs
  throw badRequest(
    "'timestamp' is neither a time such as 2026-01-31T12:00:00Z nor milliseconds since 1970",
  )
}

function headersOf(headers: JsonValue | undefined): { key: string; value: Buffer | null }[] {
  if (headers === undefined || headers === null) return []
  if (!isArray(headers)) throw badRequest("'headers' is not a list")
  if (headers.length > MAX_HEADERS)
    throw badRequest(`a record has more than ${MAX_HEADERS} headers`)
  return headers.map(each => {
    const name = isObject(each) ? textIn(each, 'name') : undefined
    const value = isObject(each) ? (each.get('value') ?? null) : null
    const bytes = value === null ? null : binaryOf(value)
    if (name === undefined || (value !== null && bytes === null)) {
      throw badRequest('a header is not {"name": ..., "value": BASE64}')
    }
    return { key: name, value: bytes }
  })
}
