// The definition of a command. Every call loads the tree of names and descriptions
// (`command-tree.ts`); a command's options and code are loaded only when it is called.
import type { InferredOptionTypes, Options, PositionalOptions } from 'yargs'
import type { CliIo } from './io/io.ts'

export interface CommandContext {
  readonly io: CliIo
}

type OptionTable = Readonly<Record<string, Options>>
type PositionalTable = Readonly<Record<string, PositionalOptions>>

export type Arguments<P extends PositionalTable, O extends OptionTable> = InferredOptionTypes<P> &
  InferredOptionTypes<O>

export interface CommandDefinition<P extends PositionalTable, O extends OptionTable> {
  readonly positionals: P
  readonly options: O
  /** Pairs of a command line and its description. */
  readonly examples: readonly (readonly [string, string])[]
  /** The advice for a command line with more words than the command takes. */
  readonly strayWords?: string
  /** Text for the end of the help page. */
  readonly epilogue?: string
  /**
   * Runs the command. Resolves to an exit code; undefined means 0. Throws UsageError, CommandError
   * and client errors.
   */
  run(context: CommandContext, args: Arguments<P, O>): Promise<number | undefined>
  /**
   * Whether the command handles SIGINT and SIGTERM itself, so that it is not ended from outside.
   */
  readonly ownsSignals?: boolean
  /** The completion source of each positional. The last one applies to all further positionals. */
  readonly completePositional?: readonly CompletionSource[]
}

/**
 * What a word is completed with: names from the cluster, names of settings, or nothing ('none': the
 * shell's file names).
 */
export type CompletionSource = 'topics' | 'groups' | 'resources' | 'settings' | 'none'

/** A command whose argument types do not matter to the caller. */
export type Command = CommandDefinition<PositionalTable, OptionTable>

/** Checks the types of a definition's `run` against its option tables. */
export function defineCommand<const P extends PositionalTable, const O extends OptionTable>(
  definition: CommandDefinition<P, O>,
): Command {
  return definition as unknown as Command
}

/** A command or a group of commands in the tree. */
export interface CommandNode {
  /**
   * The usage with positionals in yargs' notation: `create <topic>`, `list`, `delete <topics..>`.
   */
  readonly usage: string
  readonly describe: string
  readonly load?: () => Promise<Command>
  readonly children?: readonly CommandNode[]
  /** Examples for the help page of a group. */
  readonly examples?: readonly (readonly [string, string])[]
}

export function nodeName(node: CommandNode): string {
  return node.usage.split(' ', 1)[0] ?? node.usage
}
