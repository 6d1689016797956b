// Asks transaction coordinators whether partitions that this broker leads belong to a transaction, or has
// them added to it. Done before a producer's first batch is appended to a partition: without it a late
// batch could open a transaction that nobody ends.
//
// The questions of one turn that go to the same broker share a request.

import type { Env } from '@weir/core'
import type { TransactionGuard } from '@weir/log'
import { addPartitionsToTxnApi, type ErrorName, errorName, KafkaError } from '@weir/protocol'
import type { BrokerCalls } from '../../peers/broker-calls.ts'

/** One partition of one transaction. */
export interface JoinQuestion {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
  readonly topic: string
  readonly partitionIndex: number
  /** True: the client has added the partition. False: the coordinator adds it now. */
  readonly verifyOnly: boolean
}

/** The partitions of one transaction that are asked for together. */
export interface TransactionEntry {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
  readonly verifyOnly: boolean
  readonly topics: { readonly name: string; readonly partitions: number[] }[]
}

/** The result for one partition of an entry; 'NONE' if it is in the transaction. */
export type EntryResult = (topic: string, partitionIndex: number) => ErrorName

export interface TransactionJoinsParts {
  readonly nodeId: number
  readonly calls: BrokerCalls
  /** The broker that coordinates the transactional id; -1 if there is none now. */
  readonly coordinatorOf: (transactionalId: string) => number
  /** Asks the coordinator in this process. Rejects with KafkaError. */
  readonly askHere: (entry: TransactionEntry) => Promise<EntryResult>
  /** Pause before a partition is added again, and how long that goes on. */
  readonly retryPauseMs: () => number
  readonly retryLimitMs: () => number
}

interface Asked {
  readonly question: JoinQuestion
  readonly resolve: (error: ErrorName) => void
}

export class TransactionJoins {
  readonly #env: Env
  readonly #parts: TransactionJoinsParts
  /** Questions of this turn. */
  #asked: Asked[] = []
  /** Answers that are on their way: batches behind the first one wait for the same. */
  readonly #pending = new Map<TransactionGuard, Promise<ErrorName>>()

  constructor(env: Env, parts: TransactionJoinsParts) {
    this.#env = env
    this.#parts = parts
  }

