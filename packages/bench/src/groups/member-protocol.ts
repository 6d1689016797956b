// What a member has to send to stay in its group, in one of the two protocols.

import type { Connection } from '@weir/client'

export interface MemberShape {
  readonly groupId: string
  readonly topic: string
  readonly partitionCount: number
  /** For classic members; the broker sets it for the others. */
  readonly sessionTimeoutMs: number
}

export interface Step {
  /** The error of the response; NONE if there was none. */
  readonly error: string
  /** When the next step is due. */
  readonly delayMs: number
}

export interface MemberProtocol {
  readonly memberId: string
  /** The generation or member epoch. */
  readonly epoch: number
  /** The partitions of the member; empty while it joins. */
  readonly owned: readonly number[]
  /** Sends the next request: to join, or a heartbeat. Rejects if there is no response. */
  step(connection: Connection): Promise<Step>
  leave(connection: Connection): Promise<void>
}

/** Another broker is the coordinator, or it is not ready yet: the member keeps its partitions. */
export const COORDINATOR_ERRORS: ReadonlySet<string> = new Set([
  'NOT_COORDINATOR',
  'COORDINATOR_NOT_AVAILABLE',
  'COORDINATOR_LOAD_IN_PROGRESS',
])
