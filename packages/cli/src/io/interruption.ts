// Ends commands that wait for something when they are interrupted.
import { InterruptedError } from '../errors.ts'
import type { CliIo } from './io.ts'

/** Time that a command has to end by itself after Ctrl-C. */
const GRACE_MS = 5_000

/** Resolves as the work does. Throws InterruptedError if that does not end soon after Ctrl-C. */
export async function untilInterrupted<T>({ signal }: CliIo, work: Promise<T>): Promise<T> {
  let onAbort = (): void => {}
  const interrupted = new Promise<never>((_resolve, reject) => {
    onAbort = () => setTimeout(() => reject(new InterruptedError()), GRACE_MS).unref()
    signal.addEventListener('abort', onAbort, { once: true })
  })
  try {
    return await Promise.race([work, interrupted])
  } finally {
    signal.removeEventListener('abort', onAbort)
  }
}
