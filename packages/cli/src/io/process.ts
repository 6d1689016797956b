// Runs the command line as a process: signals, broken pipes, the exit code.
import { type CliIo, nodeIo, type OutputReader } from './io.ts'

/** How long a command may take to end in order. */
const FAREWELL_MS = 2_000

/**
 * Runs `work` with the streams of this process, then ends the process with the resulting exit code.
 */
export async function runProcess(work: (io: CliIo) => Promise<number>): Promise<never> {
  const interrupt = new AbortController()
  const onSignal = (): void => {
    // A second signal ends the process immediately.
    if (interrupt.signal.aborted) process.exit(130)
    interrupt.abort()
  }
  process.on('SIGINT', onSignal)
  process.on('SIGTERM', onSignal)
  process.on('SIGHUP', onSignal)
  process.stderr.on('error', () => {}) // There is nowhere left to say it.
  const reader = new PipeReader(interrupt)
  const code = await work(nodeIo(interrupt.signal, () => reader.watch()))
  await flush(process.stdout)
  await flush(process.stderr)
  process.exit(reader.isGone ? 0 : code)
}

/** Whoever reads the standard output. It may leave before the end, as in `weir ... | head`. */
class PipeReader implements OutputReader {
  readonly #interrupt: AbortController
  #isWatched = false
  #isGone = false

  constructor(interrupt: AbortController) {
    this.#interrupt = interrupt
    process.stdout.on('error', error => this.#onError(error))
  }

  get isGone(): boolean {
    return this.#isGone
  }

  watch(): OutputReader {
    this.#isWatched = true
    return this
  }

  async hasLeft(): Promise<boolean> {
    return (await flush(process.stdout)) !== null || this.#isGone
  }

  #onError(error: NodeJS.ErrnoException): void {
    if (error.code !== 'EPIPE') {
      process.stderr.write(`the output cannot be written: ${error.message}\n`)
      process.exit(1)
    }
    if (!this.#isWatched) process.exit(0)
    if (this.#isGone) return
    this.#isGone = true
    this.#interrupt.abort()
    setTimeout(() => process.exit(0), FAREWELL_MS)
  }
}

/** Resolves when all is written, to the error if it cannot be. */
function flush(stream: NodeJS.WriteStream): Promise<Error | null> {
  return new Promise(resolve => stream.write('', error => resolve(error ?? null)))
}
