// Sends dead-letter records back to the topics that they came from, each exactly once. The command
// line and the console both use it.
//
// For each batch a redrive writes a claim to the dead-letter topic, reads the topic up to that claim
// to learn which records it won, sends them, and writes the result (see ledger.ts). Any redrive can
// finish any open claim, because the claim fixes the producer id and sequence of the batch.
//
// Invariants: a result names only records that the target has stored; the open claims of a target
// are finished in the order of the log, which keeps the order of the records.
import type { Cluster } from '../../cluster.ts'
import { partitionOfKey } from '../../murmur2.ts'
import { partitionKey, type TopicPartition } from '../../topic-partition.ts'
import type { DeadLetter, DeadLetterLog } from './dead-letter-log.ts'
import type { Claim } from './ledger.ts'
import { isKafkaError, partitionCountOf } from './partition-reader.ts'
import { type Content, type Returning, Target } from './target.ts'

const BATCH_RECORDS = 100
/** Far below max.message.bytes of nearly every topic. A larger record goes alone. */
const BATCH_BYTES = 64 * 1024
/** Each target holds its last fetch responses. */
const KEPT_TARGETS = 64
const SECOND_MS = 1000
const INTERRUPT_CHECK_MS = 200
/** These errors mean that the batch was not stored, and that no other redrive can store it. */
const RECORD_REFUSALS = ['INVALID_RECORD', 'MESSAGE_TOO_LARGE', 'RECORD_LIST_TOO_LARGE']

export interface RedriveOptions {
  /** Records per second. The default is no limit. */
  readonly rate?: number
  /** Whether returned records get the header `weir-sent-back`, on which a limit of returns relies. */
  readonly countsReturns?: boolean
  /** The redrive ends after the current batch once this returns true. */
  readonly isInterrupted?: () => boolean
  /** Called after the counts may have changed. */
  readonly onProgress?: () => void
  /** For a caller whose connection may read more than its user: whether the user may read a target. */
  readonly mayRead?: (topic: string) => boolean
}

/** A dead-letter record to send back: its place in the dead-letter topic, and its target topic. */
export interface ChosenLetter {
  readonly partition: number
  readonly offset: number
  readonly target: string
}

export function chosenLetter({ record, origin }: DeadLetter): ChosenLetter {
  return { partition: record.partition, offset: record.offset, target: origin.topic }
}

export class Redrive {
  /** Chosen records that have arrived, apart from `sentByOthers`. */
  sent = 0
  /** Chosen records that another redrive sent back while this one ran. */
  sentByOthers = 0
  /** The number of chosen records that stay in the dead-letter topic, by reason. */
  readonly failures = new Map<string, number>()
  readonly #cluster: Cluster
  readonly #logs: readonly DeadLetterLog[]
  readonly #options: RedriveOptions
  readonly #targets = new Map<string, Target>()
  #startMs = 0

  /** `logs` comes from `openDeadLetters`. */
  constructor(cluster: Cluster, logs: readonly DeadLetterLog[], options: RedriveOptions = {}) {
    this.#cluster = cluster
    this.#logs = logs
    this.#options = options
  }

  /**
   * Sends the records in their order. Throws KafkaError and ClientError if it cannot go on; the
   * next redrive then continues where this one stopped.
   */
  async run(chosen: readonly ChosenLetter[]): Promise<void> {
    this.#startMs = this.#cluster.env.clock.monotonicMs()
    const byPartition = new Map<number, ChosenLetter[]>()
    for (const letter of chosen) {
      const known = byPartition.get(letter.partition)
      if (known === undefined) byPartition.set(letter.partition, [letter])
      else known.push(letter)
    }
    for (const [partition, letters] of byPartition) {
      const log = this.#logs[partition]
      if (log !== undefined && !this.#isInterrupted) await this.#runPartition(log, letters)
      this.#options.onProgress?.()
    }
  }

  get #isInterrupted(): boolean {
    return this.#options.isInterrupted?.() ?? false
  }

