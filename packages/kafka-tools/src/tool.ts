// The common parts of the drop-in scripts: options, the cluster, errors, exit codes.
import { existsSync } from 'node:fs'
import { type CliIo, createClientEnv, InterruptedError, withLogin } from '@weir/cli/toolkit'
import {
  ClientError,
  type ClientSecurity,
  Cluster,
  clientSecurityOf,
  parseAddresses,
} from '@weir/client'
import { errorMessage, NetError } from '@weir/core'
import { readTextFile } from '@weir/core/node'
import { parseProperties } from '@weir/settings'
import { javaException } from './java-errors.ts'
import { parseSubcommand } from './parsing/argparse.ts'
import {
  type ParsedOptions,
  parseOptions,
  renderUsage,
  ToolError,
  type ToolOptions,
} from './parsing/option-parser.ts'

/** The version of Kafka that the scripts imitate. */
const KAFKA_VERSION = '4.4.0'
const REQUEST_TIMEOUT_MS = 30_000
const RETRY_TIMEOUT_MS = 60_000
const UNKNOWN_HOST: ReadonlySet<string> = new Set(['ENOTFOUND', 'EAI_AGAIN'])

export interface KafkaTool {
  /** The first line of --help. */
  readonly description: string
  readonly options: ToolOptions
  /** Subcommands with their own options. If present, exactly one must be given. */
  readonly subcommands?: Readonly<Record<string, ToolOptions>>
  /** Whether --timeout says how many milliseconds the cluster is tried. */
  readonly hasTimeout?: boolean
  /** Runs the tool and resolves to the exit code. */
  run(context: ToolContext): Promise<number>
  /**
   * Prints an error that is not a ToolError and returns the exit code. Default: standard error and
   * 1.
   */
  fail?(context: ToolContext, error: unknown): number
}

export class ToolContext {
  readonly io: CliIo
  readonly options: ParsedOptions
  readonly words: readonly string[]
  /** The chosen subcommand. Empty if the tool has none. */
  readonly subcommand: string
  readonly #hasTimeout: boolean
  #cluster: Cluster | null = null
  #isWaiting = false

  constructor(
    io: CliIo,
    parsed: { readonly options: ParsedOptions; readonly subcommand?: string },
    { words, hasTimeout }: { readonly words: readonly string[]; readonly hasTimeout: boolean },
  ) {
    this.#hasTimeout = hasTimeout
    this.io = io
    this.options = parsed.options
    this.subcommand = parsed.subcommand ?? ''
    this.words = words
  }

  /** The cluster of --bootstrap-server, created on first use. Throws ToolError. */
  get cluster(): Cluster {
    this.#cluster ??= this.#connect()
    return this.#cluster
  }

  print(text: string): void {
    void this.io.stdout.write(text)
  }

  printError(text: string): void {
    void this.io.stderr.write(text)
  }

  /** Prints a line in the format of the Java tools' logger. */
  log(level: 'WARN' | 'ERROR', text: string, logger: string): void {
    const time = new Date().toISOString().replace('T', ' ').replace('.', ',').replace('Z', '')
    this.printError(`[${time}] ${level} ${text} (${logger})\n`)
  }

  close(): void {
    this.#cluster?.close()
  }

  #connect(): Cluster {
    const properties = clientProperties(this.options)
    const text =
      this.options.value('bootstrap-server') ??
      this.options.value('bootstrap-controller') ??
      properties.get('bootstrap.servers') ??
      ''
    const bootstrap = parseAddresses(plainAddresses(text))
    if (bootstrap === null) {
      throw new ToolError(`Invalid url in bootstrap.servers: ${text}`)
    }
    const ownMs = this.#hasTimeout ? this.options.integer('timeout') : undefined
    const requestMs = timeoutOf(properties, 'request.timeout.ms', REQUEST_TIMEOUT_MS)
    return new Cluster(createClientEnv(securityOf(withLogin(properties, this.io.env))), {
      bootstrap,
      clientId: properties.get('client.id') ?? 'adminclient-1',
      requestTimeoutMs: Math.min(requestMs, ownMs ?? requestMs),
      retryTimeoutMs: ownMs ?? timeoutOf(properties, 'default.api.timeout.ms', RETRY_TIMEOUT_MS),
      onNoBroker: error => this.#waitForBroker(error),
    })
  }

  /** As the Java tools, which scripts start together with the broker. An unknown host is final there, too. */
  #waitForBroker(error: ClientError): boolean {
    const { cause } = error
    if (cause instanceof NetError && UNKNOWN_HOST.has(cause.code)) return false
    if (!this.#isWaiting) this.log('WARN', error.message, 'org.apache.kafka.clients.NetworkClient')
    this.#isWaiting = true
    return !this.io.signal.aborted
  }
}

