// Where groups of any kind go on, asked as a client of the own cluster would.

import {
  type Address,
  ClientError,
  Cluster,
  fetchGroupOffsets,
  fetchShareGroupOffsets,
  partitionKey,
} from '@weir/client'
import { type Env, errorMessage } from '@weir/core'
import { KafkaError } from '@weir/protocol'
import type { Positions } from './consumed-records.ts'

const RETRY_TIMEOUT_MS = 10_000

export interface GroupPositionsParts {
  readonly nodeId: number
  /** How this process reaches its cluster, with the rights of a node. */
  readonly ownClient: () => { readonly env: Env; readonly bootstrap: Address }
}

export class GroupPositions {
  readonly #env: Env
  readonly #parts: GroupPositionsParts
  #cluster: Cluster | null = null

  constructor(env: Env, parts: GroupPositionsParts) {
    this.#env = env
    this.#parts = parts
  }

  close(): void {
    this.#cluster?.close()
  }

  /** Null if its coordinator cannot say it now. */
  async of(groupId: string): Promise<Positions | null> {
    this.#cluster ??= this.#connect()
    const cluster = this.#cluster
    try {
      const shares = await fetchShareGroupOffsets(cluster, groupId).catch(error => {
        const isOther = error instanceof KafkaError && error.errorName === 'GROUP_ID_NOT_FOUND'
        if (isOther) return null
        throw error
      })
      if (shares !== null && shares.length > 0) {
        return new Map(shares.map(each => [partitionKey(each), each.startOffset ?? 0]))
      }
      const committed = await fetchGroupOffsets(cluster, groupId)
      return new Map(committed.map(each => [partitionKey(each), each.offset]))
    } catch (error) {
      if (!(error instanceof KafkaError || error instanceof ClientError)) throw error
      this.#env.log.warn(
        'retaining records: the position of a group that must consume them is unavailable',
        {
          groupId,
          reason: errorMessage(error),
        },
      )
      return null
    }
  }

  #connect(): Cluster {
    const { nodeId, ownClient } = this.#parts
    const { env, bootstrap } = ownClient()
    return new Cluster(env, {
      bootstrap: [bootstrap],
      clientId: `broker-${nodeId}`,
      retryTimeoutMs: RETRY_TIMEOUT_MS,
    })
  }
}
