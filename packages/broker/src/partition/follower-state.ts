// What the leader of a partition knows about one follower. A fetch offset is an acknowledgement.
// The state belongs to one leader epoch, because an old fetch must not count for a new leader.

export interface FollowerFetch {
  readonly replicaId: number
  /** The follower has written everything below this offset. */
  readonly fetchOffset: number
  readonly logStartOffset: number
  /** The broker epoch of the follower; -1 if the request does not contain it. */
  readonly brokerEpoch: number
  /** The follower has compacted its log up to this offset; -1 if the request does not contain it. */
  readonly compactedOffset?: number
}

export class FollowerState {
  readonly replicaId: number
  /**
   * The next offset that the follower requested, so it has written everything below. -1 before its
   * first fetch.
   */
  logEndOffset = -1
  logStartOffset = -1
  /** The offset up to which it has compacted its log; 0 before its first fetch. */
  compactedOffset = 0
  /** The broker epoch of its last fetch. */
  brokerEpoch = -1
  /** When it last had everything, in monotonic time. */
  #lastCaughtUpMs: number
  #lastFetchMs = Number.NEGATIVE_INFINITY
  /** The leader's log end at that fetch. */
  #lastFetchLeaderEnd = Number.POSITIVE_INFINITY

  /** ISR members count as caught up when the leader starts; other replicas do not. */
  constructor(replicaId: number, caughtUpMs: number) {
    this.replicaId = replicaId
    this.#lastCaughtUpMs = caughtUpMs
  }

  /** In monotonic time; -Infinity before its first fetch. */
  get lastFetchMs(): number {
    return this.#lastFetchMs
  }

  get lastCaughtUpMs(): number {
    return this.#lastCaughtUpMs
  }

  onFetch(fetch: FollowerFetch, leaderEndOffset: number, nowMs: number): void {
    // A fetch at the log end of the previous fetch means that the follower had everything then. So
    // a follower that is always one fetch behind a busy leader is in sync.
    if (fetch.fetchOffset >= leaderEndOffset) this.#lastCaughtUpMs = nowMs
    else if (fetch.fetchOffset >= this.#lastFetchLeaderEnd) {
      this.#lastCaughtUpMs = Math.max(this.#lastCaughtUpMs, this.#lastFetchMs)
    }
    this.logEndOffset = fetch.fetchOffset
    this.logStartOffset = fetch.logStartOffset
    // A follower of an older release does not report it. It has at least the records below its fetch offset.
    const { compactedOffset = -1 } = fetch
    this.compactedOffset = compactedOffset < 0 ? fetch.fetchOffset : compactedOffset
    this.brokerEpoch = fetch.brokerEpoch
    this.#lastFetchMs = nowMs
    this.#lastFetchLeaderEnd = leaderEndOffset
  }

  /** Resets the time, so that the leader does not wait for a replica that has just left the ISR. */
  leftIsr(): void {
    this.#lastCaughtUpMs = Number.NEGATIVE_INFINITY
  }

  /** Called by a timer: on an idle partition without fetches, the follower still has everything. */
  refresh(leaderEndOffset: number, nowMs: number): void {
    if (this.logEndOffset >= leaderEndOffset) this.#lastCaughtUpMs = nowMs
  }

  isCaughtUp(leaderEndOffset: number, nowMs: number, lagTimeMaxMs: number): boolean {
    if (this.logEndOffset < 0) return nowMs - this.#lastCaughtUpMs <= lagTimeMaxMs
    return this.logEndOffset >= leaderEndOffset || nowMs - this.#lastCaughtUpMs <= lagTimeMaxMs
  }
}
