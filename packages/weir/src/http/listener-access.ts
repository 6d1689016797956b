// Who may use the gateway of a node: whoever could connect to one of its listeners.

import { passwordWatch, passwordWays, type WeirNode } from '@weir/broker'
import { type Credentials, isLoopback } from '@weir/core'
import type { Allows, ClientPlace, UserAccess } from '@weir/gateway'
import { securityProtocolOf } from '@weir/settings'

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

  loggedIn({ user, password }: Credentials, remoteAddress: string): readonly ClientPlace[] {
    const listeners = this.#node.listeners.map(({ name }) => name)
    return passwordWays(this.#node.services, listeners, user).map(({ listener, mechanism }) => {
      const login =
        mechanism === 'PLAIN'
          ? { mechanism, user, password }
          : { mechanism, user, password, isToken: false }
      const isCurrent = passwordWatch(this.#node.services, { listener, mechanism, user })
      return { ...this.#node.clientOf({ listener, remoteAddress, login }), isCurrent }
    })
  }
}
