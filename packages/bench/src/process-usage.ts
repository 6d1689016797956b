// CPU time and memory of the broker's processes, from /proc. Zero if there is no /proc.

import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'

export interface Usage {
  readonly cpuSeconds: number
  readonly residentBytes: number
  readonly peakResidentBytes: number
}

let ticksPerSecond = 0

/** Adds up all processes. One that has ended counts as zero. */
export function readUsage(pids: readonly number[]): Usage {
  let cpuSeconds = 0
  let residentBytes = 0
  let peakResidentBytes = 0
  for (const pid of pids) {
    cpuSeconds += (readProcessTimes(pid)?.ownTicks ?? 0) / ticks()
    residentBytes += readProcBytes(`/proc/${pid}/status`, 'VmRSS')
    peakResidentBytes += readProcBytes(`/proc/${pid}/status`, 'VmHWM')
  }
  return { cpuSeconds, residentBytes, peakResidentBytes }
}

export interface ProcessTimes {
  readonly pid: number
  readonly parentPid: number
  readonly name: string
  readonly ownTicks: number
  /** The CPU time of the children that have ended. */
  readonly childTicks: number
}

/** Null if the process has ended. */
export function readProcessTimes(pid: number): ProcessTimes | null {
  // The name is in parentheses and may contain anything. The times are fields 14 to 17.
  const match = /\((.*)\) (.*)/s.exec(readProc(`/proc/${pid}/stat`))
  if (match === null) return null
  const [, name = '', rest = ''] = match
  const fields = rest.split(' ')
  const field = (number: number) => Number(fields[number - 3])
  const ownTicks = field(14) + field(15)
  return { pid, parentPid: field(4), name, ownTicks, childTicks: field(16) + field(17) }
}

/** The value of a line `NAME: 123 kB`, in bytes. */
export function readProcBytes(path: string, name: string): number {
  return Number(new RegExp(`^${name}:\\s+(\\d+) kB`, 'm').exec(readProc(path))?.[1] ?? 0) * 1024
}

export function readProc(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    // The process has ended, or this is not Linux.
    return ''
  }
}

function ticks(): number {
  if (ticksPerSecond > 0) return ticksPerSecond
  try {
    ticksPerSecond = Number(execFileSync('getconf', ['CLK_TCK'], { encoding: 'utf8' })) || 100
  } catch {
    // getconf is missing: 100 is right for every current Linux.
    ticksPerSecond = 100
  }
  return ticksPerSecond
}
