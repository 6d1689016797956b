// weir start: turns flags and files into settings and runs a node (or several, with --brokers)
// until a signal.
import { realpathSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type Command, CommandError, defineCommand, loginSource, UsageError } from '@weir/cli'
import { type Env, OperatorError, splitList } from '@weir/core'
import { createNodeEnv, type LoggerOptions, type NodeEnv, readTextFile } from '@weir/core/node'
import {
  type BrokerSettings,
  exposureProblems,
  type LoadedSettings,
  loadSettings,
  nodeListeners,
  parseProperties,
} from '@weir/settings'
import type { SecureFolder } from './secure/secure-folder.ts'
import {
  checkAddress,
  DEFAULT_FOLDER,
  DEFAULT_LISTEN,
  flagSettings,
  START_OPTIONS,
  type StartFlags,
  secureFlagSettings,
} from './start-flags.ts'
import { VERSION } from './version.ts'

const MAX_NODES = 32

/**
 * `script` is the program of this process. The nodes of --brokers run it too. `onStarted` is told the id
 * of a node that serves clients.
 */
export function startCommandOf(script: string, onStarted?: (nodeId: number) => void): Command {
  return defineCommand({
    positionals: {},
    options: START_OPTIONS,
    examples: [
      ['$0 start', 'listen on 127.0.0.1:9092 and store data in ./data'],
      [
        '$0 start --secure --listen 0.0.0.0:9093',
        'enable TLS and authentication, and write client files',
      ],
      ['$0 start --brokers 3', 'run a cluster of three nodes on this machine'],
      [
        '$0 start --listen 0.0.0.0:9092 --data-dir /var/lib/weir',
        'accept clients from other machines',
      ],
      ['$0 start --config server.properties --set log.retention.hours=24', "Kafka's settings"],
      [
        '$0 start --node-id 2 --listen 10.0.0.2:9092 --voters 1@10.0.0.1:10092,2@10.0.0.2:10092,3@10.0.0.3:10092',
        'run one node of a cluster on three machines',
      ],
    ],
    epilogue:
      "Settings are read from --config, WEIR_... variables (such as WEIR_LOG_RETENTION_HOURS), --set and flags; later sources override earlier ones. 'weir configs explain NAME' describes a setting.",
    ownsSignals: true,
    async run({ io }, args) {
      const { brokers } = args
      if (brokers !== undefined && !(Number.isInteger(brokers) && brokers > 0)) {
        throw new UsageError('--brokers must be a whole number of at least 1')
      }
      if (brokers !== undefined && brokers > MAX_NODES) {
        throw new UsageError(`--brokers cannot start more than ${MAX_NODES} nodes`)
      }
      const secure = args.secure === undefined ? null : await openSecure(args, brokers ?? 1)
      const file = secure?.settingsFile ?? args.config
      const source = file === undefined ? undefined : readSettings(file)
      const loaded = loadSettings({
        ...loginSource(process.env),
        ...(source === undefined ? {} : { file: source }),
        environment: process.env,
        assignments: args.set,
        flags:
          secure === null
            ? flagSettings(args)
            : secureFlagSettings(args, listenersIn(source?.text ?? '')),
      })
      if (secure !== null && brokers === undefined) {
        const { adoptAdvertised } = await import('./secure/secure-folder.ts')
        const { clients, advertised } = nodeListeners(loaded.settings)
        const [told] = clients.flatMap(({ name }) => advertised.get(name) ?? [])
        if (told !== undefined) adoptAdvertised(secure, told)
      }
      // Before the node handles signals itself, a signal only aborts this.
      const stopped = io.signal
      if (brokers === undefined) return await startOne(loaded, stopped, { secure, onStarted })
      return await startSeveral(loaded, { count: brokers, script, args, file, secure, stopped })
    },
  })
}

interface OneNode {
  readonly secure: SecureFolder | null
  readonly onStarted: ((nodeId: number) => void) | undefined
}

async function startOne(
  { settings, warnings, notes }: LoadedSettings,
  stopped: AbortSignal,
  { secure, onStarted }: OneNode,
): Promise<number> {
  const { isSupervised, stopWithParent } = await import('./supervisor/stop-with-parent.ts')
  const { quietDuringClusterStop, reportConsole } = await import('./supervisor/node-messages.ts')
  let env: Env = envOf(settings)
  if (isSupervised()) {
    // All nodes log to one stream.
    env = { ...env, log: quietDuringClusterStop(env.log.child({ node: settings.get('node.id') })) }
    stopWithParent()
  }
  for (const warning of warnings) env.log.warn(warning)
  for (const note of notes) env.log.info(note)
  for (const { what, advice } of exposureProblems(settings)) env.log.warn(`${what}. ${advice}`)
  const [{ runNode }, { WebConsole }, { HttpEndpoint }, { GatewayHost }] = await Promise.all([
    import('@weir/broker'),
    import('@weir/console-api'),
    import('./http/http-endpoint.ts'),
    import('./http/gateway-host.ts'),
  ])
  if (stopped.aborted) return 0
  const nodeVersion = process.version
  const gateway = new GatewayHost(VERSION)
  const webConsole = new WebConsole({ version: VERSION, openRegistry: gateway.openRegistry })
  const http = await HttpEndpoint.start(env, {
    settings,
    version: VERSION,
    nodeVersion,
    gateway,
    webConsole,
  })
  return await runNode({
    env,
    settings,
    version: VERSION,
    commandName: commandName(),
    ...(secure === null ? {} : { commandOptions: commandOptionsOf(secure) }),
    showsHints: !isSupervised(),
    watcher: {
      onStarted: node => {
        webConsole.onStarted(node)
        gateway.onStarted(node)
        http?.onStarted(node)
        if (http?.consoleUrl) reportConsole(http.consoleUrl)
        onStarted?.(node.nodeId)
      },
      onStopping: () => {
        webConsole.onStopping()
        http?.onStopping()
      },
      get consoleUrl() {
        return http?.consoleUrl ?? null
      },
    },
    schemaChecks: gateway.schemaChecks,
  })
}

