// The API of the web console on one node: JSON under /api. The pages use nothing else, and scripts may, too.

import { ANONYMOUS, type PeerRequest, type PeerResponse, type Services } from '@weir/broker/inspect'
import {
  type BodyLimits,
  type HttpRequest,
  type HttpResponse,
  ownTurn,
  scaledToHeap,
  textOfBody,
} from '@weir/core'
import type { Registry } from '@weir/gateway/inspect'
import { ApiCall, json, NO_REQUEST, type RecordReading } from './call/api-call.ts'
import { ApiError, apiErrorOf } from './call/api-error.ts'
import type { Route } from './call/events.ts'
import { fieldsOf, optionalText } from './call/input.ts'
import { SearchSlots } from './call/search-slots.ts'
import { noteChange } from './changes/changes.ts'
import { AccessCheck, COOKIE } from './login/access-check.ts'
import type { NodeHistory } from './overview/node-history.ts'
import { createRouter } from './routes.ts'
import { lazySchemaBook } from './schemas/schemas.ts'

const PREFIX = '/api/'
/** @limit Console | Body of a login request | bytes | The request is refused with status 413. */
export const MAX_LOGIN_BYTES = 16 * 1024
/** @limit Console | Body of a request that sends records | bytes | The request is refused with status 413. With a heap below 2 GiB the limit is lower, down to 16 MiB. */
export const MAX_RECORDS_BODY_BYTES = 32 * 1024 * 1024
const LEAST_RECORDS_BODY_BYTES = 16 * 1024 * 1024
/** @limit Console | Body of any other request | bytes | The request is refused with status 413. */
export const MAX_BODY_BYTES = 4 * 1024 * 1024
/** @limit Console | JSON in the body of a request | values | The request is refused with status 413 before it is parsed. */
export const MAX_BODY_VALUES = 200_000
const LOGIN_LIMITS: BodyLimits = { maxBytes: MAX_LOGIN_BYTES, json: { maxValues: 100 } }
const RECORDS_PATH = /^topics\/[^/]+\/records$/
const NOTED_PATH_CHARS = 200

export interface ConsoleOptions {
  readonly version: string
  /** Loads the schema registry of the node, if that has not happened yet. */
  readonly openRegistry: () => Promise<Registry>
}

export class ConsoleApi {
  readonly #services: Services
  readonly #reading: RecordReading
  readonly #access: AccessCheck
  readonly #route: Route

