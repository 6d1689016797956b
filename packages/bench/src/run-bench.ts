// Runs scenarios against brokers, one scenario after the other.

import { cpus } from 'node:os'
import type { Env } from '@weir/core'
import { type BenchResult, type RoundOptions, runRounds } from './rounds.ts'
import { type BenchTarget, type RunOptions, ScenarioTrial } from './scenario-run.ts'
import type { Scenario } from './scenarios.ts'

/** The name of a broker with an authorizer, see `addAcls`. */
export const ACL_TARGET = 'weir with ACLs'

export interface BenchOptions extends RunOptions, RoundOptions {
  readonly targets: readonly BenchTarget[]
  readonly scenarios: readonly Scenario[]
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
  const results: BenchResult[] = []
  for (const scenario of options.scenarios) {
    const trials = targetsOf(options, scenario).map(
      target => new ScenarioTrial(env, options, target, scenario),
    )
    results.push(...(await runRounds(scenario, trials, options)))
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
