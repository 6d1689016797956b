// Records of a Protobuf schema. Before the data stands the path to its message in the file: a count and
// the positions, or the single byte 0 for the first message.

import { ByteReader } from './byte-reader.ts'
import { DataError } from './data-error.ts'
import { ProtoData } from './proto-data.ts'
import type { ProtoTables } from './proto-tables.ts'
import type { RecordCodec } from './record-codec.ts'

const FIRST_MESSAGE = [0]
const MAX_PATH = 100

/** Writes the first message of the file, and reads any. */
export function protoCodec(tables: ProtoTables): RecordCodec {
  const data = new ProtoData(tables)
  return {
    encode: value => Buffer.concat([Buffer.from([0]), data.write(tables.at(FIRST_MESSAGE), value)]),
    decode(bytes, maxValues) {
      const reader = new ByteReader(bytes)
      const path = readPath(reader)
      return data.read(tables.at(path), reader.bytes(reader.left), maxValues)
    },
  }
}

function readPath(reader: ByteReader): readonly number[] {
  const count = reader.zigzag()
  if (count === 0) return FIRST_MESSAGE
  if (count < 0 || count > MAX_PATH) throw new DataError('', `a path of ${count} messages`)
  return Array.from({ length: count }, () => reader.zigzag())
}
