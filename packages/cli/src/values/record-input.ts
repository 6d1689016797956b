// Parses lines of input to the parts of a record.
import { CommandError } from '../errors.ts'

export interface ParsedRecord {
  readonly key: Buffer | string | null
  readonly value: Buffer | string | null
  /** Of JSON: the parts that are texts there. Others are JSON themselves. */
  readonly texts?: ReadonlySet<'key' | 'value'>
  readonly headers: readonly { readonly key: string; readonly value: Buffer | string | null }[]
  readonly partition?: number
  readonly timestamp?: number
}

/**
 * Parses a line. `number` counts from 1 and is used in messages. Returns null for an empty line.
 * Throws CommandError.
 */
export type LineParser = (line: string | Buffer, number: number) => ParsedRecord | null

export interface LineOptions {
  readonly key: string | null
  readonly keySeparator: string | null
  readonly isEmptyNull: boolean
}

export function parseLineRecord({ key, keySeparator, isEmptyNull }: LineOptions): LineParser {
  return (line, number) => {
    let recordKey: string | null = key
    let value = line
    if (keySeparator !== null) {
      const text = line.toString()
      if (text.trim() === '') return null
      const at = text.indexOf(keySeparator)
      if (at < 0) {
        throw new CommandError(
          `line ${number} has no key: it does not contain the separator '${keySeparator}'`,
        )
      }
      recordKey = text.slice(0, at)
      value = text.slice(at + keySeparator.length)
    }
    return { key: recordKey, value: value.length === 0 && isEmptyNull ? null : value, headers: [] }
  }
}
