// The REST API on the node's HTTP listener: finds the endpoint, checks the request against its description,
// and runs it as the user who logged in.

import {
  findRoute,
  type HttpRequest,
  type HttpResponse,
  type HttpSite,
  type Logger,
  pathSegments,
  routesOf,
  textOfBody,
} from '@weir/core'
import {
  isObject,
  type JsonObject,
  type JsonValue,
  jsonValidator,
  SchemaError,
} from '@weir/schemas'
import { LOGIN_HEADERS, type Users } from '../access/users.ts'
import { Slices } from '../http/json-slices.ts'
import { acceptedType, bodyType } from '../http/media-types.ts'
import { docsResponse } from './docs-page.ts'
import {
  type BodyRow,
  type EndpointRow,
  type EndpointTable,
  type RestCall,
  type RestServices,
  WholeResponse,
} from './endpoint.ts'
import { BODY_LIMITS } from './limits.ts'
import { openApiDocument } from './openapi.ts'
import { badRequest, notFound, RestError, restErrorOf } from './rest-error.ts'
import { CONSUMER_ENDPOINTS } from './v2/consumer-endpoints.ts'
import { V2_TOPIC_ENDPOINTS } from './v2/topic-endpoints.ts'
import { CLUSTER_ENDPOINTS } from './v3/cluster-endpoints.ts'
import { CONFIG_ENDPOINTS } from './v3/config-endpoints.ts'
import { GROUP_ENDPOINTS } from './v3/group-endpoints.ts'
import { RECORD_ENDPOINTS } from './v3/record-endpoints.ts'
import { checkCluster } from './v3/resources.ts'
import { TOPIC_ENDPOINTS } from './v3/topic-endpoints.ts'

const ENDPOINTS: EndpointTable = {
  ...CLUSTER_ENDPOINTS,
  ...TOPIC_ENDPOINTS,
  ...CONFIG_ENDPOINTS,
  ...RECORD_ENDPOINTS,
  ...GROUP_ENDPOINTS,
  ...V2_TOPIC_ENDPOINTS,
  ...CONSUMER_ENDPOINTS,
}
const ROUTES = routesOf(ENDPOINTS)
const ROOTS = new Set(['docs', 'openapi.json', ...ROUTES.map(({ segments }) => segments[0] ?? '')])
const JSON_TYPE = 'application/json'
const MAX_INT = 2 ** 31 - 1

export class RestSite implements HttpSite {
  readonly maxParallel = 64
  readonly #services: RestServices
  readonly #users: Users
  readonly #log: Logger
  readonly #version: string
  readonly #validators = new Map<BodyRow, (value: JsonValue) => void>()

  constructor(services: RestServices, users: Users, log: Logger, version: string) {
    this.#services = services
    this.#users = users
    this.#log = log
    this.#version = version
  }

  serves(path: string): boolean {
    return ROOTS.has(pathSegments(path)[0] ?? '')
  }

  async handle(request: HttpRequest): Promise<HttpResponse> {
    try {
      return await this.#handle(request)
    } catch (error) {
      const known = restErrorOf(error, !request.path.startsWith('/v3/'))
      if (known !== null) return failure(known)
      this.#log.error('a REST request failed', { path: request.path, error })
      return failure(new RestError(500, 500, 'internal error, see the log of the node'))
    }
  }

