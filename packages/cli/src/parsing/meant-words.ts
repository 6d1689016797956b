// Words that people know from other programs, as this one has them.
import type { Command } from '../command.ts'

/** Kafka's scripts name the brokers so. */
const BOOTSTRAP = /^--bootstrap-servers?(?==|$)/

/** Names that Kafka's scripts and other brokers have for our options. */
const ELSEWHERE: Readonly<Record<string, string>> = {
  'replication-factor': 'replicas',
  'max-messages': 'max',
  port: 'listen',
  data: 'data-dir',
}

/** `weir help topics` is `weir topics --help`. */
export function withoutHelpCommand(words: readonly string[]): readonly string[] {
  return words[0] === 'help' ? [...words.slice(1), '--help'] : words
}

/**
 * An option that the command has by another name or in the other number is meant: --partition for
 * --partitions. So is its only positional: `topics create --topic orders`.
 */
export function meantOptions(words: readonly string[], command: Command): readonly string[] {
  const known = new Set(Object.keys(command.options))
  const positionals = Object.keys(command.positionals)
  const end = words.indexOf('--')
  return words.flatMap((word, index) => {
    if (!word.startsWith('--') || (end >= 0 && index >= end)) return word
    const [name = '', ...value] = word.slice(2).split('=')
    if (known.has(name)) return word
    if (known.has('bootstrap') && BOOTSTRAP.test(word))
      return word.replace(BOOTSTRAP, '--bootstrap')
    const names = [`${name}s`, name.replace(/s$/, ''), ELSEWHERE[name] ?? '']
    const other = names.find(each => known.has(each))
    if (other !== undefined) return [`--${other}`, ...value].join('=')
    const isPositional = positionals.length === 1 && [name, ...names].includes(positionals[0] ?? '')
    if (!isPositional) return word
    return value.length === 0 ? [] : value.join('=')
  })
}