/** What each command of weir needs, with a blank in front. */
function commandOptionsOf({ clientFile }: SecureFolder): string {
  return ` --command-config ${clientFile.includes(' ') ? `'${clientFile}'` : clientFile}`
}

/** Says what was made, once. */
async function openSecure(
  args: StartFlags & { readonly secure?: string | undefined },
  brokers: number,
): Promise<SecureFolder> {
  const { madeText, openSecureFolder } = await import('./secure/secure-folder.ts')
  const listen = checkAddress(args.listen ?? DEFAULT_LISTEN, '--listen')
  const folder = openSecureFolder(args.secure || DEFAULT_FOLDER, { listen, brokers })
  if (folder.isNew) process.stderr.write(madeText(folder))
  else if (args.listen !== undefined && folder.bootstrap !== folder.clientBootstrap) {
    process.stderr.write(
      `The client files in ${folder.path} use the address ${folder.clientBootstrap}, but the node is now at ${folder.bootstrap}. Update the address in those files.\n`,
    )
  }
  if (folder.isRenewed) {
    process.stderr.write(
      `Created a new node certificate in ${folder.path}, because the old one was about to expire or did not cover the current address.\n`,
    )
  }
  return folder
}

interface SeveralNodes {
  readonly count: number
  readonly script: string
  readonly args: StartFlags & { readonly set: readonly string[] }
  /** The file of settings that --config names. */
  readonly file: string | undefined
  readonly secure: SecureFolder | null
  readonly stopped: AbortSignal
}

async function startSeveral(
  { settings }: LoadedSettings,
  { count, script, args, file, secure, stopped }: SeveralNodes,
): Promise<number> {
  const [{ assignmentsOf, planNodes }, { settlePorts }, { supervise }, { announceCluster }] =
    await Promise.all([
      import('./supervisor/plan-nodes.ts'),
      import('./supervisor/ports.ts'),
      import('./supervisor/supervisor.ts'),
      import('./supervisor/announce.ts'),
    ])
  const planned = await settlePorts(planNodes(settings, count))
  const shared = [
    ...(file === undefined ? [] : ['--config', file]),
    ...(args.rack === undefined ? [] : ['--rack', args.rack]),
    ...args.set.flatMap(assignment => ['--set', assignment]),
  ]
  if (stopped.aborted) return 0
  return await supervise({
    log: envOf(settings).log,
    script,
    nodes: planned.map(node => ({
      nodeId: node.nodeId,
      // These follow the user's assignments, so that they override them.
      args: ['start', ...shared, ...assignmentsOf(node, planned).flatMap(each => ['--set', each])],
    })),
    announce: consoleUrl =>
      announceCluster(
        planned,
        { command: commandName(), consoleUrl },
        secure === null ? undefined : commandOptionsOf(secure),
      ),
  })
}

function envOf(settings: BrokerSettings): NodeEnv {
  return createNodeEnv({
    // The table of settings allows exactly the levels and formats of the logger.
    log: {
      level: settings.get('weir.log.level'),
      format: settings.get('weir.log.format'),
    } as LoggerOptions,
    workerThreads: settings.get('weir.worker.threads'),
  })
}

/**
 * How the program is called in any other terminal: by its name if that leads here, else by its path. In
 * another folder `npx weir` would fetch whatever has that name.
 */
function commandName(): string {
  const own = fileURLToPath(new URL('../bin/weir.js', import.meta.url))
  for (const folder of (process.env['PATH'] ?? '').split(delimiter)) {
    // npm and npx put folders there for this process alone.
    if (folder.includes('node_modules')) continue
    try {
      if (realpathSync(join(folder, 'weir')) === own) return 'weir'
    } catch {
      // It is not in this folder.
    }
  }
  return own.includes(' ') ? `'${own}'` : own
}

function listenersIn(properties: string): readonly string[] {
  return splitList(
    parseProperties(properties).findLast(({ key }) => key === 'listeners')?.value ?? '',
  )
}

function readSettings(path: string): { name: string; text: string } {
  try {
    return { name: path, text: readTextFile(path, { isProperties: true }) }
  } catch (error) {
    if (error instanceof OperatorError) throw new CommandError(error.message, error)
    throw error
  }
}
