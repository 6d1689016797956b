// Whether data written with one .proto file can be read with another. Fields count by their number,
// messages by their name; names of fields, options and services do not count.

import { type Incompatibility, Reasons } from '../errors.ts'
import type { ProtoNames } from './proto-names.ts'
import { scopeOf } from './proto-names.ts'
import {
  allFields,
  messagesOf,
  type ProtoField,
  type ProtoFile,
  type ProtoMessage,
  type ProtoType,
} from './proto-types.ts'

/** Types that share their bytes, in groups. */
const GROUPS: Readonly<Record<string, string>> = {
  int32: 'int',
  int64: 'int',
  uint32: 'int',
  uint64: 'int',
  bool: 'int',
  sint32: 'sint',
  sint64: 'sint',
  fixed32: 'fixed32',
  sfixed32: 'fixed32',
  fixed64: 'fixed64',
  sfixed64: 'fixed64',
  string: 'bytes',
  bytes: 'bytes',
}

export interface ProtoSide {
  readonly file: ProtoFile
  readonly names: ProtoNames
}

export function protoIncompatibilities(reader: ProtoSide, writer: ProtoSide): Incompatibility[] {
  const reasons = new Reasons()
  if (reader.file.package !== writer.file.package) {
    const [now, before] = [reader.file.package, writer.file.package]
    reasons.add(
      '/package',
      'package',
      `the package is '${now}', but the writer's package is '${before}'`,
    )
    return reasons.found
  }
  const comparison = new ProtoComparison(reasons, reader.names, writer.names)
  comparison.types(reader.file.types, writer.file.types, scopeOf(reader.file))
  return reasons.found
}

class ProtoComparison {
  readonly #reasons: Reasons
  readonly #reader: ProtoNames
  readonly #writer: ProtoNames
  /** Full names of messages that were compared: a message may contain itself. */
  readonly #seen = new Set<string>()

  constructor(reasons: Reasons, reader: ProtoNames, writer: ProtoNames) {
    this.#reasons = reasons
    this.#reader = reader
    this.#writer = writer
  }

  types(reader: readonly ProtoType[], writer: readonly ProtoType[], scope: string): void {
    const own = new Map(messagesOf(reader).map(message => [message.name, message]))
    for (const message of messagesOf(writer)) {
      const name = `${scope}.${message.name}`
      const same = own.get(message.name)
      if (same !== undefined) this.#messages(same, message, name)
      else this.#reasons.add(name, 'message removed', `message '${name.slice(1)}' was removed`)
    }
  }

  #messages(reader: ProtoMessage, writer: ProtoMessage, name: string): void {
    if (this.#seen.has(name)) return
    this.#seen.add(name)
    const written = new Map(allFields(writer).map(field => [field.number, field]))
    const read = new Map(allFields(reader).map(field => [field.number, field]))
    for (const [number, field] of read) {
      const before = written.get(number)
      const isRequired = field.label === 'required'
      if (isRequired !== (before?.label === 'required')) {
        this.#reasons.add(
          `${name}.${field.name}`,
          'required',
          `required field ${number} was added or changed`,
        )
      } else if (before !== undefined) this.#fields(field, before, name)
    }
    for (const [number, field] of written) {
      if (field.label === 'required' && !read.has(number)) {
        this.#reasons.add(
          `${name}.${field.name}`,
          'required',
          `required field ${number} was removed`,
        )
      }
    }
    this.#oneofs(reader, writer, name)
    this.types(reader.types, writer.types, name)
  }

  #fields(reader: ProtoField, writer: ProtoField, scope: string): void {
    const at = `${scope}.${reader.name}`
    const isMap = reader.mapKey !== null
    const now = this.#kind(this.#reader, reader, scope)
    const before = this.#kind(this.#writer, writer, scope)
    const keys = [reader.mapKey, writer.mapKey].map(key => GROUPS[key ?? ''] ?? key)
    if (isMap !== (writer.mapKey !== null) || keys[0] !== keys[1] || now !== before) {
      const message = `field ${reader.number} is ${typeText(reader)}, but the writer's field is ${typeText(writer)}`
      this.#reasons.add(at, 'type', message)
      return
    }
    const [own, other] = [this.#reader.typeOf(now), this.#writer.typeOf(before)]
    if (own?.kind === 'message' && other?.kind === 'message') this.#messages(own, other, now)
  }

  /** The group of types that the field's type can be changed within; of messages their full name. */
  #kind(names: ProtoNames, field: ProtoField, scope: string): string {
    if (field.group !== null) return `group ${field.type}`
    const type = names.resolve(field.type, scope)
    return names.typeOf(type)?.kind === 'enum' ? 'int' : (GROUPS[type] ?? type)
  }

  #oneofs(reader: ProtoMessage, writer: ProtoMessage, name: string): void {
    const plain = new Set(writer.fields.map(field => field.number))
    const inOneofs = new Set(writer.oneofs.flatMap(({ fields }) => fields.map(each => each.number)))
    for (const oneof of reader.oneofs) {
      const moved = oneof.fields.filter(field => plain.has(field.number))
      const old = oneof.fields.filter(field => inOneofs.has(field.number))
      if (moved.length === 0 || moved.length + old.length === 1) continue
      const fields = moved.map(field => field.name).join(', ')
      const message = `${fields} moved into oneof '${oneof.name}', where only one of its fields can be set`
      this.#reasons.add(`${name}.${oneof.name}`, 'oneof', message)
    }
    const read = new Set(allFields(reader).map(field => field.number))
    for (const oneof of writer.oneofs) {
      for (const field of oneof.fields) {
        if (read.has(field.number)) continue
        const message = `field '${field.name}' of oneof '${oneof.name}' was removed`
        this.#reasons.add(`${name}.${oneof.name}`, 'oneof', message)
      }
    }
  }
}

function typeText({ type, mapKey }: ProtoField): string {
  return mapKey === null ? type : `map<${mapKey}, ${type}>`
}
