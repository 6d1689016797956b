// kafka-share-groups
import { deleteGroup, type ListedGroup, listGroups } from '@weir/client'
import { javaException, javaMessage } from '../java-errors.ts'
import {
  type ParsedOptions,
  refuseTogether,
  requireOptions,
  usageError,
} from '../parsing/option-parser.ts'
import type { KafkaTool, ToolContext } from '../tool.ts'
import {
  checkDependencies,
  checkDescribe,
  type DependentOptions,
  printGroups,
} from './group-arguments.ts'
import { groupOptions } from './group-options.ts'
import { describeShareGroups } from './share-groups-describe.ts'
import { deleteShareOffsets, resetShareOffsets } from './share-groups-offsets.ts'

const ACTIONS = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets']
const DEPENDENT: DependentOptions = [
  ['members', ['describe']],
  ['offsets', ['describe']],
  ['state', ['describe', 'list']],
  ['verbose', ['describe']],
]
const STATES = ['Dead', 'Stable', 'Empty']

export const shareGroupsTool: KafkaTool = {
  description: 'This tool helps to list, describe, delete and manage the offsets of share groups.',
  options: groupOptions({
    'all-groups': { value: 'none', doc: 'All share groups (describe, delete).' },
    'all-topics': { value: 'none', doc: 'All topics of the group (reset-offsets).' },
    describe: { value: 'none', doc: 'Describe groups and their offsets.' },
    group: { value: 'required', repeats: true, doc: 'The share group.' },
    list: { value: 'none', doc: 'List share groups.' },
    topic: {
      value: 'required',
      repeats: true,
      doc: 'The topic; for reset-offsets also topic:1,2 for some partitions.',
    },
  }),
  hasTimeout: true,
  async run(context) {
    const { options } = context
    checkDependencies(options, DEPENDENT)
    requireOptions(options, 'bootstrap-server')
    checkArguments(options)
    const actions = ACTIONS.filter(name => options.has(name))
    const [action] = actions
    if (action === undefined || actions.length > 1) {
      throw usageError(
        'Command must include exactly one action: --list, --describe, --delete, --reset-offsets, --delete-offsets.',
      )
    }
    switch (action) {
      case 'list':
        return await printGroups(context, 'share', STATES)
      case 'describe':
        return await describeShareGroups(context)
      case 'delete':
        return await remove(context)
      case 'reset-offsets':
        return await resetShareOffsets(context)
      default:
        return await deleteShareOffsets(context)
    }
  },
  fail(context, error) {
    // For this action the Java tool leaves out the exception's class.
    const text = context.options.has('reset-offsets') ? javaMessage(error) : javaException(error)
    context.print(`\nError: Executing share group command failed due to ${text}\n`)
    context.printError(`java.util.concurrent.ExecutionException: ${text}\n`)
    return 0
  },
}

async function remove(context: ToolContext): Promise<number> {
  const { options, cluster } = context
  const known = await listGroups(cluster, { types: ['share'] })
  const names = options.has('all-groups')
    ? known.map(({ groupId }) => groupId)
    : new Set(options.values('group'))
  const failed: string[] = []
  const deleted: string[] = []
  for (const name of names) {
    const group = known.find(({ groupId }) => groupId === name)
    const problem = obstacle(name, group) ?? (await deleteOrExplain(context, name))
    if (problem === null) deleted.push(`'${name}'`)
    else failed.push(`* Group '${name}' could not be deleted due to: ${problem}\n`)
  }
  if (failed.length === 0) {
    context.print(`Deletion of requested share groups (${deleted.join(', ')}) was successful.\n`)
    return 0
  }
  context.print(`\nError: Deletion of some share groups failed:\n${failed.join('')}`)
  if (deleted.length > 0) {
    context.print(`\nThese share groups were deleted successfully: ${deleted.join(', ')}\n`)
  }
  return 0
}

/** Why a group cannot be deleted, as the Java tool finds out before it asks. */
function obstacle(name: string, group: ListedGroup | undefined): string | null {
  if (group === undefined) {
    return `org.apache.kafka.common.errors.GroupIdNotFoundException: Group '${name}' is not a share group.`
  }
  if (group.state === 'Empty') return null
  return `org.apache.kafka.common.errors.GroupNotEmptyException: Share group '${name}' is not EMPTY.`
}

/** The error as Java prints it, or null if the group is deleted. */
async function deleteOrExplain({ cluster }: ToolContext, name: string): Promise<string | null> {
  try {
    await deleteGroup(cluster, name)
    return null
  } catch (error) {
    return javaException(error)
  }
}

function checkArguments(options: ParsedOptions): void {
  const hasGroups = options.has('group') || options.has('all-groups')
  if (options.has('describe')) {
    if (!hasGroups) {
      throw usageError('Option [describe] takes one of these options: [all-groups], [group]')
    }
    checkDescribe(options, ['members', 'offsets', 'state'])
  }
  if (options.has('delete')) {
    if (!hasGroups) throw usageError('Option [delete] takes the options [group] or [all-groups].')
    if (options.has('topic') || options.has('all-topics')) {
      throw usageError('Option [delete] does not take the options [topic] or [all-topics].')
    }
  }
  if (options.has('delete-offsets') && !(options.has('group') && options.has('topic'))) {
    throw usageError('Option [delete-offsets] takes the following options: [group], [topic]')
  }
  if (options.has('reset-offsets')) checkReset(options)
  refuseTogether(options, 'group', ['all-groups', 'list'])
  refuseTogether(options, 'topic', ['list', 'describe', 'delete'])
}

function checkReset(options: ParsedOptions): void {
  if (options.has('dry-run') && options.has('execute')) {
    throw usageError('Option [reset-offsets] only accepts one of [execute] and [dry-run]')
  }
  if (!options.has('dry-run') && !options.has('execute')) {
    throw usageError('Option [reset-offsets] takes the option: [execute] or [dry-run]')
  }
  if (!options.has('group')) {
    throw usageError('Option [reset-offsets] takes the option: [group]')
  }
  const hasScope = ['topic', 'all-topics', 'from-file'].some(name => options.has(name))
  if (!hasScope) {
    throw usageError('Option [reset-offsets] takes one of these options: [all-topics], [topic]')
  }
  refuseTogether(options, 'topic', ['all-topics'])
  const scenarios = [
    'from-file',
    'to-current',
    'to-datetime',
    'to-earliest',
    'to-latest',
    'to-offset',
  ]
  if (!scenarios.some(name => options.has(name))) {
    const names = scenarios.map(name => `[${name}]`).join(', ')
    throw usageError(`Option [reset-offsets] takes one of these options: ${names}`)
  }
  for (const name of scenarios) {
    refuseTogether(
      options,
      name,
      scenarios.filter(other => other !== name),
    )
  }
}
