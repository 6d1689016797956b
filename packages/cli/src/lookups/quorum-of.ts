// The quorum for commands that can do without it.
import { ClientError, type Cluster, type DescribedQuorum, describeQuorum } from '@weir/client'
import { type ErrorName, KafkaError } from '@weir/protocol'

/**
 * Time to wait for the quorum. The brokers can be described without it, so a cluster without an
 * active controller is not worth a long wait.
 */
const PATIENCE_MS = 2_000
const SILENT: ReadonlySet<ErrorName> = new Set<ErrorName>(['REQUEST_TIMED_OUT', 'NOT_CONTROLLER'])

/** Null: the cluster has none, or does not tell. 'silent': no active controller responded. */
export async function quorumOf(cluster: Cluster): Promise<DescribedQuorum | 'silent' | null> {
  try {
    return await describeQuorum(cluster, { timeoutMs: PATIENCE_MS, isTriedOnce: true })
  } catch (error) {
    if (error instanceof KafkaError) return SILENT.has(error.errorName) ? 'silent' : null
    if (error instanceof ClientError && error.kind === 'unsupported') return null
    if (error instanceof ClientError && error.kind === 'timeout') return 'silent'
    throw error
  }
}
