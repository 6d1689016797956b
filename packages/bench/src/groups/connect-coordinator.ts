// How the load of groups finds the coordinator of a group.

import type { Address, Connection } from '@weir/client'
import type { Env } from '@weir/core'
import { errorName, findCoordinatorApi } from '@weir/protocol'
import { BenchError } from '../bench-error.ts'
import { connect } from '../connect.ts'

const GROUP_KEY = 0
const CALL_TIMEOUT_MS = 10_000

/** Connects to the coordinator of a group. Throws BenchError if there is none yet. */
export async function connectCoordinator(
  env: Env,
  seed: Address,
  groupId: string,
): Promise<Connection> {
  const connection = await connect(env, seed)
  try {
    const { coordinators } = await connection.requestAt(
      findCoordinatorApi,
      4,
      { keyType: GROUP_KEY, coordinatorKeys: [groupId] },
      CALL_TIMEOUT_MS,
    )
    const [found] = coordinators
    const error = errorName(found?.errorCode ?? -1)
    if (found === undefined || error !== 'NONE') throw new BenchError(error)
    return await connect(env, { host: found.host, port: found.port })
  } finally {
    connection.close()
  }
}
