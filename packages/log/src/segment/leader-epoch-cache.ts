// The start offset of each leader epoch (KIP-101, KIP-279).
//
// Invariants: epochs increase from entry to entry, and start offsets never decrease. An epoch
// without records shares its start offset with the next one, and is kept. The entries cover the log
// from its start.

import type { EpochEndOffset } from '../log-types.ts'

export type EpochEntry = readonly [epoch: number, startOffset: number]

const NO_EPOCH = -1

export class LeaderEpochCache {
  #epochs: number[] = []
  #startOffsets: number[] = []
  /** The last of `#epochs`. Each append asks for it. */
  #latestEpoch = NO_EPOCH

  constructor(entries: readonly EpochEntry[] = []) {
    for (const [epoch, startOffset] of entries) this.assign(epoch, startOffset)
  }

  get latestEpoch(): number {
    return this.#latestEpoch
  }

  entries(): EpochEntry[] {
    return this.#epochs.map((epoch, index) => [epoch, this.#startOffsets[index] ?? 0])
  }

  /** True if the entry is new. Older or known epochs change nothing. */
  assign(epoch: number, startOffset: number): boolean {
    if (epoch < 0 || epoch <= this.latestEpoch) return false
    this.#latestEpoch = epoch
    this.#epochs.push(epoch)
    this.#startOffsets.push(startOffset)
    return true
  }

  /**
   * The largest epoch <= `epoch`, and its end offset. For an epoch below the first one: that epoch
   * itself, ending where the first one starts. For one above the latest: -1, -1, since this log
   * does not know it.
   */
  endOffsetFor(epoch: number, logEndOffset: number): EpochEndOffset {
    if (epoch === NO_EPOCH || this.#epochs.length === 0 || epoch > this.latestEpoch) {
      return { leaderEpoch: NO_EPOCH, endOffset: -1 }
    }
    const next = this.#firstAbove(epoch)
    if (next === 0) return { leaderEpoch: epoch, endOffset: this.#startOffsets[0] ?? 0 }
    return {
      leaderEpoch: this.#epochs[next - 1] ?? NO_EPOCH,
      endOffset: this.#startOffsets[next] ?? logEndOffset,
    }
  }

  /** The epoch of the record at `offset`; -1 if it is before the first entry. */
  epochForOffset(offset: number): number {
    // Finds the last entry that starts at or before the offset, which skips epochs without records.
    for (let index = this.#startOffsets.length - 1; index >= 0; index--) {
      if ((this.#startOffsets[index] ?? 0) <= offset) return this.#epochs[index] ?? NO_EPOCH
    }
    return NO_EPOCH
  }

  /** Removes epochs that start at or above `endOffset`. True if there were any. */
  truncateFromEnd(endOffset: number): boolean {
    const before = this.#epochs.length
    while (
      this.#epochs.length > 0 &&
      (this.#startOffsets[this.#startOffsets.length - 1] ?? 0) >= endOffset
    ) {
      this.#epochs.pop()
      this.#startOffsets.pop()
    }
    this.#latestEpoch = this.#epochs.at(-1) ?? NO_EPOCH
    return this.#epochs.length !== before
  }

  /** Removes epochs that ended before the new log start. True if any changed. */
  truncateFromStart(startOffset: number): boolean {
    let drop = 0
    while (drop + 1 < this.#epochs.length && (this.#startOffsets[drop + 1] ?? 0) <= startOffset) {
      drop++
    }
    const first = this.#startOffsets[drop]
    if (first === undefined || (drop === 0 && first >= startOffset)) return false
    this.#epochs.splice(0, drop)
    this.#startOffsets.splice(0, drop)
    this.#startOffsets[0] = Math.max(first, startOffset)
    return true
  }

  clear(): void {
    this.#latestEpoch = NO_EPOCH
    this.#epochs = []
    this.#startOffsets = []
  }

  #firstAbove(epoch: number): number {
    const index = this.#epochs.findIndex(each => each > epoch)
    return index < 0 ? this.#epochs.length : index
  }
}
