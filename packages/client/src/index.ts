export { type Address, formatAddress, parseAddresses } from './address.ts'
export {
  ACL_OPERATIONS,
  ACL_PATTERN_TYPES,
  type AccessQuestion,
  type AclBinding,
  type AclBindingFilter,
  type AclOperation,
  type AclPattern,
  type AclPatternType,
  type AclResourceType,
  ANY_ACL,
  createAcls,
  deleteAcls,
  describeAcls,
  explainAccess,
  type RecentNeed,
  recentNeeds,
} from './admin/acls.ts'
export {
  type DescribedBroker,
  describeCluster,
  liveBrokers,
  unregisterBroker,
  unregisterController,
} from './admin/cluster-description.ts'
export {
  alterConfigs,
  type ConfigChange,
  type ConfigEntry,
  type ConfigResource,
  type ConfigResourceType,
  describeConfigs,
  listConfigResources,
} from './admin/configs.ts'
export {
  type DeadLetter,
  deadLetterTopicOf,
  openDeadLetters,
  waitingLetters,
} from './admin/dead-letters/dead-letter-log.ts'
export {
  type DeadLetterOrigin,
  deadLetterOrigin,
  ORIGIN_HEADER,
} from './admin/dead-letters/headers.ts'
export { redriveNoteOf } from './admin/dead-letters/ledger.ts'
export { type ChosenLetter, chosenLetter, Redrive } from './admin/dead-letters/redrive.ts'
export {
  createDelegationToken,
  type DelegationToken,
  describeDelegationTokens,
  expireDelegationToken,
  renewDelegationToken,
} from './admin/delegation-tokens.ts'
export { type ElectionOutcome, type ElectionType, electLeaders } from './admin/elections.ts'
export {
  describeFeatures,
  type Feature,
  type FeatureUpdate,
  updateFeatures,
} from './admin/features.ts'
export {
  comparePartitions,
  groupLag,
  type PartitionLag,
  recordLag,
  totalLag,
} from './admin/group-lag.ts'
export {
  type CommittedOffset,
  commitGroupOffsets,
  deleteGroupOffsets,
  fetchGroupOffsets,
} from './admin/group-offsets.ts'
export {
  type DescribedGroup,
  deleteGroup,
  describeGroup,
  type GroupMember,
  type ListedGroup,
  listGroups,
} from './admin/groups.ts'
export { alterReplicaLogDirs, describeLogDirs } from './admin/log-dirs.ts'
export {
  NothingToShiftError,
  type PlannedOffset,
  planOffset,
  planOffsets,
  type ResetTarget,
} from './admin/offset-plan.ts'
export {
  deleteRecords,
  type IsolationLevel,
  listOffsets,
  OFFSET_EARLIEST,
  OFFSET_LATEST,
  OFFSET_MAX_TIMESTAMP,
} from './admin/offsets.ts'
export {
  type ActiveProducer,
  abortOpenTransaction,
  describeProducers,
  findHangingTransactions,
  type OpenTransaction,
} from './admin/open-transactions.ts'
export {
  describeQueue,
  purgeQueue,
  type QueuePartition,
  type QueueQuestion,
  sendBatch,
} from './admin/queues.ts'
export {
  addVoter,
  type DescribedQuorum,
  describeQuorum,
  type NewVoter,
  type QuorumReplica,
  removeVoter,
} from './admin/quorum.ts'
export {
  alterQuotas,
  describeQuotas,
  type QuotaEntityNames,
  type QuotaEntityType,
  type QuotaFilter,
} from './admin/quotas.ts'
export {
  alterReassignments,
  listReassignments,
  type OngoingReassignment,
} from './admin/reassignments.ts'
export {
  firstScramUser,
  listScramUsers,
  removeScramUser,
  type ScramPassword,
  type ScramUser,
  setScramPasswords,
} from './admin/scram-users.ts'
export {
  alterShareGroupOffsets,
  deleteShareGroupOffsets,
  describeShareGroup,
  fetchShareGroupOffsets,
  fetchShareGroupPartitions,
  type ShareGroupOffset,
  type ShareTopicOutcome,
} from './admin/share-groups.ts'
export {
  type DescribedStreamsGroup,
  describeStreamsGroup,
  type StreamsMember,
  type StreamsTasks,
  sourcePartitions,
} from './admin/streams-groups.ts'
export {
  type CreatedTopic,
  createPartitions,
  createTopics,
  deleteTopics,
  describeTopicPartitions,
  listTopics,
  type NewTopic,
} from './admin/topics.ts'
export {
  type DescribedTransaction,
  describeTransaction,
  fenceProducer,
  type ListedTransaction,
  listTransactions,
} from './admin/transactions.ts'
export { Cluster, type ClusterOptions, type PartitionInfo, type TopicInfo } from './cluster.ts'
export { Connection, type ConnectionOptions } from './connection.ts'
export { ClientError, isPassing } from './errors.ts'
export type { ConsumerRecord } from './fetch-decoder.ts'
export { Fetcher, type FetcherOptions, type StartPosition } from './fetcher.ts'
export { GroupConsumer } from './group/group-consumer.ts'
export { partitionOfKey } from './murmur2.ts'
export type { RecordMetadata } from './partition-queue.ts'
export {
  Producer,
  type ProducerOptions,
  type ProducerRecord,
} from './producer.ts'
export {
  type ClientSecurity,
  clientSecurityOf,
  IN_THE_CLEAR,
  opensslCiphers,
  tlsVersions,
} from './security/client-security.ts'
export { SecureNet, secureEnv } from './security/secure-net.ts'
export { loadClientTls } from './security/tls-material.ts'
export { ShareConsumer, type ShareConsumerOptions } from './share/share-consumer.ts'
export type { ShareRecord } from './share/share-record.ts'
export { partitionKey, type TopicPartition } from './topic-partition.ts'
export { type TransactionalBatch, TransactionalProducer } from './transactional-producer.ts'