  constructor(services: Services, history: NodeHistory, { version, openRegistry }: ConsoleOptions) {
    const openBook = lazySchemaBook(services.env, openRegistry)
    this.#services = services
    this.#reading = {
      searches: new SearchSlots(services.env.clock),
      timestamps: new Map(),
      decode: async (...question) => await (await openBook()).decode(...question),
    }
    this.#access = new AccessCheck(services)
    this.#route = createRouter({ services, access: this.#access, version, openBook, history })
  }

  /** Logs in once, as the operator. Without effect where there are users, who have passwords. */
  addCode(code: string): void {
    if (!this.#access.passwords.isUsed) this.#access.sessions.addCode(code)
  }

  /** Never rejects. */
  async handle(request: HttpRequest): Promise<HttpResponse> {
    try {
      if (this.#services.settings.get('weir.console.mode') === 'off') {
        throw new ApiError(404, 'OFF', 'the console is turned off (weir.console.mode=off)')
      }
      const path = request.path.slice(PREFIX.length)
      if (path === 'session') return await this.#session(request)
      const asker = await this.#access.asker(request)
      const call = new ApiCall({
        services: this.#services,
        reading: this.#reading,
        user: {
          principal: asker.principal,
          isCurrent: asker.isCurrent,
          mayRead: asker.isLoggedIn || this.#access.mayReadUnknown(request),
          host: request.remoteAddress,
          mayChange: asker.isLoggedIn,
          csrfToken: asker.session?.csrfToken ?? null,
        },
        method: request.method === 'HEAD' ? 'GET' : request.method,
        path,
        query: request.query,
        body: () => this.#bodyOf(request, path),
        memory: request.memory,
        signal: request.signal,
        isFromPeer: false,
      })
      return await this.#route(call)
    } catch (error) {
      return this.#failure(error)
    }
  }

  async #bodyOf(request: HttpRequest, path: string): Promise<unknown> {
    const maxBytes = RECORDS_PATH.test(path)
      ? scaledToHeap(this.#services.env, LEAST_RECORDS_BODY_BYTES, MAX_RECORDS_BODY_BYTES)
      : MAX_BODY_BYTES
    const text = textOfBody(
      await request.readBody({ maxBytes, json: { maxValues: MAX_BODY_VALUES } }),
    )
    const { clock } = this.#services.env
    // Decoding, parsing and using a large body each take a turn of their own.
    if (text.length > MAX_LOGIN_BYTES) await ownTurn(clock)
    const body = parsedText(text)
    if (text.length > MAX_LOGIN_BYTES) await ownTurn(clock)
    return body
  }

  /** Lists a request that the front door has refused under Changes. Never rejects. */
  async noteRefusal({ method, path, remoteAddress }: HttpRequest, reason: string): Promise<void> {
    const call = new ApiCall({
      services: this.#services,
      reading: this.#reading,
      user: {
        principal: ANONYMOUS,
        isCurrent: () => true,
        mayRead: false,
        host: remoteAddress,
        mayChange: false,
        csrfToken: null,
      },
      ...NO_REQUEST,
      signal: new AbortController().signal,
    })
    call.note(
      `requested ${method} ${path.slice(0, NOTED_PATH_CHARS)} from a page of another origin`,
    )
    await noteChange(call, new Error(reason))
  }

  /** Answers another node, which has checked the user. Never rejects. */
  async answerPeer(request: PeerRequest): Promise<PeerResponse> {
    const { principalType: type, principalName: name, host, mayChange } = request
    const [path = '', search = ''] = request.path.split('?', 2)
    try {
      const call = new ApiCall({
        services: this.#services,
        reading: this.#reading,
        user: {
          principal: { type, name },
          isCurrent: () => true,
          mayRead: true,
          host,
          mayChange,
          csrfToken: null,
        },
        method: request.method,
        path,
        query: new Map(new URLSearchParams(search)),
        body: async () => parsed(request.body),
        signal: new AbortController().signal,
        isFromPeer: true,
      })
      return asPeerResponse(await this.#route(call))
    } catch (error) {
      return asPeerResponse(this.#failure(error))
    }
  }

  /** Logs in (POST) and out (DELETE). */
  async #session(request: HttpRequest): Promise<HttpResponse> {
    if (request.method === 'DELETE') {
      const { session } = await this.#access.asker(request)
      if (session !== null) this.#access.sessions.end(session.id)
      return { ...json({}), headers: { 'set-cookie': this.#cookie('', 0) } }
    }
    if (request.method !== 'POST')
      throw new ApiError(405, 'METHOD', 'this path accepts only POST and DELETE')
    await this.#checkLogin(request)
    const session = await this.#logIn(parsed(await request.readBody(LOGIN_LIMITS)))
    return {
      ...json({ csrfToken: session.csrfToken }),
      headers: { 'set-cookie': this.#cookie(session.id, null) },
    }
  }

  async #checkLogin(request: HttpRequest): Promise<void> {
    const headers = new Map(request.headers)
    // Whoever was logged in before does not matter.
    headers.delete('cookie')
    headers.delete('authorization')
    const asker = await this.#access.asker({ ...request, headers })
    if (!asker.isLoggedIn) this.#access.checkMayLogIn(request)
  }

  async #logIn(body: unknown) {
    const fields = fieldsOf(body, 'the body')
    const code = optionalText(fields, 'code')
    if (code !== null) {
      const session = this.#access.sessions.useCode(code)
      if (session !== null) return session
      const fix = "run 'weir console' to get a new code"
      throw new ApiError(401, 'WRONG_CODE', 'the login code has expired or was already used', fix)
    }
    const user = optionalText(fields, 'user') ?? ''
    const password = optionalText(fields, 'password') ?? ''
    const known = await this.#access.passwords.check(user, password)
    if (known === null)
      throw new ApiError(401, 'WRONG_PASSWORD', 'the user name or password is wrong')
    return this.#access.sessions.begin(known)
  }

  #cookie(value: string, maxAgeSeconds: number | null): string {
    const isSecure = this.#services.settings.get('weir.http.security.protocol') === 'SSL'
    const age = maxAgeSeconds === null ? '' : `; Max-Age=${maxAgeSeconds}`
    return `${COOKIE}=${value}; Path=/; HttpOnly; SameSite=Strict${age}${isSecure ? '; Secure' : ''}`
  }

  #failure(thrown: unknown): HttpResponse {
    const { status, error, message, fix } = apiErrorOf(thrown, this.#services.env.log)
    return json({ error, message, ...(fix === null ? {} : { fix }) }, status)
  }
}

function parsed(body: Buffer): unknown {
  return parsedText(textOfBody(body))
}

function parsedText(text: string): unknown {
  if (text === '') return {}
  try {
    return JSON.parse(text)
  } catch {
    throw new ApiError(400, 'INVALID_REQUEST', 'the request body is not valid JSON')
  }
}

function asPeerResponse({ status, body }: HttpResponse): PeerResponse {
  if (typeof body !== 'string' && !Buffer.isBuffer(body)) throw new TypeError('a stream for a node')
  return { status, body: Buffer.from(body) }
}
