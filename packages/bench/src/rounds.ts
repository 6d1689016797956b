// Measures one scenario on several brokers. Each broker is warmed up alone, because a JVM needs about
// 30 s of a load to reach its speed. Then the rounds alternate, so that changes on the machine affect
// all brokers equally.

import { medianOf, type ScenarioResult } from './results.ts'

/** One scenario on one broker. */
export interface Trial {
  readonly target: string
  /** Runs the load without measuring it. Returns the seconds for which the load ran. */
  warmUp(seconds: number): Promise<number>
  measure(seconds: number): Promise<ScenarioResult>
  close(): Promise<void>
}

export interface RoundOptions {
  readonly rounds: number
  readonly seconds: number
  readonly warmupSeconds: number
  /** Receives the name of what runs now. */
  readonly onProgress?: (text: string) => void
}

export interface BenchResult {
  readonly target: string
  readonly scenario: string
  readonly title: string
  /** How long the load really ran before the first round. */
  readonly warmupSeconds: number
  readonly median: ScenarioResult
  readonly rounds: readonly ScenarioResult[]
}

interface Named {
  readonly name: string
  readonly title: string
}

/** Closes the trials. If a measurement fails, that error is reported, even if closing fails as well. */
export async function runRounds(
  scenario: Named,
  trials: readonly Trial[],
  options: RoundOptions,
): Promise<BenchResult[]> {
  const runs = trials.map(trial => ({ trial, warmupSeconds: 0, rounds: [] as ScenarioResult[] }))
  try {
    for (const run of options.warmupSeconds > 0 ? runs : []) {
      options.onProgress?.(`warm-up: ${scenario.name} on ${run.trial.target}`)
      run.warmupSeconds = await run.trial.warmUp(options.warmupSeconds)
    }
    for (let round = 1; round <= options.rounds; round++) {
      for (const { trial, rounds } of runs) {
        options.onProgress?.(
          `round ${round}/${options.rounds}: ${scenario.name} on ${trial.target}`,
        )
        rounds.push(await trial.measure(options.seconds))
      }
    }
  } catch (error) {
    await Promise.allSettled(trials.map(trial => trial.close()))
    throw error
  }
  for (const trial of trials) await trial.close()
  return runs.map(run => benchResult(run.trial.target, scenario, run.rounds, run.warmupSeconds))
}

/** The rounds of a scenario on a target, with their medians. */
export function benchResult(
  target: string,
  { name, title }: Named,
  rounds: readonly ScenarioResult[],
  warmupSeconds = 0,
): BenchResult {
  return { target, scenario: name, title, warmupSeconds, median: medianOf(rounds), rounds }
}
