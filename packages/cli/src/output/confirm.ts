// Asks the user to confirm a deletion by typing a name. --yes skips the question.
import { createInterface } from 'node:readline'
import { CommandError } from '../errors.ts'
import type { CliIo } from '../io/io.ts'

export interface Confirmation {
  /** One sentence about what will be lost. */
  readonly warning: string
  /** The text that the user must type. */
  readonly expected: string
}

/** Returns after the confirmation. Otherwise throws a CommandError, and nothing may be changed. */
export async function confirm(io: CliIo, confirmation: Confirmation): Promise<void> {
  if (!io.isInteractive) {
    throw new CommandError(
      `${confirmation.warning} Nothing was changed, because there is no terminal to ask for confirmation. Add --yes to continue.`,
    )
  }
  const question = `${confirmation.warning}\nType '${confirmation.expected}' to continue: `
  const answer = await ask(io, question)
  if (answer.trim() !== confirmation.expected) {
    throw new CommandError('Nothing was changed, because the confirmation did not match.')
  }
}

function ask(io: CliIo, question: string): Promise<string> {
  void io.stderr.write(question)
  const lines = createInterface({ input: io.stdin })
  return new Promise(resolve => {
    const finish = (answer: string): void => {
      void resolve(answer)
      // Closing reports an empty answer, so it must come last.
      lines.close()
    }
    lines.once('line', finish)
    lines.once('close', () => resolve(''))
    io.signal.addEventListener('abort', () => finish(''), { once: true })
  })
}
