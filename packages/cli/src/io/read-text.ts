// Reads the input files of commands.
import { OperatorError } from '@weir/core'
import { readTextFile } from '@weir/core/node'
import { CommandError } from '../errors.ts'

/** Reads a file, or standard input for `-`. Throws CommandError. */
export function readText(path: string): string {
  try {
    return readTextFile(path)
  } catch (error) {
    if (error instanceof OperatorError) throw new CommandError(error.message, error)
    throw error
  }
}
