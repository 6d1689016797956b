// The faults of the combined simulation. None of them may lose an acknowledged record.

import { alterReassignments, electLeaders } from '@weir/client'
import { persist } from '../cluster/clients.ts'
import type { Machine } from '../cluster/cluster-world.ts'
import { type Stage, WORK } from './plan.ts'

/** Longer than retention.ms, and than two passes of the cleaner that are delete.retention.ms apart. */
const ABSENCE_MS = 3500

function pick(stage: Stage, machines: readonly Machine[]): Machine {
  const machine = machines[stage.random.below(machines.length)]
  if (machine === undefined) throw new Error('no machine is left to choose')
  return machine
}

/** Waits until all nodes run and all replicas are in sync. */
export function untilHealthy(stage: Stage): Promise<void> {
  const { world } = stage
  return stage.until(() => {
    const down = world.machines.find(({ node, isStopping }) => node === null || isStopping)
    if (down !== undefined) return `${down.name} is not running`
    for (const { name, partitions } of world.metadata()?.topics ?? []) {
      const lacking = partitions.find(({ isr, replicas }) => isr.length < replicas.length)
      if (lacking !== undefined) return `${name} has the ISR ${lacking.isr}`
    }
    return null
  })
}

export async function makeLeader(stage: Stage, machine: Machine): Promise<void> {
  const { world, admin } = stage
  const others = world.brokers.filter(each => each !== machine)
  const replicas = [machine, ...others].map(each => each.id)
  await stage.until(async () => {
    if (world.leaderOf(WORK) === machine) return null
    await persist(world, 'election', async () => {
      await alterReassignments(admin, [{ ...WORK, replicas }])
      await electLeaders(admin, 'preferred', [WORK])
    })
    return `${machine.name} is not the leader`
  })
  await stage.until(() => (world.hasDeposedLeader(WORK.topic) ? 'two brokers lead' : null))
}

/** Two of: a kill, a controlled shutdown, and a move of the leader. */
export async function restarts(stage: Stage): Promise<void> {
  const { world, random } = stage
  for (let round = 0; round < 2; round++) {
    await stage.sleep(random.below(600))
    await stage.disturb(async () => {
      const leader = random.chance(0.6) ? world.leaderOf(WORK) : null
      const kind = random.below(3)
      if (kind === 0) world.end(leader ?? pick(stage, world.brokers), 'kill', random.below(500))
      else if (kind === 1) world.shutDown(leader ?? pick(stage, world.brokers))
      else await makeLeader(stage, pick(stage, followers(stage)))
      stage.count(['kills', 'shutdowns'][kind] ?? 'leader moves')
      await untilHealthy(stage)
    })
  }
}

function followers({ world }: Stage): Machine[] {
  return world.brokers.filter(each => each !== world.leaderOf(WORK))
}

/** A replica stays away for longer than any retention, returns, and becomes the leader. */
export async function absence(stage: Stage): Promise<void> {
  await stage.sleep(stage.random.below(600))
  await stage.disturb(async () => {
    const machine = pick(stage, stage.world.brokers)
    stage.world.end(machine, 'kill', ABSENCE_MS)
    await untilHealthy(stage)
    await makeLeader(stage, machine)
    stage.count('absences')
  })
}
