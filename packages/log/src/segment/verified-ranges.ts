// The ranges of a segment file that were verified recently, so that several readers of the same
// batches need not compute their checksums again (docs/internals/decisions/0004).
//
// Invariants: a range counts only while the file has the stamp that it had for at least SETTLED_MS
// before the verifying read began, since then nobody has written to it. All ranges are dropped
// TRUSTED_MS after the oldest verification. So damage without a trace (a disk that returns other
// data than before) is found by the first read after that.

/**
 * A stamp distinguishes two changes only if they are further apart than the resolution of its
 * clock.
 */
export const SETTLED_MS = 1_000
export const TRUSTED_MS = 60_000
/** The maximum number of ranges. If readers at many positions create more, all are dropped. */
const MAX_RANGES = 32

interface Range {
  readonly from: number
  readonly to: number
}

export class VerifiedRanges {
  #stamp = Number.NaN
  #stampSeenMs = 0
  #oldestMs = 0
  /** In order, without overlaps or contact. */
  #ranges: Range[] = []

  /**
   * Records the stamp of the file after a read that began at `startedMs` (monotonic, as `nowMs`).
   * False if the file changed, or may have changed during that read: everything has to be verified,
   * and must not be added.
   */
  noteStamp(stamp: number, startedMs: number, nowMs: number): boolean {
    if (stamp !== this.#stamp) {
      this.#stamp = stamp
      this.#stampSeenMs = nowMs
      this.#ranges = []
      return false
    }
    if (startedMs - this.#stampSeenMs < SETTLED_MS) return false
    if (nowMs - this.#oldestMs > TRUSTED_MS) this.#ranges = []
    return true
  }

  /** The end of the range that contains `position`; `position` itself if there is none. */
  endFrom(position: number): number {
    for (const { from, to } of this.#ranges) {
      if (from <= position && position < to) return to
    }
    return position
  }

  /** Records that `[from, to)` was verified at `nowMs`, or partly earlier. */
  add(from: number, to: number, nowMs: number): void {
    if (this.#ranges.length >= MAX_RANGES) this.#ranges = []
    if (this.#ranges.length === 0) this.#oldestMs = nowMs
    let merged: Range = { from, to }
    const others: Range[] = []
    for (const range of this.#ranges) {
      if (range.to < merged.from || range.from > merged.to) others.push(range)
      else {
        const start = Math.min(range.from, merged.from)
        merged = { from: start, to: Math.max(range.to, merged.to) }
      }
    }
    others.push(merged)
    this.#ranges = others.sort((a, b) => a.from - b.from)
  }
}
