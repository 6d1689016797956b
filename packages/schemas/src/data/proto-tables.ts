// The fields of Protobuf messages by number and by name, made for each message when it is first met.

import { jsonNameOf, type ProtoNames, scopeOf } from '../protobuf/proto-names.ts'
import {
  allFields,
  messagesOf,
  type ProtoEnum,
  type ProtoField,
  type ProtoFile,
  type ProtoMessage,
  type ProtoType,
} from '../protobuf/proto-types.ts'
import { DataError } from './data-error.ts'
import { wellKnownMessage } from './well-known-protos.ts'

export type FieldType =
  | { readonly kind: 'scalar'; readonly name: string }
  | { readonly kind: 'enum'; readonly type: ProtoEnum }
  /** Found when needed: messages contain themselves. */
  | { readonly kind: 'message'; readonly name: string }

export interface FieldRow {
  readonly number: number
  readonly name: string
  readonly jsonName: string
  readonly type: FieldType
  readonly isRepeated: boolean
  readonly isPacked: boolean
  /** A field that is not in the data has its default; false if it can be absent. */
  readonly hasDefault: boolean
  readonly isRequired: boolean
  /** The type of the keys of a map. Null for other fields. */
  readonly mapKey: string | null
}

export interface MessageTable {
  /** With a leading dot. */
  readonly name: string
  readonly fields: readonly FieldRow[]
  readonly byNumber: ReadonlyMap<number, FieldRow>
  /** By the name in the file and by that in JSON. */
  readonly byName: ReadonlyMap<string, FieldRow>
}

const NOT_PACKED: ReadonlySet<string> = new Set(['string', 'bytes'])

export class ProtoTables {
  readonly #file: ProtoFile
  readonly #names: ProtoNames
  readonly #tables = new Map<string, MessageTable>()

  constructor(file: ProtoFile, names: ProtoNames) {
    this.#file = file
    this.#names = names
  }

  /** The message at a path such as [0] (the first one) or [1, 0]. Throws DataError. */
  at(path: readonly number[]): MessageTable {
    let name = scopeOf(this.#file)
    let types: readonly ProtoType[] = this.#file.types
    for (const index of path) {
      const message = messagesOf(types)[index]
      if (message === undefined) {
        throw new DataError('', `the schema has no message at position ${path.join('.')}`)
      }
      name = `${name}.${message.name}`
      types = message.types
    }
    return this.table(name)
  }

  /** Throws DataError. */
  table(name: string): MessageTable {
    const known = this.#tables.get(name)
    if (known !== undefined) return known
    const type = this.#names.typeOf(name) ?? wellKnownMessage(name)
    if (type?.kind !== 'message') {
      throw new DataError('', `data of type ${name.slice(1)} is not supported`)
    }
    const table = this.#tableOf(name, type)
    this.#tables.set(name, table)
    return table
  }

  #tableOf(name: string, message: ProtoMessage): MessageTable {
    const inOneof = new Set(message.oneofs.flatMap(oneof => oneof.fields))
    const fields = allFields(message).map(field => this.#row(field, name, inOneof.has(field)))
    return {
      name,
      fields,
      byNumber: new Map(fields.map(field => [field.number, field])),
      byName: new Map(
        fields.flatMap(field => [[field.jsonName, field] as const, [field.name, field] as const]),
      ),
    }
  }

  #row(field: ProtoField, scope: string, isInOneof: boolean): FieldRow {
    const { name, number, label, mapKey } = field
    if (field.group !== null)
      throw new DataError('', `'${name}' is a group, which is not supported`)
    const type = this.#typeOf(field.type, scope)
    const option = (wanted: string) => field.options.find(each => each.name === wanted)?.value
    const isOld = this.#file.syntax !== 'proto3' && this.#file.edition === null
    const isRepeated = label === 'repeated' || mapKey !== null
    const mayBePacked =
      type.kind !== 'message' && !(type.kind === 'scalar' && NOT_PACKED.has(type.name))
    return {
      number,
      name,
      jsonName: option('json_name')?.replace(/^["']|["']$/g, '') ?? jsonNameOf(name),
      type,
      isRepeated,
      isPacked: mayBePacked && mapKey === null && (option('packed') ?? String(!isOld)) === 'true',
      hasDefault:
        isRepeated ||
        (this.#file.syntax === 'proto3' && !isInOneof && label === null && type.kind !== 'message'),
      isRequired: label === 'required',
      mapKey,
    }
  }

  #typeOf(name: string, scope: string): FieldType {
    const full =
      scope.startsWith('.google.') && !name.includes('.') ? name : this.#names.resolve(name, scope)
    if (!full.startsWith('.')) return { kind: 'scalar', name: full }
    const type = this.#names.typeOf(full)
    return type?.kind === 'enum' ? { kind: 'enum', type } : { kind: 'message', name: full }
  }
}
