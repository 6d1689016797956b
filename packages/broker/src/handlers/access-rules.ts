// What each API needs, as far as that is known before its handler runs: Kafka's rules. `perItem` APIs
// ask `services.authorizer` about each topic, group or id themselves, before they look whether it exists.
//
// An API that is not here is for super users only; a test says which is missing.

import { type AclOperation, CLUSTER_NAME } from '@weir/security'
import type { AccessNeed, AccessRule } from '../access/access-rule.ts'

const NOTHING: readonly AccessNeed[] = []
const everybody: AccessRule = { needs: () => NOTHING }
const perItem: AccessRule = { needs: () => NOTHING }

/** One of the operations on the cluster. */
function onCluster(...operations: readonly AclOperation[]): AccessRule {
  const needs = [{ operations, type: 'CLUSTER', name: CLUSTER_NAME }] as const
  return { needs: () => needs }
}

/** On the group and the transactional id that the request names. */
function onIds(transactionalId: AclOperation | null, group: AclOperation | null): AccessRule {
  return {
    needs: request => {
      const ids = request as { readonly groupId: string; readonly transactionalId: string }
      const needs: AccessNeed[] = []
      if (transactionalId !== null) {
        const { transactionalId: name } = ids
        needs.push({ operations: [transactionalId], type: 'TRANSACTIONAL_ID', name })
      }
      if (group !== null) needs.push({ operations: [group], type: 'GROUP', name: ids.groupId })
      return needs
    },
  }
}

const readGroup = onIds(null, 'READ')
const ofNodes = onCluster('CLUSTER_ACTION')

/** By the name of the API. */
export const ACCESS_RULES: Readonly<Record<string, AccessRule>> = {
  ApiVersions: everybody,
  SaslHandshake: everybody,
  SaslAuthenticate: everybody,
  GetTelemetrySubscriptions: everybody,
  PushTelemetry: everybody,

  Produce: perItem,
  Fetch: perItem,
  ListOffsets: perItem,
  OffsetForLeaderEpoch: perItem,
  DeleteRecords: perItem,
  DescribeProducers: perItem,

  Metadata: perItem,
  DescribeTopicPartitions: perItem,
  CreateTopics: perItem,
  DeleteTopics: perItem,
  CreatePartitions: perItem,
  DescribeConfigs: perItem,
  AlterConfigs: perItem,
  IncrementalAlterConfigs: perItem,
  ListConfigResources: onCluster('DESCRIBE_CONFIGS'),
  ElectLeaders: onCluster('ALTER'),
  ListPartitionReassignments: onCluster('DESCRIBE'),
  AlterPartitionReassignments: onCluster('ALTER'),

  FindCoordinator: perItem,
  JoinGroup: readGroup,
  SyncGroup: readGroup,
  Heartbeat: readGroup,
  LeaveGroup: readGroup,
  ConsumerGroupHeartbeat: readGroup,
  ShareGroupHeartbeat: readGroup,
  StreamsGroupHeartbeat: readGroup,
  OffsetCommit: readGroup,
  OffsetFetch: perItem,
  OffsetDelete: onIds(null, 'DELETE'),
  DescribeGroups: perItem,
  ConsumerGroupDescribe: perItem,
  ShareGroupDescribe: perItem,
  StreamsGroupDescribe: perItem,
  ListGroups: perItem,
  DeleteGroups: perItem,

  InitProducerId: perItem,
  AddPartitionsToTxn: perItem,
  AddOffsetsToTxn: onIds('WRITE', 'READ'),
  EndTxn: onIds('WRITE', null),
  TxnOffsetCommit: onIds('WRITE', 'READ'),
  WriteTxnMarkers: onCluster('ALTER', 'CLUSTER_ACTION'),
  DescribeTransactions: perItem,
  ListTransactions: perItem,

  ShareFetch: readGroup,
  ShareAcknowledge: readGroup,
  WeirDescribeQueue: onIds(null, 'DESCRIBE'),
  WeirPurgeQueue: readGroup,
  DescribeShareGroupOffsets: perItem,
  AlterShareGroupOffsets: readGroup,
  DeleteShareGroupOffsets: onIds(null, 'DELETE'),
  InitializeShareGroupState: ofNodes,
  ReadShareGroupState: ofNodes,
  WriteShareGroupState: ofNodes,
  DeleteShareGroupState: ofNodes,
  ReadShareGroupStateSummary: ofNodes,

  DescribeCluster: everybody,
  DescribeQuorum: onCluster('DESCRIBE'),
  DescribeLogDirs: onCluster('DESCRIBE'),
  AlterReplicaLogDirs: onCluster('ALTER'),
  UpdateFeatures: onCluster('ALTER'),
  UnregisterBroker: onCluster('ALTER'),
  AddRaftVoter: onCluster('ALTER'),
  RemoveRaftVoter: onCluster('ALTER'),

  DescribeAcls: onCluster('DESCRIBE'),
  CreateAcls: onCluster('ALTER'),
  DeleteAcls: onCluster('ALTER'),
  WeirExplainAccess: onCluster('DESCRIBE'),
  WeirRecentNeeds: onCluster('DESCRIBE'),
  DescribeClientQuotas: onCluster('DESCRIBE_CONFIGS'),
  AlterClientQuotas: onCluster('ALTER_CONFIGS'),
  DescribeUserScramCredentials: onCluster('DESCRIBE'),
  AlterUserScramCredentials: onCluster('ALTER'),
  CreateDelegationToken: perItem,
  DescribeDelegationToken: perItem,
  RenewDelegationToken: perItem,
  ExpireDelegationToken: perItem,

  AlterPartition: ofNodes,
  Envelope: ofNodes,
  BrokerRegistration: ofNodes,
  BrokerHeartbeat: ofNodes,
  AllocateProducerIds: ofNodes,
  UpdateRaftVoter: ofNodes,
  WeirQuorum: ofNodes,
  WeirConsoleCall: ofNodes,
}
