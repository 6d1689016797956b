// What kafka-share-groups and kafka-streams-groups have in common: options that need others, and the list of
// groups with their states.

import { listGroups } from '@weir/client'
import { type ParsedOptions, usageError } from '../parsing/option-parser.ts'
import { left, type ToolContext } from '../tool.ts'

const MIN_COLUMN = 15

/** Options that only make sense with one of the others. */
export type DependentOptions = readonly (readonly [string, readonly string[]])[]

export function checkDependencies(options: ParsedOptions, dependent: DependentOptions): void {
  const unavailable = dependent.flatMap(([name, others]) =>
    options.has(name) && !others.some(other => options.has(other)) ? [name] : [],
  )
  if (unavailable.length === 0) return
  const names = unavailable.join(', ')
  throw usageError(`Option(s) [${names}] are unavailable given other options on the command line`)
}

/** `views` are what --describe can show, by name. */
export function checkDescribe(options: ParsedOptions, views: readonly string[]): void {
  if (views.filter(name => options.has(name)).length > 1) {
    const names = views.map(name => `[${name}]`).join(', ')
    throw usageError(`Option [describe] takes at most one of these options: ${names}`)
  }
  if (options.value('state') !== undefined) {
    throw usageError('Option [describe] does not take a value for [state]')
  }
}

/** --list, with --state also the states, or only groups in some of them. */
export async function printGroups(
  context: ToolContext,
  type: 'share' | 'streams',
  knownStates: readonly string[],
): Promise<number> {
  const { options, cluster } = context
  const states = knownWords(options.value('state'), 'state', knownStates)
  const groups = (await listGroups(cluster, { types: [type] })).filter(
    group => states.length === 0 || states.includes(group.state),
  )
  if (!options.has('state')) {
    context.print(groups.map(group => `${group.groupId}\n`).join(''))
    return 0
  }
  const width = Math.max(MIN_COLUMN, ...groups.map(group => group.groupId.length))
  const lines = [['GROUP', 'STATE'], ...groups.map(group => [group.groupId, group.state])]
  context.print(lines.map(([name = '', state]) => `${left(name, width)} ${state}\n`).join(''))
  return 0
}

/** The words of a list, as `known` spells them. Without a list: none. */
export function knownWords(
  input: string | undefined,
  what: 'state' | 'types',
  known: readonly string[],
): string[] {
  if (input === undefined || input === '') return []
  return input.split(',').map(each => {
    const word = known.find(name => name.toLowerCase() === each.trim().toLowerCase())
    if (word !== undefined) return word
    const plural = what === 'state' ? 'states' : what
    throw usageError(`Invalid ${what} list '${input}'. Valid ${plural} are: ${known.join(', ')}`)
  })
}
