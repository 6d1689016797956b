// The clients that share a node, and what each has used lately. A client is a user at an address, with a
// client id. However many connections it opens, it has one place in each queue.
//
// The id is the client's own choice, so queues first take turns between users and addresses, and then
// between their ids.

/** After this time, half of what was used is forgotten. */
const HALF_LIFE_MS = 100
/** The ids beyond this number count as one client. */
const MAX_IDS_PER_OWNER = 100
const OTHERS = ''

/** Time of the event loop that was used lately, in milliseconds. */
export class RecentUse {
  #usedMs = 0
  #atMs = 0

  /** Returns the new sum. */
  add(usedMs: number, nowMs: number): number {
    this.#usedMs = this.at(nowMs) + usedMs
    this.#atMs = nowMs
    return this.#usedMs
  }

  at(nowMs: number): number {
    return this.#usedMs * 2 ** ((this.#atMs - nowMs) / HALF_LIFE_MS)
  }
}

export class ClientShare {
  /** The address and the user. */
  readonly owner: string
  readonly recentUse = new RecentUse()
  /** Bytes of the client's requests in memory. */
  heldBytes = 0
  connectionCount = 0

  constructor(owner: string) {
    this.owner = owner
  }
}

export class ClientShares {
  /** The memory of unusually long client ids, which each connection holds for itself. */
  longIdBytes = 0
  readonly #byOwner = new Map<string, Map<string, ClientShare>>()

  /** The share of a client, for one more connection, which has to `leave` it. */
  join(owner: string, clientId: string): ClientShare {
    const clients = this.#byOwner.get(owner) ?? new Map<string, ClientShare>()
    this.#byOwner.set(owner, clients)
    const key = clients.has(clientId) || clients.size < MAX_IDS_PER_OWNER ? clientId : OTHERS
    const share = clients.get(key) ?? new ClientShare(owner)
    clients.set(key, share)
    share.connectionCount++
    return share
  }

  leave(share: ClientShare): void {
    if (--share.connectionCount > 0) return
    const clients = this.#byOwner.get(share.owner)
    for (const [clientId, each] of clients ?? []) if (each === share) clients?.delete(clientId)
    if (clients?.size === 0) this.#byOwner.delete(share.owner)
  }
}
