// The flags of weir start and the settings that they set.
import { UsageError } from '@weir/cli'

/** The folder that --secure without a name uses. */
export const DEFAULT_FOLDER = 'weir-secure'

export const START_OPTIONS = {
  listen: {
    type: 'string',
    describe: 'The address for clients, as HOST:PORT; port 0 picks a free port',
    defaultDescription: '127.0.0.1:9092',
    requiresArg: true,
  },
  'data-dir': {
    type: 'string',
    describe: 'The data directory',
    defaultDescription: './data',
    requiresArg: true,
  },
  // A string, so that the table of settings reports text that is not a number.
  'node-id': {
    type: 'string',
    describe: 'The id of this node',
    defaultDescription: '1',
    requiresArg: true,
  },
  roles: {
    type: 'string',
    describe: 'The roles of this node: broker, controller or broker,controller',
    defaultDescription: 'broker,controller',
    requiresArg: true,
  },
  'controller-listen': {
    type: 'string',
    describe: 'The address of the controller listener, as HOST:PORT',
    defaultDescription: 'the client port + 1000',
    requiresArg: true,
  },
  voters: {
    type: 'string',
    describe: 'The voters of the quorum, as ID@HOST:PORT,...; use the same list on every node',
    defaultDescription: 'this node',
    requiresArg: true,
  },
  rack: {
    type: 'string',
    describe: 'The rack of this node; replicas are spread over racks',
    defaultDescription: 'none, and replicas are spread over hosts',
    requiresArg: true,
  },
  brokers: {
    type: 'number',
    describe: 'Run this many nodes on this machine, with consecutive ids and ports',
    conflicts: ['roles', 'voters'],
  },
  http: {
    type: 'string',
    describe:
      'The address of the web console, schema registry, REST Proxy and metrics, as HOST:PORT or off',
    defaultDescription: '127.0.0.1:8080',
    requiresArg: true,
  },
  secure: {
    type: 'string',
    describe:
      'Enable TLS and authentication, and create the keys, a user and client files in this folder',
    defaultDescription: DEFAULT_FOLDER,
    conflicts: ['config'],
  },
  config: {
    type: 'string',
    describe: 'A configuration file, such as server.properties',
    requiresArg: true,
  },
  set: {
    type: 'string',
    array: true,
    default: [] as string[],
    defaultDescription: 'none',
    nargs: 1,
    describe: 'A setting, as NAME=VALUE (repeatable)',
  },
} as const

export interface StartFlags {
  readonly config?: string | undefined
  readonly listen?: string | undefined
  readonly 'data-dir'?: string | undefined
  readonly 'node-id'?: string | undefined
  readonly roles?: string | undefined
  readonly 'controller-listen'?: string | undefined
  readonly voters?: string | undefined
  readonly rack?: string | undefined
  readonly http?: string | undefined
}

export const DEFAULT_LISTEN = '127.0.0.1:9092'
const MAX_PORT = 65_535

/** The settings that the flags set. Throws UsageError. */
export function flagSettings(flags: StartFlags): Map<string, string> {
  const settings = new Map<string, string>()
  const listeners: string[] = []
  const controllerListen = flags['controller-listen']
  if (flags.listen !== undefined || controllerListen !== undefined) {
    const isBroker = flags.roles === undefined || flags.roles.includes('broker')
    if (isBroker && flags.listen === undefined && flags.config !== undefined) {
      // The listeners of the file would be gone, and clients would be served at the default address.
      throw new UsageError(
        '--controller-listen replaces all listeners of the --config file: add --listen, or define a CONTROLLER listener in the file',
      )
    }
    const listen = flags.listen ?? DEFAULT_LISTEN
    if (isBroker) listeners.push(`PLAINTEXT://${checkAddress(listen, '--listen')}`)
    if (controllerListen !== undefined) {
      listeners.push(`CONTROLLER://${checkAddress(controllerListen, '--controller-listen')}`)
    }
    settings.set('listeners', listeners.join(','))
  }
  const simple: readonly (readonly [string, string | undefined])[] = [
    ['log.dirs', flags['data-dir']],
    ['node.id', flags['node-id']],
    ['process.roles', flags.roles],
    ['controller.quorum.voters', flags.voters],
    ['broker.rack', flags.rack],
    ['weir.http.listen', flags.http && checkHttpAddress(flags.http)],
  ]
  for (const [key, value] of simple) if (value !== undefined) settings.set(key, value)
  return settings
}

/** The same for a node whose listener is in the file that --secure made. */
export function secureFlagSettings(
  flags: StartFlags,
  fileListeners: readonly string[],
): Map<string, string> {
  const settings = flagSettings({ ...flags, listen: undefined, 'controller-listen': undefined })
  const controllerListen = flags['controller-listen']
  const listeners =
    flags.listen === undefined
      ? [...fileListeners]
      : [`SASL_SSL://${checkAddress(flags.listen, '--listen')}`]
  if (controllerListen !== undefined) {
    const isBroker = flags.roles === undefined || flags.roles.includes('broker')
    const clients = listeners.filter(each => isBroker && !/^CONTROLLER:/i.test(each))
    const controller = `CONTROLLER://${checkAddress(controllerListen, '--controller-listen')}`
    settings.set('listeners', [...clients, controller].join(','))
  } else if (flags.listen !== undefined) {
    settings.set('listeners', listeners.join(','))
  }
  return settings
}

function checkHttpAddress(text: string): string {
  return text === 'off' ? text : checkAddress(text, '--http', 'HOST:PORT or off')
}

/** Checks HOST:PORT, [v6]:PORT, :PORT (all addresses) or PORT alone (this machine only). */
export function checkAddress(text: string, flag: string, form = 'HOST:PORT'): string {
  const match = /^(?:(\[[0-9a-fA-F:.]*\]|[^:/[\]]*):)?(\d+)$/.exec(text)
  if (match === null) throw new UsageError(`${flag} takes ${form}, not '${text}'`)
  const [, host = '127.0.0.1', port = ''] = match
  if (Number(port) > MAX_PORT) {
    throw new UsageError(`${flag} ${text}: the highest valid port is ${MAX_PORT}`)
  }
  return `${host}:${port}`
}
