// A log without a disk, for simulations of the code above it: appends, checks of producers, reads and
// aborted transactions are those of every log, and nothing is ever written.

import { DEFAULT_LOG_CONFIG, type LogConfig } from '../log-types.ts'
import { readEndMarker } from '../producers/control-batch.ts'
import { ProducerState } from '../producers/producer-state.ts'
import { LeaderEpochCache } from '../segment/leader-epoch-cache.ts'
import { Segment } from '../segment/segment.ts'
import { Log } from './log.ts'
import { type LogContext, LogState } from './log-state.ts'
import { decodeProducers, type EncodedProducers } from './producer-files.ts'
import { TailBudget } from './tail-budget.ts'

/** The producers as they were when a segment was closed, in the form of their files. */
export interface ProducersAtOffset {
  /** Exclusive: batches from here on are not in it. */
  readonly offset: number
  readonly encoded: EncodedProducers
}

export interface MemoryLogOptions extends Partial<LogConfig> {
  readonly topic: string
  readonly partitionIndex: number
  readonly nowMs: () => number
}

export class MemoryLog {
  readonly log: Log
  readonly #state: LogState

  constructor({ topic, partitionIndex, nowMs, ...config }: MemoryLogOptions) {
    const context = {
      env: { clock: { nowMs } },
      tailBudget: new TailBudget(Number.POSITIVE_INFINITY),
      writes: { add: () => {} },
      directory: { path: 'memory', failure: null },
    } as unknown as LogContext
    const segment = new Segment(0, nowMs())
    segment.startIndexes()
    const identity = { topic, topicId: '', partitionIndex }
    const start = {
      segments: [segment],
      startOffset: 0,
      endOffset: 0,
      highWatermark: 0,
      epochs: new LeaderEpochCache(),
      isCreated: true,
      firstDirtyOffset: 0,
      mayHaveGaps: false,
    }
    this.#state = new LogState(context, identity, { ...DEFAULT_LOG_CONFIG, ...config }, start)
    this.#state.producers = new ProducerState()
    this.log = new Log(this.#state)
  }

  /** Oldest first. */
  get closedSegments(): ProducersAtOffset[] {
    const seals = this.#state.seals ?? []
    return seals.flatMap(({ segment, producers }) =>
      producers === null ? [] : [{ offset: segment.endOffset, encoded: producers }],
    )
  }

  /**
   * Loads the producers as after a restart: the newest of these snapshots below the end, then the
   * batches behind it. `batches` are all of the log, one each.
   */
  reloadProducers(snapshots: readonly ProducersAtOffset[], batches: readonly Batch[]): void {
    const { endOffset, highWatermark } = this.#state
    const newest = snapshots.filter(({ offset }) => offset <= endOffset).at(-1)
    const { snapshot = null, full = null } = newest?.encoded ?? {}
    const producers = decodeProducers(snapshot, full) ?? new ProducerState()
    for (const { baseOffset, bytes, isOfProducer } of batches) {
      if (!isOfProducer || baseOffset < (newest?.offset ?? 0)) continue
      producers.update(bytes, 0, readEndMarker(bytes, 0))
    }
    producers.highWatermarkMoved(highWatermark)
    this.#state.producers = producers
  }
}

export interface Batch {
  readonly baseOffset: number
  readonly bytes: Buffer
  /** Whether it has a producer id. */
  readonly isOfProducer: boolean
}
