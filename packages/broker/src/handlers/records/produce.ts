// Produce, versions 3-13; 0-2 are advertised, as Kafka does, and close the connection.
// v3 record batches; v7 zstd; v8 errors of single records; v9 flexible; v10 leader hints; v13 topic ids.
// v11 TRANSACTION_ABORTABLE; from v12 on partitions join the transaction by their first records.
// Differences from Kafka: The broker validates the contents of batches more strictly. A request
// with acks=1 can time out as one with acks=all does. Records that decompress to more than 64 MiB
// (or 8 times max.message.bytes) get CORRUPT_MESSAGE. No client may write to internal topics, not
// even one with the id `__admin_client`, because coordinators rely on what they load.
//
// The hot path: one object a request, which waits in its partitions' queues; no promise, no closure. Of a
// request with more than 1 MiB of records, what is beyond lines up for turns of its own.

import { isInternalTopic } from '@weir/controller'
import { AssertionError, assert } from '@weir/core'
import type { TransactionGuard } from '@weir/log'
import {
  batchBaseSequence,
  batchProducerEpoch,
  batchProducerId,
  codecOf,
  type ErrorName,
  errorCode,
  isTransactional,
  type ProduceResponseInit,
  type ValidationOutcome,
  validateProducedRecords,
} from '@weir/protocol'
import { produceJoinError } from '../../coordinator/transactions/join-errors.ts'
import { type Joined, joinTransaction } from '../../coordinator/transactions/join-transaction.ts'
import { isCompressed, type Producer, validationCost } from '../../partition/append-queue.ts'
import type { Partition } from '../../partition/partition.ts'
import type { AckWaiter } from '../../partition/pending-acks.ts'
import { appendProduced } from '../../partition/produced-batch.ts'
import type { SchemaChecks } from '../../partition/schema-checks.ts'
import type { LargeFrame } from '../../server/frame-stream.ts'
import { DEFERRED, type HandlerResult, type RequestContext } from '../../server/request-context.ts'
import type { BrokerViews, NodeServices, RecordServices, TransactionServices } from '../services.ts'
import {
  leaderEndpoints,
  leaderHint,
  missingPartitionError,
  partitionOf,
  wantsLeaderHint,
} from './partition-lookup.ts'
import {
  attributesOf,
  hasRecords,
  type ProducedPartition,
  type ProducedTopic,
  type ProduceInput,
  type SentRecords,
  supportOf,
  transactionRefusal,
} from './produce-request.ts'
import {
  byTopic,
  emptyResponses,
  noteFailures,
  type PartitionResponse,
} from './produce-response.ts'
import { ProduceStream } from './produce-stream.ts'
import { refuseBatch } from './refused-batches.ts'

type Used = NodeServices & RecordServices & TransactionServices & BrokerViews

/** Versions below know no zstd. */
const ZSTD_MIN_VERSION = 7
const TOPIC_ID_MIN_VERSION = 13
const LEADER_HINT_MIN_VERSION = 10
/** Records of one request that are appended at once. */
const AT_ONCE_BYTES = 1024 * 1024

export function handleProduce(
  services: Used,
  context: RequestContext,
  request: ProduceInput,
): HandlerResult<ProduceResponseInit> {
  new ProduceOperation(services, context, request).start()
  return DEFERRED
}

/** Reads a large request as it comes, and not the records that would be refused. */
export function streamProduce(services: Used, frame: LargeFrame): ProduceStream {
  return new ProduceStream(frame, (topic, index, byteCount) => {
    const partition = partitionOf(services, topic, index)
    if (partition === undefined || partition.checkLeader(-1) !== null) {
      // It counts only if the partition can be written to when the request is whole.
      return {
        error: 'NOT_LEADER_OR_FOLLOWER',
        message: 'this broker was not the leader of the partition',
      }
    }
    const limit = partition.validation.maxBatchBytes
    if (byteCount <= limit) return null
    const message = `records of ${byteCount} bytes, the limit is ${limit}`
    return { error: 'MESSAGE_TOO_LARGE', message }
  })
}

