// One call of the console's API: who asks, for what, and what it may use. A call runs as its user through
// the handlers and the authorizer of Kafka requests: there is no second way in.

import {
  callController,
  DEFERRED,
  type Principal,
  type RequestContext,
  type Requester,
  runHandler,
  type Services,
} from '@weir/broker/inspect'
import type { HttpResponse, MemoryClaim } from '@weir/core'
import type { Viewer } from '@weir/gateway/inspect'
import {
  type ApiDefinition,
  type Decoded,
  decodeMessage,
  encodeToBuffer,
  errorName,
  errorText,
  type Fields,
  type Init,
  type Message,
} from '@weir/protocol'
import type { AclOperation, ResourceType } from '@weir/security'
import type { DecodedData } from '../types.ts'
import { ApiError } from './api-error.ts'
import type { SearchSlots } from './search-slots.ts'

export const CLIENT_ID = 'weir-console'

/** The journal of the changes that were made through the console. */
export const CHANGES_TOPIC = '_weir_changes'

/** A call of the API that brings back what was before. */
export interface Undo {
  readonly method: string
  readonly path: string
  readonly body: unknown
}

/** What a call of any area needs to read records. All calls of a node share it. */
export interface RecordReading {
  readonly searches: SearchSlots
  /** The timestamps of records, by topic id, partition and offset. */
  readonly timestamps: Map<string, number>
  /** Decodes keys and values with their schemas; null for each that names no schema. */
  decode(
    viewer: Viewer,
    topic: string,
    data: readonly { readonly bytes: Buffer; readonly header: Buffer | null }[],
    shownChars: number,
  ): Promise<readonly (DecodedData | null)[]>
}

export interface ConsoleUser {
  readonly principal: Principal
  readonly host: string
  /** False once the user's password was changed or the user removed: an answer that goes on ends. */
  readonly isCurrent: () => boolean
  /** False: there is nothing to see before a log-in. */
  readonly mayRead: boolean
  /** False before a log-in: only what reads is allowed, whatever the ACLs say. */
  readonly mayChange: boolean
  /** Null for scripts, and for who is not logged in. */
  readonly csrfToken: string | null
}

export interface ApiCallParts {
  readonly services: Services
  readonly reading: RecordReading
  readonly user: ConsoleUser
  readonly method: string
  readonly path: string
  readonly query: ReadonlyMap<string, string>
  readonly body: () => Promise<unknown>
  readonly signal: AbortSignal
  /** Left out for calls that no HTTP request of this node waits for. */
  readonly memory?: MemoryClaim | undefined
  /** Asked by another node, which wants this node's part only. */
  readonly isFromPeer: boolean
}

/** The parts of a call that the console makes itself. */
export const NO_REQUEST = {
  method: 'POST',
  path: '',
  query: new Map<string, string>(),
  body: async () => ({}),
  isFromPeer: false,
} as const

export class ApiCall {
  readonly services: Services
  readonly reading: RecordReading
  readonly user: ConsoleUser
  readonly method: string
  readonly path: string
  readonly query: ReadonlyMap<string, string>
  readonly body: () => Promise<unknown>
  readonly signal: AbortSignal
  readonly isFromPeer: boolean
  /** From the path, by the names in its pattern. */
  params: Readonly<Record<string, string>> = {}
  /** What the journal says of it, if it changes anything. */
  noted: { readonly what: string; readonly undo: Undo | null } | null = null
  readonly #connection: RequestContext['connection']
  #heldBytes = 0
  readonly #parts: ApiCallParts

  constructor(parts: ApiCallParts) {
    this.#parts = parts
    this.services = parts.services
    this.reading = parts.reading
    this.user = parts.user
    this.method = parts.method
    this.path = parts.path
    this.query = parts.query
    this.body = parts.body
    this.signal = parts.signal
    this.isFromPeer = parts.isFromPeer
    this.#connection = connectionOf(parts.user.host)
  }

