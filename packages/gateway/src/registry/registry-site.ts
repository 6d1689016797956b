// The schema registry on the node's HTTP listener: the API that Confluent's clients know.

import {
  findRoute,
  HttpError,
  type HttpRequest,
  type HttpResponse,
  type HttpSite,
  JsonDepthError,
  type Logger,
  pathSegments,
  routesOf,
} from '@weir/core'
import { AccessError, type SubjectRights } from '../access/subject-rights.ts'
import { LOGIN_HEADERS, LoginError, type Users } from '../access/users.ts'
import { acceptedType, bodyType } from '../http/media-types.ts'
import {
  ApiCall,
  type CallRights,
  type Endpoint,
  LongList,
  NOTHING,
  PlainText,
  type RegistryServices,
} from './api-call.ts'
import { ASSOCIATION_ENDPOINTS } from './association-endpoints.ts'
import { neededRight } from './call-rights.ts'
import { subjectMeant } from './effective-settings.ts'
import { RegistryError, refusal } from './registry-error.ts'
import { type Body, parseBody } from './request-body.ts'
import { SCHEMA_ENDPOINTS } from './schema-endpoints.ts'
import { SETTING_ENDPOINTS } from './setting-endpoints.ts'
import { SUBJECT_ENDPOINTS } from './subject-endpoints.ts'
import { DEFAULT_CONTEXT } from './subject-name.ts'

const TYPES = [
  'application/vnd.schemaregistry.v1+json',
  'application/vnd.schemaregistry+json',
  'application/json',
]
const BODY_TYPES: ReadonlySet<string> = new Set([...TYPES, 'application/octet-stream'])
/** @limit Schema registry | Body of a request | bytes | The request is refused with status 413. */
export const MAX_BODY_BYTES = 4 * 1024 * 1024
/** @limit Schema registry | JSON in the body of a request, where the schema is one string | values | The request is refused with status 413 before it is parsed. */
export const MAX_BODY_VALUES = 50_000

const ROUTES = routesOf<Endpoint>({
  'GET /': async () => ({}),
  'GET /v1/metadata/id': async ({ clusterId }) => {
    const id = await clusterId()
    return { scope: { path: [], clusters: { 'kafka-cluster': id, 'schema-registry-cluster': id } } }
  },
  'GET /v1/metadata/version': async ({ version }) => ({ version, commitId: version }),
  ...SUBJECT_ENDPOINTS,
  ...SCHEMA_ENDPOINTS,
  ...SETTING_ENDPOINTS,
  ...ASSOCIATION_ENDPOINTS,
})
/** First parts of paths. */
const ROOTS = new Set(ROUTES.map(route => route.segments[0]).filter(root => root !== undefined))
/** Those of paths in which an alias stands for its subject. Settings are those of the alias itself. */
const ALIASED: ReadonlySet<string> = new Set(['subjects', 'compatibility', 'schemas'])

export class RegistrySite implements HttpSite {
  readonly maxParallel = 64
  readonly #services: RegistryServices
  readonly #users: Users
  readonly #rights: SubjectRights
  readonly #log: Logger

  constructor(
    services: RegistryServices,
    { users, rights }: { readonly users: Users; readonly rights: SubjectRights },
    log: Logger,
  ) {
    this.#services = services
    this.#users = users
    this.#rights = rights
    this.#log = log
  }

  /** Also serves unknown paths to clients that accept its media types, so that they get its errors. */
  serves(path: string, accept: string): boolean {
    const [root] = pathSegments(path)
    return accept.includes('schemaregistry') || ROOTS.has(root ?? '')
  }