  /**
   * Resolves with 'NONE' if the partition is in the transaction, and marks the guard as verified.
   * Otherwise with the coordinator's error, or why it could not be asked.
   */
  join(guard: TransactionGuard, question: JoinQuestion): Promise<ErrorName> {
    const pending = this.#pending.get(guard)
    if (pending !== undefined) return pending
    const answer = this.#joinWithRetries(question).then(error => {
      this.#pending.delete(guard)
      if (error === 'NONE') guard.isVerified = true
      return error
    })
    this.#pending.set(guard, answer)
    return answer
  }

  /** A producer that is fast adds partitions while its last transaction still ends. */
  async #joinWithRetries(question: JoinQuestion): Promise<ErrorName> {
    const { clock } = this.#env
    const { retryLimitMs, retryPauseMs } = this.#parts
    const startedMs = clock.monotonicMs()
    for (;;) {
      const error = await this.#ask(question)
      if (error !== 'CONCURRENT_TRANSACTIONS' || question.verifyOnly) return error
      const pauseMs = retryPauseMs()
      if (clock.monotonicMs() - startedMs + pauseMs > retryLimitMs()) return error
      await clock.sleep(pauseMs)
    }
  }

  #ask(question: JoinQuestion): Promise<ErrorName> {
    return new Promise(resolve => {
      this.#asked.push({ question, resolve })
      if (this.#asked.length === 1) this.#env.clock.soon(() => this.#sendAll())
    })
  }

  #sendAll(): void {
    const asked = this.#asked
    this.#asked = []
    const byBroker = new Map<number, Asked[]>()
    for (const each of asked) {
      const brokerId = this.#parts.coordinatorOf(each.question.transactionalId)
      const ofBroker = byBroker.get(brokerId)
      if (ofBroker === undefined) byBroker.set(brokerId, [each])
      else ofBroker.push(each)
    }
    for (const [brokerId, ofBroker] of byBroker) {
      this.#env.log.background(this.#send(brokerId, ofBroker), 'asking a transaction coordinator')
    }
  }

  async #send(brokerId: number, asked: readonly Asked[]): Promise<void> {
    if (brokerId < 0) {
      for (const { resolve } of asked) resolve('COORDINATOR_NOT_AVAILABLE')
      return
    }
    const requests = entriesOf(asked).map(entries =>
      brokerId === this.#parts.nodeId ? this.#sendHere(entries) : this.#sendTo(brokerId, entries),
    )
    await Promise.all(requests)
  }

  async #sendHere(entries: ReadonlyMap<TransactionEntry, readonly Asked[]>): Promise<void> {
    const answers = [...entries].map(async ([entry, asked]) => {
      try {
        const result = await this.#parts.askHere(entry)
        for (const { question, resolve } of asked) {
          resolve(result(question.topic, question.partitionIndex))
        }
      } catch (error) {
        const isRefusal = error instanceof KafkaError
        for (const { resolve } of asked) {
          resolve(isRefusal ? error.errorName : 'COORDINATOR_NOT_AVAILABLE')
        }
        if (!isRefusal) throw error
      }
    })
    await Promise.all(answers)
  }

  async #sendTo(
    brokerId: number,
    entries: ReadonlyMap<TransactionEntry, readonly Asked[]>,
  ): Promise<void> {
    const errors = new Map<string, ErrorName>()
    let failure: ErrorName = 'NETWORK_EXCEPTION'
    try {
      const request = { transactions: [...entries.keys()] }
      const response = await this.#parts.calls.request(brokerId, addPartitionsToTxnApi, request)
      if (response.errorCode !== 0) failure = errorName(response.errorCode)
      for (const { transactionalId, topicResults } of response.resultsByTransaction) {
        for (const { name, resultsByPartition } of topicResults) {
          for (const { partitionIndex, partitionErrorCode } of resultsByPartition) {
            const key = `${name}/${partitionIndex}/${transactionalId}`
            errors.set(key, errorName(partitionErrorCode))
          }
        }
      }
    } catch (error) {
      this.#env.log.debug('no response from a transaction coordinator', { brokerId, error })
    }
    for (const [{ transactionalId }, asked] of entries) {
      for (const { question, resolve } of asked) {
        const { topic, partitionIndex } = question
        resolve(errors.get(`${topic}/${partitionIndex}/${transactionalId}`) ?? failure)
      }
    }
  }
}

/**
 * Questions about one transaction become one entry. The response names entries by transactional id only:
 * those of another epoch or kind go into a request of their own.
 */
function entriesOf(asked: readonly Asked[]): Map<TransactionEntry, Asked[]>[] {
  const requests: {
    byId: Map<string, TransactionEntry>
    entries: Map<TransactionEntry, Asked[]>
  }[] = []
  for (const each of asked) {
    const { question } = each
    const request = requests.find(({ byId }) => {
      const known = byId.get(question.transactionalId)
      return known === undefined || isSame(known, question)
    })
    const { byId, entries } = request ?? { byId: new Map(), entries: new Map() }
    if (request === undefined) requests.push({ byId, entries })
    const { transactionalId, producerId, producerEpoch, verifyOnly } = question
    const entry = byId.get(transactionalId) ?? {
      transactionalId,
      producerId,
      producerEpoch,
      verifyOnly,
      topics: [],
    }
    byId.set(transactionalId, entry)
    addPartition(entry, question)
    const ofEntry = entries.get(entry)
    if (ofEntry === undefined) entries.set(entry, [each])
    else ofEntry.push(each)
  }
  return requests.map(({ entries }) => entries)
}

function isSame(entry: TransactionEntry, question: JoinQuestion): boolean {
  return (
    entry.producerId === question.producerId &&
    entry.producerEpoch === question.producerEpoch &&
    entry.verifyOnly === question.verifyOnly
  )
}

function addPartition(entry: TransactionEntry, { topic, partitionIndex }: JoinQuestion): void {
  const known = entry.topics.find(({ name }) => name === topic)
  if (known === undefined) entry.topics.push({ name: topic, partitions: [partitionIndex] })
  else if (!known.partitions.includes(partitionIndex)) known.partitions.push(partitionIndex)
}
