// The state of a partition on its leader, for one leader epoch: the progress of the followers, the
// ISR, and the resulting high watermark. It is created with the epoch and dropped with it,
// including everything about followers.
//
// Invariants: the high watermark is the lowest written end of the maximal ISR, that is, of the
// committed and the proposed one; there is at most one proposal at a time; only the controller
// commits or refuses it; a follower joins only by a fetch in this epoch.

import type { PartitionImage } from '@weir/controller'
import type { Log } from '@weir/log'
import { type FollowerFetch, FollowerState } from './follower-state.ts'
import type { IsrChange, IsrResolution, IsrSubmission } from './isr-channel.ts'

/** The delay before a refused proposal is repeated. */
const REFUSAL_REST_MS = 200

/** What a leader needs to know from its node. */
export interface IsrAuthority {
  readonly lagTimeMaxMs: number
  /**
   * Whether the broker is alive with exactly this registration, and not shutting down (KIP-841,
   * KIP-903).
   */
  isEligible(brokerId: number, brokerEpoch: number): boolean
  /** -1 if unknown. */
  brokerEpochOf(brokerId: number): number
  submit(change: IsrChange, done: (resolution: IsrResolution) => void): IsrSubmission
}

export interface LeaderOptions {
  readonly nodeId: number
  readonly log: Log
  /** Null on a single node: then the ISR is that of the metadata. */
  readonly authority: IsrAuthority | null
  readonly minInsyncReplicas: () => number
  readonly nowMs: () => number
  /** The ISR has changed, or a proposal was made or completed. */
  readonly onIsrChange: () => void
  /** Calls `sweep` once, after this time. */
  readonly sweepLater: (delayMs: number) => void
}

interface Proposal {
  readonly isr: readonly number[]
  readonly maximalIsr: readonly number[]
  submission: IsrSubmission | null
}

export class LeaderState {
  readonly leaderEpoch: number
  readonly #options: LeaderOptions
  #epochStartOffset: number
  /** Two or three entries: an array is the fastest and smallest structure. */
  #followers: FollowerState[] = []
  #image: PartitionImage
  #isr: readonly number[]
  #partitionEpoch: number
  #proposal: Proposal | null = null
  #minInsync = 0
  #refusedMs = Number.NEGATIVE_INFINITY

  constructor(options: LeaderOptions, image: PartitionImage) {
    this.#options = options
    this.#image = image
    this.#isr = image.isr
    this.#partitionEpoch = image.partitionEpoch
    this.leaderEpoch = image.leaderEpoch
    this.#epochStartOffset = options.log.logEndOffset
    this.#takeFollowers()
  }

  /**
   * The log end when this broker became the leader. Below it the committed end is not known yet.
   */
  get epochStartOffset(): number {
    return this.#epochStartOffset
  }

  get followers(): readonly FollowerState[] {
    return this.#followers
  }

  /** The committed ISR. */
  get isr(): readonly number[] {
    return this.#isr
  }

  get maximalIsr(): readonly number[] {
    return this.#proposal?.maximalIsr ?? this.#isr
  }

  get partitionEpoch(): number {
    return this.#partitionEpoch
  }

  get isProposing(): boolean {
    return this.#proposal !== null
  }

