// A serialized FileDescriptorProto as a .proto file: serializers register that instead of text. Options
// that a descriptor keeps as extensions are not known here and left out.

import { SchemaError } from '../errors.ts'
import { decodeDescriptor } from './descriptor-codec.ts'
import {
  EDITIONS,
  type EnumDescriptor,
  FIELD_TYPES,
  type FieldDescriptor,
  GROUP_TYPE,
  isChoice,
  LABELS,
  type MessageDescriptor,
  type MethodDescriptor,
  type OptionsDescriptor,
  type RangeDescriptor,
} from './descriptor-shapes.ts'
import { jsonNameOf } from './proto-names.ts'
import type {
  ProtoEnum,
  ProtoExtend,
  ProtoField,
  ProtoFile,
  ProtoMessage,
  ProtoMethod,
  ProtoOption,
  ProtoRange,
  ProtoReserved,
} from './proto-types.ts'

const MAX_RANGE_END = 536_870_912

/** Throws SchemaError. */
export function protoOfDescriptor(bytes: Buffer): ProtoFile {
  const file = decodeDescriptor(bytes)
  if (file.messageType === undefined && file.enumType === undefined && file.name === undefined) {
    throw new SchemaError('this is neither a .proto file nor a file descriptor')
  }
  const edition = EDITIONS.get(file.edition ?? 0) ?? null
  if (file.syntax === 'editions' && edition === null) {
    throw new SchemaError(`the file descriptor has an unsupported edition: ${file.edition}`)
  }
  // Neither has labels for fields that are there at most once.
  const isPlain = file.syntax === 'proto3' || edition !== null
  const publics = new Set(file.publicDependency ?? [])
  return {
    syntax: edition === null ? (file.syntax ?? null) : null,
    edition,
    package: file.package ?? '',
    imports: (file.dependency ?? []).map((path, index) => ({
      path,
      kind: publics.has(index) ? 'public' : null,
    })),
    options: optionsOf(file.options),
    types: [
      ...(file.messageType ?? []).map(each => messageOf(each, isPlain)),
      ...(file.enumType ?? []).map(enumOf),
    ],
    extends: extendsOf(file.extension, isPlain),
    services: (file.service ?? []).map(({ name = '', method = [], options }) => ({
      name,
      methods: method.map(methodOf),
      options: optionsOf(options),
    })),
  }
}

function optionsOf(options: OptionsDescriptor = {}): ProtoOption[] {
  return Object.entries(options)
    .filter(([name]) => name !== 'map_entry')
    .map(([name, value]) => ({
      name,
      value: isChoice(name) ? String(value) : JSON.stringify(value),
    }))
}

function messageOf(descriptor: MessageDescriptor, isPlain: boolean): ProtoMessage {
  const nested = descriptor.nestedType ?? []
  const entries = new Map(
    nested.filter(each => each.options?.['map_entry'] === true).map(each => [each.name, each]),
  )
  const fields = descriptor.field ?? []
  const shortName = ({ typeName = '' }: FieldDescriptor) =>
    typeName.slice(typeName.lastIndexOf('.') + 1)
  const groupNames = new Set(fields.filter(({ type }) => type === GROUP_TYPE).map(shortName))
  const toField = (field: FieldDescriptor): ProtoField => {
    const name = shortName(field)
    const entry = entries.get(name)
    if (entry !== undefined) return mapOf(field, entry, isPlain)
    const group = field.type === GROUP_TYPE ? nested.find(each => each.name === name) : undefined
    const plain = fieldOf(field, isPlain)
    return group === undefined ? plain : { ...plain, type: name, group: messageOf(group, isPlain) }
  }
  const isInOneof = (field: FieldDescriptor) =>
    field.oneofIndex !== undefined && field.proto3Optional !== true
  const oneofs = (descriptor.oneofDecl ?? []).map(({ name = '' }, index) => ({
    name,
    options: [],
    fields: fields
      .filter(field => isInOneof(field) && field.oneofIndex === index)
      .map(field => ({ ...toField(field), label: null })),
  }))
  return {
    kind: 'message',
    name: descriptor.name ?? '',
    reserved: reservedOf(descriptor.reservedRange, descriptor.reservedName, 1),
    options: optionsOf(descriptor.options),
    fields: fields.filter(field => !isInOneof(field)).map(toField),
    oneofs: oneofs.filter(oneof => oneof.fields.length > 0),
    extensions: rangesOf(descriptor.extensionRange, 1),
    extends: extendsOf(descriptor.extension, isPlain),
    types: [
      ...nested
        .filter(({ name = '' }) => !entries.has(name) && !groupNames.has(name))
        .map(each => messageOf(each, isPlain)),
      ...(descriptor.enumType ?? []).map(enumOf),
    ],
  }
}

