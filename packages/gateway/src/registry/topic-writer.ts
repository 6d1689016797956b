// Writes to one partition as the only writer in the cluster. It uses a transactional id, so the next
// writer that begins fences this one.

import type { Cluster, Connection } from '@weir/client'
import {
  addPartitionsToTxnApi,
  type ErrorName,
  endTxnApi,
  errorName,
  findCoordinatorApi,
  initProducerIdApi,
  KafkaError,
  produceApi,
  RecordBatchBuilder,
} from '@weir/protocol'
import type { RegistryRecord } from './registry-types.ts'

const TRANSACTION_KEY_TYPE = 1
const TRANSACTION_TIMEOUT_MS = 60_000
const PRODUCE_TIMEOUT_MS = 30_000
/** The last versions in which a client names its partitions and keeps its epoch. */
const PRODUCE_VERSION = 11
const ADD_PARTITIONS_VERSION = 3
const END_VERSION = 3
const INIT_VERSION = 4

const FENCED: ReadonlySet<ErrorName> = new Set([
  'PRODUCER_FENCED',
  'INVALID_PRODUCER_EPOCH',
  'INVALID_PRODUCER_ID_MAPPING',
  'INVALID_TXN_STATE',
  'TRANSACTION_ABORTABLE',
  'UNKNOWN_PRODUCER_ID',
])

/** Whether another writer took over or the transaction ended. */
export function isFenced(error: unknown): boolean {
  return error instanceof KafkaError && FENCED.has(error.errorName)
}

interface Writer {
  readonly producerId: number
  readonly producerEpoch: number
  sequence: number
}

export class TopicWriter {
  readonly #cluster: Cluster
  readonly #topic: string
  readonly #transactionalId: string
  #writer: Writer | null = null

  constructor(cluster: Cluster, topic: string) {
    this.#cluster = cluster
    this.#topic = topic
    this.#transactionalId = `weir-writer-of-${topic}`
  }

  /** Fences the writer of any other node. A later `begin` elsewhere fences this one. */
  async begin(): Promise<void> {
    this.#writer ??= await this.#cluster.retry(async () => {
      const response = await (await this.#coordinator()).request(
        initProducerIdApi,
        {
          transactionalId: this.#transactionalId,
          transactionTimeoutMs: TRANSACTION_TIMEOUT_MS,
          producerId: -1,
          producerEpoch: -1,
        },
        { maxVersion: INIT_VERSION },
      )
      check(response.errorCode, 'cannot start writing schemas')
      return { producerId: response.producerId, producerEpoch: response.producerEpoch, sequence: 0 }
    })
  }

  /** Makes the next `begin` request a new producer epoch. */
  forget(): void {
    this.#writer = null
  }

  /**
   * All or none. Resolves with the offset behind them when they are committed: they can be read a little
   * later. Throws KafkaError (see isFenced), ClientError: once `onWritten` was called with that offset, they may
   * be committed all the same.
   */
  async write(
    records: readonly RegistryRecord[],
    onWritten: (endOffset: number) => void,
  ): Promise<number> {
    const writer = this.#writer
    if (writer === null)
      throw new KafkaError('INVALID_TXN_STATE', 'the schema writer has not started')
    const { producerId, producerEpoch } = writer
    const transaction = { transactionalId: this.#transactionalId, producerId, producerEpoch }
    await this.#cluster.retry(async () => {
      const response = await (await this.#coordinator()).request(
        addPartitionsToTxnApi,
        {
          v3AndBelowTransactionalId: this.#transactionalId,
          v3AndBelowProducerId: producerId,
          v3AndBelowProducerEpoch: producerEpoch,
          v3AndBelowTopics: [{ name: this.#topic, partitions: [0] }],
        },
        { maxVersion: ADD_PARTITIONS_VERSION },
      )
      const [result] = response.resultsByTopicV3AndBelow[0]?.resultsByPartition ?? []
      check(result?.partitionErrorCode ?? 0, `no transaction on ${this.#topic}`)
    })
    const endOffset = await this.#produce(writer, records)
    onWritten(endOffset)
    await this.#cluster.retry(async () => {
      const body = { ...transaction, committed: true }
      const connection = await this.#coordinator()
      const response = await connection.request(endTxnApi, body, { maxVersion: END_VERSION })
      check(response.errorCode, 'cannot commit a change of the schemas')
    })
    return endOffset
  }

  async #produce(writer: Writer, records: readonly RegistryRecord[]): Promise<number> {
    const { producerId, producerEpoch, sequence: baseSequence } = writer
    const builder = new RecordBatchBuilder({
      producerId,
      producerEpoch,
      baseSequence,
      isTransactional: true,
    })
    const timestamp = this.#cluster.env.clock.nowMs()
    for (const { key, value } of records) builder.append({ timestamp, key, value })
    const batch = builder.build()
    const baseOffset = await this.#cluster.retry(async () => {
      const topic = await this.#cluster.topic(this.#topic)
      const leaderId = topic.partitions[0]?.leaderId ?? -1
      const connection = await this.#cluster.connectionToLeader(leaderId)
      const response = await connection.request(
        produceApi,
        {
          transactionalId: this.#transactionalId,
          acks: -1,
          timeoutMs: PRODUCE_TIMEOUT_MS,
          topicData: [{ name: this.#topic, partitionData: [{ index: 0, records: batch }] }],
        },
        { maxVersion: PRODUCE_VERSION },
      )
      const written = response.responses[0]?.partitionResponses[0]
      if (written === undefined || written.errorCode !== 0) this.#cluster.forgetTopic(this.#topic)
      check(written?.errorCode ?? 0, `${this.#topic} cannot be written`)
      return written?.baseOffset ?? 0
    })
    writer.sequence += records.length
    return baseOffset + records.length
  }

  async #coordinator(): Promise<Connection> {
    const response = await this.#cluster.request('any', findCoordinatorApi, version =>
      version >= 4
        ? { keyType: TRANSACTION_KEY_TYPE, coordinatorKeys: [this.#transactionalId] }
        : { keyType: TRANSACTION_KEY_TYPE, key: this.#transactionalId },
    )
    const found = response.coordinators[0] ?? response
    check(found.errorCode, 'no transaction coordinator for writing schemas')
    return await this.#cluster.connectionToLeader(found.nodeId)
  }
}

function check(code: number, what: string): void {
  if (code !== 0) throw new KafkaError(errorName(code), `${what}: ${errorName(code)}`)
}
