export type { BrokerHeartbeat, BrokerRegistration } from './broker-control.ts'
export type { ConfigRules } from './config-control.ts'
export { Controller, type ControllerOptions } from './controller.ts'
export { ELECTION_PREFERRED } from './election-control.ts'
export { pendingFeatures, SUPPORTED_FEATURES, type SupportedFeature } from './feature-control.ts'
export {
  type BrokerImage,
  configResourceKey,
  MetadataDelta,
  MetadataImage,
  type PartitionImage,
  type TopicImage,
} from './image.ts'
export { deltaBetween } from './image-delta.ts'
export { changeProblem, partitionProblems } from './invariants.ts'
export type { AlterPartitionRequest } from './isr-control.ts'
export type { PartitionKey } from './partition-set.ts'
export type { OngoingReassignment } from './reassignment-control.ts'
export { decodeMetadataBatch, encodeMetadataBatch, MetadataFormatError } from './record-codec.ts'
export {
  CONFIG_RESOURCE,
  type DelegationTokenRecord,
  LEADER_RECOVERING,
  type MetadataRecord,
  NO_LEADER,
  type ScramUserRecord,
} from './records.ts'
export type {
  ApiError,
  ConfigChange,
  ConfigOperation,
  CreatedTopic,
  Decision,
  DeletedTopic,
  FeatureUpdate,
  NewTopic,
  ProducerIdBlock,
  Reassignment,
} from './requests.ts'
export {
  decodeSnapshot,
  encodeSnapshot,
  readSnapshot,
  type Snapshot,
  snapshotChunks,
} from './snapshot.ts'
export type { TokenFailure } from './token-control.ts'
export { CLUSTER_METADATA_TOPIC, isInternalTopic, topicNameProblem } from './topic-names.ts'