  async handle(request: HttpRequest): Promise<HttpResponse> {
    const type = acceptedType(request.headers.get('accept'), TYPES)
    const contentType = type ?? TYPES[0] ?? ''
    const json = (status: number, body: unknown) => ({
      status,
      contentType,
      body: JSON.stringify(body),
    })
    try {
      if (type === null)
        throw new RegistryError(406, 406, `the response can only be ${TYPES.join(', ')}`)
      const result = await this.#call(request)
      if (result === NOTHING) return { status: 204, contentType, body: '' }
      if (result instanceof PlainText) return { status: 200, contentType, body: result.text }
      if (result instanceof LongList) return { status: 200, contentType, body: result.pieces() }
      return json(200, result)
    } catch (error) {
      if (error instanceof LoginError) {
        return { ...json(401, { error_code: 401, message: error.message }), headers: LOGIN_HEADERS }
      }
      if (error instanceof AccessError) {
        return json(403, { error_code: 40301, message: error.message })
      }
      if (error instanceof JsonDepthError) {
        return json(422, { error_code: 42201, message: error.message })
      }
      if (error instanceof HttpError) {
        return json(error.status, { error_code: error.status, message: error.message })
      }
      if (error instanceof RegistryError) {
        return json(error.status, { error_code: error.code, message: error.message })
      }
      this.#log.error('a request to the schema registry failed', { path: request.path, error })
      return json(500, { error_code: 50001, message: 'internal error, see the log of the node' })
    }
  }

  async #call(request: HttpRequest): Promise<unknown> {
    const user = await this.#users.of(request)
    const decoded = pathSegments(request.path).map(decode)
    const [first, context = DEFAULT_CONTEXT, ...rest] = decoded
    const isInContext = first === 'contexts' && rest.length > 0
    const path = isInContext ? rest : decoded
    const method = request.method === 'HEAD' ? 'GET' : request.method
    const match = findRoute(ROUTES, method, path)
    if (match.kind === 'unknown') throw refusal('not found', `${request.path} does not exist`)
    if (match.kind === 'wrongMethod') {
      throw refusal('wrong method', `${request.path} accepts only ${match.allowed.join(', ')}`)
    }
    const hasBody = method === 'POST' || method === 'PUT'
    const body = hasBody ? await readBody(request) : {}
    const rights: CallRights = {
      sees: subject => this.#rights.sees(user, subject),
      check: (operation, subject) => this.#rights.check(user, operation, subject),
    }
    const hasSubject = match.parameters.has('subject')
    const mayHaveAlias = ALIASED.has(path[0] ?? '') && (hasSubject || request.query.has('subject'))
    const place = {
      context: isInContext ? context : DEFAULT_CONTEXT,
      meant: mayHaveAlias ? await this.#aliases() : (subject: string) => subject,
      body,
      rights,
    }
    const call = new ApiCall(match.parameters, request, place)
    const needed = neededRight(method, path, hasSubject ? call.subject : '')
    if (needed !== null) rights.check(needed.operation, needed.subject)
    const examiner: RegistryServices['examiner'] = examination =>
      this.#services.examiner(examination, () => request.signal.aborted)
    return await match.handler({ ...this.#services, examiner }, call)
  }

  /** The subject that a name stands for. An alias that was made on another node may be known a second later. */
  async #aliases(): Promise<(subject: string) => string> {
    const state = await this.#services.topic.readFor(() => true)
    return subject => subjectMeant(state, subject)
  }
}

function decode(segment: string): string {
  try {
    return decodeURIComponent(segment)
  } catch {
    throw refusal('not found', `'${segment}' is not a valid part of a path`)
  }
}

async function readBody(request: HttpRequest): Promise<Body> {
  const type = bodyType(request.headers.get('content-type'))
  if (type !== undefined && !BODY_TYPES.has(type)) {
    throw new RegistryError(
      415,
      415,
      `a body of type ${type} is not accepted, only ${TYPES.join(', ')}`,
    )
  }
  const bytes = await request.readBody({
    maxBytes: MAX_BODY_BYTES,
    json: { maxValues: MAX_BODY_VALUES },
  })
  if (bytes.length === 0) throw new RegistryError(422, 422, 'the body is empty')
  return parseBody(bytes)
}
