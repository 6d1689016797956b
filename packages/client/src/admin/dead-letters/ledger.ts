// The state of redrives in one partition of a dead-letter topic, computed from the notes in that
// partition. Pure: every reader of the same notes reaches the same state.
//
// A claim (`isDone: false`) is written before a batch is sent. It names the dead-letter records and
// the producer id and sequence of the batch. A result (`isDone: true`) names the records that arrived.
//
// Invariants: a record belongs to at most one open claim, the first in the log that names it; it
// counts as returned only when a result names it; a result frees the other records of its claim.
import type { ConsumerRecord } from '../../fetch-decoder.ts'
import type { TopicPartition } from '../../topic-partition.ts'

/** The header whose value is a note, as JSON. */
export const NOTE_HEADER = 'weir-redriven'

/** `topic` and `partition` are the target of the batch. */
export interface RedriveNote extends TopicPartition {
  readonly producerId: number
  readonly baseSequence: number
  /** Offsets of dead-letter records, in the partition that holds the note. */
  readonly offsets: readonly number[]
  readonly isDone: boolean
  /** The batch cannot be below this offset of its target. Earlier versions did not write it. */
  readonly fromOffset?: number | undefined
  /** Whether the records of the batch get the header `weir-sent-back`. */
  readonly countsReturns?: boolean | undefined
}

export interface Claim {
  readonly note: RedriveNote
  /** The offsets of the note that no earlier claim or result had taken. */
  readonly offsets: readonly number[]
  /** The timestamp of the note. */
  readonly timestamp: number
}

/** Returns null for other records, and for notes that are malformed. */
export function redriveNoteOf(headers: ConsumerRecord['headers']): RedriveNote | null {
  const value = headers.find(({ key }) => key === NOTE_HEADER)?.value
  if (value === undefined || value === null) return null
  try {
    const note = JSON.parse(value.toString()) as RedriveNote
    const numbers = [note.partition, note.producerId, note.baseSequence, note.fromOffset ?? 0]
    const hasTypes = typeof note.topic === 'string' && typeof note.isDone === 'boolean'
    return hasTypes && [...numbers, ...note.offsets].every(Number.isSafeInteger) ? note : null
  } catch {
    // Any producer can write a header of this name.
    return null
  }
}

function keyOf({ topic, partition, producerId, baseSequence }: RedriveNote): string {
  return `${producerId}:${baseSequence}:${partition}:${topic}`
}

export class Ledger {
  readonly #returned = new Set<number>()
  readonly #claimed = new Set<number>()
  /** In the order of the log. */
  readonly #open = new Map<string, Claim>()

  apply(note: RedriveNote, timestamp: number): void {
    const key = keyOf(note)
    if (note.isDone) {
      for (const offset of this.#open.get(key)?.offsets ?? []) this.#claimed.delete(offset)
      this.#open.delete(key)
      for (const offset of note.offsets) this.#returned.add(offset)
      return
    }
    const offsets = note.offsets.filter(offset => this.isFree(offset))
    if (offsets.length === 0 || this.#open.has(key)) return
    for (const offset of offsets) this.#claimed.add(offset)
    this.#open.set(key, { note, offsets, timestamp })
  }

  isReturned(offset: number): boolean {
    return this.#returned.has(offset)
  }

  isFree(offset: number): boolean {
    return !this.#returned.has(offset) && !this.#claimed.has(offset)
  }

  /** The open claim that this note made, if it made one. */
  claimOf(note: RedriveNote): Claim | undefined {
    return this.#open.get(keyOf(note))
  }

  /** The claims that have no result, oldest first. */
  openClaims(): Claim[] {
    return [...this.#open.values()]
  }
}
