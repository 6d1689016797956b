// A log that ends before what its node promised to keep. Other voters restore such entries. The
// only voter of a quorum has no other one: an operator has to accept the loss.

import { type Env, OperatorError } from '@weir/core'
import { isAhead, membershipAfter, type Position } from '@weir/raft'
import { QuorumStorage, type Recovered } from './quorum-storage.ts'

export interface LostEntries {
  /** Indexes, both inclusive. */
  readonly fromIndex: number
  readonly toIndex: number
}

/** The promised entries that the log lacks; null if it has all. */
export function lostEntries(recovered: Recovered): LostEntries | null {
  const { acked } = recovered.hardState
  const end = endOf(recovered)
  if (!isAhead(acked, end)) return null
  return { fromIndex: end.index + 1, toIndex: Math.max(acked.index, end.index + 1) }
}

/**
 * Throws an OperatorError if the only voter of a quorum lacks entries, since nobody could ever
 * restore them.
 */
export function checkNotStranded(recovered: Recovered, directory: string): void {
  const lost = lostEntries(recovered)
  if (lost === null || votersOf(recovered).length > 1) return
  const { fromIndex, toIndex } = lost
  const count = toIndex - fromIndex + 1
  const changes = count === 1 ? 'change' : `${count} changes`
  const dataDirectory = directory.slice(0, directory.lastIndexOf('/')) || '/'
  throw new OperatorError(
    `the disk lost the last ${changes} of the metadata (from entry ${fromIndex} in ${directory}), which may have created, changed or deleted topics, settings or members. This node is the only controller, so no replica has them. To continue without them, run: weir doctor --data-dir ${dataDirectory} --accept-loss`,
  )
}

/**
 * Accepts the loss of entries, so that the only voter of a quorum can decide again. Null if nothing
 * was lost. Rejects with an OperatorError if other voters have the entries, or if a node is running
 * there.
 */
export async function acceptLostEntries(env: Env, directory: string): Promise<LostEntries | null> {
  if ((await env.disk.stat(`${directory}/voter-state`)) === null) return null
  const { storage, recovered } = await QuorumStorage.open(env, directory, [])
  try {
    const lost = lostEntries(recovered)
    if (lost === null) return null
    const voters = votersOf(recovered)
    if (voters.length > 1) {
      throw new OperatorError(
        `${directory} lacks entries ${lost.fromIndex} to ${lost.toIndex}, which other controllers have (the voters are ${voters.join(', ')}): start this node to replicate them again`,
      )
    }
    await storage.acceptEnd(recovered.hardState, endOf(recovered))
    return lost
  } finally {
    await storage.close()
  }
}

function endOf({ snapshot, entries }: Recovered): Position {
  const { index, term } = entries.at(-1) ?? snapshot?.meta ?? { index: 0, term: 0 }
  return { index, term }
}

function votersOf({ snapshot, entries }: Recovered): readonly number[] {
  if (snapshot === null) return []
  const { voters, outgoingVoters } = membershipAfter(snapshot.meta.membership, entries)
  return [...new Set([...voters, ...outgoingVoters])]
}
