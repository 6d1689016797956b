// The ACLs of the broker that shows what an authorizer costs.

import type { Env } from '@weir/core'
import { createAclsApi } from '@weir/protocol'
import { BenchError } from './bench-error.ts'
import { connect, parseBootstrap } from './connect.ts'

const ACL_COUNT = 1_000
const TOPIC = 2
const LITERAL = 3
const PREFIXED = 4
const WRITE = 4
const ALL = 2
const ALLOW = 3
const MAX_PER_REQUEST = 250

/**
 * Adds 1,000 ACLs: the last one lets everybody use the topics of the benchmark, and half of the others
 * speak of the same topics.
 */
export async function addAcls(env: Env, bootstrap: string): Promise<void> {
  const common = { resourceType: TOPIC, host: '*', permissionType: ALLOW }
  const others = Array.from({ length: ACL_COUNT - 1 }, (_, index) => ({
    ...common,
    resourceName: index % 2 === 0 ? `orders-${index}` : 'weir-bench-'.slice(0, 1 + (index % 10)),
    resourcePatternType: index % 2 === 0 ? LITERAL : PREFIXED,
    principal: `User:user-${index}`,
    operation: WRITE,
  }))
  const own = {
    ...common,
    resourceName: 'weir-bench-',
    resourcePatternType: PREFIXED,
    principal: 'User:*',
    operation: ALL,
  }
  const creations = [...others, own]
  const connection = await connect(env, parseBootstrap(bootstrap))
  try {
    for (let at = 0; at < creations.length; at += MAX_PER_REQUEST) {
      const request = { creations: creations.slice(at, at + MAX_PER_REQUEST) }
      const { results } = await connection.requestAt(createAclsApi, 2, request)
      const failed = results.find(({ errorCode }) => errorCode !== 0)
      if (failed !== undefined) throw new BenchError(`cannot add ACLs: ${failed.errorMessage}`)
    }
  } finally {
    connection.close()
  }
}
