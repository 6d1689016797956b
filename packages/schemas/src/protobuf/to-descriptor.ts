// A .proto file as a serialized FileDescriptorProto, which some clients ask for instead of text.

import { encodeDescriptor } from './descriptor-codec.ts'
import {
  EDITIONS,
  type EnumDescriptor,
  FIELD_TYPES,
  type FieldDescriptor,
  type FileDescriptor,
  GROUP_TYPE,
  LABELS,
  type MessageDescriptor,
  type OptionsDescriptor,
  type RangeDescriptor,
} from './descriptor-shapes.ts'
import { type ProtoNames, scopeOf } from './proto-names.ts'
import {
  messagesOf,
  type ProtoEnum,
  type ProtoField,
  type ProtoFile,
  type ProtoMessage,
  type ProtoOption,
  type ProtoRange,
  type ProtoReserved,
  type ProtoType,
  SCALARS,
} from './proto-types.ts'

/** Options of fields that a descriptor has as members. */
const OWN_MEMBERS: ReadonlySet<string> = new Set(['default', 'json_name'])
const MESSAGE_TYPE = 11
const ENUM_TYPE = 14
const MAX_RANGE_END = 536_870_912
/** Enums of files that every compiler has: all other types there are messages. */
const WELL_KNOWN_ENUMS: ReadonlySet<string> = new Set([
  '.google.protobuf.NullValue',
  '.google.protobuf.Syntax',
  '.google.protobuf.Field.Kind',
  '.google.protobuf.Field.Cardinality',
])

/** Throws SchemaError if a type is not known. */
export function descriptorOf(file: ProtoFile, names: ProtoNames, fileName: string): Buffer {
  const writer = new DescriptorWriter(names, file.syntax === 'proto3')
  const scope = scopeOf(file)
  const descriptor: FileDescriptor = {
    name: fileName,
    package: file.package === '' ? undefined : file.package,
    dependency: file.imports.map(({ path }) => path),
    publicDependency: file.imports.flatMap(({ kind }, index) => (kind === 'public' ? [index] : [])),
    messageType: messagesOf(file.types).map(each => writer.message(each, `${scope}.${each.name}`)),
    enumType: enumsOf(file.types),
    extension: file.extends.flatMap(({ name, fields }) =>
      fields.map(field => ({
        ...writer.field(field, scope),
        extendee: names.resolve(name, scope),
      })),
    ),
    service: file.services.map(service => ({
      name: service.name,
      options: optionsOf(service.options),
      method: service.methods.map(method => ({
        name: method.name,
        inputType: names.resolve(method.request, scope),
        outputType: names.resolve(method.response, scope),
        clientStreaming: method.streamsRequest,
        serverStreaming: method.streamsResponse,
        options: optionsOf(method.options),
      })),
    })),
    options: optionsOf(file.options),
    ...(file.edition === null
      ? { syntax: file.syntax === 'proto3' ? file.syntax : undefined }
      : { syntax: 'editions', edition: editionNumber(file.edition) }),
  }
  return encodeDescriptor(descriptor)
}

function editionNumber(edition: string): number | undefined {
  return [...EDITIONS].find(([, name]) => name === edition)?.[0]
}

class DescriptorWriter {
  readonly #names: ProtoNames
  readonly #isProto3: boolean

  constructor(names: ProtoNames, isProto3: boolean) {
    this.#names = names
    this.#isProto3 = isProto3
  }

