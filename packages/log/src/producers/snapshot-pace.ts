// Decides which new segments get a snapshot of the producer state. A snapshot lists all producers,
// so one for each segment would cost the number of producers times the number of segments.

/** A snapshot up to this size costs no more than the other files of a segment. */
export const SMALL_SNAPSHOT_BYTES = 4096
/** The log grows by this multiple of a larger snapshot's size before the next one is written. */
const LOG_BYTES_PER_SNAPSHOT_BYTE = 4
/** Bounds a recovery, which copies the producer state for each segment after the snapshot. */
const MAX_SEGMENTS_PER_SNAPSHOT = 64

export class SnapshotPace {
  #snapshotBytes = 0
  #bytesSince = 0
  #segmentsSince = 0

  /** Counts a closed segment. True if a snapshot is due at its end. */
  closeSegment(bytes: number): boolean {
    this.#bytesSince += bytes
    this.#segmentsSince++
    return (
      this.#snapshotBytes <= SMALL_SNAPSHOT_BYTES ||
      this.#bytesSince >= LOG_BYTES_PER_SNAPSHOT_BYTE * this.#snapshotBytes ||
      this.#segmentsSince >= MAX_SEGMENTS_PER_SNAPSHOT
    )
  }

  tookSnapshot(bytes: number): void {
    this.#snapshotBytes = bytes
    this.#bytesSince = 0
    this.#segmentsSince = 0
  }
}