  async #handle(request: HttpRequest): Promise<HttpResponse> {
    const { path } = request
    const method = request.method === 'HEAD' ? 'GET' : request.method
    const baseUrl = `${this.#services.isEncrypted ? 'https' : 'http'}://${hostOf(request)}`
    if (path === '/openapi.json') {
      return json(200, JSON_TYPE, openApiDocument(ENDPOINTS, this.#version))
    }
    if (path === '/docs') return docsResponse(ENDPOINTS, baseUrl, 'CLUSTER')
    const match = findRoute(ROUTES, method, pathSegments(path).map(decode))
    if (match.kind === 'unknown') throw notFound(`${path} does not exist`)
    if (match.kind === 'wrongMethod') {
      const response = failure(
        new RestError(405, 405, `${path} accepts only ${match.allowed.join(', ')}`),
      )
      return { ...response, headers: { allow: match.allowed.join(', ') } }
    }
    const { handler: row, parameters } = match
    const pathPart = (name: string) => parameters.get(name) ?? ''
    const user = await this.#users.of(request)
    const slices = new Slices(user.cluster.env.clock)
    const call: RestCall = {
      services: this.#services,
      request,
      user,
      slices,
      path: pathPart,
      pathNumber: name => numberOf(pathPart(name)),
      query: request.query,
      body: await this.#bodyOf(row, request, slices),
      baseUrl,
    }
    if (parameters.has('cluster_id')) await checkCluster(call)
    return responseOf(row, request, await row.handle(call))
  }

  /** Throws RestError and DataError. */
  async #bodyOf({ body }: EndpointRow, request: HttpRequest, slices: Slices): Promise<JsonObject> {
    if (body?.isStreamed) {
      checkType(body, request)
      return new Map()
    }
    // Some clients send the body of a GET, which only v2 knows.
    const bytes = await request.readBody(body?.limits ?? BODY_LIMITS)
    if (body === undefined && bytes.length === 0) return new Map()
    if (bytes.length === 0 && body?.isOptional === true) return new Map()
    if (body !== undefined) checkType(body, request)
    const value = await parseBody(bytes, slices)
    if (slices.isOver) await slices.next()
    if (!isObject(value)) throw badRequest('the body is not a JSON object')
    if (body !== undefined) this.#validatorOf(body)(value)
    return value
  }

  #validatorOf(body: BodyRow): (value: JsonValue) => void {
    const known = this.#validators.get(body) ?? jsonValidator(JSON.stringify(body.schema))
    this.#validators.set(body, known)
    return known
  }
}

async function parseBody(bytes: Buffer, slices: Slices): Promise<JsonValue> {
  try {
    return await slices.parse(textOfBody(bytes))
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error
    throw badRequest(bytes.length === 0 ? 'the body is missing' : error.message)
  }
}

function checkType({ types = [JSON_TYPE] }: BodyRow, request: HttpRequest): void {
  const type = bodyType(request.headers.get('content-type'))
  if (type === undefined || types.includes(type) || (types.length === 1 && type === JSON_TYPE))
    return
  throw new RestError(415, 415, `a body of type ${type} is not accepted, only ${types.join(', ')}`)
}

function responseOf(row: EndpointRow, { headers }: HttpRequest, body: unknown): HttpResponse {
  if (body instanceof WholeResponse) return body.response
  const types = row.responseTypes ?? [JSON_TYPE]
  // A client that accepts none of the types gets the first one.
  const contentType = acceptedType(headers.get('accept'), types) ?? types[0] ?? JSON_TYPE
  if (row.response === undefined) return { status: row.status, contentType, body: '' }
  return json(row.status, contentType, body)
}

function json(status: number, contentType: string, body: unknown): HttpResponse {
  return { status, contentType, body: JSON.stringify(body) }
}

function failure({ status, code, message }: RestError): HttpResponse {
  const response = json(status, JSON_TYPE, { error_code: code, message })
  return status === 401 ? { ...response, headers: LOGIN_HEADERS } : response
}

function decode(segment: string): string {
  try {
    return decodeURIComponent(segment)
  } catch {
    throw notFound(`'${segment}' is not a valid part of a path`)
  }
}

function numberOf(text: string): number {
  const number = Number(text)
  if (/^\d{1,10}$/.test(text) && number <= MAX_INT) return number
  throw notFound(`'${text}' is not a valid number for this part of the path`)
}

/** The host for links in responses. Anything but an address is not repeated to the client. */
function hostOf({ headers }: HttpRequest): string {
  const host = headers.get('host') ?? ''
  return /^[\w.:[\]-]{1,300}$/.test(host) ? host : 'localhost'
}