/** As in Java, addresses may be written like listeners, PLAINTEXT://HOST:PORT, and empty ones are nothing. */
function plainAddresses(text: string): string {
  const addresses = text.split(',').map(each => each.trim().replace(/^[\w-]+:\/\//, ''))
  return addresses.filter(each => each !== '').join()
}

/** Options that name a file of client settings, and options that give a single setting. */
const CONFIG_FILE_OPTIONS = [
  'command-config',
  'producer.config',
  'consumer.config',
  'consumer-config',
]
const CONFIG_PROPERTY_OPTIONS = [
  'producer-property',
  'consumer-property',
  'command-property',
  'producer-props',
]

/** Read once: a pipe gives its text once, and an empty one would ask for no encryption. */
const readOptions = new WeakMap<ParsedOptions, Map<string, string>>()

/** The settings of the client, from every option that gives some; those we do not have are ignored. */
export function clientProperties(options: ParsedOptions): Map<string, string> {
  const known = readOptions.get(options)
  if (known !== undefined) return known
  const properties = new Map<string, string>()
  readOptions.set(options, properties)
  for (const name of CONFIG_FILE_OPTIONS) {
    for (const path of options.values(name)) {
      for (const [key, value] of readProperties(path)) properties.set(key, value.trim())
    }
  }
  for (const [key, value] of options.properties(...CONFIG_PROPERTY_OPTIONS)) {
    properties.set(key, value)
  }
  return properties
}

/** Throws ToolError for what cannot be honoured: nothing is sent in the clear instead. */
function securityOf(properties: ReadonlyMap<string, string>): ClientSecurity {
  try {
    return clientSecurityOf(properties)
  } catch (error) {
    if (!(error instanceof ClientError)) throw error
    throw new ToolError(`org.apache.kafka.common.config.ConfigException: ${error.message}`)
  }
}

function timeoutOf(properties: Map<string, string>, key: string, defaultMs: number): number {
  const text = properties.get(key)
  if (text === undefined) return defaultMs
  if (/^\d{1,9}$/.test(text)) return Number(text)
  throw new ToolError(`Invalid value ${text} for configuration ${key}: Not a number of type INT`)
}

/** Runs one script and resolves to its exit code. */
export async function runTool(
  tool: KafkaTool,
  io: CliIo,
  words: readonly string[],
): Promise<number> {
  const table: ToolOptions = {
    ...tool.options,
    help: { value: 'none', doc: 'Print usage information.' },
    version: { value: 'none', doc: 'Display Kafka version.' },
  }
  let context: ToolContext | null = null
  try {
    const parsed =
      tool.subcommands === undefined
        ? { options: parseOptions(words, table) }
        : parseSubcommand(words, table, tool.subcommands)
    const { options } = parsed
    context = new ToolContext(io, parsed, { words, hasTimeout: tool.hasTimeout === true })
    if (words.length === 0 || options.has('help')) {
      throw new ToolError(tool.description, { showsUsage: true })
    }
    if (options.has('version')) {
      context.print(`${KAFKA_VERSION}\n`)
      return 0
    }
    return await tool.run(context)
  } catch (error) {
    if (error instanceof InterruptedError) return 130
    if (error instanceof ToolError) {
      const output = error.stream === 'stdout' ? io.stdout : io.stderr
      void output.write(`${error.message}\n`)
      if (error.showsUsage) void io.stderr.write(usageOf(tool, table))
      return 1
    }
    if (context !== null && tool.fail !== undefined) return tool.fail(context, error)
    void io.stderr.write(`${javaException(error)}\n`)
    return 1
  } finally {
    context?.close()
  }
}

function usageOf(tool: KafkaTool, table: ToolOptions): string {
  const parts = [renderUsage(table)]
  for (const [name, options] of Object.entries(tool.subcommands ?? {})) {
    parts.push(`\n${name}\n${renderUsage(options)}`)
  }
  return parts.join('')
}

export function readText(path: string, options: { readonly isProperties?: boolean } = {}): string {
  if (!existsSync(path)) throw new ToolError(`java.nio.file.NoSuchFileException: ${path}`)
  try {
    return readTextFile(path, options)
  } catch (error) {
    throw new ToolError(errorMessage(error), { cause: error })
  }
}

/**
 * Reads properties as java.util.Properties does: a value keeps white space at its end, and `\\t` is
 * a tab.
 */
export function readProperties(path: string): Map<string, string> {
  const text = readText(path, { isProperties: true })
  return new Map(parseProperties(text).map(({ key, value }) => [key, value]))
}

const INTERNAL_TOPICS = new Set([
  '__consumer_offsets',
  '__transaction_state',
  '__share_group_state',
])

export function isInternalTopic(name: string): boolean {
  return INTERNAL_TOPICS.has(name)
}

/** Parses numbers separated by commas. Throws ToolError. */
export function parseIds(text: string): number[] {
  return text
    .split(',')
    .map(item => item.trim())
    .filter(item => item !== '')
    .map(item => {
      if (/^\d{1,9}$/.test(item)) return Number(item)
      throw new ToolError(`For input string: "${item}"`)
    })
}

/** Pads text on the right, like printf's %-Ns. */
export function left(text: string | number | null, width: number): string {
  return String(text ?? '-').padEnd(width)
}
