// The transaction part of a broker: the coordinator of some transactions, the joins of partitions
// that it leads, and the connections to other brokers that both need.

import type { MetadataImage } from '@weir/controller'
import type { Env } from '@weir/core'
import type { AutoTopicCreator } from '../controller-client/auto-topic-creator.ts'
import { MarkerRequests } from '../coordinator/transactions/marker-requests.ts'
import { MarkerWriter } from '../coordinator/transactions/marker-writer.ts'
import { TransactionCoordinator } from '../coordinator/transactions/transaction-coordinator.ts'
import { TransactionJoins } from '../coordinator/transactions/transaction-joins.ts'
import type { Services, TransactionServices } from '../handlers/services.ts'
import { joinTransaction } from '../handlers/transactions/add-partitions-to-txn.ts'
import { endTransaction } from '../handlers/transactions/write-txn-markers.ts'
import { transactionBudget } from '../limits/heap-shares.ts'
import type { NodeSettings } from '../metadata/node-settings.ts'
import type { ProducerIds } from '../partition/producer-ids.ts'
import { BrokerCalls } from '../peers/broker-calls.ts'
import type { ReplicaManager } from '../replication/replica-manager.ts'

export interface TransactionRoleParts {
  readonly nodeId: number
  readonly metadata: MetadataImage
  /** Its connections are those between brokers: encrypted and logged in as the settings say. */
  readonly brokerEnv: Env
  readonly listenerName: () => string
  readonly settings: NodeSettings
  readonly autoTopics: AutoTopicCreator
  readonly replicaManager: ReplicaManager
  readonly producerIds: ProducerIds
  /** Those of this broker, which exist when the first request comes. */
  readonly services: () => Services
}

export class TransactionRole {
  readonly services: TransactionServices
  readonly #coordinator: TransactionCoordinator
  readonly #calls: BrokerCalls
  /** Apart from other calls, and the slow ones from each other: a marker waits for its replicas. */
  readonly #markerCalls: BrokerCalls
  readonly #slowMarkerCalls: BrokerCalls

  constructor(env: Env, parts: TransactionRoleParts) {
    const { nodeId, metadata, settings, services } = parts
    this.#calls = new BrokerCalls(parts.brokerEnv, parts)
    this.#markerCalls = new BrokerCalls(parts.brokerEnv, parts)
    this.#slowMarkerCalls = new BrokerCalls(parts.brokerEnv, parts)
    const markerWriter = new MarkerWriter(env, {
      nodeId,
      metadata,
      catchUp: () => services().quorum().catchUp(),
      writeHere: ({ topic, partitionIndex, marker }) =>
        endTransaction(services(), topic, partitionIndex, marker),
      requests: new MarkerRequests(env, this.#markerCalls, this.#slowMarkerCalls),
    })
    const coordinator = new TransactionCoordinator(env, {
      ...parts,
      markerWriter,
      recordBudget: transactionBudget(env),
    })
    const joins = new TransactionJoins(env, {
      nodeId,
      calls: this.#calls,
      coordinatorOf: transactionalId => coordinator.coordinatorOf(transactionalId),
      askHere: ({ verifyOnly: isVerification, topics, ...producer }) =>
        joinTransaction(services(), {
          ...producer,
          isVerification,
          clientVersion: 2,
          topics: topics.map(({ name, partitions }) => ({
            topic: name,
            partitionIndexes: partitions,
          })),
        }),
      retryPauseMs: () => settings.get('add.partitions.to.txn.retry.backoff.ms'),
      retryLimitMs: () => settings.get('add.partitions.to.txn.retry.backoff.max.ms'),
    })
    this.#coordinator = coordinator
    this.services = { transactions: coordinator, transactionJoins: joins }
  }

  start(): void {
    this.#coordinator.start()
  }

  /** No request waits for a transaction any more. */
  close(): void {
    this.#coordinator.close()
  }

  disconnect(): void {
    this.#calls.close()
    this.#markerCalls.close()
    this.#slowMarkerCalls.close()
  }
}
