// The OpenAPI document of the REST API, made from the table of its endpoints.

import type { EndpointRow, EndpointTable } from './endpoint.ts'
import { type JsonSchema, long, object, text } from './json-schemas.ts'

const ERROR = { $ref: '#/components/schemas/Error' }
const JSON_TYPE = 'application/json'
/** The parts of paths that are numbers. */
const NUMBERS: ReadonlySet<string> = new Set(['partition_id', 'broker_id'])

const DESCRIPTION =
  "Records, topics and consumer groups over HTTP, compatible with Confluent's REST Proxy.\nPaths under /v3 belong to API v3, and all others to API v2. Authenticate with the name and password of a broker user; requests have that user's permissions."

export function openApiDocument(table: EndpointTable, version: string) {
  const paths: Record<string, Record<string, unknown>> = {}
  for (const [pattern, row] of Object.entries(table)) {
    const [method = '', path = ''] = pattern.split(' ')
    const operations = paths[path] ?? {}
    operations[method.toLowerCase()] = operationOf(method, path, row)
    paths[path] = operations
  }
  return {
    openapi: '3.1.0',
    info: {
      title: 'Weir REST API',
      version,
      description: DESCRIPTION,
      license: { name: 'Apache-2.0' },
    },
    servers: [{ url: '/' }],
    security: [{ basic: [] }, {}],
    paths,
    components: {
      schemas: { Error: object({ error_code: long, message: text }) },
      securitySchemes: { basic: { type: 'http', scheme: 'basic' } },
    },
  }
}

function operationOf(method: string, path: string, row: EndpointRow) {
  const { summary, query = {}, body, status, response, responseTypes = [JSON_TYPE] } = row
  const inPath = [...path.matchAll(/\{(\w+)\}/g)].map(([, name = '']) => ({
    name,
    in: 'path',
    required: true,
    schema: NUMBERS.has(name) ? { type: 'integer', minimum: 0 } : { type: 'string', minLength: 1 },
  }))
  const inQuery = Object.entries(query).map(([name, schema]) => ({ name, in: 'query', schema }))
  const error = { description: 'The error', content: { [JSON_TYPE]: { schema: ERROR } } }
  return {
    operationId: operationId(method, path),
    summary,
    tags: [path.startsWith('/v3/') ? 'v3' : 'v2'],
    parameters: [...inPath, ...inQuery],
    ...(body === undefined
      ? {}
      : {
          requestBody: {
            required: body.isOptional !== true,
            content: contentOf(body.types ?? [JSON_TYPE], body.schema, body.example),
          },
        }),
    responses: {
      [status]: {
        description: response === undefined ? 'Done' : 'The response',
        ...(response === undefined ? {} : { content: contentOf(responseTypes, response) }),
      },
      '4XX': error,
      '5XX': error,
    },
  }
}

function contentOf(types: readonly string[], schema: JsonSchema, example?: unknown) {
  const content = example === undefined ? { schema } : { schema, example }
  return Object.fromEntries(types.map(type => [type, content]))
}

function operationId(method: string, path: string): string {
  const words = path.split(/[^a-z0-9]+/i).filter(word => word !== '')
  return [method.toLowerCase(), ...words].join('_')
}
