// What handlers may use, in an interface per area. A handler's first parameter names those that it
// uses; they are built where the node is built, and never imported as values.

import type { Address } from '@weir/client'
import type { MetadataImage } from '@weir/controller'
import type { Env } from '@weir/core'
import type { LogManager } from '@weir/log'
import type { BrokerSettings } from '@weir/settings'
import type { Authorizer } from '../access/authorizer.ts'
import type { AutoTopicCreator } from '../controller-client/auto-topic-creator.ts'
import type { BrokerConnections } from '../controller-client/broker-connections.ts'
import type { RefusedRegistrations } from '../controller-client/refused-registrations.ts'
import type { StreamsTopics } from '../controller-client/streams-topics.ts'
import type { GroupShards } from '../coordinator/groups/group-coordinator.ts'
import type { TransactionCoordinator } from '../coordinator/transactions/transaction-coordinator.ts'
import type { TransactionJoins } from '../coordinator/transactions/transaction-joins.ts'
import type { ClientQuotas } from '../limits/client-quotas.ts'
import type { ResponseMemory } from '../limits/response-memory.ts'
import type { TurnBudget } from '../limits/turn-budget.ts'
import type { NodeSettings } from '../metadata/node-settings.ts'
import type { QuorumController } from '../metadata/quorum-controller.ts'
import type { ProducerIds } from '../partition/producer-ids.ts'
import type { SchemaChecks } from '../partition/schema-checks.ts'
import type { ConsolePeers } from '../peers/console-peers.ts'
import type { QueueRole } from '../queues/queue-role.ts'
import type { NodeQuorum } from '../quorum/node-quorum.ts'
import type { ReplicaManager } from '../replication/replica-manager.ts'
import type { ApiRow } from '../server/api-row.ts'
import type { NodeServers } from '../server/node-servers.ts'
import type { ControllerForwarder, RequestContext } from '../server/request-context.ts'
import type { FetchSessionCache } from './records/fetch-session-cache.ts'

/** Every node has these. */
export interface NodeServices {
  /** Asked about each resource that a request names, before it is looked up. */
  readonly authorizer: Authorizer
  readonly quotas: ClientQuotas
  /** Why a listener of this node cannot use the certificates in these settings; null if all can. */
  readonly certificateProblem: (settings: BrokerSettings) => Promise<string | null>
  /** The same for its log-ins. */
  readonly loginProblem: (settings: BrokerSettings) => string | null
  readonly env: Env
  readonly nodeId: number
  /** Empty while the cluster has none. */
  readonly clusterId: string
  /** The APIs that this node serves, as ApiVersions lists them. */
  readonly apis: readonly ApiRow[]
  readonly settings: NodeSettings
  /** The committed metadata of the cluster; replayed in place, always the newest. */
  readonly metadata: MetadataImage
  /** The offset up to which `metadata` is replayed, exclusive. */
  readonly metadataOffset: () => number
  /** The listeners of this node and their connections. */
  readonly servers: NodeServers
}

/** The controller and its quorum, on every node. */
export interface ControllerServices {
  /** Decides only while this node is the active controller. */
  readonly controller: QuorumController
  readonly quorum: () => NodeQuorum
  /** Brokers that are connected to this node as their controller. */
  readonly brokerConnections: BrokerConnections
  readonly refusedRegistrations: RefusedRegistrations
}

/** All that a node has that is a controller only. */
export type ControlServices = NodeServices & ControllerServices

/** The partitions of this broker and their logs. */
export interface RecordServices {
  readonly logManager: LogManager
  readonly replicaManager: ReplicaManager
  readonly producerIds: ProducerIds
  /** Null on a node without a schema registry. */
  readonly schemaChecks: SchemaChecks | null
}

/** Records on their way to consumers and followers. */
export interface FetchServices {
  readonly fetchSessions: FetchSessionCache
  /** Bounds the records in responses that are not sent yet. */
  readonly responseMemory: ResponseMemory
  /** Bounds the records sent per turn: copying them to the sockets takes time. */
  readonly answerTurns: TurnBudget
}

export interface TopicServices {
  readonly autoTopics: AutoTopicCreator
  /** Creates the internal topics of streams groups. */
  readonly streamsTopics: StreamsTopics
}

export interface GroupServices {
  /** The shards of `__consumer_offsets`. */
  readonly groups: GroupShards
}

export interface TransactionServices {
  /** Partitions that this broker leads join transactions by this. */
  readonly transactionJoins: TransactionJoins
  /** The transactions that this broker coordinates. */
  readonly transactions: TransactionCoordinator
}

export interface ShareServices {
  /** Share groups: the state of their partitions, and the delivery of records. */
  readonly shares: QueueRole
}

export interface ConsoleServices {
  /** The other nodes, as the web console asks them. */
  readonly peers: ConsolePeers
  readonly forwarder: ControllerForwarder
  /** A way into the cluster with the rights of a node. The caller checks the rights of its user. */
  readonly ownClient: () => { readonly env: Env; readonly bootstrap: Address }
}

/** A broker as a client on the listener of its request should see it. */
export interface BrokerAddress {
  readonly brokerId: number
  readonly host: string
  readonly port: number
  readonly rack: string | null
  readonly isFenced: boolean
}

export interface BrokerViews {
  /** Brokers that are not fenced, by id. */
  readonly liveBrokers: (context: RequestContext) => BrokerAddress[]
  readonly allBrokers: (context: RequestContext) => BrokerAddress[]
  /** The broker that clients should take for the controller; -1 if there is none. */
  readonly controllerId: (context: RequestContext) => number
}

/** All that a broker has. */
export type Services = ControlServices &
  RecordServices &
  FetchServices &
  TopicServices &
  GroupServices &
  TransactionServices &
  ShareServices &
  ConsoleServices &
  BrokerViews
