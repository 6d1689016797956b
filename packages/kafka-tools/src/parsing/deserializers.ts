// Kafka's own deserializers, as far as their objects have a text: what --value-deserializer and the property
// value.deserializer of the console consumers name. Bytes for which a class is unknown are printed as they are.
import { ToolError } from './option-parser.ts'

interface NumberType {
  readonly bytes: number
  readonly text: (data: Buffer) => string
}

const TYPES: ReadonlyMap<string, NumberType> = new Map<string, NumberType>([
  ['Short', { bytes: 2, text: data => String(data.readInt16BE()) }],
  ['Integer', { bytes: 4, text: data => String(data.readInt32BE()) }],
  ['Long', { bytes: 8, text: data => String(data.readBigInt64BE()) }],
  ['Float', { bytes: 4, text: data => javaDouble(shortestFloat(data.readFloatBE())) }],
  ['Double', { bytes: 8, text: data => javaDouble(data.readDoubleBE()) }],
  ['Boolean', { bytes: 1, text: data => String(data[0] !== 0) }],
])

/** Turns the bytes of a record into what the class would print. Throws ToolError for the wrong number of them. */
export function deserializer(className: string | undefined): (data: Buffer) => Buffer {
  const [, name = ''] = /(\w+)Deserializer$/.exec(className ?? '') ?? []
  const type = TYPES.get(name)
  if (type === undefined) return data => data
  return data => {
    if (data.length === type.bytes) return Buffer.from(type.text(data))
    throw new ToolError(
      `org.apache.kafka.common.errors.SerializationException: Size of data received by ${name}Deserializer is not ${type.bytes}`,
    )
  }
}

const FLOAT_DIGITS = 9

/** The number with the fewest digits that is this float. */
function shortestFloat(value: number): number {
  for (let digits = 1; digits < FLOAT_DIGITS; digits++) {
    const short = Number(value.toPrecision(digits))
    if (Math.fround(short) === value) return short
  }
  return value
}

/** 1000 is 1000.0 in Java, and 10000000 is 1.0E7. */
export function javaDouble(value: number): string {
  const withPoint = (text: string): string => (/^-?\d+$/.test(text) ? `${text}.0` : text)
  if (Object.is(value, -0)) return '-0.0'
  const size = Math.abs(value)
  if (!Number.isFinite(value) || size === 0 || (size >= 1e-3 && size < 1e7)) {
    return withPoint(String(value))
  }
  const [digits = '', exponent] = value.toExponential().split('e')
  return `${withPoint(digits)}E${Number(exponent)}`
}
