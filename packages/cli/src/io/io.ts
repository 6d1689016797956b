// The parts of the process that a command may use: streams, terminal, environment, interruption.
// Tests pass their own; `nodeIo` is the real one.
//
// Invariant: nothing else in this package uses `process`, except the entry point of the drop-in
// tools.
import type { Readable, Writable } from 'node:stream'
import { TerminalText } from './terminal-text.ts'

export interface CliIo {
  readonly stdin: Readable
  readonly stdout: Output
  readonly stderr: Output
  readonly env: Readonly<Record<string, string | undefined>>
  /** Aborted by the first Ctrl-C or SIGTERM. */
  readonly signal: AbortSignal
  /** Whether a user can answer questions: standard input and standard error are a terminal. */
  readonly isInteractive: boolean
  /**
   * For commands that have to end in order, as after Ctrl-C, when the reader of their standard output leaves.
   * All others just end then.
   */
  watchReader(): OutputReader
}

export interface OutputReader {
  /** Whether it has closed the pipe. Resolves when everything is written, or cannot be. */
  hasLeft(): Promise<boolean>
}

export interface Output {
  /**
   * Writes text or bytes. The promise resolves when the stream can take more; callers that write
   * little may ignore it.
   */
  write(data: string | Uint8Array): Promise<void> | undefined
  /**
   * Prepares a control sequence of the command for `write`. At a terminal, all other control
   * characters are shown as escapes.
   */
  control?(sequence: string): string
  readonly isTerminal: boolean
  /** Whether to use colours: on a terminal, unless NO_COLOR or TERM=dumb is set. */
  readonly hasColors: boolean
  /** The width in columns. Infinity if the stream is not a terminal. */
  readonly columns: number
}

export class StreamOutput implements Output {
  readonly #stream: Writable & { columns?: number; isTTY?: boolean }
  readonly hasColors: boolean
  readonly #terminal: TerminalText | null
  #drained: Promise<void> | undefined

  constructor(stream: Writable & { isTTY?: boolean }, env: CliIo['env']) {
    this.#stream = stream
    this.#terminal = this.isTerminal ? new TerminalText() : null
    const refused = (env['NO_COLOR'] ?? '') !== '' || env['TERM'] === 'dumb'
    const forced = (env['FORCE_COLOR'] ?? '') !== '' && env['FORCE_COLOR'] !== '0'
    this.hasColors = forced || (this.isTerminal && !refused)
  }

  get isTerminal(): boolean {
    return this.#stream.isTTY === true
  }

  get columns(): number {
    return this.#stream.columns ?? Number.POSITIVE_INFINITY
  }

  control(sequence: string): string {
    return this.#terminal?.own(sequence) ?? sequence
  }

  write(data: string | Uint8Array): Promise<void> | undefined {
    if (this.#stream.write(this.#terminal?.render(data) ?? data)) return undefined
    // One for all who write meanwhile: many do not wait for it.
    this.#drained ??= new Promise(resolve => {
      const finish = (): void => {
        this.#drained = undefined
        this.#stream.off('drain', finish).off('error', finish)
        resolve()
      }
      this.#stream.once('drain', finish).once('error', finish)
    })
    return this.#drained
  }
}

/** The streams of this process. The caller installs the handlers that abort the signal. */
export function nodeIo(signal: AbortSignal, watchReader: CliIo['watchReader']): CliIo {
  const { stdin, stdout, stderr, env } = process
  return {
    stdin,
    stdout: new StreamOutput(stdout, env),
    stderr: new StreamOutput(stderr, env),
    env,
    signal,
    isInteractive: stdin.isTTY === true && stderr.isTTY === true,
    watchReader,
  }
}
