// Measures from /proc how much of the machine was not available to the benchmark.

import { readdirSync } from 'node:fs'
import { type ProcessTimes, readProc, readProcessTimes } from './process-usage.ts'

export interface MachineLoad {
  /** The CPU time of processes that the benchmark did not start, as a share of one core. */
  readonly othersShare: number
  /** The share of all cores' time that the hypervisor gave to other machines. */
  readonly stealShare: number
}

/** Counters in clock ticks. */
export interface MachineSample {
  readonly cores: number
  readonly total: number
  readonly steal: number
  readonly others: number
}

/** The parent of the kernel's threads. They write the brokers' files, so their time is not counted. */
const KTHREADD = 'kthreadd'
/** The first eight columns of /proc/stat add up to all time; the last of them is steal time. */
const STEAL_COLUMN = 7

/** Null if there is no /proc. */
export function sampleMachine(): MachineSample | null {
  const [all, ...cores] = readProc('/proc/stat').match(/^cpu.*$/gm) ?? []
  if (all === undefined) return null
  const columns = all
    .split(/ +/)
    .slice(1, STEAL_COLUMN + 2)
    .map(Number)
  const pids = readdirSync('/proc').map(Number).filter(Number.isInteger)
  return {
    cores: cores.length,
    total: columns.reduce((sum, each) => sum + each),
    steal: columns[STEAL_COLUMN] ?? 0,
    others: ticksOfOthers(
      pids.flatMap(pid => readProcessTimes(pid) ?? []),
      process.pid,
    ),
  }
}

/**
 * The CPU time of all processes but `ownPid`, its descendants and the kernel's threads. A process that has
 * ended still counts, because its time has passed to its parent.
 */
export function ticksOfOthers(processes: readonly ProcessTimes[], ownPid: number): number {
  const byPid = new Map(processes.map(each => [each.pid, each]))
  const isOther = (each: ProcessTimes | undefined): boolean =>
    each === undefined ||
    (each.pid !== ownPid && each.name !== KTHREADD && isOther(byPid.get(each.parentPid)))
  return processes.filter(isOther).reduce((sum, each) => sum + each.ownTicks + each.childTicks, 0)
}

export function machineLoad(
  before: MachineSample | null,
  after: MachineSample | null,
): MachineLoad | null {
  if (before === null || after === null) return null
  const total = Math.max(1, after.total - before.total)
  return {
    othersShare: (Math.max(0, after.others - before.others) * after.cores) / total,
    stealShare: (after.steal - before.steal) / total,
  }
}
