// The combined simulation on the command line: `npm run sim -- --combined` with
//   --seed N [--lines COUNT]     runs one seed; prints its plan and the last lines of its diary
//   --seeds COUNT [--from N]     runs many seeds; prints those that fail, the counters and the speed
//   --switches NAME,NAME         these switches instead of the seed's choice
//   --bug NAME                   plants one of the known bugs

import { type CombinedSeedResult, runCombinedSeed } from './combined/combined-sim.ts'
import { COMBINED_BUGS } from './combined/planted-combined-bugs.ts'
import { SWITCHES } from './combined/switches.ts'

// Thousands of network errors are created, and their stack traces are not read.
const STACK_LINES = 3

export async function combinedMain(args: readonly string[]): Promise<void> {
  Error.stackTraceLimit = STACK_LINES
  const textOf = (name: string) => (args.includes(name) ? args[args.indexOf(name) + 1] : undefined)
  const numberOf = (name: string, otherwise: number) => {
    const value = Number(textOf(name) ?? otherwise)
    if (!Number.isSafeInteger(value) || value < 0) throw new Error(`${name} takes a number`)
    return value
  }
  const isSingle = args.includes('--seed')
  const from = numberOf(isSingle ? '--seed' : '--from', 1)
  const count = isSingle ? 1 : numberOf('--seeds', 200)
  const asked = {
    switches: textOf('--switches')?.split(',').filter(Boolean),
    ...(isSingle ? { diaryLines: numberOf('--lines', 60) } : {}),
  }
  if (args.includes('--bug')) {
    const bug = COMBINED_BUGS.find(({ name }) => name === textOf('--bug'))
    if (bug === undefined)
      throw new Error(`--bug takes one of ${COMBINED_BUGS.map(each => each.name)}`)
    bug.plant()
  }
  const totals = new Map<string, number>()
  const add = (name: string, by: number) => totals.set(name, (totals.get(name) ?? 0) + by)
  const cpuBefore = process.cpuUsage()
  for (let seed = from; seed < from + count; seed++) {
    const result = await runCombinedSeed(seed, asked)
    for (const [name, value] of result.counters) add(name, value)
    for (const name of result.switches) add(name, 1)
    add('events', result.events)
    add('violations', result.violation === null ? 0 : 1)
    if (isSingle) printDetails(result)
    if (isSingle || result.violation !== null) console.log(summary(result))
  }
  const total = (name: string) => totals.get(name) ?? 0
  for (const { name, counters } of SWITCHES.filter(each => total(each.name) > 0)) {
    const effects = counters.map(each => `${total(each)} ${each}`).join(', ')
    console.log(`${name.padEnd(13)}${total(name)} seeds: ${effects}`)
  }
  const { user, system } = process.cpuUsage(cpuBefore)
  const seconds = (user + system) / 1_000_000
  console.log(
    `${count} seeds, ${total('violations')} violations, ${total('records stored')} records, ` +
      `${total('events')} events in ${seconds.toFixed(1)} s of CPU`,
  )
  process.exitCode = total('violations') === 0 ? 0 : 1
}

function summary({ seed, switches, violation, simulatedMs, trace }: CombinedSeedResult): string {
  const outcome = violation === null ? 'ok' : `VIOLATION: ${violation}`
  return `combined seed ${seed} [${switches}]: ${outcome} (${simulatedMs.toFixed(0)} ms, trace ${trace})`
}

function printDetails({ diary, plan }: CombinedSeedResult): void {
  for (const line of diary) console.log(line)
  const settings = [...plan.topic, ...(plan.queue ?? []), ...plan.quotas]
  console.log(`settings: ${settings.map(each => each.join('=')).join(' ')}`)
}
