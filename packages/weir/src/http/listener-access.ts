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
    const { current } = this.#node.services.settings
    const tried = new Set<Mechanism>()
    const places: ClientPlace[] = []
    for (const { name: listener } of this.#loginListeners()) {
      const enabled: readonly string[] = current.forListener(listener, 'sasl.enabled.mechanisms')
      for (const mechanism of MECHANISMS) {
        if (tried.has(mechanism) || !enabled.includes(mechanism)) continue
        if (!this.#mayKnow(listener, mechanism, user)) continue
        tried.add(mechanism)
        const login =
          mechanism === 'PLAIN'
            ? { mechanism, user, password }
            : { mechanism, user, password, isToken: false }
        const isCurrent = passwordWatch(this.#node.services, { listener, mechanism, user })
        places.push({ ...this.#node.clientOf({ listener, remoteAddress, login }), isCurrent })
      }
    }
    return places
  }

  /** A log-in that must fail would cost time and a line in the log. */
  #mayKnow(listener: string, mechanism: Mechanism, user: string): boolean {
    const { settings, metadata } = this.#node.services
    const known = metadata.credentials.users.get(user)
    const isPlain = plainUsersOf(settings.current, listener).has(user)
    // Unknown users are refused by whatever the listener offers.
    if (known === undefined && !isPlain) return true
    return mechanism === 'PLAIN' ? isPlain : known?.has(mechanism) === true
  }

  #loginListeners(): readonly BoundListener[] {
    const { current } = this.#node.services.settings
    return this.#node.listeners.filter(({ name }) => hasLogin(securityProtocolOf(current, name)))
  }
}
