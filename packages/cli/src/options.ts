// Options and positionals shared by several commands.
import type { Options } from 'yargs'

export const DEFAULT_BOOTSTRAP = '127.0.0.1:9092'

export const bootstrapOption = {
  bootstrap: {
    alias: 'b',
    type: 'string',
    describe: 'The bootstrap brokers, as HOST:PORT[,HOST:PORT] (or WEIR_BOOTSTRAP)',
    defaultDescription: DEFAULT_BOOTSTRAP,
    requiresArg: true,
  },
  'command-config': {
    type: 'string',
    describe:
      'A client properties file with TLS, SASL and address settings (or WEIR_COMMAND_CONFIG)',
    requiresArg: true,
  },
  timeout: {
    type: 'string',
    describe: 'The time limit for each request, including retries',
    defaultDescription: '10s',
    requiresArg: true,
  },
} as const satisfies Record<string, Options>

export const jsonOption = {
  json: { type: 'boolean', describe: 'Print JSON instead of a table', default: false },
} as const satisfies Record<string, Options>

export const yesOption = {
  yes: { alias: 'y', type: 'boolean', describe: 'Do not ask for confirmation', default: false },
} as const satisfies Record<string, Options>

export const executeOption = {
  execute: {
    type: 'boolean',
    default: false,
    describe: 'Apply the change; without this option the command only shows a preview',
  },
} as const satisfies Record<string, Options>

/** The output of a command that was called without `--execute`. */
export const NOTHING_CHANGED = 'Nothing was changed. Add --execute to apply the change.'

/** For the syntax see `selectedPartitions`. */
export const topicsPositional = {
  topics: {
    type: 'string',
    array: true,
    default: [] as string[],
    defaultDescription: 'none',
    describe: 'Topics, or TOPIC:PARTITIONS, such as orders:0,3-5',
  },
} as const

/** The largest value of --replicas: the protocol has 16 bits for a replication factor. */
export const MAX_REPLICAS = 32_767
