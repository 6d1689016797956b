// The consumers of the combined simulation that read by offset. They only note what they receive.

import { type ConsumerRecord, Fetcher, fetchGroupOffsets, GroupConsumer } from '@weir/client'
import { errorMessage } from '@weir/core'
import { clusterOf, persist } from '../cluster/clients.ts'
import { type Stage, WORK } from './plan.ts'
import type { Reading, Seen } from './visibility.ts'
import { nameOf } from './witness.ts'

const GROUP = 'readers'
const IDLE_MS = 2000

export function isolationOf(isCommittedOnly: boolean): 'read_committed' | 'read_uncommitted' {
  return isCommittedOnly ? 'read_committed' : 'read_uncommitted'
}

function seenOf(stage: Stage, record: ConsumerRecord): Seen {
  return { offset: record.offset, name: nameOf(record), atMs: stage.nowMs }
}

/** Reads partition 0 of a topic from its start up to an offset. */
export async function readTopic(
  stage: Stage,
  asked: { readonly topic: string; readonly endOffset: number; readonly isCommittedOnly: boolean },
): Promise<ConsumerRecord[]> {
  const { topic, endOffset, isCommittedOnly } = asked
  const isolationLevel = isolationOf(isCommittedOnly)
  const fetcher = new Fetcher(stage.admin, {
    isolationLevel,
    onOutOfRange: 'earliest',
    maxWaitMs: 5,
  })
  fetcher.assign([{ topic, partition: 0, offset: 0 }])
  const found: ConsumerRecord[] = []
  await stage.until(async () => {
    found.push(...((await persist(stage.world, 'reader', () => fetcher.poll(10))) ?? []))
    const offset = fetcher.positions()[0]?.offset ?? 0
    return offset >= endOffset ? null : `${isolationLevel} is at offset ${offset} of ${endOffset}`
  }, 0)
  fetcher.close()
  return found.filter(record => record.offset < endOffset)
}

export async function readOnce(
  stage: Stage,
  isCommittedOnly: boolean,
  endOffset: number,
): Promise<Reading> {
  const found = await readTopic(stage, { topic: WORK.topic, endOffset, isCommittedOnly })
  const seen = found.map(record => seenOf(stage, record))
  return { isCommittedOnly, isSinglePass: true, seen, endOffset, endMs: stage.nowMs }
}

/** A consumer group with one member, which reads during the whole run. */
export class ReadingGroup {
  readonly #stage: Stage
  readonly #isCommittedOnly: boolean
  readonly #consumer: GroupConsumer
  readonly #seen: Seen[] = []

  constructor(stage: Stage) {
    this.#stage = stage
    this.#isCommittedOnly = stage.random.chance(0.5)
    this.#consumer = new GroupConsumer(clusterOf(stage.world, 'reader'), {
      groupId: GROUP,
      topics: [WORK.topic],
      startAt: 'earliest',
      isolationLevel: isolationOf(this.#isCommittedOnly),
      maxWaitMs: IDLE_MS,
    })
  }

  /** Never ends. */
  async run(): Promise<void> {
    const stage = this.#stage
    for (;;) {
      try {
        for (const record of await this.#consumer.poll(200)) this.#seen.push(seenOf(stage, record))
        await this.#consumer.commit()
      } catch (error) {
        stage.world.note(`reader: ${errorMessage(error)}`)
      }
      await stage.sleep(stage.isBusy ? stage.random.below(1000) : 20)
    }
  }

  /** Waits until the group has committed the end offset. */
  async caughtUp(endOffset: number): Promise<Reading> {
    const stage = this.#stage
    await stage.until(async () => {
      const offsets = await persist(stage.world, 'lag', () => fetchGroupOffsets(stage.admin, GROUP))
      const lag = endOffset - (offsets?.[0]?.offset ?? 0)
      return lag <= 0 ? null : `the consumer group has a lag of ${lag}`
    }, 150)
    const isCommittedOnly = this.#isCommittedOnly
    return { isCommittedOnly, isSinglePass: false, seen: this.#seen, endOffset, endMs: stage.nowMs }
  }
}