  message(message: ProtoMessage, scope: string): MessageDescriptor {
    const { fields, oneofs } = message
    const groups = fields.flatMap(({ group }) => group ?? [])
    const maps = fields.filter(({ mapKey }) => mapKey !== null)
    const optionals = fields.filter(field => this.#isProto3 && field.label === 'optional')
    return {
      name: message.name,
      field: [
        ...fields.map(field => {
          const at = optionals.indexOf(field)
          const isOptional = at >= 0
          return {
            ...this.field(field, scope),
            oneofIndex: isOptional ? oneofs.length + at : undefined,
            proto3Optional: isOptional ? true : undefined,
          }
        }),
        ...oneofs.flatMap((oneof, oneofIndex) =>
          oneof.fields.map(field => ({ ...this.field(field, scope), oneofIndex })),
        ),
      ],
      nestedType: [
        ...[...messagesOf(message.types), ...groups].map(each =>
          this.message(each, `${scope}.${each.name}`),
        ),
        ...maps.map(field => this.#mapEntry(field, scope)),
      ],
      enumType: enumsOf(message.types),
      extensionRange: message.extensions.map(range => rangeOf(range, 1)),
      extension: message.extends.flatMap(({ name, fields: extended }) =>
        extended.map(field => ({
          ...this.field(field, scope),
          extendee: this.#names.resolve(name, scope),
        })),
      ),
      // An optional field of proto3 is a oneof of its own.
      oneofDecl: [...oneofs, ...optionals.map(({ name }) => ({ name: `_${name}` }))].map(
        ({ name }) => ({ name }),
      ),
      options: optionsOf(message.options),
      ...reservedOf(message.reserved, 1),
    }
  }

  field(field: ProtoField, scope: string): FieldDescriptor {
    const option = (wanted: string) => {
      const value = field.options.find(({ name }) => name === wanted)?.value
      return value === undefined ? undefined : unquoted(value)
    }
    const base = {
      name: field.name,
      number: field.number,
      label: field.mapKey === null ? LABELS.indexOf(field.label ?? 'optional') : LABELS.length - 1,
      defaultValue: field.type === 'string' ? unescaped(option('default')) : option('default'),
      jsonName: option('json_name'),
      options: optionsOf(field.options.filter(({ name }) => !OWN_MEMBERS.has(name))),
    }
    if (field.mapKey !== null) {
      return { ...base, type: MESSAGE_TYPE, typeName: `${scope}.${entryName(field)}` }
    }
    if (field.group !== null)
      return { ...base, type: GROUP_TYPE, typeName: `${scope}.${field.type}` }
    const type = this.#names.resolve(field.type, scope)
    if (SCALARS.has(type)) return { ...base, type: FIELD_TYPES.indexOf(type) }
    const isEnum = this.#names.typeOf(type)?.kind === 'enum' || WELL_KNOWN_ENUMS.has(type)
    return { ...base, type: isEnum ? ENUM_TYPE : MESSAGE_TYPE, typeName: type }
  }

  #mapEntry(field: ProtoField, scope: string): MessageDescriptor {
    const part = { label: 'optional', mapKey: null, options: [], group: null } as const
    return {
      name: entryName(field),
      field: [
        this.field({ ...part, name: 'key', number: 1, type: field.mapKey ?? '' }, scope),
        this.field({ ...part, name: 'value', number: 2, type: field.type }, scope),
      ],
      options: { map_entry: true },
    }
  }
}

/** 'line_items' has the entries 'LineItemsEntry'. */
function entryName({ name }: ProtoField): string {
  return `${name.replaceAll(/(?:^|_)([a-z])?/g, (_, letter = '') => letter.toUpperCase())}Entry`
}

function enumsOf(types: readonly ProtoType[]): EnumDescriptor[] {
  return types
    .filter((type): type is ProtoEnum => type.kind === 'enum')
    .map(type => ({
      name: type.name,
      value: type.values.map(value => ({ ...value, options: optionsOf(value.options) })),
      options: optionsOf(type.options),
      ...reservedOf(type.reserved, 0),
    }))
}

function rangeOf({ from, to }: ProtoRange, exclusiveBy: number): RangeDescriptor {
  return { start: from, end: to === 'max' ? MAX_RANGE_END : to + exclusiveBy }
}

function reservedOf(reserved: readonly ProtoReserved[], exclusiveBy: number) {
  return {
    reservedRange: reserved.flatMap(({ ranges }) =>
      ranges.map(range => rangeOf(range, exclusiveBy)),
    ),
    reservedName: reserved.flatMap(({ names }) => names),
  }
}

/** Undefined if there are none. The encoder leaves out unknown options. */
function optionsOf(options: readonly ProtoOption[]): OptionsDescriptor | undefined {
  if (options.length === 0) return undefined
  return Object.fromEntries(
    options.map(({ name, value }) => [
      name,
      value === 'true' ? true : value === 'false' ? false : unquoted(value),
    ]),
  )
}

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' }

function unescaped(text: string | undefined): string | undefined {
  return text?.replace(/\\(.)/g, (_, character: string) => ESCAPES[character] ?? character)
}

function unquoted(value: string): string {
  return /^["']/.test(value) ? value.slice(1, -1) : value
}
