// Records of Kafka's internal topics as JSON, as the Java tools print them.
import { ZERO_UUID } from '@weir/core'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
  type Decoded,
  DecodeError,
  decodeRecordKey,
  decodeRecordValue,
  decodeVersioned,
  type Field,
  type Fields,
  type Message,
  offsetsTopicRecords,
  recordTypeOf,
  shareStateTopicRecords,
  type TopicRecord,
  transactionTopicRecords,
} from '@weir/protocol'
import { ToolError } from '../parsing/option-parser.ts'

export interface DecodedTexts {
  readonly key: string
  /** Null if there is nothing to say. */
  readonly payload: string | null
}

type Records = readonly TopicRecord[]
type Value = Readonly<Record<string, unknown>>

const offsetsRecords = Object.values(offsetsTopicRecords) as Records

/** By the option of kafka-dump-log. */
export const TOPIC_RECORDS: ReadonlyMap<string, Records> = new Map<string, Records>([
  ['offsets-decoder', offsetsRecords],
  ['transaction-log-decoder', Object.values(transactionTopicRecords) as Records],
  ['share-group-state-decoder', Object.values(shareStateTopicRecords) as Records],
])

/** By the name of the formatter of kafka-console-consumer. */
export const TOPIC_FORMATTERS: ReadonlyMap<string, Records> = new Map<string, Records>([
  ['OffsetsMessageFormatter', offsetsRecords.filter(({ recordType }) => recordType <= 1)],
  ['GroupMetadataMessageFormatter', offsetsRecords.filter(({ recordType }) => recordType === 2)],
  ['TransactionLogMessageFormatter', Object.values(transactionTopicRecords) as Records],
  ['ShareGroupStateMessageFormatter', Object.values(shareStateTopicRecords) as Records],
])

export function decodeTopicRecord(
  records: Records,
  { offset, key, value }: { offset: number; key: Buffer | null; value: Buffer | null },
): DecodedTexts {
  try {
    const type = recordTypeOf(key ?? Buffer.alloc(0))
    const record = records.find(each => each.recordType === type)
    if (key === null || record === undefined) {
      return { key: `Unknown record type ${type} at offset ${offset}, skipping.`, payload: null }
    }
    const data = textOf(record.key.fields, 0, decodeRecordKey(record, key) as Value)
    return { key: `{"type":"${type}","data":${data}}`, payload: valueText(record, value) }
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
    return { key: `Error at offset ${offset}, skipping. ${error.message}`, payload: null }
  }
}

/** A record as the formatters for these topics print it, on one line. Null if it is none of `records`. */
export function topicRecordJson(
  records: Records,
  { offset, key, value }: { offset: number; key: Buffer | null; value: Buffer | null },
): string | null {
  if (key === null) return null
  try {
    const type = recordTypeOf(key)
    const record = records.find(each => each.recordType === type)
    if (record === undefined) return null
    const keyData = textOf(record.key.fields, 0, decodeRecordKey(record, key) as Value)
    const head = `{"key":{"type":${type},"data":${keyData}}`
    if (value === null) return `${head},"value":null}`
    const version = value.readInt16BE()
    const data = textOf(record.value.fields, version, decodeRecordValue(record, value) as Value)
    return `${head},"value":{"version":${version},"data":${data}}}`
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
    throw new ToolError(`Could not read record at offset ${offset} due to: ${error.message}`)
  }
}

function valueText(record: TopicRecord, bytes: Buffer | null): string {
  if (bytes === null) return '<DELETE>'
  const value = decodeRecordValue(record, bytes) as Value
  const version = bytes.readInt16BE()
  const { fields } = record.value
  const data =
    (record as unknown) === offsetsTopicRecords.groupMetadata &&
    value['protocolType'] === 'consumer'
      ? textOf(fields, version, value, CONSUMER_PARTS)
      : textOf(fields, version, value)
  return `{"version":"${version}","data":${data}}`
}

/** What members of classic consumer groups have in their bytes. */
const CONSUMER_PARTS: ReadonlyMap<string, Message<Fields>> = new Map([
  ['subscription', consumerProtocolSubscription as unknown as Message<Fields>],
  ['assignment', consumerProtocolAssignment as unknown as Message<Fields>],
])

function textOf(
  fields: Fields,
  version: number,
  value: Value,
  parts?: ReadonlyMap<string, Message<Fields>>,
): string {
  const texts: string[] = []
  for (const [name, field] of Object.entries(fields)) {
    const item = value[name]
    const isThere = version >= field.since && version <= field.until
    if (!isThere || (field.tag !== null && isDefault(field, item))) continue
    const part = parts?.get(name)
    const text =
      part !== undefined && Buffer.isBuffer(item) && item.length > 1
        ? partText(part, item)
        : itemText(field, version, item, parts)
    texts.push(`"${name}":${text}`)
  }
  return `{${texts.join()}}`
}

function partText(message: Message<Fields>, bytes: Buffer): string {
  const version = Math.min(bytes.readInt16BE(), message.maxVersion)
  const decoded: Decoded<Message<Fields>> = decodeVersioned(message, bytes, { orNewer: true })
  return textOf(message.fields, version, decoded)
}

function itemText(
  field: Field,
  version: number,
  item: unknown,
  parts?: ReadonlyMap<string, Message<Fields>>,
): string {
  const { element, fields } = field
  if (element !== null && Array.isArray(item)) {
    return `[${item.map(each => itemText(element, version, each, parts)).join()}]`
  }
  if (fields !== null && item !== null) return textOf(fields, version, item as Value, parts)
  if (Buffer.isBuffer(item)) return `"${item.toString('base64')}"`
  return typeof item === 'bigint' ? String(item) : JSON.stringify(item)
}

/** Tagged fields are left out then, as on the wire. */
function isDefault({ default: given, kind }: Field, item: unknown): boolean {
  if (given !== undefined) return item === given || String(item) === String(given)
  if (Array.isArray(item)) return item.length === 0
  return kind === 'uuid' ? item === ZERO_UUID : item === null || item === '' || Number(item) === 0
}
