// Encodes and decodes FileDescriptorProto with protobufjs, which is loaded on first use. It compiles only
// the descriptor.json that it ships, never a user's schema.

import { createRequire } from 'node:module'
import type Protobuf from 'protobufjs/light.js'
import { SchemaError } from '../errors.ts'
import type { FileDescriptor } from './descriptor-shapes.ts'

/**
 * Fields that are skipped like unknown ones. The registry finds a schema by the text made from its
 * descriptor, so an option that is added to that text makes a new version of a registered schema.
 */
const SKIPPED: ReadonlySet<string> = new Set([
  'debugRedact',
  'deprecatedLegacyJsonFieldConflicts',
  'editionDefaults',
  'featureSupport',
  'features',
  'javaGenerateEqualsAndHash',
  'retention',
  'sourceCodeInfo',
  'targets',
  'uninterpretedOption',
  'unverifiedLazy',
])
/** Enums that are read as numbers, so that a value from a newer compiler is not lost. */
const NUMBERED: ReadonlySet<string> = new Set(['Edition', 'Label', 'Type'])

let loaded: Protobuf.Type | undefined

function library(): typeof Protobuf {
  return createRequire(import.meta.url)('protobufjs/light.js') as typeof Protobuf
}

function fileType(): Protobuf.Type {
  if (loaded !== undefined) return loaded
  const { Root } = library()
  const json = createRequire(import.meta.url)('protobufjs/google/protobuf/descriptor.json')
  const { google } = structuredClone(json.nested)
  const types: Record<string, Partial<Protobuf.IType>> = google.nested.protobuf.nested
  for (const [name, type] of Object.entries(types)) {
    if (type.fields !== undefined) type.fields = adapted(type.fields, name.endsWith('Options'))
  }
  loaded = Root.fromJSON({ nested: { google } }).lookupType('google.protobuf.FileDescriptorProto')
  return loaded
}

/** Options get the names that they have in a .proto file. */
function adapted(fields: Protobuf.IType['fields'], areOptions: boolean): Protobuf.IType['fields'] {
  return Object.fromEntries(
    Object.entries(fields)
      .filter(([name]) => !SKIPPED.has(name))
      .map(([name, field]) => [
        areOptions ? name.replaceAll(/[A-Z]/g, letter => `_${letter.toLowerCase()}`) : name,
        NUMBERED.has(field.type) ? { id: field.id, type: 'int32' } : field,
      ]),
  )
}

/** Leaves out unknown fields. Throws SchemaError, also for more than 100 levels of nesting. */
export function decodeDescriptor(bytes: Buffer): FileDescriptor {
  const type = fileType()
  try {
    return type.toObject(type.decode(bytes), { enums: String })
  } catch (error) {
    if (error instanceof RangeError)
      throw new SchemaError('the file descriptor ends within a field')
    if (isTooDeep(error)) throw new SchemaError('the file descriptor is nested too deep')
    throw new SchemaError('expected a serialized file descriptor, got other bytes')
  }
}

/** Leaves out unknown options. */
export function encodeDescriptor(descriptor: FileDescriptor): Buffer {
  const type = fileType()
  const { util } = library()
  const limit = util.recursionLimit
  // The parser has limited the nesting of messages. Their fields and options lie a few levels deeper.
  util.recursionLimit = Number.POSITIVE_INFINITY
  try {
    return Buffer.from(type.encode(type.fromObject(descriptor)).finish())
  } finally {
    util.recursionLimit = limit
  }
}

function isTooDeep(error: unknown): boolean {
  return error instanceof Error && error.message.includes('depth')
}
