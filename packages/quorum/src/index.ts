// The quorum of controllers: the consensus core with disks and networks.

export { RaftCodecError } from '@weir/raft'
export {
  DecisionRuntime,
  NotLeaderError,
  type Proposer,
  QuorumBusyError,
} from './decision-runtime.ts'
export { QuorumNode } from './quorum-node.ts'
export type { QuorumStatus, ReplicaStatus } from './quorum-status.ts'
export type { CommittedEntry, Leadership, StateMachine } from './state-machine.ts'
export { makeDirectory } from './storage/files.ts'
export { acceptLostEntries, type LostEntries } from './storage/lost-entries.ts'
export { type DirectoryMeta, META_FILE, readMetaFile, writeMetaFile } from './storage/meta-file.ts'
export { knowsQuorum } from './storage/quorum-storage.ts'
export { Endpoint } from './transport/endpoint.ts'
export type { Refusal } from './transport/identity.ts'
export { quorumApi } from './transport/private-api.ts'
export { QuorumServer } from './transport/quorum-server.ts'
export { type VoterChangeOutcome, VoterChanges } from './voter-changes.ts'
