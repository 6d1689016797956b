// Finds the user of a console request. The front door has checked its Host and Origin.
//
// Scripts send `Authorization: Basic` and nothing else. Browsers have a cookie; a change needs a JSON body and
// the token that only the console's own pages can read.

import { ANONYMOUS, type Principal, type Services } from '@weir/broker/inspect'
import { basicCredentials, type Credentials, type HttpRequest, isLoopback } from '@weir/core'
import { hasOpenListener } from '@weir/settings'
import { ApiError } from '../call/api-error.ts'
import { Passwords } from './passwords.ts'
import { type Session, Sessions } from './sessions.ts'

export interface Asker {
  readonly principal: Principal
  readonly isLoggedIn: boolean
  /** False once the user has logged out, was removed, or has another password. */
  readonly isCurrent: () => boolean
  /** Null for scripts, and for who is not logged in. */
  readonly session: Session | null
}

export const COOKIE = 'weir_session'
/** The name for a code of `weir console` in place of a password. */
const OPERATOR = 'operator'
const NOBODY = { principal: ANONYMOUS, isCurrent: () => true } as const

export class AccessCheck {
  readonly sessions: Sessions
  readonly passwords: Passwords
  readonly #services: Services

  constructor(services: Services) {
    this.#services = services
    this.sessions = new Sessions(services.env)
    this.passwords = new Passwords(services)
  }

  /** Throws an ApiError for a request that is refused whoever makes it. */
  async asker(request: HttpRequest): Promise<Asker> {
    const { headers, method } = request
    const isChange = method !== 'GET' && method !== 'HEAD'
    if (isChange && !(headers.get('content-type') ?? '').startsWith('application/json')) {
      throw new ApiError(
        415,
        'NOT_JSON',
        'a request that changes something must have content-type: application/json',
      )
    }
    const basic = basicCredentials(request)
    if (basic !== null) return await this.#scriptOf(request, basic)
    const session = this.sessions.find(cookieOf(request))
    if (session === null) return { ...NOBODY, isLoggedIn: false, session: null }
    if (isChange && headers.get('x-weir-csrf') !== session.csrfToken) {
      throw new ApiError(
        403,
        'CSRF',
        'the header x-weir-csrf is missing or out of date',
        'reload the page',
      )
    }
    const { principal, id } = session
    const isCurrent = () => this.sessions.has(id)
    return { principal, isCurrent, isLoggedIn: true, session }
  }

  /** Over the network a password needs TLS. */
  checkMayLogIn({ remoteAddress }: HttpRequest): void {
    const { settings } = this.#services
    if (isLoopback(remoteAddress) || settings.get('weir.http.security.protocol') === 'SSL') return
    if (settings.get('weir.console.plain.login')) return
    throw new ApiError(
      403,
      'NOT_ENCRYPTED',
      'logins from other machines require TLS',
      'set weir.http.security.protocol=SSL, or weir.console.plain.login=true behind a proxy with TLS',
    )
  }

  /**
   * Where clients have to log in, the console is no way around that. With an authorizer the ACLs say what
   * a user without a log-in may see.
   */
  mayReadUnknown({ remoteAddress }: HttpRequest): boolean {
    const { authorizer, settings } = this.#services
    if (authorizer.parts?.policy.allowIfNoAcl === false) return true
    return hasOpenListener(settings.current, isLoopback(remoteAddress))
  }

  async #scriptOf(request: HttpRequest, { user, password }: Credentials): Promise<Asker> {
    this.checkMayLogIn(request)
    if (user === OPERATOR && this.sessions.hasCode(password)) {
      return { ...NOBODY, isLoggedIn: true, session: null }
    }
    const known = await this.passwords.check(user, password)
    if (known === null)
      throw new ApiError(401, 'WRONG_PASSWORD', 'the user name or password is wrong')
    return { ...known, isLoggedIn: true, session: null }
  }
}

function cookieOf({ headers }: HttpRequest): string {
  for (const part of (headers.get('cookie') ?? '').split(';')) {
    const [name, value = ''] = part.trim().split('=', 2)
    if (name === COOKIE) return value
  }
  return ''
}
