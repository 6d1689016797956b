// The parts of a node that the web console's back end (packages/console-api) reads and calls. That
// package imports nothing else from the broker.

export { NODE_TYPE, type Requester } from './access/requester.ts'
export { OFFSETS_TOPIC } from './coordinator/groups/group-coordinator.ts'
export { decisionOf } from './handlers/security/explain-access.ts'
export type { Services } from './handlers/services.ts'
export { topicEntries } from './handlers/topics/config-description.ts'
export { plainUsersOf } from './login/listener-mechanisms.ts'
export { MetadataAccounts } from './login/metadata-accounts.ts'
export { type KnownUser, passwordWatch } from './login/password-watch.ts'
export { passwordWays } from './login/password-ways.ts'
export { firstTimestamp } from './metrics/first-timestamp.ts'
export { committedOffsets, listGroups } from './metrics/group-metrics.ts'
export type { WeirNode } from './node/weir-node.ts'
export type { Partition } from './partition/partition.ts'
export type { PeerRequest, PeerResponse } from './peers/console-peers.ts'
export { callController } from './server/call-controller.ts'
export {
  ANONYMOUS,
  CLUSTER_NODE,
  DEFERRED,
  type Principal,
  type RequestContext,
} from './server/request-context.ts'
export { runHandler } from './server/run-handler.ts'
