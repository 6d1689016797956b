// The errors that clients of a listener got, to find out why a client fails. Errors that are part of normal
// operation, such as a moved leader, are left out. The number of clients is limited: the one without errors
// for the longest time is dropped first.

import { shortText } from '@weir/core'
import { type ErrorName, errorCodes } from '@weir/protocol'

const MAX_CLIENTS = 200
const MAX_ERRORS = 10
/** The errors that are noted of one response: more would hold up other clients. */
export const MAX_NOTED_PER_RESPONSE = 100
/** After so long without one, the count of an error starts again. */
const QUIET_MS = 3_600_000

/** Clients get them while they join, and ask again. */
const OF_MEMBERS: ReadonlySet<string> = new Set([
  'REBALANCE_IN_PROGRESS',
  'MEMBER_ID_REQUIRED',
  'UNKNOWN_MEMBER_ID',
  'ILLEGAL_GENERATION',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'NOT_COORDINATOR',
  'STALE_MEMBER_EPOCH',
  'FETCH_SESSION_ID_NOT_FOUND',
])

export interface FailedClient {
  readonly clientId: string | null
  readonly remoteAddress: string
  readonly principal: { readonly name: string }
}

export interface ClientError {
  readonly error: string
  readonly topic: string | null
  message: string
  count: number
  firstMs: number
  lastMs: number
}

export interface ClientFailures {
  readonly clientId: string
  readonly user: string
  readonly host: string
  readonly errors: readonly ClientError[]
}

interface Known extends ClientFailures {
  readonly errors: ClientError[]
}

export class ClientErrors {
  readonly #nowMs: () => number
  /** The client that failed last is at the end. */
  readonly #clients = new Map<string, Known>()

  /** `nowMs` is the wall clock. */
  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  all(): Iterable<ClientFailures> {
    return this.#clients.values()
  }

  /** An error in a response. */
  note(client: FailedClient, error: ErrorName, topic: string | null, message: string | null): void {
    const isUnknown = error === 'UNKNOWN_TOPIC_OR_PARTITION'
    if (OF_MEMBERS.has(error) || (errorCodes[error].refreshMetadata && !isUnknown)) return
    this.#note(client, error, topic, message ?? errorCodes[error].message)
  }

  /** The connection was closed because of what the client sent. */
  closed(client: FailedClient, reason: string): void {
    this.#note(client, 'CONNECTION_CLOSED', null, reason)
  }

  #note(client: FailedClient, error: string, name: string | null, message: string): void {
    const nowMs = this.#nowMs()
    const clientId = shortText(client.clientId ?? '')
    const { remoteAddress: host } = client
    const { name: user } = client.principal
    const key = JSON.stringify([clientId, user, host])
    const known = this.#clients.get(key) ?? { clientId, user, host, errors: [] }
    this.#clients.delete(key)
    this.#clients.set(key, known)
    const [oldest] = this.#clients.keys()
    if (this.#clients.size > MAX_CLIENTS && oldest !== undefined) this.#clients.delete(oldest)
    const text = shortText(message)
    const topic = name === null ? null : shortText(name)
    const { errors } = known
    const same = errors.find(each => each.error === error && each.topic === topic)
    if (same === undefined) {
      errors.push({ error, topic, message: text, count: 1, firstMs: nowMs, lastMs: nowMs })
      if (errors.length > MAX_ERRORS) errors.shift()
      return
    }
    if (nowMs - same.lastMs > QUIET_MS) {
      same.count = 0
      same.firstMs = nowMs
    }
    same.count++
    same.lastMs = nowMs
    same.message = text
  }
}
