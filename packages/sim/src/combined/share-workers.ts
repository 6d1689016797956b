// A share group of the combined simulation: one member with several workers, which note what they
// receive and what they answer.

import { alterConfigs, fetchShareGroupOffsets, ShareConsumer, type ShareRecord } from '@weir/client'
import { errorMessage } from '@weir/core'
import { clusterOf, persist } from '../cluster/clients.ts'
import { isolationOf } from './consumers.ts'
import { QUEUE_GROUP, type Stage, WORK } from './plan.ts'
import type { Delivery, Sharing } from './visibility.ts'
import { nameOf } from './witness.ts'

const WORKERS = 3
const COUNTERS = { accept: 'accepted', release: 'released', reject: 'rejected' } as const

export class ShareWorkers {
  readonly #stage: Stage
  readonly #groupId: string
  /** The queue of the plan releases and rejects records; any other group accepts all at once. */
  readonly #isQueue: boolean
  readonly #isCommittedOnly: boolean
  readonly #deliveries: Delivery[] = []
  #consumer: ShareConsumer | null = null
  /** The time of the last start or end of a fault, as far as the workers have noticed. */
  #calm: { period: number | null; sinceMs: number } = { period: 0, sinceMs: 0 }

  constructor(stage: Stage, groupId: string) {
    this.#stage = stage
    this.#groupId = groupId
    this.#isQueue = groupId === QUEUE_GROUP
    this.#isCommittedOnly = stage.random.chance(0.6)
  }

  async start(): Promise<void> {
    const { world, admin, plan } = this.#stage
    const settings = [
      ['share.auto.offset.reset', 'earliest'],
      ['share.isolation.level', isolationOf(this.#isCommittedOnly)],
      ...(this.#isQueue ? (plan.queue ?? []) : []),
    ] as const
    const changes = settings.map(([name, value]) => ({ name, value }))
    await persist(world, 'settings of a share group', () =>
      alterConfigs(admin, { type: 'group', name: this.#groupId }, changes),
    )
    // Each broker learns of the settings a moment after the controller.
    await this.#stage.sleep(20)
    this.#join()
  }

  stop(): void {
    this.#consumer?.stop()
    this.#consumer = null
  }

  #join(): void {
    const stage = this.#stage
    const cluster = clusterOf(stage.world, this.#isQueue ? 'worker' : this.#groupId)
    const options = { groupId: this.#groupId, topics: [WORK.topic], maxWaitMs: 1000 }
    const consumer = new ShareConsumer(cluster, { ...options, prefetch: this.#isQueue ? 2 : 100 })
    this.#consumer = consumer
    const replace = async (error: unknown) => {
      stage.world.note(`${this.#groupId}: ${errorMessage(error)}`)
      if (this.#consumer !== consumer) return
      this.stop()
      await stage.sleep(100)
      this.#join()
    }
    for (let worker = 0; worker < WORKERS; worker++) this.#work(consumer).catch(replace)
  }

  async #work(consumer: ShareConsumer): Promise<void> {
    const stage = this.#stage
    for (let record = await consumer.next(); record !== null; record = await consumer.next()) {
      const delivery = this.#note(record, consumer.lockMs)
      const isSlow = this.#isQueue && stage.isBusy
      if (isSlow) await stage.sleep(stage.random.below(200))
      const answer = isSlow ? this.#choose(record) : 'accept'
      delivery.answer = answer
      delivery.answeredMs = stage.nowMs
      const answered = record[answer]().then(
        () => {
          delivery.confirmedMs = stage.nowMs
          if (this.#isQueue) stage.count(`records ${COUNTERS[answer]}`)
        },
        error => stage.world.note(`${this.#groupId}: ${errorMessage(error)}`),
      )
      if (isSlow) await answered
    }
  }

  /** Releases only a first delivery, so that no record reaches the delivery limit. */
  #choose({ deliveryCount }: ShareRecord): 'accept' | 'release' | 'reject' {
    const { random } = this.#stage
    if (deliveryCount === 1 && random.chance(0.15)) return 'release'
    return random.chance(0.2) ? 'reject' : 'accept'
  }

  #note(record: ShareRecord, lockMs: number): Delivery {
    const stage = this.#stage
    const lockedUntilMs = stage.wallMs(record.lockedUntilMs)
    const askedMs = lockedUntilMs - lockMs
    if (this.#calm.period !== stage.calmPeriod) {
      this.#calm = { period: stage.calmPeriod, sinceMs: stage.nowMs }
    }
    const delivery: Delivery = {
      offset: record.offset,
      name: nameOf(record),
      atMs: stage.nowMs,
      askedMs,
      lockedUntilMs,
      calmPeriod: askedMs >= this.#calm.sinceMs ? this.#calm.period : null,
      answer: null,
      answeredMs: Number.POSITIVE_INFINITY,
      confirmedMs: Number.POSITIVE_INFINITY,
    }
    this.#deliveries.push(delivery)
    return delivery
  }

  /** Waits until the group reports a lag of 0. */
  async caughtUp(endOffset: number): Promise<Omit<Sharing, 'deadOffsets'>> {
    const stage = this.#stage
    await stage.until(async () => {
      const ask = () => fetchShareGroupOffsets(stage.admin, this.#groupId)
      const [found] = await ask().catch(() => [])
      if (found?.lag === 0) return null
      return `the share group ${this.#groupId} has a lag of ${found?.lag} from offset ${found?.startOffset} to ${endOffset}`
    }, 100)
    return {
      isCommittedOnly: this.#isCommittedOnly,
      isQueue: this.#isQueue,
      deliveries: this.#deliveries,
      endOffset,
      endMs: stage.nowMs,
    }
  }
}
