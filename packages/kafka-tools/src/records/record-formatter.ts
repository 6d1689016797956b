// The record formats of kafka-console-consumer and kafka-console-share-consumer: Kafka's DefaultMessageFormatter and related
// classes. Difference from the Java tool: each record of an internal topic has a line of its own.
import type { ConsumerRecord } from '@weir/client'
import { deserializer } from '../parsing/deserializers.ts'
import { type ParsedOptions, ToolError } from '../parsing/option-parser.ts'
import { readProperties } from '../tool.ts'
import { TOPIC_FORMATTERS, topicRecordJson } from './record-decoders.ts'

/** `deliveryCount` is in records of share groups. */
type PrintedRecord = ConsumerRecord & { readonly deliveryCount?: number }
type Formatter = (record: PrintedRecord) => Buffer

/** The properties of the formatter, from the options that give some. */
export function formatterProperties(options: ParsedOptions): Map<string, string> {
  const file = options.value('formatter-config')
  const classes = ['key', 'value'].flatMap(part => {
    const name = options.value(`${part}-deserializer`)
    return name === undefined ? [] : [[`${part}.deserializer`, name] as const]
  })
  return new Map([
    ...(file === undefined ? [] : readProperties(file)),
    ...classes,
    ...options.properties('property', 'formatter-property'),
  ])
}

/** Returns the formatter for a class name, short or long. Undefined: the default formatter. */
export function recordFormatter(
  name: string | undefined,
  properties: ReadonlyMap<string, string>,
): Formatter {
  // Older releases had some of them inside of other classes, behind a dollar sign.
  const short = name?.split(/[.$]/).at(-1) ?? ''
  const records = TOPIC_FORMATTERS.get(short)
  if (records !== undefined) {
    return record => {
      const text = topicRecordJson(records, record)
      return Buffer.from(text === null ? '' : `${text}\n`)
    }
  }
  switch (short) {
    case '':
    case 'DefaultMessageFormatter':
      return defaultFormatter(properties)
    case 'NoOpMessageFormatter':
      return () => Buffer.alloc(0)
    case 'LoggingMessageFormatter':
      return defaultFormatter(properties)
    default:
      throw new ToolError(`java.lang.ClassNotFoundException: ${name}`)
  }
}

function defaultFormatter(properties: ReadonlyMap<string, string>): Formatter {
  const isTrue = (name: string, byDefault: boolean): boolean =>
    (properties.get(name) ?? String(byDefault)).trim().toLowerCase() === 'true'
  const shows = {
    timestamp: isTrue('print.timestamp', false),
    partition: isTrue('print.partition', false),
    offset: isTrue('print.offset', false),
    delivery: isTrue('print.delivery', false),
    headers: isTrue('print.headers', false),
    key: isTrue('print.key', false),
    value: isTrue('print.value', true),
  }
  const keySeparator = Buffer.from(properties.get('key.separator') ?? '\t')
  const lineSeparator = Buffer.from(properties.get('line.separator') ?? '\n')
  const headersSeparator = Buffer.from(properties.get('headers.separator') ?? ',')
  const nullLiteral = Buffer.from(properties.get('null.literal') ?? 'null')
  const keyText = deserializer(properties.get('key.deserializer'))
  const valueText = deserializer(properties.get('value.deserializer'))

  return record => {
    const fields: Buffer[] = []
    if (shows.timestamp) fields.push(Buffer.from(timestampText(record)))
    if (shows.partition) fields.push(Buffer.from(`Partition:${record.partition}`))
    if (shows.offset) fields.push(Buffer.from(`Offset:${record.offset}`))
    if (shows.delivery) {
      fields.push(Buffer.from(`Delivery:${record.deliveryCount ?? 'NOT_PRESENT'}`))
    }
    if (shows.headers) fields.push(headersText(record, headersSeparator, nullLiteral))
    if (shows.key) fields.push(record.key === null ? nullLiteral : keyText(record.key))
    if (shows.value) fields.push(record.value === null ? nullLiteral : valueText(record.value))
    const parts = fields.flatMap((field, index) => [
      field,
      index === fields.length - 1 ? lineSeparator : keySeparator,
    ])
    return Buffer.concat(parts)
  }
}

function timestampText(record: ConsumerRecord): string {
  if (record.timestamp < 0) return 'NO_TIMESTAMP'
  return `${record.isLogAppendTime ? 'LogAppendTime' : 'CreateTime'}:${record.timestamp}`
}

function headersText(record: ConsumerRecord, separator: Buffer, nullLiteral: Buffer): Buffer {
  if (record.headers.length === 0) return Buffer.from('NO_HEADERS')
  return Buffer.concat(
    record.headers.flatMap(({ key, value }, index) => [
      ...(index === 0 ? [] : [separator]),
      Buffer.from(`${key}:`),
      value ?? nullLiteral,
    ]),
  )
}
