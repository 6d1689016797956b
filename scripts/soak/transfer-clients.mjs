// Clients that move money between accounts, each transfer in a transaction over three topics, and somebody
// who looks on as a read_committed consumer.
import { setTimeout as sleep } from 'node:timers/promises'
import {
  Fetcher,
  listOffsets,
  OFFSET_LATEST,
  TransactionalProducer,
} from '../../packages/client/dist/index.js'

export const DEBITS = 'soak-debits'
export const CREDITS = 'soak-credits'
export const BALANCES = 'soak-balances'
export const PARTITION_COUNT = 3
export const ACCOUNTS_PER_CLIENT = 4
export const FIRST_BALANCE = 1_000

const TRANSACTION_TIMEOUT_MS = 20_000
const RETRY_TIMEOUT_MS = 30_000

/**
 * A client's balances by account. They have a partition of their own: where two producers write, the last
 * stable offset may lie between two records of a transaction, and a reader sees the first one earlier.
 */
export class Balances {
  constructor(cluster, partition) {
    this.cluster = cluster
    this.place = { topic: BALANCES, partition }
    this.fetcher = new Fetcher(cluster, { isolationLevel: 'read_committed', maxWaitMs: 100 })
    this.fetcher.assign([{ ...this.place, offset: 0 }])
    this.byAccount = new Map()
  }

  async poll(timeoutMs) {
    const records = await this.fetcher.poll(timeoutMs)
    for (const { key, value } of records) {
      this.byAccount.set(key.toString(), Number(value.toString()))
    }
    return records.length
  }

  /** Up to all that is committed now. */
  async catchUp() {
    const query = { ...this.place, timestamp: OFFSET_LATEST }
    const [{ value, error }] = await listOffsets(this.cluster, [query], {
      isolationLevel: 'read_committed',
    })
    if (value === null) throw error
    while (this.fetcher.positions()[0].offset < value.offset) await this.poll(1_000)
  }

  close() {
    this.fetcher.close()
  }
}

export class TransferClient {
  constructor(cluster, { name, index, random }) {
    this.cluster = cluster
    this.name = name
    this.random = random
    this.partition = index
    // Both kinds of clients are there: those that add partitions, and those whose records do it.
    this.transactionVersion = index % 3 === 0 ? 1 : 2
    this.accounts = Array.from({ length: ACCOUNTS_PER_CLIENT }, (_, each) => `${name}.${each}`)
    this.committed = []
    this.aborted = []
    this.unknown = []
    this.next = 0
    this.isRunning = true
    this.errors = new Map()
    this.ended = this.#run()
  }

  async stop() {
    this.isRunning = false
    await this.ended
  }

  /** Each turn is a new process with the same transactional id: what was open is ended, then it goes on. */
  async #run() {
    while (this.isRunning) {
      const balances = new Balances(this.cluster, this.partition)
      try {
        const producer = new TransactionalProducer(this.cluster, {
          transactionalId: this.name,
          timeoutMs: TRANSACTION_TIMEOUT_MS,
          retryTimeoutMs: RETRY_TIMEOUT_MS,
          transactionVersion: this.transactionVersion,
        })
        await producer.init()
        await balances.catchUp()
        const mine = this.accounts.map(each => [each, balances.byAccount.get(each)])
        const money = new Map(mine.filter(([, amount]) => amount !== undefined))
        if (money.size === 0) await this.#open(producer, money)
        while (this.isRunning) await this.#transfer(producer, money)
      } catch (error) {
        const text = error.errorName ?? error.kind ?? error.message
        this.errors.set(text, (this.errors.get(text) ?? 0) + 1)
        await sleep(100)
      } finally {
        balances.close()
      }
    }
  }

  async #open(producer, money) {
    for (const account of this.accounts) money.set(account, FIRST_BALANCE)
    await producer.send([this.#balances([...money])])
    await producer.commit()
  }

  async #transfer(producer, money) {
    const id = `${this.name}-${this.next++}`
    const first = this.random.below(ACCOUNTS_PER_CLIENT)
    const from = this.accounts[first]
    const to = this.accounts[(first + 1) % ACCOUNTS_PER_CLIENT]
    const amount = 1 + this.random.below(50)
    const record = value => [{ key: id, value, timestamp: Date.now() }]
    const after = new Map(money)
    after.set(from, money.get(from) - amount)
    after.set(to, money.get(to) + amount)
    // Until the decision is asked for, the transfer cannot have happened.
    this.aborted.push(id)
    const partition = this.random.below(PARTITION_COUNT)
    await producer.send([
      { topic: DEBITS, partition, records: record(`${from}:${amount}`) },
      { topic: CREDITS, partition, records: record(`${to}:${amount}`) },
      this.#balances([[from, after.get(from)]]),
    ])
    // Half of it is written now: nobody may see that.
    await producer.send([this.#balances([[to, after.get(to)]])])
    if (this.random.below(10) === 0) {
      await producer.abort()
      return
    }
    this.aborted.pop()
    this.unknown.push(id)
    await producer.commit()
    this.unknown.pop()
    this.committed.push(id)
    for (const [account, balance] of after) money.set(account, balance)
  }

  #balances(entries) {
    const timestamp = Date.now()
    const records = entries.map(([key, balance]) => ({ key, value: String(balance), timestamp }))
    return { topic: BALANCES, partition: this.partition, records }
  }
}

/** Looks at a client's balances all the time: their sum never changes. */
export class Looker {
  constructor(cluster, partition) {
    this.balances = new Balances(cluster, partition)
    this.looks = 0
    this.violations = []
    this.isRunning = true
    this.ended = this.#run()
  }

  async #run() {
    while (this.isRunning) {
      // Nobody answers at times.
      if ((await this.balances.poll(500).catch(() => 0)) > 0) this.#look()
    }
    this.balances.close()
  }

  #look() {
    this.looks += 1
    const { byAccount, place } = this.balances
    const sum = [...byAccount.values()].reduce((total, each) => total + each, 0)
    if (sum === ACCOUNTS_PER_CLIENT * FIRST_BALANCE) return
    this.violations.push(`look ${this.looks}: client ${place.partition} has ${sum}`)
  }

  async stop() {
    this.isRunning = false
    await this.ended
  }
}
