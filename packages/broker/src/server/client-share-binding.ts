// Maps a connection to the client (user, address, client id) that fair scheduling charges for its work.
// The newest request decides, because only requests name the client.

import { textBytes } from '@weir/core'
import type { ClientShare, ClientShares } from '../limits/client-share.ts'
import type { Principal } from './request-context.ts'

const USUAL_ID_CHARS = 500
/** @limit Kafka protocol | Client ids of more than 500 characters, in all connections of a listener together | bytes | A further connection with such an id is closed. */
const MAX_LONG_ID_BYTES = 8 * 1024 * 1024
export const TOO_MANY_LONG_IDS = `the client id has more than ${USUAL_ID_CHARS} characters, and such ids already take the limit of ${MAX_LONG_ID_BYTES} bytes`

function longIdBytes({ clientId }: SeatedClient): number {
  return clientId === null || clientId.length <= USUAL_ID_CHARS ? 0 : textBytes(clientId)
}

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

  /** Whether there is memory to hold the client id of a request. */
  admits(client: SeatedClient): boolean {
    const growth = longIdBytes(client) - longIdBytes(this.#client)
    return growth <= 0 || this.#shares.longIdBytes + growth <= MAX_LONG_ID_BYTES
  }

  /** The connection may turn out to be another client's; `heldBytes` are what it holds in memory. */
  take({ clientId, principal }: SeatedClient, heldBytes: number): void {
    if (clientId === this.#client.clientId && principal === this.#client.principal) return
    const before = this.#share
    this.#shares.longIdBytes -= longIdBytes(this.#client)
    this.#client = { clientId, principal }
    this.#shares.longIdBytes += longIdBytes(this.#client)
    this.#share = this.#join()
    before.heldBytes -= heldBytes
    this.#share.heldBytes += heldBytes
    this.#shares.leave(before)
  }

  leave(): void {
    this.#shares.longIdBytes -= longIdBytes(this.#client)
    this.#shares.leave(this.#share)
  }

  #join(): ClientShare {
    const { clientId, principal } = this.#client
    return this.#shares.join(`${this.#remoteAddress} ${principal.name}`, clientId ?? '')
  }
}
