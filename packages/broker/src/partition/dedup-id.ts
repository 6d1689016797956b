// The id of a record for deduplication, as a 128-bit hash with a random seed, like the keys of compaction.
//
// Records that Weir makes from other records (dead-letter, returned and scheduled records) carry the
// key and headers of their original. Their origin is part of their id, so that deduplication does not
// mistake them for repetitions of the original or of each other.

import { ORIGIN_HEADER } from '@weir/client'
import { hashKey } from '@weir/log'
import type { RecordHeader, RecordWalker } from '@weir/protocol'
import { ID_WORDS } from './id-table.ts'

const ORIGIN_HEADERS: ReadonlySet<string> = new Set([
  ORIGIN_HEADER,
  '__dlq.errors.topic',
  '__dlq.errors.partition',
  '__dlq.errors.offset',
  '__dlq.errors.group',
])

/** The position in `hashes` of the record's own id. */
export const OWN_ID = 0
/** The position of the id that the record makes the window forget: a tombstone's for a value, and the reverse. */
export const OPPOSITE_ID = ID_WORDS

const NO_HEADERS: readonly RecordHeader[] = []

/** Describes the record that was read last. */
export class RecordIds {
  readonly hashes = new Int32Array(2 * ID_WORDS)
  isTombstone = false
  /** Whether a tombstone was ever remembered. Until then a value has none to forget. */
  hasTombstones = false
  /** False for a tombstone whose id is its key: it is stored every time. */
  isRemembered = false
  readonly #header: string | null
  readonly #own: { readonly seed: number; readonly into: Int32Array }
  /** Another seed, so that no plain id equals one with an origin. */
  readonly #withOrigin: { readonly seed: number; readonly into: Int32Array }

  /** `header` has the id; null means the key. */
  constructor(header: string | null, seed: number) {
    this.#header = header
    this.#own = { seed, into: this.hashes }
    this.#withOrigin = { seed: ~seed, into: this.hashes }
  }

  /** False if the record has no id. Such a record is always stored. */
  read(walker: RecordWalker, payload: Buffer): boolean {
    const { hashes } = this
    const headers = walker.headerCount === 0 ? NO_HEADERS : walker.headers()
    if (this.#header === null) {
      if (walker.keyLength < 0) return false
      hashKey(payload, walker.keyAt, walker.keyAt + walker.keyLength, this.#own)
    } else {
      const id = headers.find(each => each.key === this.#header)?.value ?? null
      if (id === null) return false
      hashKey(id, 0, id.length, this.#own)
    }
    this.isTombstone = walker.valueLength < 0
    this.isRemembered = !this.isTombstone || this.#header !== null
    this.hasTombstones ||= this.isTombstone && this.isRemembered
    // The ids of a value and of its tombstone differ in the lowest bit.
    hashes[OWN_ID] = ((hashes[OWN_ID] as number) & ~1) | Number(this.isTombstone)
    for (let word = 1; word < ID_WORDS; word++) hashes[OPPOSITE_ID + word] = hashes[word] as number
    hashes[OPPOSITE_ID] = (hashes[OWN_ID] as number) ^ 1
    for (const { key, value } of headers) {
      if (!ORIGIN_HEADERS.has(key)) continue
      const own = Buffer.from(hashes.buffer, 0, 4 * ID_WORDS)
      const bytes = value === null ? Buffer.from(own) : Buffer.concat([own, value])
      hashKey(bytes, 0, bytes.length, this.#withOrigin)
    }
    return true
  }
}
