// Compares two brokers round by round, and decides whether a run may be published.

import type { MachineLoad } from './machine-load.ts'
import { median, type ScenarioResult } from './results.ts'
import type { BenchResult } from './rounds.ts'

export const MIN_WARMUP_SECONDS = 30
export const MIN_ROUNDS = 5
/** The CPU time of other processes, as a share of one core. */
const MAX_OTHERS_SHARE = 0.05
const MAX_STEAL_SHARE = 0.03
/** A median ratio this close to 1 is no lead. */
const LEVEL_WITHIN = 0.05

/** The ratios of the rounds, each of the first broker's figure to the second one's. */
export interface Ratio {
  readonly median: number
  readonly lowest: number
  readonly highest: number
}

/** Null if the figure is unknown in any round. */
export function ratioOf(
  first: BenchResult,
  second: BenchResult,
  figure: (round: ScenarioResult) => number,
): Ratio | null {
  const ratios = first.rounds.map((round, index) => {
    const other = second.rounds[index]
    return other === undefined ? 0 : figure(round) / figure(other)
  })
  if (ratios.length === 0 || !ratios.every(each => each > 0 && Number.isFinite(each))) return null
  return { median: median(ratios), lowest: Math.min(...ratios), highest: Math.max(...ratios) }
}

export function formatRatio(ratio: Ratio | null): string {
  if (ratio === null) return '-'
  const text = (value: number) => (value < 0.1 ? value.toPrecision(2) : value.toFixed(2))
  const range =
    ratio.lowest === ratio.highest ? '' : ` (${text(ratio.lowest)}-${text(ratio.highest)})`
  return `${text(ratio.median)}x${range}`
}

/** A broker leads only if it wins every round, and by more than 5 % in the median. */
export function leaderOf(ratio: Ratio, isMoreBetter: boolean): 'first' | 'second' | 'level' {
  const isAbove = ratio.lowest > 1 && ratio.median > 1 + LEVEL_WITHIN
  const isBelow = ratio.highest < 1 && ratio.median < 1 - LEVEL_WITHIN
  if (!isAbove && !isBelow) return 'level'
  return isAbove === isMoreBetter ? 'first' : 'second'
}

export interface MeasuredScenario {
  readonly name: string
  /** The scenario times the start of a process, which cannot be warmed up. */
  readonly isCold: boolean
  /** Null where the system does not report it. */
  readonly load: MachineLoad | null
  readonly results: readonly BenchResult[]
}

/** Returns a sentence for each reason why these figures must not be published. */
export function publishProblems({ name, isCold, load, results }: MeasuredScenario): string[] {
  const problems: string[] = []
  const percent = (share: number) => `${(share * 100).toFixed(1)} %`
  if (load === null) problems.push('the load of the machine is unknown, because there is no /proc')
  if (load !== null && load.othersShare > MAX_OTHERS_SHARE) {
    const used = percent(load.othersShare)
    problems.push(
      `other processes used ${used} of a core, and the limit is ${percent(MAX_OTHERS_SHARE)}`,
    )
  }
  if (load !== null && load.stealShare > MAX_STEAL_SHARE) {
    problems.push(
      `steal time was ${percent(load.stealShare)}, and the limit is ${percent(MAX_STEAL_SHARE)}`,
    )
  }
  if (results.length === 0) problems.push('no broker was measured')
  for (const { target, warmupSeconds, rounds } of results) {
    if (!isCold && warmupSeconds < MIN_WARMUP_SECONDS) {
      const seconds = Math.floor(warmupSeconds)
      problems.push(`${target} was warmed up for ${seconds} s, and needs ${MIN_WARMUP_SECONDS} s`)
    }
    if (rounds.length < MIN_ROUNDS) {
      problems.push(`${target} ran ${rounds.length} of at least ${MIN_ROUNDS} rounds`)
    }
    if (rounds.some(round => round.hasRunOut)) problems.push(`${target} ran out of records`)
  }
  return problems.map(problem => `${name}: ${problem}.`)
}
