// The dead-letter topic of the combined simulation, and the product's redrive.

import {
  type ChosenLetter,
  chosenLetter,
  listOffsets,
  OFFSET_LATEST,
  openDeadLetters,
  Redrive,
  waitingLetters,
} from '@weir/client'
import { errorMessage } from '@weir/core'
import { clusterOf, persist } from '../cluster/clients.ts'
import { readTopic } from './consumers.ts'
import type { DeadLetter } from './model.ts'
import { DEAD_LETTER_TOPIC, type Stage } from './plan.ts'
import { nameOf } from './witness.ts'

export async function readDeadLetters(stage: Stage): Promise<DeadLetter[]> {
  if (!stage.plan.rules.hasDeadLetters) return []
  const topic = DEAD_LETTER_TOPIC
  const endOffset = await persist(stage.world, 'dead letters', async () => {
    const [end] = await listOffsets(stage.admin, [
      { topic, partition: 0, timestamp: OFFSET_LATEST },
    ])
    if (end?.value == null) throw end?.error
    return end.value.offset
  })
  const found = await readTopic(stage, { topic, endOffset: endOffset ?? 0, isCommittedOnly: false })
  return found.flatMap(record => {
    const offset = record.headers.findLast(each => each.key === '__dlq.errors.offset')?.value
    return offset == null ? [] : [{ offset: Number(offset.toString()), name: nameOf(record) }]
  })
}

/** Runs the redrive until it succeeds, as an operator would. */
export async function redriveAll(stage: Stage): Promise<void> {
  const cluster = clusterOf(stage.world, 'operator')
  await stage.until(async () => {
    try {
      const logs = await openDeadLetters(cluster, DEAD_LETTER_TOPIC)
      const chosen: ChosenLetter[] = []
      for await (const letter of waitingLetters(logs)) chosen.push(chosenLetter(letter))
      await new Redrive(cluster, logs).run(chosen)
      return null
    } catch (error) {
      stage.world.note(`redrive: ${errorMessage(error)}`)
      return `the redrive fails: ${errorMessage(error)}`
    }
  }, 200)
  cluster.close()
}

export async function redriveSometimes(stage: Stage): Promise<void> {
  await stage.sleep(stage.random.below(2000))
  if (stage.isBusy) await redriveAll(stage)
}
