// Finds the user of a request. Users log in with Basic authentication, with the name and password of a SASL
// listener; everything that the request does is done on a connection of that user, so that the broker's
// permissions and quotas hold.

import { type Address, ClientError, Cluster, Producer } from '@weir/client'
import { basicCredentials, type Credentials, type Env, type HttpRequest } from '@weir/core'
import type { Allows } from './subject-rights.ts'

export interface ClientPlace {
  readonly env: Env
  readonly bootstrap: Address
  /** False once the user's password was changed or the user removed. Left out without a log-in. */
  readonly isCurrent?: () => boolean
}

/** Connections to the node on behalf of users, which the node provides. */
export interface UserAccess {
  /** Null if there is no way in without a log-in from that address. */
  anonymous(remoteAddress: string): ClientPlace | null
  /** One for each way in which the user may be known, in the order to try; none if nobody can log in. */
  loggedIn(credentials: Credentials, remoteAddress: string): readonly ClientPlace[]
  readonly allows: Allows
}

export interface User {
  /** As in ACLs: 'User:alice'. */
  readonly principal: string
  readonly address: string
  readonly cluster: Cluster
  readonly producer: Producer
  readonly isCurrent: () => boolean
}

interface Session {
  readonly user: Promise<User>
  usedMs: number
}

/** The request needs a log-in, or has the wrong one. */
export class LoginError extends Error {
  constructor(message: string) {
    super(message)
    this.name = 'LoginError'
  }
}

export const LOGIN_HEADERS = { 'www-authenticate': 'Basic realm="weir", charset="UTF-8"' }

/** @limit REST Proxy | Pairs of user and client address with open broker connections | sessions | The least recently used session is closed, and its next request authenticates again. */
export const MAX_SESSIONS = 200
const IDLE_MS = 300_000
const ANONYMOUS = 'ANONYMOUS'

export class Users {
  readonly #clock: Env['clock']
  readonly #access: UserAccess
  readonly #sessions = new Map<string, Session>()

  constructor(clock: Env['clock'], access: UserAccess) {
    this.#clock = clock
    this.#access = access
  }

  /** Throws LoginError. */
  async of(request: HttpRequest): Promise<User> {
    const credentials = basicCredentials(request)
    const { remoteAddress } = request
    const key = JSON.stringify([remoteAddress, credentials])
    const nowMs = this.#clock.monotonicMs()
    let session = this.#sessions.get(key)
    if (session === undefined) {
      this.#makeRoom(nowMs)
      session = { user: this.#logIn(credentials, remoteAddress), usedMs: nowMs }
      this.#sessions.set(key, session)
    }
    session.usedMs = nowMs
    try {
      const user = await session.user
      if (user.isCurrent()) return user
    } catch (error) {
      if (this.#sessions.get(key) === session) this.#sessions.delete(key)
      throw error
    }
    // Open connections outlive a change of the password: this request has to log in anew.
    if (this.#sessions.get(key) === session) {
      this.#sessions.delete(key)
      end(session)
    }
    return await this.of(request)
  }

  close(): void {
    for (const session of this.#sessions.values()) end(session)
    this.#sessions.clear()
  }

  /** Ends idle sessions, and the oldest one if there are too many. */
  #makeRoom(nowMs: number): void {
    let oldest: [string, Session] | null = null
    for (const entry of this.#sessions) {
      const [key, session] = entry
      if (nowMs - session.usedMs > IDLE_MS) {
        this.#sessions.delete(key)
        end(session)
      } else if (oldest === null || session.usedMs < oldest[1].usedMs) oldest = entry
    }
    if (this.#sessions.size < MAX_SESSIONS || oldest === null) return
    this.#sessions.delete(oldest[0])
    end(oldest[1])
  }

  async #logIn(credentials: Credentials | null, address: string): Promise<User> {
    const places = credentials === null ? [] : this.#access.loggedIn(credentials, address)
    if (credentials === null || places.length === 0) {
      const place = this.#access.anonymous(address)
      if (place === null)
        throw new LoginError(
          'authentication is required: use Basic authentication with the name and password of a broker user',
        )
      return userAt(place, ANONYMOUS, address)
    }
    for (const place of places) {
      const user = userAt(place, credentials.user, address)
      try {
        await user.cluster.refreshMetadata([])
        return user
      } catch (error) {
        user.cluster.close()
        if (!(error instanceof ClientError) || error.kind !== 'security') throw error
      }
    }
    throw new LoginError('unknown user or wrong password')
  }
}

function userAt(place: ClientPlace, name: string, address: string): User {
  const { env, bootstrap, isCurrent = () => true } = place
  const cluster = new Cluster(env, { bootstrap: [bootstrap], clientId: 'weir-rest' })
  const producer = new Producer(cluster, { lingerMs: 0 })
  return { principal: `User:${name}`, address, cluster, producer, isCurrent }
}

function end({ user }: Session): void {
  user.then(
    ({ cluster }) => cluster.close(),
    () => undefined, // The log-in failed, and its request was told.
  )
}