  follower(replicaId: number): FollowerState | undefined {
    for (const follower of this.#followers) if (follower.replicaId === replicaId) return follower
    return undefined
  }

  /** Applies what the controller decided for this leader epoch. */
  applyImage(image: PartitionImage): void {
    this.#image = image
    this.#takeFollowers()
    // A response from the controller may be newer than the metadata log on this broker.
    if (image.partitionEpoch <= this.#partitionEpoch) return
    const before = this.#isr
    this.#adopt(image.isr, image.partitionEpoch)
    // It may have ended a proposal, and followers of an idle partition do not fetch again. Those that the
    // controller has just removed have to.
    this.#refusedMs = Number.NEGATIVE_INFINITY
    this.#letIn(before)
  }

  /** The disk refused the records from there on. Some may be from before this epoch. */
  onAppendsLost(fromOffset: number): void {
    this.#epochStartOffset = Math.min(this.#epochStartOffset, fromOffset)
  }

  /** False if the follower is no replica of the partition. */
  onFetch(fetch: FollowerFetch): boolean {
    const follower = this.follower(fetch.replicaId)
    if (follower === undefined) return false
    const { log } = this.#options
    follower.onFetch(fetch, log.logEndOffset, this.#options.nowMs())
    if (this.#isr.includes(fetch.replicaId)) this.#maybeExpelDamaged(follower)
    else this.#maybeExpand(follower)
    return true
  }

  /**
   * Runs on a timer. Removes lagging replicas from the ISR, and adds caught-up ones that no fetch
   * would add.
   */
  sweep(): void {
    const { authority, log } = this.#options
    if (authority === null) return
    const nowMs = this.#options.nowMs()
    const { lagTimeMaxMs } = authority
    for (const follower of this.#followers) follower.refresh(log.logEndOffset, nowMs)
    const lagging = this.#isr.filter(replicaId => {
      const follower = this.follower(replicaId)
      return follower !== undefined && !follower.isCaughtUp(log.logEndOffset, nowMs, lagTimeMaxMs)
    })
    if (lagging.length > 0) this.#shrink(lagging)
    this.#letIn()
  }

  /**
   * Adds one replica, but none of `others`. The next one follows when the controller has decided.
   */
  #letIn(others: readonly number[] = this.#isr): void {
    for (const follower of this.#followers) {
      const { replicaId } = follower
      if (!this.#isr.includes(replicaId) && !others.includes(replicaId)) this.#maybeExpand(follower)
    }
  }

  /** Whether every replica is in the committed ISR, and there is no proposal. */
  get isFull(): boolean {
    return this.#proposal === null && this.#isr.length === this.#image.replicas.length
  }

  /** Whether the ISR is large enough to accept acks=all and to move the high watermark. */
  get hasEnoughInsync(): boolean {
    return this.#isr.length >= this.#minInsync
  }

  /** Whether the maximal ISR is large enough to report a committed record as a success. */
  get hasEnoughMaximal(): boolean {
    return this.maximalIsr.length >= this.#minInsync
  }

  /** The offset up to which records are committed; null if the high watermark must not move. */
  highWatermark(): number | null {
    if (!this.hasEnoughInsync) return null
    const { log } = this.#options
    const { maximalIsr } = this
    let end = log.writtenEndOffset
    for (const follower of this.#followers) {
      if (follower.logEndOffset >= end) continue
      if (maximalIsr.includes(follower.replicaId) || this.#isAboutToJoin(follower)) {
        end = follower.logEndOffset
      }
    }
    return end
  }

  /** The lowest log start of all live replicas, for which DeleteRecords waits. */
  lowWatermark(): number {
    const { authority, log } = this.#options
    let low = log.logStartOffset
    for (const follower of this.#followers) {
      const isAlive =
        authority?.isEligible(follower.replicaId, authority.brokerEpochOf(follower.replicaId)) ??
        true
      if (isAlive) low = Math.min(low, follower.logStartOffset)
    }
    return low
  }

  close(): void {
    this.#proposal?.submission?.cancel()
    this.#proposal = null
  }

  /** Call it when min.insync.replicas has changed. */
  readMinInsync(): void {
    this.#minInsync = Math.min(this.#options.minInsyncReplicas(), this.#image.replicas.length)
  }

  #takeFollowers(): void {
    this.readMinInsync()
    const { replicas, isr } = this.#image
    const known = this.#followers
    const isSame =
      known.length === replicas.length - 1 && known.every(each => replicas.includes(each.replicaId))
    if (isSame) return
    this.#followers = []
    for (const replicaId of replicas) {
      if (replicaId === this.#options.nodeId) continue
      const caughtUpMs = isr.includes(replicaId) ? this.#options.nowMs() : Number.NEGATIVE_INFINITY
      const follower = known.find(each => each.replicaId === replicaId)
      this.#followers.push(follower ?? new FollowerState(replicaId, caughtUpMs))
    }
  }

  /**
   * Whether the high watermark waits for this follower. Otherwise it would have to be removed right
   * after joining.
   */
  #isAboutToJoin(follower: FollowerState): boolean {
    const { authority, log } = this.#options
    if (authority === null || follower.logEndOffset < 0) return false
    return (
      follower.isCaughtUp(log.logEndOffset, this.#options.nowMs(), authority.lagTimeMaxMs) &&
      authority.isEligible(follower.replicaId, follower.brokerEpoch)
    )
  }

  #maybeExpand(follower: FollowerState): void {
    const { authority, log } = this.#options
    if (authority === null || this.#proposal !== null || follower.logEndOffset < 0) return
    const hasAll =
      follower.logEndOffset >= log.highWatermark && follower.logEndOffset >= this.epochStartOffset
    if (!hasAll || !authority.isEligible(follower.replicaId, follower.brokerEpoch)) return
    if (this.#options.nowMs() - this.#refusedMs < REFUSAL_REST_MS) return
    const isr = [...this.#isr, follower.replicaId]
    this.#propose(isr, isr)
  }

  /**
   * Removes a member that fetches below the high watermark, because it has lost committed records.
   */
  #maybeExpelDamaged(follower: FollowerState): void {
    if (follower.logEndOffset < this.#options.log.highWatermark) this.#shrink([follower.replicaId])
  }

  #shrink(leaving: readonly number[]): void {
    if (this.#options.authority === null || this.#proposal !== null) return
    const isr = this.#isr.filter(replicaId => !leaving.includes(replicaId))
    // Until the change is committed the removed members count, since they can still be elected.
    this.#propose(isr, this.#isr)
  }

  #propose(isr: readonly number[], maximalIsr: readonly number[]): void {
    const { authority } = this.#options
    if (authority === null) return
    const { topicId, partitionIndex } = this.#image
    const change: IsrChange = {
      topicId,
      partitionIndex,
      leaderEpoch: this.leaderEpoch,
      partitionEpoch: this.#partitionEpoch,
      newIsr: isr.map(brokerId => ({ brokerId, brokerEpoch: this.#brokerEpochOf(brokerId) })),
      leaderRecoveryState: 0,
    }
    const proposal: Proposal = { isr, maximalIsr, submission: null }
    this.#proposal = proposal
    proposal.submission = authority.submit(change, resolution => {
      if (this.#proposal === proposal) this.#resolve(resolution)
    })
    this.#options.onIsrChange()
  }

  /** The broker epoch of the follower's last fetch, or before that the one in the metadata. */
  #brokerEpochOf(brokerId: number): number {
    const known = this.follower(brokerId)?.brokerEpoch ?? -1
    return known >= 0 ? known : (this.#options.authority?.brokerEpochOf(brokerId) ?? -1)
  }

  #resolve(resolution: IsrResolution): void {
    switch (resolution.kind) {
      case 'wait':
        // The metadata will show the result. Until then the maximal ISR stays as large as possible.
        return
      case 'refused':
        this.#proposal = null
        this.#refusedMs = this.#options.nowMs()
        this.#options.onIsrChange()
        this.#options.sweepLater(REFUSAL_REST_MS)
        return
      case 'accepted': {
        const { leaderEpoch, partitionEpoch, isr } = resolution.partition
        if (leaderEpoch !== this.leaderEpoch || partitionEpoch < this.#partitionEpoch) return
        this.#adopt(isr, partitionEpoch)
        this.#options.onIsrChange()
        this.#letIn()
      }
    }
  }

  #adopt(isr: readonly number[], partitionEpoch: number): void {
    this.#proposal?.submission?.cancel()
    this.#proposal = null
    for (const follower of this.#followers) {
      const { replicaId } = follower
      if (this.#isr.includes(replicaId) && !isr.includes(replicaId)) follower.leftIsr()
    }
    this.#isr = isr
    this.#partitionEpoch = partitionEpoch
  }
}
