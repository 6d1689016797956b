// A version of a subject as clients are told of it: empty members are left out.

import { parseSchema, type SchemaType } from '@weir/schemas'
import { sourceOf } from './references.ts'
import type { RegistryState } from './registry-state.ts'
import type { StoredSchema } from './registry-types.ts'

export interface SchemaResponse {
  readonly [member: string]: unknown
}

/** The type of schemas that has the format. As in other registries, any other format is none. */
const FORMATS: ReadonlyMap<string, SchemaType> = new Map<string, SchemaType>([
  ['serialized', 'PROTOBUF'],
  ['resolved', 'AVRO'],
])

/**
 * In the form that the client asked for: `serialized` gives a Protobuf schema as its descriptor, `resolved` an
 * Avro schema with the types that it refers to.
 */
export function schemaText(
  state: RegistryState,
  schema: StoredSchema,
  format: string | undefined,
): string {
  if (FORMATS.get(format ?? '') !== schema.schemaType) return schema.schema
  const { type, text, references } = sourceOf(state, schema)
  const parsed = parseSchema(type, text, references)
  return parsed.descriptor()?.toString('base64') ?? parsed.resolvedText() ?? schema.schema
}

/** Without subject, version and id. */
export function contentResponse(
  state: RegistryState,
  schema: StoredSchema,
  format?: string,
): SchemaResponse {
  const { schemaType, references, metadata, ruleSet, guid } = schema
  return {
    guid,
    schemaType,
    ...(references.length > 0 ? { references } : {}),
    ...(metadata === null ? {} : { metadata }),
    ...(ruleSet === null ? {} : { ruleSet }),
    schema: schemaText(state, schema, format),
  }
}

export function versionResponse(
  state: RegistryState,
  schema: StoredSchema,
  format?: string,
): SchemaResponse {
  const { subject, version, id, deleted } = schema
  return { subject, version, id, ...contentResponse(state, schema, format), deleted }
}
