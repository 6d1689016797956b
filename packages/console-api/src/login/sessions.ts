// Who is logged in to the console of this node. Sessions end after a day without a call, with the password,
// and with the node. There is no timer: old ones are dropped when somebody logs in.
//
// On a node without users, a code from its terminal (or `weir console`) logs in once, as the operator.

import { ANONYMOUS, type Principal } from '@weir/broker/inspect'
import type { Env } from '@weir/core'
import { isSameSecret } from '@weir/security'

const IDLE_MS = 24 * 3_600_000
const CODE_MS = 24 * 3_600_000
const MAX_SESSIONS = 1_000
const MAX_CODES = 20
const SECRET_BYTES = 24

export interface Session {
  readonly id: string
  /** Has to come back in a header with each change. */
  readonly csrfToken: string
  readonly principal: Principal
  /** False once the user's password was changed or the user removed. */
  readonly isCurrent: () => boolean
  usedMs: number
}

export class Sessions {
  readonly #env: Env
  readonly #sessions = new Map<string, Session>()
  readonly #codes: { readonly code: string; readonly untilMs: number }[] = []

  constructor(env: Env) {
    this.#env = env
  }

  /** Valid once, for a day. */
  newCode(): string {
    const code = this.#secret()
    this.addCode(code)
    return code
  }

  /** One that was made before, for the terminal of the node. */
  addCode(code: string): void {
    this.#codes.push({ code, untilMs: this.#env.clock.monotonicMs() + CODE_MS })
    if (this.#codes.length > MAX_CODES) this.#codes.shift()
  }

  /** Null if the code is wrong, old or used. */
  useCode(code: string): Session | null {
    const at = this.#findCode(code)
    if (at < 0) return null
    this.#codes.splice(at, 1)
    return this.begin({ principal: ANONYMOUS, isCurrent: () => true })
  }

  /** For scripts, which have no session: the code stays valid. */
  hasCode(code: string): boolean {
    return this.#findCode(code) >= 0
  }

  begin({ principal, isCurrent }: Pick<Session, 'principal' | 'isCurrent'>): Session {
    const nowMs = this.#env.clock.monotonicMs()
    for (const [id, { usedMs }] of this.#sessions) {
      if (nowMs - usedMs > IDLE_MS || this.#sessions.size >= MAX_SESSIONS) this.#sessions.delete(id)
    }
    const secrets = { id: this.#secret(), csrfToken: this.#secret() }
    const session = { ...secrets, principal, isCurrent, usedMs: nowMs }
    this.#sessions.set(session.id, session)
    return session
  }

  find(id: string): Session | null {
    const session = this.#sessions.get(id)
    const nowMs = this.#env.clock.monotonicMs()
    if (session === undefined || nowMs - session.usedMs > IDLE_MS) return null
    if (!session.isCurrent()) {
      this.end(id)
      return null
    }
    session.usedMs = nowMs
    return session
  }

  /** Whether it has not ended; this does not count as a use. */
  has(id: string): boolean {
    return this.#sessions.get(id)?.isCurrent() === true
  }

  end(id: string): void {
    this.#sessions.delete(id)
  }

  #findCode(code: string): number {
    const nowMs = this.#env.clock.monotonicMs()
    const given = Buffer.from(code)
    return this.#codes.findIndex(
      each => each.untilMs > nowMs && isSameSecret(Buffer.from(each.code), given),
    )
  }

  #secret(): string {
    return this.#env.random.bytes(SECRET_BYTES).toString('base64url')
  }
}
