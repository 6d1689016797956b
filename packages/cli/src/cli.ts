// The `weir` program: a tree of commands. Only the requested command is loaded.
//
// Exit codes: 0 done, 1 failed, 2 bad usage, 130 interrupted.
import type { CommandNode } from './command.ts'
import { nodeName } from './command.ts'
import { InterruptedError, UsageError } from './errors.ts'
import { untilInterrupted } from './io/interruption.ts'
import type { CliIo } from './io/io.ts'
import { runProcess } from './io/process.ts'
import { styled } from './output/style.ts'
import { COMMAND_TREE } from './parsing/command-tree.ts'
import { meantOptions, withoutHelpCommand } from './parsing/meant-words.ts'

export interface CliOptions {
  readonly io: CliIo
  readonly version: string
  /**
   * Commands from other packages, shown first: `start` comes from the package that contains the
   * broker.
   */
  readonly extraCommands?: readonly CommandNode[]
}

/** Runs one command line (without the program's name) and resolves to its exit code. */
export async function runCli(typed: readonly string[], options: CliOptions): Promise<number> {
  const words = withoutHelpCommand(typed)
  const tree = [...(options.extraCommands ?? []), ...COMMAND_TREE]
  if (words[0] === COMPLETION_REQUEST) {
    const { completeWords } = await import('./parsing/completion.ts')
    await completeWords(options.io, tree, words.slice(1))
    return 0
  }
  const path = resolvePath(tree, words)
  try {
    return await runLine(words, options, { tree, path })
  } catch (error) {
    return await fail(error, options.io, path)
  }
}

/** Runs the command line of this process, then ends the process. */
export async function runCliProcess(options: Omit<CliOptions, 'io'>): Promise<never> {
  return await runProcess(io => runCli(process.argv.slice(2), { ...options, io }))
}

/** The flag with which the script printed by `weir completion` calls the program. */
const COMPLETION_REQUEST = '--get-completions'

/**
 * The nodes that the words name, from the root down. Empty if the first command word is unknown.
 */
export function resolvePath(
  tree: readonly CommandNode[],
  words: readonly string[],
): readonly CommandNode[] {
  const path: CommandNode[] = []
  let level: readonly CommandNode[] | undefined = tree
  for (const word of words) {
    if (level === undefined || word === '--') break
    if (word.startsWith('-')) continue
    const found: CommandNode | undefined = level.find(node => nodeName(node) === word)
    if (found === undefined) continue
    path.push(found)
    level = found.children
  }
  return path
}

async function runLine(
  typed: readonly string[],
  { io, version }: CliOptions,
  { tree, path }: { tree: readonly CommandNode[]; path: readonly CommandNode[] },
): Promise<number> {
  const command = await path.at(-1)?.load?.()
  const words = command === undefined ? typed : meantOptions(typed, command)
  // Completion requests and importers of this package do not pay for loading yargs.
  const { parseWithYargs } = await import('./parsing/yargs-program.ts')
  const { columns } = io.stdout
  const line = await parseWithYargs(words, { tree, path, command, version, columns })
  if (line.kind === 'completion') {
    const { completionScript } = await import('./parsing/completion.ts')
    void io.stdout.write(completionScript(line.shell ?? io.env['SHELL'] ?? 'bash'))
    return 0
  }
  if (line.kind === 'text') {
    void io.stdout.write(line.text)
    return 0
  }
  if (command === undefined) return 0
  const running = command.run({ io }, line.args)
  const code = await (command.ownsSignals === true ? running : untilInterrupted(io, running))
  return code ?? 0
}

async function fail(error: unknown, io: CliIo, path: readonly CommandNode[]): Promise<number> {
  if (error instanceof InterruptedError) return 130
  const { sanitise } = await import('./output/table.ts')
  const report = (text: string): void => {
    // What others have named is quoted here, and what is unexpected has several lines.
    const lines = text.split('\n').map(sanitise).join('\n')
    void io.stderr.write(`${styled(io.stderr, 'red', 'weir:')} ${lines}\n`)
  }
  if (error instanceof UsageError) {
    report(`${error.message} (see '${['weir', ...path.map(nodeName), '--help'].join(' ')}')`)
    return 2
  }
  const { describeFailure } = await import('./describe-failure.ts')
  report(describeFailure(error))
  return 1
}
