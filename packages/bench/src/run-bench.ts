// Runs scenarios against brokers. Each round runs every scenario against every target in turn, so
// that changes on the machine affect all of them equally. The result is the median of the rounds.

import { cpus } from 'node:os'
import type { Env } from '@weir/core'
import { medianOf, type ScenarioResult } from './results.ts'
import { type BenchTarget, type RunOptions, runScenario } from './scenario-run.ts'
import type { Scenario } from './scenarios.ts'

/** The name of a broker with an authorizer, see `addAcls`. */
export const ACL_TARGET = 'weir with ACLs'

export interface BenchOptions extends RunOptions {
  readonly targets: readonly BenchTarget[]
  readonly scenarios: readonly Scenario[]
  readonly rounds: number
  /** Receives the name of what runs now. */
  readonly onProgress?: (text: string) => void
}

export interface BenchResult {
  readonly target: string
  readonly scenario: string
  readonly title: string
  readonly median: ScenarioResult
  readonly rounds: readonly ScenarioResult[]
}

export interface BenchReport {
  readonly startedAt: string
  readonly machine: { readonly cpu: string; readonly cores: number; readonly node: string }
  readonly rounds: number
  readonly seconds: number
  readonly partitions: number
  readonly replicationFactor: number
  readonly results: readonly BenchResult[]
}

/** Throws BenchError if a broker refuses a request or disappears. */
export async function runBench(env: Env, options: BenchOptions): Promise<BenchReport> {
  const startedAt = new Date(env.clock.nowMs()).toISOString()
  const rounds = new Map<string, ScenarioResult[]>()
  for (let round = 1; round <= options.rounds; round++) {
    for (const scenario of options.scenarios) {
      for (const target of targetsOf(options, scenario)) {
        options.onProgress?.(`round ${round}/${options.rounds}: ${scenario.name} on ${target.name}`)
        const result = await runScenario(env, options, target, scenario)
        const key = `${scenario.name} ${target.name}`
        rounds.set(key, [...(rounds.get(key) ?? []), result])
      }
    }
  }
  const results: BenchResult[] = []
  for (const scenario of options.scenarios) {
    for (const target of targetsOf(options, scenario)) {
      const all = rounds.get(`${scenario.name} ${target.name}`) ?? []
      results.push(benchResult(target.name, scenario, all))
    }
  }
  const [cpu] = cpus()
  return {
    startedAt,
    machine: { cpu: cpu?.model ?? '', cores: cpus().length, node: process.version },
    rounds: options.rounds,
    seconds: options.seconds,
    partitions: options.partitions,
    replicationFactor: options.replicationFactor,
    results,
  }
}

/**
 * Only Weir has queues and checks schemas, which are registered only where the benchmark started it. The
 * broker with ACLs is for the scenario that compares it with the one without.
 */
function targetsOf({ targets }: BenchOptions, scenario: Scenario): readonly BenchTarget[] {
  const own = targets.filter(({ name }) => name === 'weir')
  if (scenario.kind === 'restart') return own.filter(({ restart }) => restart !== undefined)
  if (scenario.hasSchema || scenario.kind === 'queue') return own
  if (scenario.hasAcls) return targets.filter(({ name }) => name === ACL_TARGET || name === 'weir')
  const others = targets.filter(({ name }) => name !== ACL_TARGET)
  return scenario.isEncrypted ? others.filter(({ tls }) => tls !== undefined) : others
}

/** The rounds of a scenario on a target, with their medians. */
export function benchResult(
  target: string,
  { name, title }: { readonly name: string; readonly title: string },
  rounds: readonly ScenarioResult[],
): BenchResult {
  return { target, scenario: name, title, median: medianOf(rounds), rounds }
}
