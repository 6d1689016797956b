// Brokers inside the caller's process, and the operations on them.

import type { FaultPlan } from '@weir/broker'
import type { ManualClock } from '@weir/core/memory'
import type { TestBroker } from './embedded/test-broker.ts'
import { TestTime } from './embedded/test-time.ts'
import { createTopics, createUsers, deleteAllTopics } from './embedded/topics.ts'
import type { TopicOptions, Weir, WeirBroker } from './weir.ts'

export interface RunningWeirParts {
  readonly brokers: readonly TestBroker[]
  readonly faults: FaultPlan
  readonly topics: readonly (string | TopicOptions)[]
  readonly clock: ManualClock | null
  readonly isInMemory: boolean
  readonly onStopped: () => Promise<void>
}

export class RunningWeir implements Weir {
  readonly faults: FaultPlan
  readonly brokers: readonly WeirBroker[]
  readonly #parts: RunningWeirParts
  readonly #time: TestTime | null
  #clusterId = ''
  #stopping: Promise<void> | null = null

  constructor(parts: RunningWeirParts) {
    this.#parts = parts
    this.faults = parts.faults
    this.#time = parts.clock === null ? null : new TestTime(parts.clock, parts.brokers)
    this.brokers = parts.brokers.map(broker => this.#handle(broker))
  }

  /** Starts the brokers and creates the topics. */
  begin(): Promise<void> {
    return this.#run(async () => {
      const { brokers, topics } = this.#parts
      await Promise.all(brokers.map(broker => broker.start()))
      this.#clusterId = brokers[0]?.node.clusterId ?? ''
      await createUsers(brokers)
      await createTopics(brokers, topics)
    })
  }

  get tls(): { readonly ca: string } | null {
    const ca = this.#parts.brokers[0]?.security.ca ?? null
    return ca === null ? null : { ca }
  }

  get host(): string {
    return this.#parts.brokers[0]?.host ?? ''
  }

  get port(): number {
    return this.#parts.brokers[0]?.port ?? 0
  }

  get bootstrap(): string {
    return this.#parts.brokers.map(broker => broker.address).join(',')
  }

  get clusterId(): string {
    return this.#clusterId
  }

  now(): number {
    return this.#parts.clock?.nowMs() ?? Date.now()
  }

  advance(ms: number): Promise<void> {
    return this.#manualTime().advance(ms)
  }

  runUntil<T>(promise: Promise<T>): Promise<T> {
    return this.#manualTime().runUntil(promise)
  }

  reset(): Promise<void> {
    return this.#run(async () => {
      this.#checkNotStopped()
      const { brokers, topics, faults } = this.#parts
      if (!brokers.some(broker => broker.isRunning)) {
        throw new Error('no broker is running: restart one before calling reset')
      }
      faults.clear()
      await deleteAllTopics(brokers)
      await createTopics(brokers, topics)
    })
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#stop()
    return this.#stopping
  }

  async #stop(): Promise<void> {
    const { brokers, faults, isInMemory, onStopped } = this.#parts
    faults.clear()
    // In-memory data is lost in any case. Files are left as by an orderly stop.
    const end = (broker: TestBroker) => (isInMemory ? broker.kill() : broker.stop())
    await this.#run(async () => {
      await Promise.all(brokers.map(end))
    })
    await onStopped()
  }

  #handle(broker: TestBroker): WeirBroker {
    return {
      id: broker.id,
      host: broker.host,
      get port() {
        return broker.port
      },
      get isRunning() {
        return broker.isRunning
      },
      kill: () => broker.kill(),
      restart: () =>
        this.#run(async () => {
          this.#checkNotStopped()
          await broker.start()
        }),
    }
  }

  /** Runs work that may need the brokers' time to advance. */
  #run(work: () => Promise<void>): Promise<void> {
    return this.#time === null ? work() : this.#time.runUntil(work())
  }

  #checkNotStopped(): void {
    if (this.#stopping !== null)
      throw new Error('the brokers cannot be started again after stop was called')
  }

  #manualTime(): TestTime {
    if (this.#time === null) {
      throw new Error(
        "these brokers use the system clock: start them with clock: 'manual' to control time",
      )
    }
    return this.#time
  }
}
