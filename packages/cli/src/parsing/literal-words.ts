// Protects the words that yargs would misread. Left alone, yargs drops `-` and everything after `--`,
// takes a topic named `help` for a request for help and one named `true` for the value of the flag before
// it, and reads `-zgzip` as five flags.
import type { Command, CommandNode } from '../command.ts'

/** The prefix that makes a word ordinary to yargs. No argument of a process can contain it. */
const MARK = '\0'
const MISREAD = /^(-|help$|true$|false$)/

/** Returns the words for yargs. `unmarked` restores the values that yargs makes of them. */
export function markLiterals(
  words: readonly string[],
  path: readonly CommandNode[],
  command: Command,
): string[] {
  const usage = path.map(node => node.usage).join(' ')
  let room = usage.includes('..') ? Number.POSITIVE_INFINITY : usage.split(' ').length
  const positional = (word: string) => (room-- > 0 && MISREAD.test(word) ? MARK + word : word)
  const marked: string[] = []
  let isValue = false
  for (const [index, word] of words.entries()) {
    if (word === '--') {
      const rest = words.slice(index + 1)
      return [...marked, ...(rest.length <= room ? rest.map(positional) : [word, ...rest])]
    }
    if (isValue || word === '-' || !word.startsWith('-')) {
      marked.push(isValue ? word : positional(word))
      isValue = false
      continue
    }
    const option = readOption(word, command)
    marked.push(...option.words)
    isValue = option.needsValue
  }
  return marked
}

/** A short option with its value attached gets its long name: `-en5` becomes `-e --max=5`. */
function readOption(word: string, command: Command): { words: string[]; needsValue: boolean } {
  const options = Object.entries(command.options)
  for (let at = 1; at < word.length; at++) {
    const found = options.find(([, { alias }]) => alias === word[at])
    if (found === undefined) break
    const [name, { type, choices }] = found
    if (type === 'boolean') continue
    const rest = word.slice(at + 1)
    if (rest === '') return { words: [word], needsValue: true }
    // In `-K=` the equals sign is the value; in `-p=3` it cannot be.
    const value = type === 'number' || choices !== undefined ? rest.replace(/^=/, '') : rest
    const flags = at > 1 ? [word.slice(0, at)] : []
    return { words: [...flags, `--${name}=${value}`], needsValue: false }
  }
  const needsValue = options.some(([name, { type }]) => word === `--${name}` && type !== 'boolean')
  return { words: [word], needsValue }
}

export function unmarked(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(unmarked)
  return typeof value === 'string' ? value.replaceAll(MARK, '') : value
}
