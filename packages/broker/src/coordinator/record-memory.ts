// Estimates the memory of a shard whose state is the latest record of each key, from the sizes of these records.

import { MemoryAccount, type MemoryBudget } from '@weir/core'
import type { RecordBytes } from './coordinator-shard.ts'

const ENTRY_BYTES = 700
/** The shard has the key as a string of up to two bytes per character, and this class has it too. */
const KEY_WEIGHT = 3
/** A partition takes 4 bytes in a value, and about 24 in a set. */
const VALUE_WEIGHT = 6
/** A value may always grow to this size, so that ordinary transactions continue when the budget is used up. */
const SMALL_VALUE_BYTES = 512

function bytesOf({ key, value }: RecordBytes): number {
  if (value === null) return 0
  const largeBytes = value.length > SMALL_VALUE_BYTES ? VALUE_WEIGHT * value.length : 0
  return ENTRY_BYTES + KEY_WEIGHT * key.length + largeBytes
}

export class RecordMemory {
  readonly #account: MemoryAccount
  readonly #sizes = new Map<string, number>()

  constructor(budget: MemoryBudget) {
    this.#account = new MemoryAccount(budget)
  }

  admits(records: readonly RecordBytes[]): boolean {
    let growth = 0
    for (const record of records) {
      growth += bytesOf(record) - (this.#sizes.get(record.key.toString('latin1')) ?? 0)
    }
    return this.#account.budget.admits(growth)
  }

  /** The record was appended or loaded. */
  note(record: RecordBytes): void {
    const key = record.key.toString('latin1')
    const bytes = bytesOf(record)
    this.#account.add(bytes - (this.#sizes.get(key) ?? 0))
    if (bytes === 0) this.#sizes.delete(key)
    else this.#sizes.set(key, bytes)
  }

  close(): void {
    this.#account.close()
  }
}
