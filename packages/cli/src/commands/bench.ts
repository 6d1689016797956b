// weir bench: the load harness against any address.
import { BenchError, formatReport, runBench, SCENARIOS, scenarioByName } from '@weir/bench'
import { defineCommand } from '../command.ts'
import { bootstrapText, commandEnv } from '../connection/connect.ts'
import { CommandError, UsageError } from '../errors.ts'
import { bootstrapOption, jsonOption } from '../options.ts'
import { printJson } from '../output/json.ts'
import { styled } from '../output/style.ts'
import { checkInteger } from '../values/key-values.ts'

/** A shorter measurement says nothing. */
const MIN_SECONDS = 0.1
const MAX_SECONDS = 86_400

const NAMES = SCENARIOS.map(scenario => scenario.name)

export const benchCommand = defineCommand({
  positionals: {
    scenarios: {
      type: 'string',
      array: true,
      default: [] as string[],
      defaultDescription: 'all',
      describe: `The scenarios to run: ${NAMES.join(', ')}`,
    },
  },
  options: {
    bootstrap: bootstrapOption.bootstrap,
    ...jsonOption,
    rounds: { type: 'number', default: 1, describe: 'The number of runs; the median is reported' },
    seconds: { type: 'number', default: 4, describe: 'The duration of each run in seconds' },
    warmup: {
      type: 'number',
      default: 1,
      describe: 'Seconds of the same load before the first round',
    },
    partitions: {
      type: 'number',
      default: 6,
      describe: 'The number of partitions of the test topics',
    },
    replication: {
      type: 'number',
      default: 1,
      describe: 'The replication factor of the test topics',
    },
    pid: {
      type: 'string',
      describe:
        'The process ids of the brokers, to measure their CPU time and memory, such as 12,13',
      requiresArg: true,
    },
  },
  examples: [
    ['$0 bench', 'run every scenario once'],
    [
      `$0 bench ${NAMES[0]} --rounds 3 --pid $(pgrep -nf 'weir.* start')`,
      'run one scenario and measure CPU and memory',
    ],
  ],
  async run({ io }, args) {
    const scenarios = (args.scenarios.length === 0 ? NAMES : args.scenarios).map(name => {
      const scenario = scenarioByName(name)
      if (scenario === undefined) {
        throw new UsageError(`there is no scenario '${name}': choose from ${NAMES.join(', ')}`)
      }
      return scenario
    })
    const range = { min: 1, max: 1_000_000 }
    const seconds = checkSeconds(args.seconds, '--seconds', MIN_SECONDS)
    const warmupSeconds = checkSeconds(args.warmup, '--warmup', 0)
    try {
      const report = await runBench(commandEnv(io, args), {
        targets: [{ name: 'broker', bootstrap: bootstrapText(io, args), pids: pidsOf(args.pid) }],
        scenarios,
        rounds: checkInteger(args.rounds, '--rounds', range) ?? 1,
        seconds,
        warmupSeconds,
        partitions: checkInteger(args.partitions, '--partitions', range) ?? 1,
        replicationFactor: checkInteger(args.replication, '--replication', range) ?? 1,
        onProgress(text) {
          void io.stderr.write(`${styled(io.stderr, 'dim', text)}\n`)
        },
      })
      if (args.json) printJson(io, report)
      else void io.stdout.write(`${formatReport(report)}\n`)
      return 0
    } catch (error) {
      if (error instanceof BenchError) throw new CommandError(error.message, error)
      throw error
    }
  },
})

function checkSeconds(seconds: number, option: string, min: number): number {
  if (seconds >= min && seconds <= MAX_SECONDS) return seconds
  throw new UsageError(`${option} takes a number of seconds from ${min} to ${MAX_SECONDS}`)
}

function pidsOf(text: string | undefined): number[] {
  if (text === undefined) return []
  if (!/^\d+([,\s]+\d+)*$/.test(text.trim()))
    throw new UsageError('--pid takes comma-separated process ids, such as 12,13')
  const pids = text
    .trim()
    .split(/[,\s]+/)
    .map(Number)
  const missing = pids.find(pid => !isRunning(pid))
  if (missing !== undefined)
    throw new UsageError(`--pid: there is no process ${missing} on this machine`)
  return pids
}

/** Whether the process runs. It may belong to another user. */
function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM'
  }
}
