// Connects a command to the cluster of --bootstrap and closes the connection afterwards.
import {
  ClientError,
  type ClientSecurity,
  Cluster,
  clientSecurityOf,
  formatAddress,
  parseAddresses,
} from '@weir/client'
import { type Env, errorMessage } from '@weir/core'
import { readTextFile } from '@weir/core/node'
import { parseProperties } from '@weir/settings'
import { CommandError, UsageError } from '../errors.ts'
import type { CliIo } from '../io/io.ts'
import { DEFAULT_BOOTSTRAP } from '../options.ts'
import { parseDurationMs } from '../values/duration.ts'
import { createClientEnv } from './client-env.ts'
import { withLogin } from './login-source.ts'

export interface ConnectArguments {
  readonly bootstrap?: string | undefined
  readonly timeout?: string | undefined
  readonly 'command-config'?: string | undefined
}

const DEFAULT_TIMEOUT_MS = 10_000

/** The addresses to start from: the option, else WEIR_BOOTSTRAP, else the client's file, else the default. */
export function bootstrapText(io: CliIo, args: ConnectArguments): string {
  const given = args.bootstrap ?? (io.env['WEIR_BOOTSTRAP'] || undefined)
  return given ?? clientSettings(io, args).get('bootstrap.servers') ?? DEFAULT_BOOTSTRAP
}

/** What was read for a command: a pipe gives its text once, and an empty one would ask for no encryption. */
const readSettings = new WeakMap<ConnectArguments, Map<string, string>>()

/** Reads the file that --command-config or WEIR_COMMAND_CONFIG names. Throws CommandError. */
function clientSettings(io: CliIo, args: ConnectArguments): Map<string, string> {
  const path = args['command-config'] ?? (io.env['WEIR_COMMAND_CONFIG'] || undefined)
  const known = readSettings.get(args)
  if (known !== undefined) return known
  if (path === undefined) return new Map()
  try {
    const properties = parseProperties(readTextFile(path, { isProperties: true }))
    const settings = new Map(properties.map(({ key, value }) => [key, value.trim()]))
    readSettings.set(args, settings)
    return settings
  } catch (error) {
    throw new CommandError(errorMessage(error), error)
  }
}

/** One of the client's own settings; undefined if it has none. */
export function clientSetting(io: CliIo, args: ConnectArguments, key: string): string | undefined {
  return clientSettings(io, args).get(key)
}

/** The world as a command connects to it: encrypted and logged in where its settings ask for that. */
export function commandEnv(io: CliIo, args: ConnectArguments): Env {
  return createClientEnv(commandSecurity(io, args))
}

/** The TLS and SASL settings of the client file. Throws ClientError. */
export function commandSecurity(io: CliIo, args: ConnectArguments): ClientSecurity {
  return clientSecurityOf(withLogin(clientSettings(io, args), io.env))
}

/** The value of --timeout in milliseconds. Throws UsageError. */
export function timeoutMsOf(args: ConnectArguments): number {
  return args.timeout === undefined ? DEFAULT_TIMEOUT_MS : parseDurationMs(args.timeout)
}

/** Creates the client. It connects with the first request. Throws UsageError. */
export function connect(io: CliIo, args: ConnectArguments): Cluster {
  const text = bootstrapText(io, args)
  const bootstrap = parseAddresses(text)
  if (bootstrap === null) {
    const where = args.bootstrap === undefined ? 'WEIR_BOOTSTRAP' : '--bootstrap'
    throw new UsageError(`${where} takes HOST:PORT[,HOST:PORT...], not '${text}'`)
  }
  const timeoutMs = timeoutMsOf(args)
  return new Cluster(commandEnv(io, args), {
    bootstrap,
    clientId: 'weir-cli',
    connectTimeoutMs: Math.min(timeoutMs, 5_000),
    requestTimeoutMs: timeoutMs,
    retryTimeoutMs: timeoutMs,
  })
}

/** Runs `use` with a cluster and closes the cluster afterwards. */
export async function withCluster<R>(
  io: CliIo,
  args: ConnectArguments,
  use: (cluster: Cluster) => Promise<R>,
): Promise<R> {
  const cluster = connect(io, args)
  try {
    return await use(cluster)
  } catch (error) {
    throw withWhoGaveTheAddress(error, bootstrapText(io, args))
  } finally {
    cluster.close()
  }
}

/**
 * Adds to a connection error that a broker advertised the address: the user did not type it, and
 * another --bootstrap would not help.
 */
function withWhoGaveTheAddress(error: unknown, bootstrap: string): unknown {
  if (!(error instanceof ClientError) || error.kind !== 'connect' || error.address === '')
    return error
  const isTyped = parseAddresses(bootstrap)?.some(
    address => formatAddress(address) === error.address,
  )
  if (isTyped !== false) return error
  return new CommandError(
    `${error.message}. A broker advertised this address: either the broker is down, or clients cannot reach its advertised.listeners. Run 'weir doctor --bootstrap ${bootstrap}' to check.`,
    error,
  )
}
