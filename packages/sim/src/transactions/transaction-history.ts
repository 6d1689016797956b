// What producers decided about their transactions, and what read_committed consumers saw of them:
//
//   nothing of an aborted transaction is ever read; a committed one is read as a whole, once; of one whose
//   end is not known, all or nothing is there; what was read once stays; records of a producer are in order.

export type Decision = 'committed' | 'aborted' | 'unknown'

interface Transaction {
  readonly values: readonly string[]
  decision: Decision
}

export class TransactionHistory {
  readonly #fail: (message: string) => void
  readonly #transactions = new Map<string, Transaction>()
  readonly #transactionOf = new Map<string, string>()
  /** What lies where, by partition and offset, for everybody and for ever. */
  readonly #places = new Map<string, string>()
  committedCount = 0
  abortedCount = 0

  constructor(fail: (message: string) => void) {
    this.#fail = fail
  }

  begin(name: string, values: readonly string[]): void {
    this.#transactions.set(name, { values, decision: 'unknown' })
    for (const value of values) this.#transactionOf.set(value, name)
  }

  decide(name: string, decision: Decision): void {
    const transaction = this.#transactions.get(name)
    if (transaction === undefined) throw new Error(`transaction ${name} never began`)
    transaction.decision = decision
    if (decision === 'committed') this.committedCount++
    if (decision === 'aborted') this.abortedCount++
  }

  read(partition: string, offset: number, value: string): void {
    const place = `${partition}@${offset}`
    const before = this.#places.get(place)
    if (before !== undefined && before !== value) {
      this.#fail(`${place} was ${before} and is ${value}`)
    }
    this.#places.set(place, value)
    const name = this.#transactionOf.get(value)
    if (name === undefined) this.#fail(`${value} at ${place} was never sent`)
    else if (this.#transactions.get(name)?.decision === 'aborted') {
      this.#fail(`${value} at ${place} was read, and transaction ${name} was aborted`)
    }
  }

  /** `values`: all that read_committed consumers find in the end. */
  finish(values: readonly string[]): void {
    const found = new Map<string, number>()
    const last = new Map<string, string>()
    for (const value of values) {
      found.set(value, (found.get(value) ?? 0) + 1)
      const partition = value.slice(0, value.lastIndexOf('.'))
      const before = last.get(partition)
      if (before !== undefined && numberOf(before) > numberOf(value)) {
        this.#fail(`${value} is behind ${before}`)
      }
      last.set(partition, value)
    }
    for (const [value, count] of found)
      if (count > 1) this.#fail(`${value} is there ${count} times`)
    for (const [name, { values: sent, decision }] of this.#transactions) {
      const there = sent.filter(value => found.has(value))
      const isWhole = there.length === sent.length
      if (decision === 'aborted' && there.length > 0) {
        this.#fail(`transaction ${name} was aborted, and ${there} is there`)
      } else if (decision === 'committed' && !isWhole) {
        this.#fail(`transaction ${name} was committed, and of ${sent} only [${there}] is there`)
      } else if (!isWhole && there.length > 0) {
        this.#fail(`transaction ${name} is torn: of ${sent} only [${there}] is there`)
      }
    }
    const lost = [...this.#places].find(([, value]) => !found.has(value))
    if (lost !== undefined) this.#fail(`${lost[1]} was read at ${lost[0]} and is gone`)
  }
}

/** Of a value such as `f1.3/0.2`: third in its partition. */
function numberOf(value: string): number {
  return Number(value.slice(value.lastIndexOf('.') + 1))
}
