// One endpoint of the REST API: what it does, and its description for the OpenAPI document.

import type { BodyLimits, HttpRequest, HttpResponse } from '@weir/core'
import type { JsonObject, JsonValue } from '@weir/schemas'
import type { User } from '../access/users.ts'
import type { Slices } from '../http/json-slices.ts'
import type { JsonSchema } from './json-schemas.ts'
import type { RecordSchemas } from './record-schemas.ts'
import type { ConsumerInstances } from './v2/consumer-instances.ts'

export interface RestServices {
  readonly schemas: RecordSchemas
  readonly consumers: ConsumerInstances
  /** Whether the listener speaks HTTPS. */
  readonly isEncrypted: boolean
}

export interface RestCall {
  readonly services: RestServices
  readonly request: HttpRequest
  readonly user: User
  /** Long work asks it when to let other clients in. */
  readonly slices: Slices
  /** Decoded. */
  readonly path: (name: string) => string
  /** A whole number from the path. Throws RestError 404. */
  readonly pathNumber: (name: string) => number
  readonly query: ReadonlyMap<string, string>
  /** The checked body; empty where the endpoint has none. */
  readonly body: JsonObject
  /** 'http://HOST:PORT', as the client reached the node. */
  readonly baseUrl: string
}

export interface BodyRow {
  readonly schema: JsonSchema
  /** application/json unless given. */
  readonly types?: readonly string[]
  /** BODY_LIMITS unless given. */
  readonly limits?: BodyLimits
  /** The body may be left out. */
  readonly isOptional?: boolean
  /** The endpoint reads the request itself. */
  readonly isStreamed?: boolean
  readonly example?: unknown
}

export interface EndpointRow {
  readonly summary: string
  readonly query?: Readonly<Record<string, JsonSchema>>
  readonly body?: BodyRow
  readonly status: number
  /** Left out for responses without a body. */
  readonly response?: JsonSchema
  readonly responseTypes?: readonly string[]
  /** Resolves to the body, or to a whole response. */
  readonly handle: (call: RestCall) => Promise<unknown>
}

export type EndpointTable = Readonly<Record<string, EndpointRow>>

/** A response that its endpoint has made itself. */
export class WholeResponse {
  readonly response: HttpResponse

  constructor(response: HttpResponse) {
    this.response = response
  }
}

/** A member of a checked body. */
export function textIn(body: JsonObject, name: string): string | undefined {
  const value: JsonValue | undefined = body.get(name)
  return typeof value === 'string' ? value : undefined
}