  /** The same call for work that goes on after its response, when the client is gone. */
  detached(): ApiCall {
    const { signal } = new AbortController()
    return new ApiCall({ ...this.#parts, signal })
  }

  /** The call that a GET of this path, with its query, would be. */
  asking(pathAndQuery: string): ApiCall {
    const [path = '', search = ''] = pathAndQuery.split('?', 2)
    const query = new Map(new URLSearchParams(search))
    return new ApiCall({ ...this.#parts, method: 'GET', path, query, body: async () => ({}) })
  }

  /** Another call with the same user and signal unless `parts` has others, and no share of the memory budget. */
  derived(parts: Partial<ApiCallParts>): ApiCall {
    return new ApiCall({ ...this.#parts, ...NO_REQUEST, memory: undefined, ...parts })
  }

  /** Sets this call's share of the memory budget of HTTP, after a wait for room. It ends with the response. */
  async holdMemory(bytes: number): Promise<void> {
    const moreBytes = bytes - this.#heldBytes
    this.#heldBytes = bytes
    if (moreBytes > 0) await this.#parts.memory?.take(moreBytes)
    else if (moreBytes < 0) this.#parts.memory?.give(-moreBytes)
  }

  /** Has to be called before the change. `undo` is a call that brings back what was before. */
  note(what: string, undo: Undo | null = null): void {
    this.noted = { what, undo }
  }

  get requester(): Requester {
    return { principal: this.user.principal, connection: this.#connection, apiKey: -1 }
  }

  /** The user as ACLs name it, such as 'User:ada', and the address of the client. */
  get viewer(): Viewer {
    const { principal, host } = this.user
    return { principal: `${principal.type}:${principal.name}`, address: host }
  }

  get nowMs(): number {
    return this.services.env.clock.nowMs()
  }

  get isDryRun(): boolean {
    return this.query.get('dryRun') === '1'
  }

  param(name: string): string {
    return this.params[name] ?? ''
  }

  /** Whether the user may do it; lists leave out what the user may not see. */
  sees(operation: AclOperation, type: ResourceType, name: string): boolean {
    return this.services.authorizer.sees(this.requester, operation, type, name)
  }

  /** Throws an ApiError that names the missing right. */
  need(operation: AclOperation, type: ResourceType, name: string): void {
    if (this.services.authorizer.allows(this.requester, operation, type, name)) return
    throw new ApiError(403, 'NOT_ALLOWED', missingRight(operation, type, name))
  }

  /** Null if the user may change what the ACLs allow, else why nothing. */
  get whyReadOnly(): string | null {
    if (this.services.settings.get('weir.console.mode') !== 'full') {
      return 'the console is read-only (weir.console.mode=read-only)'
    }
    return this.user.mayChange ? null : 'log in to make changes'
  }

  /** Null if the user may do it, else why not: for buttons that are there but disabled. */
  lack(operation: AclOperation, type: ResourceType, name: string): string | null {
    const { whyReadOnly } = this
    if (whyReadOnly !== null) return whyReadOnly
    return this.sees(operation, type, name) ? null : missingRight(operation, type, name)
  }

  /** Runs the handler of a Kafka request in the name of the user. Throws what no response can say. */
  async run<Q extends Fields, S extends Fields>(
    api: ApiDefinition<Q, S>,
    body: Init<Message<Q>>,
  ): Promise<Decoded<Message<S>>> {
    const { services } = this
    const row = services.apis.find(each => each.definition.key === api.key)
    if (row === undefined)
      throw new ApiError(501, 'UNSUPPORTED', `${api.name} is not supported by this broker`)
    const version = Math.min(row.maxVersion, api.maxVersion)
    // Through the codec, so that handlers see what a client would have sent.
    const request = decodeMessage(api.request, version, encodeToBuffer(api.request, version, body))
    const answer = new Answer()
    const context = this.#context(api.key, version, answer)
    const serveHere = async () => {
      const result = await runHandler(row, services, context, request)
      return result === DEFERRED ? await answer.response : result
    }
    if (row.definition.isOfController) {
      const call = { api, version, clientId: CLIENT_ID, body }
      return await callController(services.forwarder, context, call, serveHere)
    }
    const response = await serveHere()
    const bytes = encodeToBuffer(api.response, version, response as Init<Message<S>>)
    return decodeMessage(api.response, version, bytes)
  }

  #context(apiKey: number, apiVersion: number, answer: Answer): RequestContext {
    return {
      connection: this.#connection,
      listener: { name: this.services.servers.all[0]?.listener.name ?? '', kind: 'broker' },
      principal: this.user.principal,
      clientId: CLIENT_ID,
      apiKey,
      apiVersion,
      correlationId: 0,
      receivedMs: this.services.env.clock.monotonicMs(),
      isAnswered: false,
      onNextRequest: () => undefined,
      throttle: () => undefined,
      respond: (response, onSent) => {
        answer.resolve(response)
        onSent?.()
      },
      respondNothing: () => answer.resolve(null),
      close: reason => answer.reject(new ApiError(500, 'CLOSED', reason)),
    }
  }
}

export function missingRight(operation: AclOperation, type: ResourceType, name: string): string {
  return `this requires the ${operation} permission on ${type === 'CLUSTER' ? 'the cluster' : `${type.toLowerCase()} ${name}`}`
}

class Answer {
  resolve: (response: unknown) => void = () => undefined
  reject: (error: Error) => void = () => undefined
  readonly response = new Promise<unknown>((resolve, reject) => {
    this.resolve = resolve
    this.reject = reject
  })
}

function connectionOf(remoteAddress: string): RequestContext['connection'] {
  return {
    id: 0,
    remoteAddress,
    remotePort: 0,
    localAddress: '',
    localPort: 0,
    clientSoftwareName: 'weir',
    clientSoftwareVersion: '',
    isOpen: true,
    setClientSoftware: () => undefined,
  }
}

/** Throws an ApiError for the code of a Kafka response, unless it is 0. */
export function throwKafkaError(code: number, message?: string | null): void {
  if (code === 0) return
  const name = errorName(code)
  const isRefusal = name.endsWith('AUTHORIZATION_FAILED')
  throw new ApiError(isRefusal ? 403 : 400, name, message || errorText(name))
}

/** An answer with its value, to compare it with others. The text is only made when it is sent. */
export interface JsonResponse extends HttpResponse {
  readonly value: unknown
}

export function json<T>(value: T, status = 200): JsonResponse {
  let text: string | null = null
  return {
    status,
    contentType: 'application/json',
    value,
    get body() {
      text ??= JSON.stringify(value)
      return text
    },
  }
}