  async #runPartition(log: DeadLetterLog, chosen: readonly ChosenLetter[]): Promise<void> {
    const { ledger } = log
    const unfinished = new Set(
      chosen.map(each => each.offset).filter(offset => !ledger.isFree(offset)),
    )
    const topics = new Set(chosen.map(each => each.target))
    for (const claim of ledger.openClaims()) {
      const { topic, partition } = claim.note
      if (!topics.has(topic)) continue
      // The topic may have been deleted, or created again with fewer partitions.
      if (partition < (await partitionCountOf(this.#cluster, topic))) await this.#finish(log, claim)
      else await log.write({ ...claim.note, offsets: [], isDone: true })
    }
    const maxRecords = Math.max(1, Math.min(BATCH_RECORDS, this.#options.rate ?? BATCH_RECORDS))
    const batches = new Map<
      string,
      { place: TopicPartition; letters: Returning[]; bytes: number }
    >()
    const flush = async (key: string): Promise<void> => {
      const batch = batches.get(key)
      batches.delete(key)
      if (batch === undefined || this.#isInterrupted) return
      await this.#waitForRate()
      if (!this.#isInterrupted) await this.#send(log, this.#targetAt(batch.place), batch.letters)
    }
    for (const { offset } of chosen) {
      if (this.#isInterrupted) return
      if (ledger.isReturned(offset)) {
        if (unfinished.has(offset)) this.sent++
        else this.sentByOthers++
        continue
      }
      const found = await this.#prepare(log, offset)
      if (typeof found === 'string') {
        this.#fail(found)
        continue
      }
      const { place, letter } = found
      const key = partitionKey(place)
      const bytes = sizeOf(letter.content)
      if ((batches.get(key)?.bytes ?? 0) + bytes > BATCH_BYTES) await flush(key)
      const batch = batches.get(key) ?? { place, letters: [], bytes: 0 }
      batches.set(key, batch)
      batch.letters.push(letter)
      batch.bytes += bytes
      if (batch.letters.length + 1 > maxRecords || batch.bytes > BATCH_BYTES) await flush(key)
      if (batches.size > KEPT_TARGETS) for (const each of [...batches.keys()]) await flush(each)
    }
    for (const key of [...batches.keys()]) await flush(key)
  }

  /** The record with its content and target, or the reason why it cannot go back. */
  async #prepare(
    log: DeadLetterLog,
    offset: number,
  ): Promise<{ readonly place: TopicPartition; readonly letter: Returning } | string> {
    const letter = await log.letterAt(offset)
    if (letter === null) return 'the dead-letter record was deleted before it was sent'
    const { record, origin } = letter
    const count = await partitionCountOf(this.#cluster, origin.topic)
    if (count === 0) return `topic '${origin.topic}' does not exist`
    let { partition } = origin
    if (partition === null || partition >= count) {
      partition = record.key === null ? record.partition % count : partitionOfKey(record.key, count)
    }
    const place = { topic: origin.topic, partition }
    const content = await this.#targetAt(place).contentOf(letter)
    return typeof content === 'string' ? content : { place, letter: { ...letter, content } }
  }

  /** Claims and sends the records. Each of them ends in one of the three counts. */
  async #send(log: DeadLetterLog, target: Target, letters: readonly Returning[]): Promise<void> {
    const { ledger } = log
    const offsets = letters.map(({ record }) => record.offset)
    const note = await target.nextClaim(offsets, this.#options.countsReturns ?? false)
    await log.write(note)
    // Another redrive may have finished the claim already.
    const claim = ledger.claimOf(note)
    const mine = new Set(claim?.offsets)
    for (const other of ledger.openClaims()) {
      if (other === claim) break
      if (partitionKey(other.note) === partitionKey(note)) await this.#finish(log, other)
    }
    const won = letters.filter(({ record }) => mine.has(record.offset))
    const refusal = claim === undefined ? null : await this.#deliver(log, claim, won)
    const left = letters.filter(({ record }) => !ledger.isReturned(record.offset))
    const sent = won.filter(({ record }) => ledger.isReturned(record.offset)).length
    this.sent += sent
    this.sentByOthers += letters.length - left.length - sent
    this.#options.onProgress?.()
    if (sent === letters.length) target.advance(note)
    else if (letters.length > 1) for (const letter of left) await this.#send(log, target, [letter])
    else if (left.length > 0) this.#fail(refusal ?? 'another redrive has claimed the record')
  }

  /** Finishes a claim of another redrive, which may have ended or may still run. */
  async #finish(log: DeadLetterLog, claim: Claim): Promise<void> {
    if (log.ledger.claimOf(claim.note) === undefined) return
    const { topic, partition } = claim.note
    const target = this.#targetAt({ topic, partition })
    const arrived = await target.find(claim)
    if (arrived !== null) return await log.write({ ...claim.note, offsets: arrived, isDone: true })
    const letters: Returning[] = []
    for (const offset of claim.offsets) {
      const letter = log.ledger.isReturned(offset) ? null : await log.letterAt(offset)
      // A forged claim must not move records to another topic.
      if (letter === null || letter.origin.topic !== topic) continue
      const content = await target.contentOf(letter)
      if (typeof content !== 'string') letters.push({ ...letter, content })
      else if (!target.mayRead) throw target.readRefusal()
    }
    await this.#deliver(log, claim, letters)
  }

  /** Sends the batch of a claim and writes the result. Returns the reason if records stay. */
  async #deliver(
    log: DeadLetterLog,
    claim: Claim,
    letters: readonly Returning[],
  ): Promise<string | null> {
    const { topic, partition } = claim.note
    const target = this.#targetAt({ topic, partition })
    let arrived: readonly number[] = []
    let refusal = `deduplication on '${topic}' dropped the record; send it again after weir.dedup.window.ms`
    try {
      if (letters.length > 0) arrived = await target.send(claim, letters)
    } catch (error) {
      if (!isKafkaError(error, 'OUT_OF_ORDER_SEQUENCE_NUMBER', ...RECORD_REFUSALS)) throw error
      // Another redrive may have sent the batch, and later ones with the same producer id.
      await log.catchUp()
      if (log.ledger.claimOf(claim.note) === undefined) return error.message
      const found = await target.find(claim)
      if (found === null && !RECORD_REFUSALS.includes(error.errorName)) throw error
      arrived = found ?? []
      refusal = error.message
    }
    await log.write({ ...claim.note, offsets: arrived, isDone: true })
    return arrived.length < letters.length ? refusal : null
  }

  #targetAt(place: TopicPartition): Target {
    const key = partitionKey(place)
    const mayRead = this.#options.mayRead ?? (() => true)
    const target = this.#targets.get(key) ?? new Target(this.#cluster, place, mayRead(place.topic))
    this.#targets.delete(key)
    this.#targets.set(key, target)
    const [oldest] = this.#targets.keys()
    if (this.#targets.size > KEPT_TARGETS && oldest !== undefined) this.#targets.delete(oldest)
    return target
  }

  async #waitForRate(): Promise<void> {
    const { clock } = this.#cluster.env
    const { rate = Number.POSITIVE_INFINITY } = this.#options
    const dueMs = this.#startMs + (this.sent / rate) * SECOND_MS
    while (clock.monotonicMs() < dueMs && !this.#isInterrupted) {
      await clock.sleep(Math.min(INTERRUPT_CHECK_MS, Math.ceil(dueMs - clock.monotonicMs())))
    }
  }

  #fail(reason: string): void {
    this.failures.set(reason, (this.failures.get(reason) ?? 0) + 1)
  }

  /** A sentence for each reason why records stay in the dead-letter topic. */
  describeFailures(): string[] {
    return [...this.failures].map(([reason, count]) => {
      const records = count === 1 ? '1 record was' : `${count} records were`
      return `${records} not sent back: ${reason}`
    })
  }
}

function sizeOf({ key, value, headers }: Content): number {
  let bytes = (key?.length ?? 0) + (value?.length ?? 0)
  for (const header of headers) bytes += header.key.length + (header.value?.length ?? 0)
  return bytes
}
