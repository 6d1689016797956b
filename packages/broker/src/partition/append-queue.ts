// Batches of one partition whose validation runs in a worker, asks the schema registry or waits for
// another turn, and all batches after them. They are appended in order of arrival, because idempotent producers must see
// no gaps.
//
// The decompression per turn is limited over all partitions, since 30 batches of 100 KB take 30 ms.
// The queue is limited by what connections may have in flight.

import { AssertionError, type Env } from '@weir/core'
import {
  batchAttributes,
  batchRecordCount,
  codecOf,
  RECORD_BATCH_HEADER_BYTES,
  type ValidationOutcome,
  validateProducedRecords,
} from '@weir/protocol'
import type { TurnBudget } from '../limits/turn-budget.ts'
import type { Partition } from './partition.ts'
import { checkSchemas, type SchemaChecks } from './schema-checks.ts'
import { checkTimes } from './time-checks.ts'
import { validationJob } from './validation-job.ts'

export function isCompressed(records: Buffer): boolean {
  if (records.length < RECORD_BATCH_HEADER_BYTES) return false
  return codecOf(batchAttributes(records, 0)) !== 'none'
}

/** The weight of a compressed byte, relative to one that is only checked. */
const COMPRESSED_COST = 2

/** Looking up the id of a record takes as long as checking this many bytes. */
const DEDUP_RECORD_COST = 200

/** The part of a turn that the validation and the append use. */
export function validationCost({ config }: Partition, records: Buffer): number {
  const cost = isCompressed(records) ? COMPRESSED_COST * records.length : records.length
  if (config.dedup === null || records.length < RECORD_BATCH_HEADER_BYTES) return cost
  return cost + DEDUP_RECORD_COST * Math.max(0, batchRecordCount(records, 0))
}

/** The request that produced the batch. */
export interface Producer {
  /** For topics whose records need a schema. */
  readonly schemaChecks: SchemaChecks | null
  /** Called once for each slot. */
  onValidated(slot: number, partition: Partition, outcome: ValidationOutcome): void
  onValidationFailed(slot: number, error: Error): void
}

interface QueuedBatch {
  readonly records: Buffer
  /** Of `validateProducedRecords`, if it is known. */
  readonly checksum: number | undefined
  readonly producer: Producer
  readonly slot: number
}

export class AppendQueue {
  readonly #env: Env
  readonly #partition: Partition
  readonly #turns: TurnBudget
  readonly #queue: QueuedBatch[] = []
  #isRunning = false

  constructor(env: Env, partition: Partition, turns: TurnBudget) {
    this.#env = env
    this.#partition = partition
    this.#turns = turns
  }

  get isBusy(): boolean {
    return this.#isRunning
  }

  add(batch: QueuedBatch): void {
    this.#queue.push(batch)
    if (this.#isRunning) return
    this.#isRunning = true
    this.#env.log.background(this.#run(), `validation for ${this.#partition.topic}`)
  }

  async #run(): Promise<void> {
    for (let next = this.#queue.shift(); next !== undefined; next = this.#queue.shift()) {
      const turn = this.#turns.take(validationCost(this.#partition, next.records))
      if (turn !== null) await turn
      await this.#validate(next)
    }
    this.#isRunning = false
  }

  async #validate({ records, checksum, producer, slot }: QueuedBatch): Promise<void> {
    let outcome: ValidationOutcome
    try {
      const dedup = this.#partition.dedup
      if (dedup?.isLoaded === false) await dedup.loaded
      const nowMs = this.#env.clock.nowMs()
      outcome = validateProducedRecords(records, this.#partition.validation, nowMs, checksum)
      if (outcome.kind === 'deferred') outcome = await this.#validateInWorker(records, nowMs)
      const { topic, config } = this.#partition
      if (config.schemaRules !== null) {
        outcome = await checkSchemas(producer.schemaChecks, topic, config.schemaRules, outcome)
      }
      if (config.scheduleTo !== null) {
        const rules = { nowMs, isCompacted: config.log.cleanupCompact }
        outcome = await checkTimes(this.#env.workers, outcome, rules)
      }
    } catch (error) {
      producer.onValidationFailed(slot, error as Error)
      return
    }
    try {
      producer.onValidated(slot, this.#partition, outcome)
    } catch (error) {
      if (error instanceof AssertionError) throw error
      // Fails only one request; the later ones continue.
      producer.onValidationFailed(slot, error as Error)
    }
  }

  async #validateInWorker(records: Buffer, nowMs: number): Promise<ValidationOutcome> {
    // Records in their own memory are transferred to the worker and back. Others are copied, since
    // a slice would transfer its whole frame.
    const isAlone = records.length === records.buffer.byteLength
    const bytes = isAlone ? records : new Uint8Array(records)
    const input = { bytes, options: this.#partition.validation, nowMs }
    const outcome = await this.#env.workers.run(validationJob, input, [bytes.buffer as ArrayBuffer])
    if (outcome.kind !== 'valid') return outcome
    const { buffer, byteOffset, byteLength } = outcome.records
    return { ...outcome, records: Buffer.from(buffer, byteOffset, byteLength) }
  }
}
