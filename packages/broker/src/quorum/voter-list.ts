// Warnings about a node's configured voters that do not prevent its start.

import type { LogFields } from '@weir/core'
import type { Voter } from '@weir/settings'

export interface ListWarning {
  readonly message: string
  readonly fields: LogFields
}

export interface VoterListing {
  readonly nodeId: number
  /** The value of controller.quorum.voters; empty if it is not set. */
  readonly listed: readonly Voter[]
  /** The voters according to this node's metadata log. */
  readonly voterIds: readonly number[]
  /** The port of this node's controller listener; null without one. */
  readonly boundPort: number | null
}

export function voterListWarnings({
  nodeId,
  listed,
  voterIds,
  boundPort,
}: VoterListing): ListWarning[] {
  const warnings: ListWarning[] = []
  const listedIds = listed.map(voter => voter.nodeId)
  if (listed.length > 0 && voterIds.length > 0 && !isSameSet(listedIds, voterIds)) {
    warnings.push({
      message: "the quorum's voters differ from --voters and take precedence: update --voters",
      fields: { listed: inOrder(listedIds).join(), quorum: inOrder(voterIds).join() },
    })
  }
  const own = listed.find(voter => voter.nodeId === nodeId)
  if (own !== undefined && boundPort !== null && own.port !== boundPort) {
    warnings.push({
      message:
        'this node does not listen at the address that the other nodes have for it: correct --voters or --controller-listen, unless that port is forwarded',
      fields: { listed: `${own.host}:${own.port}`, listensAt: boundPort },
    })
  }
  return warnings
}

function isSameSet(a: readonly number[], b: readonly number[]): boolean {
  return inOrder(a).join() === inOrder(b).join()
}

function inOrder(ids: readonly number[]): number[] {
  return [...ids].sort((a, b) => a - b)
}
