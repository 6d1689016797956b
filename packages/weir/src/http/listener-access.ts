// Who may use the gateway of a node: whoever could connect to one of its listeners.

import {
  type BoundListener,
  foreignHost,
  passwordWatch,
  plainUsersOf,
  type WeirNode,
} from '@weir/broker'
import { isLoopback } from '@weir/core'
import type { Allows, ClientPlace, Credentials, UserAccess } from '@weir/gateway'
import { hasLogin, securityProtocolOf } from '@weir/settings'

/** In the order in which a name and password are tried. */
const MECHANISMS = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'] as const
type Mechanism = (typeof MECHANISMS)[number]

/** Requests over HTTP have none. */
const NO_API = -1

interface Way {
  readonly listener: string
  readonly mechanism: Mechanism
}

export class ListenerAccess implements UserAccess {
  readonly #node: WeirNode

  constructor(node: WeirNode) {
    this.#node = node
  }

  /** Over a listener in the clear that takes everybody, if the client could reach it itself. */
  anonymous(remoteAddress: string): ClientPlace | null {
    const { current } = this.#node.services.settings
    const open = this.#node.listeners.find(
      ({ name, host }) =>
        securityProtocolOf(current, name) === 'PLAINTEXT' &&
        (!isLoopback(host) || isLoopback(remoteAddress)),
    )
    if (open === undefined) return null
    return this.#node.clientOf({ listener: open.name, remoteAddress, login: null })
  }

  readonly allows: Allows = (
    { principal, address, operation, resourceType, name },
    { isQuiet },
  ) => {
    const [type = '', ...user] = principal.split(':')
    const requester = {
      principal: { type, name: user.join(':') },
      connection: { remoteAddress: address },
      apiKey: NO_API,
    }
    const { authorizer } = this.#node.services
    return isQuiet
      ? authorizer.sees(requester, operation, resourceType, name)
      : authorizer.allows(requester, operation, resourceType, name)
  }

  readonly foreignHost = (host: string) => foreignHost(this.#node.services, host)

  loggedIn({ user, password }: Credentials, remoteAddress: string): readonly ClientPlace[] {
    const ways = this.#ways()
    const known = ways.filter(way => this.#knows(way, user))
    const first = known.filter(way => known.find(each => each.mechanism === way.mechanism) === way)
    // An unknown user is refused by one log-in, and so takes as long as a user with one mechanism.
    return (first.length > 0 ? first : ways.slice(0, 1)).map(({ listener, mechanism }) => {
      const login =
        mechanism === 'PLAIN'
          ? { mechanism, user, password }
          : { mechanism, user, password, isToken: false }
      const isCurrent = passwordWatch(this.#node.services, { listener, mechanism, user })
      return { ...this.#node.clientOf({ listener, remoteAddress, login }), isCurrent }
    })
  }

  /** Everything that takes a password, in the order to try. */
  #ways(): Way[] {
    const { current } = this.#node.services.settings
    return this.#loginListeners().flatMap(({ name: listener }) => {
      const enabled: readonly string[] = current.forListener(listener, 'sasl.enabled.mechanisms')
      return MECHANISMS.filter(each => enabled.includes(each)).map(mechanism => ({
        listener,
        mechanism,
      }))
    })
  }

  /** A log-in that must fail would cost time and a line in the log. */
  #knows({ listener, mechanism }: Way, user: string): boolean {
    const { settings, metadata } = this.#node.services
    if (mechanism === 'PLAIN') return plainUsersOf(settings.current, listener).has(user)
    return metadata.credentials.users.get(user)?.has(mechanism) === true
  }

  #loginListeners(): readonly BoundListener[] {
    const { current } = this.#node.services.settings
    return this.#node.listeners.filter(({ name }) => hasLogin(securityProtocolOf(current, name)))
  }
}
