// The file of a schema, with its type and references, as commands take them.
import { SCHEMA_TYPES, type SchemaType } from '@weir/schemas'
import type { Options } from 'yargs'
import { UsageError } from '../errors.ts'
import { readText } from '../io/read-text.ts'
import type { NewSchema, Reference } from './registry-client.ts'

export const schemaFilePositionals = {
  subject: { type: 'string', demandOption: true, describe: 'A subject, such as orders-value' },
  file: {
    type: 'string',
    demandOption: true,
    describe: 'The schema file, or - for standard input',
  },
} as const satisfies Record<string, Options>

export const schemaFileOptions = {
  type: {
    type: 'string',
    choices: SCHEMA_TYPES,
    describe: 'The schema type',
    defaultDescription:
      'by file extension: .proto is Protobuf, .json is JSON Schema, and others are Avro',
  },
  reference: {
    alias: 'r',
    type: 'string',
    array: true,
    default: [] as string[],
    defaultDescription: 'none',
    describe: 'A schema reference, as NAME=SUBJECT or NAME=SUBJECT@VERSION (repeatable)',
    nargs: 1,
  },
} as const satisfies Record<string, Options>

export interface SchemaFileArguments {
  readonly file: string
  readonly type?: SchemaType | undefined
  readonly reference: readonly string[]
}

/** Throws UsageError and CommandError. */
export function readSchemaFile({ file, type, reference }: SchemaFileArguments): NewSchema {
  return {
    schema: readText(file),
    schemaType: type ?? typeByName(file),
    references: reference.map(referenceOf),
  }
}

function typeByName(file: string): SchemaType {
  if (file.endsWith('.proto')) return 'PROTOBUF'
  return file.endsWith('.json') ? 'JSON' : 'AVRO'
}

function referenceOf(text: string): Reference {
  const match = /^([^=]+)=(.+?)(?:@(\d+))?$/.exec(text)
  const [, name, subject, version] = match ?? []
  if (name === undefined || subject === undefined) {
    throw new UsageError(`--reference takes NAME=SUBJECT or NAME=SUBJECT@VERSION, not '${text}'`)
  }
  return { name, subject, version: version === undefined ? -1 : Number(version) }
}
