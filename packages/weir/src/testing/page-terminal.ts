// The terminal in which a test follows a page of the docs: an empty folder, `weir` and Kafka's tools
// on the PATH, and free ports in place of the default ports that the page names.
import { type ChildProcess, spawn } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { kafkaScript, WEIR_PROGRAM } from './programs.ts'

export const ROOT = fileURLToPath(new URL('../../../..', import.meta.url))

/** Pages use four consecutive ports from each of these: clients, HTTP and controllers. */
const PORT_OFFSETS = new Map([
  [9092, 0],
  [8080, 10],
  [10092, 1000],
])
const PORTS_PER_KIND = 4
/** Below the range from which the system picks the ports of outgoing connections. */
const FIRST_PORTS = { min: 23_000, max: 31_000 }

/** A shell script that was started. */
export interface Job {
  readonly process: ChildProcess
  readonly exited: Promise<number | null>
  stdout: string
  /** Standard output and standard error, in the order in which they arrived. */
  output: string
}

async function isFree(port: number): Promise<boolean> {
  const server = createServer().listen(port, '127.0.0.1')
  try {
    await once(server, 'listening')
  } catch {
    return false
  }
  await once(server.close(), 'close')
  return true
}

/** The ports that terminals of this process use, also while no node listens on them. */
const reservedPorts = new Set<number>()

/** Maps each port that pages use to a free one. */
async function freePorts(): Promise<Map<string, string>> {
  for (;;) {
    const first = randomInt(FIRST_PORTS.min, FIRST_PORTS.max)
    const pairs = [...PORT_OFFSETS].flatMap(([port, offset]) =>
      Array.from({ length: PORTS_PER_KIND }, (_, n) => [port + n, first + offset + n] as const),
    )
    if (pairs.some(([, port]) => reservedPorts.has(port))) continue
    for (const [, port] of pairs) reservedPorts.add(port)
    const areFree = await Promise.all(pairs.map(([, port]) => isFree(port)))
    if (!areFree.includes(false)) return new Map(pairs.map(([from, to]) => [`${from}`, `${to}`]))
  }
}

function replacePorts(text: string, ports: ReadonlyMap<string, string>): string {
  return text.replaceAll(/(?<=[\w\]]:)\d{4,5}\b/g, port => ports.get(port) ?? port)
}

/** `weir`, which passes the default addresses as flags so that they can be replaced. */
const WEIR_SCRIPT = `#!/usr/bin/env bash
if [ "$1" = start ]; then
  [[ "$*" = *--listen* || "$*" = *--config* ]] || set -- "$@" --listen 127.0.0.1:9092
  [[ "$*" = *--http* ]] || set -- "$@" --http 127.0.0.1:8080
else
  export WEIR_BOOTSTRAP=\${WEIR_BOOTSTRAP:-127.0.0.1:9092}
  [ -n "$WEIR_COMMAND_CONFIG" ] || export WEIR_REGISTRY=http://127.0.0.1:8080
fi
exec '${process.execPath}' "$DOCS_WEIR_PROGRAM" "$@"
`

/** `node`, for the programs of a page. KafkaJS sets a negative timeout, about which newer versions of Node warn. */
const NODE_SCRIPT = `#!/usr/bin/env bash
exec '${process.execPath}' --disable-warning=TimeoutNegativeWarning "$@"
`

export class PageTerminal {
  /** The working directory of all commands. */
  readonly folder: string
  readonly #home: string
  readonly #ports: ReadonlyMap<string, string>
  readonly #jobs = new Set<Job>()

  static async open(): Promise<PageTerminal> {
    return new PageTerminal(await freePorts())
  }

  constructor(ports: ReadonlyMap<string, string>) {
    this.#ports = ports
    this.#home = realpathSync(mkdtempSync(join(tmpdir(), 'weir-docs-')))
    this.folder = join(this.#home, 'shop')
    mkdirSync(this.folder)
    mkdirSync(join(this.#home, 'bin'))
    writeFileSync(join(this.#home, 'bin', 'node'), NODE_SCRIPT, { mode: 0o755 })
    symlinkSync(join(ROOT, 'node_modules'), join(this.#home, 'node_modules'))
    writeFileSync(join(this.#home, 'bin', 'weir'), replacePorts(WEIR_SCRIPT, ports), {
      mode: 0o755,
    })
    writeFileSync(join(this.#home, 'variables'), '')
  }

  save(name: string, text: string): void {
    const path = join(this.folder, name)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, replacePorts(text, this.#ports))
  }

  /** Starts a script. Later scripts see the variables that a successful foreground script has set. */
  start(script: string, place: 'foreground' | 'background'): Job {
    const commands = replacePorts(script, this.#ports)
      .replaceAll(/\bnpm start( --(?= ))?/g, 'weir start')
      .replaceAll(/\bnpx /g, '')
    const variables = join(this.#home, 'variables')
    const path = [
      join(this.#home, 'bin'),
      dirname(kafkaScript('kafka-configs')),
      process.env['PATH'],
      join(ROOT, 'node_modules', '.bin'),
    ]
    // Neither the test runner's variables nor the user's WEIR_BOOTSTRAP may reach the commands.
    const inherited = Object.entries(process.env).filter(
      ([name]) => !/^(WEIR|TAP|_TAP|NODE|KAFKA)/.test(name),
    )
    const prologue = `set -aeo pipefail; . '${variables}'`
    const epilogue = place === 'foreground' ? `export -p >'${variables}'` : ''
    const child = spawn('bash', ['-c', `${prologue}\n${commands}\n${epilogue}`], {
      cwd: this.folder,
      env: {
        ...Object.fromEntries(inherited),
        PATH: path.join(delimiter),
        DOCS_WEIR_PROGRAM: WEIR_PROGRAM,
      },
      // A process group of its own, so that a signal reaches all of it, as Ctrl-C does.
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    const exited = new Promise<number | null>(resolve => child.on('close', resolve))
    const job: Job = { process: child, exited, stdout: '', output: '' }
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      job.stdout += text
      job.output += text
    })
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      job.output += text
    })
    this.#jobs.add(job)
    child.on('close', () => this.#jobs.delete(job))
    return job
  }

  isRunning(job: Job): boolean {
    return this.#jobs.has(job)
  }

  async stop(job: Job, signal: NodeJS.Signals): Promise<void> {
    const { pid } = job.process
    try {
      if (pid !== undefined && this.isRunning(job)) process.kill(-pid, signal)
    } catch {
      // The process group has ended, and its 'close' event is on the way.
    }
    await job.exited
  }

  /** Output as a page shows it: with the default ports, and without the path of the folder. */
  asShown(output: string): string {
    const defaults = new Map([...this.#ports].map(([from, to]) => [to, from]))
    return replacePorts(output, defaults)
      .replaceAll(this.folder, '.')
      .replaceAll(/[ \r]+$/gm, '')
      .trimEnd()
  }

  async close(): Promise<void> {
    await Promise.all([...this.#jobs].map(job => this.stop(job, 'SIGTERM')))
    rmSync(this.#home, { recursive: true, force: true })
  }
}
