// The history that a node keeps for the console: its throughput, and when each broker was last active.
// The node samples its counters every five seconds into rings of a fixed size. A restart empties them.

import type { Services } from '@weir/broker/inspect'
import type { Timer } from '@weir/core'
import type { BusyTopic } from '../types.ts'

const SAMPLE_MS = 5_000
const COARSE_STEP_MS = 120_000
/** Each ring has this many steps: one hour of fine steps, and 24 hours of coarse ones. */
const RING_STEPS = 720
/** The rates of single topics are means over this many samples, which is one minute. */
const TOPIC_SAMPLES = 12

interface Bytes {
  received: number
  sent: number
}

interface Sample extends Bytes {
  spanMs: number
}

/** The start of a step, and the bytes per second that were received and sent in it. */
export type ThroughputPoint = readonly [timeMs: number, received: number, sent: number]

class Ring {
  readonly stepMs: number
  /** By the start of the step, oldest first. */
  readonly steps = new Map<number, Sample>()

  constructor(stepMs: number) {
    this.stepMs = stepMs
  }

  add(timeMs: number, { received, sent, spanMs }: Sample): void {
    const startMs = timeMs - (timeMs % this.stepMs)
    const step = this.steps.get(startMs) ?? { received: 0, sent: 0, spanMs: 0 }
    step.received += received
    step.sent += sent
    step.spanMs += spanMs
    this.steps.set(startMs, step)
    const [oldest] = this.steps.keys()
    if (oldest !== undefined && this.steps.size > RING_STEPS) this.steps.delete(oldest)
  }
}

export function stepFor(rangeMs: number): number {
  return rangeMs <= SAMPLE_MS * RING_STEPS ? SAMPLE_MS : COARSE_STEP_MS
}

const perSecond = (bytes: number, spanMs: number) => Math.round((bytes * 1_000) / spanMs)

export class NodeHistory {
  /** By broker id: the last sample at which the metadata listed the broker as active. */
  readonly lastActiveMs = new Map<number, number>()
  readonly #services: Services
  readonly #rings = [new Ring(SAMPLE_MS), new Ring(COARSE_STEP_MS)]
  readonly #recent: { readonly spanMs: number; readonly topics: Map<string, Bytes> }[] = []
  #counters = new Map<string, Bytes>()
  #sampledMs: number
  #timer: Timer

  constructor(services: Services) {
    this.#services = services
    this.#sampledMs = services.env.clock.monotonicMs()
    this.#takeGrowth()
    this.#noteActiveBrokers()
    this.#timer = this.#schedule()
  }

  stop(): void {
    this.#timer.cancel()
  }

  throughput(rangeMs: number): ThroughputPoint[] {
    const fromMs = this.#services.env.clock.nowMs() - rangeMs
    const ring = this.#rings.find(({ stepMs }) => stepMs === stepFor(rangeMs))
    return [...(ring?.steps ?? [])]
      .filter(([timeMs]) => timeMs >= fromMs)
      .map(([timeMs, { received, sent, spanMs }]) => {
        return [timeMs, perSecond(received, spanMs), perSecond(sent, spanMs)]
      })
  }

  /** The topics that had traffic on this node in the last minute. Null before the first sample. */
  topics(): BusyTopic[] | null {
    if (this.#recent.length === 0) return null
    const spanMs = this.#recent.reduce((sum, each) => sum + each.spanMs, 0)
    const sums = new Map<string, Bytes>()
    for (const [name, { received, sent }] of this.#recent.flatMap(each => [...each.topics])) {
      const sum = sums.get(name) ?? { received: 0, sent: 0 }
      sums.set(name, { received: sum.received + received, sent: sum.sent + sent })
    }
    return [...sums].map(([name, { received, sent }]) => ({
      name,
      bytesInPerSecond: perSecond(received, spanMs),
      bytesOutPerSecond: perSecond(sent, spanMs),
    }))
  }

  /** Samples follow the wall clock, so that the steps of all nodes line up. */
  #schedule(): Timer {
    const { clock } = this.#services.env
    const leftMs = SAMPLE_MS - (clock.nowMs() % SAMPLE_MS)
    return clock.after(leftMs < SAMPLE_MS / 5 ? leftMs + SAMPLE_MS : leftMs, () => {
      this.#sample()
      this.#timer = this.#schedule()
    })
  }

  #sample(): void {
    const { clock } = this.#services.env
    const spanMs = Math.max(1, clock.monotonicMs() - this.#sampledMs)
    this.#sampledMs = clock.monotonicMs()
    const topics = this.#takeGrowth()
    const sample = { received: 0, sent: 0, spanMs }
    for (const { received, sent } of topics.values()) {
      sample.received += received
      sample.sent += sent
    }
    for (const ring of this.#rings) ring.add(Math.round(clock.nowMs() - SAMPLE_MS / 2), sample)
    this.#recent.push({ spanMs, topics })
    if (this.#recent.length > TOPIC_SAMPLES) this.#recent.shift()
    this.#noteActiveBrokers()
  }

  /** The bytes of each topic since the last call. The broker counts at most 500 topics apart. */
  #takeGrowth(): Map<string, Bytes> {
    const counters = new Map<string, Bytes>()
    const growth = new Map<string, Bytes>()
    for (const [name, counts] of this.#services.replicaManager.traffic.all()) {
      const now = { received: counts.receivedBytes, sent: counts.sentBytes }
      const before = this.#counters.get(name)
      counters.set(name, now)
      // The counters start at 0 again when a topic is deleted and created again.
      const isNew = before === undefined || now.received < before.received || now.sent < before.sent
      const grown = isNew
        ? now
        : { received: now.received - before.received, sent: now.sent - before.sent }
      if (grown.received + grown.sent > 0) growth.set(name, grown)
    }
    this.#counters = counters
    return growth
  }

  #noteActiveBrokers(): void {
    const { metadata, env } = this.#services
    for (const id of this.lastActiveMs.keys()) {
      if (!metadata.brokers.has(id)) this.lastActiveMs.delete(id)
    }
    for (const id of metadata.brokers.keys()) {
      if (metadata.isActive(id)) this.lastActiveMs.set(id, env.clock.nowMs())
    }
  }
}