class ProduceOperation implements AckWaiter, Producer {
  readonly deadlineMs: number
  readonly #services: Used
  readonly #context: RequestContext
  readonly #request: ProduceInput
  /** By slot: the order of the request. */
  readonly #responses: PartitionResponse[]
  /** Slots without an outcome, and one for the start itself. */
  #openCount = 1
  #atOnceBytes = 0
  /** The time for all batches that `start` appends itself; null afterwards. */
  #startMs: number | null = null
  #firstFailure: string | null = null
  #leaderIds: Set<number> | null = null
  /** By slot, for the first batches of transactions. */
  #guards: Map<number, TransactionGuard | 'unverified'> | null = null

  constructor(services: Used, context: RequestContext, request: ProduceInput) {
    this.#services = services
    this.#context = context
    this.#request = request
    this.#responses = emptyResponses(request)
    this.deadlineMs = context.receivedMs + request.timeoutMs
  }

  start(): void {
    const { topicData } = this.#request
    const refusal = this.#transactionalIdRefusal() ?? transactionRefusal(this.#request)
    this.#startMs = this.#services.env.clock.nowMs()
    let slot = 0
    for (const given of topicData) {
      // Old versions know names only, even if one is empty.
      const isNamed = given.name === '' && this.#context.apiVersion < TOPIC_ID_MIN_VERSION
      const topic = isNamed ? { ...given, topicId: '' } : given
      const isAllowed = this.#mayWrite(topic)
      for (const asked of topic.partitionData) {
        this.#openCount++
        if (refusal !== null) this.#fail(slot, refusal, null)
        else if (!isAllowed) this.#fail(slot, 'TOPIC_AUTHORIZATION_FAILED', null)
        else this.#produce(slot, topic, asked)
        slot++
      }
    }
    this.#startMs = null
    this.#close()
  }