function fieldOf(field: FieldDescriptor, isPlain: boolean): ProtoField {
  const scalar = FIELD_TYPES[field.type ?? 0] ?? ''
  const isNamed = field.typeName !== undefined && field.typeName !== ''
  const label = LABELS[field.label ?? 1] || null
  const isImplied = isPlain && label === 'optional' && field.proto3Optional !== true
  const options = optionsOf(field.options)
  const { name = '', jsonName } = field
  // Most descriptors name them all.
  if (jsonName !== undefined && jsonName !== jsonNameOf(name)) {
    options.unshift({ name: 'json_name', value: JSON.stringify(jsonName) })
  }
  if (field.defaultValue !== undefined) {
    const text = field.defaultValue
    // That of bytes has its escapes already.
    const value =
      scalar === 'string' ? JSON.stringify(text) : scalar === 'bytes' ? `"${text}"` : text
    options.unshift({ name: 'default', value })
  }
  return {
    name,
    number: field.number ?? 0,
    label: isImplied ? null : label,
    type: isNamed ? (field.typeName ?? '') : scalar,
    mapKey: null,
    options,
    group: null,
  }
}

function mapOf(field: FieldDescriptor, entry: MessageDescriptor, isPlain: boolean): ProtoField {
  const [key, value] = [1, 2].map(number => {
    const found = entry.field?.find(each => each.number === number)
    if (found === undefined) throw new SchemaError(`map ${field.name} has no key or no value`)
    return fieldOf(found, isPlain).type
  })
  return {
    ...fieldOf(field, isPlain),
    label: null,
    type: value ?? '',
    mapKey: key ?? '',
  }
}

function enumOf(descriptor: EnumDescriptor): ProtoEnum {
  return {
    kind: 'enum',
    name: descriptor.name ?? '',
    reserved: reservedOf(descriptor.reservedRange, descriptor.reservedName, 0),
    options: optionsOf(descriptor.options),
    values: (descriptor.value ?? []).map(({ name = '', number = 0, options }) => ({
      name,
      number,
      options: optionsOf(options),
    })),
  }
}

/** `exclusiveBy`: ends of messages are exclusive, those of enums are not. */
function rangesOf(ranges: readonly RangeDescriptor[] = [], exclusiveBy: number): ProtoRange[] {
  return ranges.map(({ start = 0, end = 0 }) => ({
    from: start,
    to: end >= MAX_RANGE_END ? 'max' : end - exclusiveBy,
  }))
}

function reservedOf(
  ranges: readonly RangeDescriptor[] | undefined,
  names: readonly string[] = [],
  exclusiveBy: number,
): ProtoReserved[] {
  const reserved: ProtoReserved[] = []
  const numbers = rangesOf(ranges, exclusiveBy)
  if (numbers.length > 0) reserved.push({ ranges: numbers, names: [] })
  if (names.length > 0) reserved.push({ ranges: [], names })
  return reserved
}

function extendsOf(fields: readonly FieldDescriptor[] = [], isPlain: boolean): ProtoExtend[] {
  const byMessage = new Map<string, ProtoField[]>()
  for (const field of fields) {
    const name = field.extendee ?? ''
    byMessage.set(name, [...(byMessage.get(name) ?? []), fieldOf(field, isPlain)])
  }
  return [...byMessage].map(([name, each]) => ({ name, fields: each }))
}

function methodOf(method: MethodDescriptor): ProtoMethod {
  return {
    name: method.name ?? '',
    request: method.inputType ?? '',
    response: method.outputType ?? '',
    streamsRequest: method.clientStreaming ?? false,
    streamsResponse: method.serverStreaming ?? false,
    options: optionsOf(method.options),
  }
}
