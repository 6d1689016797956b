// One member of a classic group: what it sent when it joined, and the requests that are waiting.

import { copyBytes } from '../copy-bytes.ts'
import type { Timer } from '../timers.ts'
import type { MemberProtocol } from '../types.ts'

export const EMPTY_BYTES = Buffer.alloc(0)

/** A waiting request of a member. */
export interface Waiting {
  readonly requestId: number
  readonly apiVersion: number
}

export interface MemberOptions {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly rebalanceTimeoutMs: number
  readonly sessionTimeoutMs: number
  readonly protocols: readonly MemberProtocol[]
  readonly assignment: Buffer
}

export class ClassicMember {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  rebalanceTimeoutMs: number
  sessionTimeoutMs: number
  /** Ordered by the member's preference. */
  protocols: readonly MemberProtocol[]
  /** Durable: only replay sets it, but it is cleared when a rebalance begins before it was sent. */
  assignment: Buffer
  /** Whether it never got a response, so it does not know its id and cannot send heartbeats. */
  isNew = false
  awaitingJoin: Waiting | null = null
  awaitingSync: Waiting | null = null
  session: Timer | null = null
  /** The estimate of its memory that its group has counted. */
  countedBytes = 0

  constructor(options: MemberOptions) {
    this.memberId = options.memberId
    this.groupInstanceId = options.groupInstanceId
    this.clientId = options.clientId
    this.clientHost = options.clientHost
    this.rebalanceTimeoutMs = options.rebalanceTimeoutMs
    this.sessionTimeoutMs = options.sessionTimeoutMs
    this.protocols = options.protocols
    this.assignment = options.assignment
  }

  /** The subscription for the named protocol; empty if the member does not support it. */
  metadata(protocolName: string | null): Buffer {
    return this.protocols.find(each => each.name === protocolName)?.metadata ?? EMPTY_BYTES
  }

  /**
   * Whether the protocols are equal, in the same order and with the same bytes, so that a rejoin
   * changes nothing.
   */
  matches(protocols: readonly MemberProtocol[]): boolean {
    return (
      protocols.length === this.protocols.length &&
      protocols.every((each, index) => {
        const own = this.protocols[index]
        return own !== undefined && own.name === each.name && own.metadata.equals(each.metadata)
      })
    )
  }

  /** The candidate that the member prefers. */
  vote(candidates: ReadonlySet<string>): string | null {
    return this.protocols.find(each => candidates.has(each.name))?.name ?? null
  }

  /** Whether it is waiting for a response, and so needs no heartbeats. */
  get isExcusedFromHeartbeat(): boolean {
    return !this.isNew && (this.awaitingJoin !== null || this.awaitingSync !== null)
  }
}

export function copyProtocols(
  protocols: readonly { readonly name: string; readonly metadata: Buffer }[],
): MemberProtocol[] {
  return protocols.map(each => ({ name: each.name, metadata: copyBytes(each.metadata) }))
}
