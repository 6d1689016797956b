// The parts of the schema registry that the web console's back end (packages/console-api) reads.

export type { SubjectRights, Viewer } from './access/subject-rights.ts'
export type { Registry } from './gateway.ts'
export { Slices } from './http/json-slices.ts'
export { configFor } from './registry/effective-settings.ts'
export type { RegistryState } from './registry/registry-state.ts'
export type { StoredSchema } from './registry/registry-types.ts'
export type { SchemaTopic } from './registry/schema-topic.ts'
export { contextOf, DEFAULT_CONTEXT, inContext } from './registry/subject-name.ts'
export type { RecordSchemas } from './rest/record-schemas.ts'
export { RestError } from './rest/rest-error.ts'