  get #nowMs(): number {
    return this.#startMs ?? this.#services.env.clock.nowMs()
  }

  #transactionalIdRefusal(): ErrorName | null {
    const { transactionalId } = this.#request
    if (transactionalId === null) return null
    const { authorizer } = this.#services
    if (authorizer.allows(this.#context, 'WRITE', 'TRANSACTIONAL_ID', transactionalId)) return null
    return 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'
  }

  #mayWrite({ name, topicId }: ProducedTopic): boolean {
    const { authorizer, metadata } = this.#services
    if (authorizer.parts === null) return true
    const isById = name === '' && topicId !== ''
    const asked = isById ? metadata.topicById(topicId)?.name : name
    // An id that nobody has belongs to no name that could be allowed.
    return asked === undefined || this.#mayWriteTo(asked)
  }

  #mayWriteTo(topic: string): boolean {
    const { authorizer } = this.#services
    return authorizer.parts === null || authorizer.allows(this.#context, 'WRITE', 'TOPIC', topic)
  }

  onAck(slot: number, error: ErrorName | null): void {
    if (error !== null) {
      this.#fail(slot, error, null)
      return
    }
    this.#close()
  }

  onValidated(slot: number, partition: Partition, outcome: ValidationOutcome): void {
    if (outcome.kind === 'valid') {
      this.#append(slot, partition, outcome.records)
    } else if (outcome.kind === 'invalid') {
      const response = this.#responses[slot]
      if (response !== undefined && outcome.recordErrors.length > 0) {
        response.recordErrors = outcome.recordErrors.map(({ batchIndex, message }) => ({
          batchIndex,
          batchIndexErrorMessage: message,
        }))
      }
      this.#fail(slot, outcome.error, outcome.message)
    } else {
      this.#fail(slot, 'KAFKA_STORAGE_ERROR', 'validation deferred twice')
    }
  }

  onValidationFailed(slot: number, error: Error): void {
    this.#services.env.log.error('could not append a produced batch', { error })
    // A retriable error, never UNKNOWN_SERVER_ERROR (R18).
    this.#fail(slot, 'KAFKA_STORAGE_ERROR', 'could not append the records')
  }

  #produce(slot: number, topic: ProducedTopic, asked: ProducedPartition): void {
    const { index, records } = asked
    const partition = partitionOf(this.#services, topic, index)
    if (partition === undefined) {
      this.#failLookup(slot, topic, missingPartitionError(this.#services, topic, index))
      return
    }
    const refusal = this.#check(partition, records)
    if (refusal !== null) {
      this.#failLookup(slot, topic, refuseBatch(this.#context.connection, partition, refusal))
    } else if (!hasRecords(asked)) {
      this.#fail(slot, 'INVALID_RECORD', 'no records')
    } else if (asked.refusal) {
      this.#refuse(slot, partition, asked.refusal.error, asked.refusal.message)
    } else if (isTransactional(attributesOf(records)) && batchProducerId(asked.records, 0) >= 0) {
      this.#join(slot, partition, asked)
    } else {
      this.#validate(slot, partition, asked)
    }
  }

  /** The first records of a transaction wait until its coordinator knows of the partition. */
  #join(slot: number, partition: Partition, sent: SentRecords): void {
    const { transactionalId } = this.#request
    const { records } = sent
    assert(transactionalId !== null, 'transactional records without a transactional id')
    const joined = joinTransaction(this.#services, partition, {
      transactionalId,
      support: supportOf(this.#context.apiVersion),
      producerId: batchProducerId(records, 0),
      producerEpoch: batchProducerEpoch(records, 0),
      baseSequence: batchBaseSequence(records, 0),
    })
    if (joined instanceof Promise) {
      const done = joined
        .then(each => this.#onJoined(slot, partition, sent, each))
        .catch((error: Error) => {
          if (error instanceof AssertionError) throw error
          this.onValidationFailed(slot, error)
        })
      this.#services.env.log.background(done, 'a batch of a transaction')
    } else {
      this.#onJoined(slot, partition, sent, joined)
    }
  }

  #onJoined(slot: number, partition: Partition, sent: SentRecords, joined: Joined): void {
    if (joined.error !== 'NONE') {
      const error = produceJoinError(joined.error, supportOf(this.#context.apiVersion))
      this.#fail(slot, error, `the partition is not in the transaction: ${joined.error}`)
      return
    }
    if (joined.guard !== null) {
      this.#guards ??= new Map()
      this.#guards.set(slot, joined.guard)
    }
    this.#validate(slot, partition, sent)
  }

  get schemaChecks(): SchemaChecks | null {
    return this.#services.schemaChecks
  }

  #validate(slot: number, partition: Partition, { records, checksum }: SentRecords): void {
    const { schemaRules, scheduleTo, dedup } = partition.config
    const isLoading = dedup !== null && partition.dedup?.isLoaded === false
    const hasMoreChecks = schemaRules !== null || scheduleTo !== null
    const mustWait = partition.hasQueuedAppends || hasMoreChecks || isLoading
    if (!mustWait && this.#mayValidate(partition, records)) {
      const outcome = validateProducedRecords(records, partition.validation, this.#nowMs, checksum)
      if (outcome.kind !== 'deferred') {
        this.onValidated(slot, partition, outcome)
        return
      }
    }
    partition.appendQueue.add({ records, checksum, producer: this, slot })
  }

  /** In this turn, as far as the share of this request, and that of all with compressed records, goes. */
  #mayValidate(partition: Partition, records: Buffer): boolean {
    if (this.#atOnceBytes >= AT_ONCE_BYTES) return false
    this.#atOnceBytes += records.length
    if (!isCompressed(records) && partition.config.dedup === null) return true
    const { appendTurns } = this.#services.replicaManager
    if (appendTurns.isSpent) return false
    appendTurns.use(validationCost(partition, records))
    return true
  }

  #check(partition: Partition, records: Buffer | null): ErrorName | null {
    const { acks } = this.#request
    if (isInternalTopic(partition.topic)) return 'INVALID_TOPIC_EXCEPTION'
    if (acks < -1 || acks > 1) return 'INVALID_REQUIRED_ACKS'
    const refusal = partition.checkLeader(-1)
    if (refusal !== null) return refusal
    const { scheduleTo } = partition.config
    if (scheduleTo !== null && !this.#mayWriteTo(scheduleTo)) return 'TOPIC_AUTHORIZATION_FAILED'
    const isOld = this.#context.apiVersion < ZSTD_MIN_VERSION
    if (isOld && codecOf(attributesOf(records)) === 'zstd') {
      return 'UNSUPPORTED_COMPRESSION_TYPE'
    }
    return acks === -1 ? partition.checkInsyncReplicas() : null
  }

  #append(slot: number, partition: Partition, records: Buffer): void {
    const { replicaManager } = this.#services
    // Again: the ISR may have shrunk while the batch was validated elsewhere (N5, R11).
    const lack = this.#request.acks === -1 ? partition.checkInsyncReplicas() : null
    if (lack !== null) {
      this.#refuse(slot, partition, lack, null)
      return
    }
    const { producerMemory } = replicaManager
    if (!producerMemory.admits(partition.log, batchProducerId(records, 0))) {
      this.#refuse(slot, partition, 'POLICY_VIOLATION', producerMemory.refusal)
      return
    }
    const guard = this.#guards?.get(slot) ?? null
    const outcome = appendProduced(partition, records, this.#nowMs, guard)
    if (outcome.kind === 'failed') {
      this.#refuse(slot, partition, outcome.error, outcome.message)
      return
    }
    if (outcome.kind === 'appended') {
      replicaManager.traffic.received(partition.topic, records.length)
      this.#context.connection.usage?.received(partition.topic, records.length)
      const { baseOffset, lastOffset } = outcome
      replicaManager.writers.note(partition, baseOffset, lastOffset, this.#context)
    }
    const response = this.#responses[slot]
    if (response !== undefined) {
      response.baseOffset = outcome.baseOffset
      response.logAppendTimeMs = outcome.logAppendTimeMs
      response.logStartOffset = outcome.logStartOffset
    }
    // A duplicate waits like the batch that it repeats (T1).
    switch (this.#request.acks) {
      case 0:
        this.#close()
        return
      case 1:
        partition.awaitWritten(outcome.lastOffset + 1, this, slot)
        break
      default:
        partition.awaitCommitted(outcome.lastOffset + 1, this, slot)
    }
    replicaManager.watchAcks(partition)
  }

  #refuse(slot: number, partition: Partition, error: ErrorName, message: string | null): void {
    this.#fail(slot, refuseBatch(this.#context.connection, partition, error), message)
  }

  #failLookup(slot: number, topic: ProducedTopic, error: ErrorName): void {
    const response = this.#responses[slot]
    if (
      response !== undefined &&
      this.#context.apiVersion >= LEADER_HINT_MIN_VERSION &&
      wantsLeaderHint(error)
    ) {
      const hint = leaderHint(this.#services, topic, response.index)
      response.currentLeader = hint
      this.#leaderIds ??= new Set()
      this.#leaderIds.add(hint.leaderId)
    }
    this.#fail(slot, error, null)
  }

  #fail(slot: number, error: ErrorName, message: string | null): void {
    const response = this.#responses[slot]
    if (response !== undefined) {
      response.errorCode = errorCode(error)
      response.errorMessage = message
      response.baseOffset = -1
      response.logAppendTimeMs = -1
    }
    this.#firstFailure ??= `${error}${message === null ? '' : `: ${message}`}`
    this.#close()
  }

  /** One outcome less to wait for. */
  #close(): void {
    this.#openCount--
    if (this.#openCount !== 0) return
    if (this.#firstFailure !== null) {
      noteFailures(
        this.#services.metadata,
        this.#context.connection,
        this.#request,
        this.#responses,
      )
    }
    if (this.#request.acks !== 0) {
      this.#context.respond(this.#response())
    } else if (this.#firstFailure === null) {
      this.#context.respondNothing()
    } else {
      // The only way to tell a producer that does not want answers.
      this.#context.close(`Produce with acks=0 failed with ${this.#firstFailure}`)
    }
  }

  #response(): ProduceResponseInit {
    const responses = byTopic(this.#request, this.#responses)
    if (this.#leaderIds === null) return { responses }
    const nodeEndpoints = leaderEndpoints(this.#services, this.#context, this.#leaderIds)
    return { responses, nodeEndpoints }
  }
}
