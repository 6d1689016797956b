// The client that a connection counts for when clients share a node. It is known by the last request, since
// only requests name the client.

import type { ClientShare, ClientShares } from '../limits/client-share.ts'
import type { Principal } from './request-context.ts'

export interface SeatedClient {
  readonly clientId: string | null
  readonly principal: Principal
}

export class ClientShareBinding {
  readonly #shares: ClientShares
  readonly #remoteAddress: string
  #client: SeatedClient
  #share: ClientShare

  constructor(shares: ClientShares, remoteAddress: string, principal: Principal) {
    this.#shares = shares
    this.#remoteAddress = remoteAddress
    this.#client = { clientId: null, principal }
    this.#share = this.#join()
  }

  get share(): ClientShare {
    return this.#share
  }

  get clientId(): string | null {
    return this.#client.clientId
  }

  /** The connection may turn out to be another client's; `heldBytes` are what it holds in memory. */
  take({ clientId, principal }: SeatedClient, heldBytes: number): void {
    if (clientId === this.#client.clientId && principal === this.#client.principal) return
    const before = this.#share
    this.#client = { clientId, principal }
    this.#share = this.#join()
    before.heldBytes -= heldBytes
    this.#share.heldBytes += heldBytes
    this.#shares.leave(before)
  }

  leave(): void {
    this.#shares.leave(this.#share)
  }

  #join(): ClientShare {
    const { clientId, principal } = this.#client
    return this.#shares.join(`${this.#remoteAddress} ${principal.name}`, clientId ?? '')
  }
}
