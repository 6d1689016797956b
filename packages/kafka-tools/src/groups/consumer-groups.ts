// kafka-consumer-groups
import { comparePartitions, deleteGroup, type ListedGroup, type TopicPartition } from '@weir/client'
import { KafkaError } from '@weir/protocol'
import { javaException } from '../java-errors.ts'
import { refuseTogether, requireOptions, usageError } from '../parsing/option-parser.ts'
import { type KafkaTool, left, type ToolContext } from '../tool.ts'
import { describeGroups } from './consumer-groups-describe.ts'
import { resetOffsets } from './consumer-groups-reset.ts'
import { knownWords } from './group-arguments.ts'
import { chosenGroups, listConsumerGroups, splitTopic } from './group-names.ts'
import { removeOffsets } from './group-offsets-removal.ts'
import { groupOptions, RELATIVE_RESETS } from './group-options.ts'

const ACTIONS = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets', 'validate-regex']
const MIN_COLUMN = 15
/** The number of blanks after each name, as in the Java tool. */
const LIST_GAP = 10

export const consumerGroupsTool: KafkaTool = {
  description:
    'This tool helps to list, describe, delete and manage the offsets of consumer groups.',
  options: groupOptions({
    ...RELATIVE_RESETS,
    'all-groups': { value: 'none', doc: 'All groups (describe, delete, reset-offsets).' },
    'all-topics': { value: 'none', doc: 'All topics of the group (reset-offsets).' },
    group: { value: 'required', repeats: true, doc: 'The group.' },
    list: { value: 'none', doc: 'List groups.' },
    topic: {
      value: 'required',
      repeats: true,
      doc: 'The topic, or topic:1,2 for some partitions.',
    },
    type: { value: 'optional', doc: 'With --list: show the type, or only groups of these types.' },
    'validate-regex': { value: 'required', doc: 'Check an RE2 expression.' },
  }),
  hasTimeout: true,
  async run(context) {
    const { options } = context
    const actions = ACTIONS.filter(name => options.has(name))
    const [action] = actions
    if (action === undefined || actions.length > 1) {
      throw usageError(
        'Command must include exactly one action: --list, --describe, --delete, --reset-offsets, --delete-offsets, --validate-regex.',
      )
    }
    if (action === 'validate-regex') return await validateRegex(context)
    requireOptions(options, 'bootstrap-server')
    checkArguments(context, action)
    switch (action) {
      case 'list':
        return await list(context)
      case 'describe':
        return await describeGroups(context)
      case 'delete':
        return await remove(context)
      case 'reset-offsets':
        return await resetOffsets(context)
      default:
        return await removeTopics(context)
    }
  },
  fail(context, error) {
    const isUnknownTopic =
      error instanceof KafkaError && error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION'
    // The Java tool detects this case itself and prints it without the exception's class.
    const text = isUnknownTopic
      ? 'This server does not host this topic-partition.'
      : javaException(error)
    context.print(`\nError: Executing consumer group command failed due to ${text}\n`)
    context.printError(`java.util.concurrent.ExecutionException: ${text}\n`)
    return 0
  },
}

async function validateRegex(context: ToolContext): Promise<number> {
  const text = context.options.value('validate-regex') ?? ''
  const { RE2JS, RE2JSSyntaxException } = await import('re2js')
  let verdict = 'valid'
  try {
    RE2JS.compile(text)
  } catch (error) {
    if (!(error instanceof RE2JSSyntaxException)) throw error
    verdict = `invalid: ${error.getDescription()}`
  }
  context.print(`The regular expression \`${text}\` is ${verdict}.\n`)
  return 0
}

function checkArguments(context: ToolContext, action: string): void {
  const { options } = context
  const hasGroups = options.has('group') || options.has('all-groups')
  if (action === 'describe') {
    if (!hasGroups) {
      throw usageError('Option [describe] takes one of these options: [all-groups], [group]')
    }
    const views = ['members', 'offsets', 'state'].filter(name => options.has(name))
    if (views.length > 1) {
      throw usageError(
        'Option [describe] takes at most one of these options: [members], [offsets], [state]',
      )
    }
    if (options.value('state') !== undefined) {
      throw usageError('Option [describe] does not take a value for [state]')
    }
  }
  if (action === 'delete') {
    if (!hasGroups) {
      throw usageError('Option [delete] takes one of these options: [all-groups], [group]')
    }
    if (options.has('topic')) {
      throw usageError(
        'The consumer does not support topic-specific offset deletion from a consumer group.',
      )
    }
  }
  if (action === 'delete-offsets') requireOptions(options, 'group', 'topic')
  if (action === 'reset-offsets') {
    refuseTogether(options, 'dry-run', ['execute'])
    if (!options.has('dry-run') && !options.has('execute')) {
      context.printError(
        'WARN: No action will be performed as the --execute option is missing. In version 5.0, this command will require either --dry-run or --execute to be specified. You should add the --dry-run option explicitly if you are scripting this command and want to keep the current default behavior without prompting.\n',
      )
    }
    if (!hasGroups) {
      throw usageError('Option [reset-offsets] takes one of these options: [all-groups], [group]')
    }
  }
}

async function list(context: ToolContext): Promise<number> {
  const { options } = context
  const states = knownWords(options.value('state'), 'state', STATES)
  const types = knownWords(options.value('type'), 'types', TYPES)
  const groups = (await listConsumerGroups(context)).filter(
    group =>
      (states.length === 0 || states.includes(group.state)) &&
      (types.length === 0 || types.includes(titleCase(group.type))),
  )
  const columns = [
    ...(options.has('type')
      ? [{ title: 'TYPE', of: (group: ListedGroup) => titleCase(group.type) }]
      : []),
    ...(options.has('state') ? [{ title: 'STATE', of: (group: ListedGroup) => group.state }] : []),
  ]
  if (columns.length === 0) {
    context.print(groups.map(group => `${group.groupId}\n`).join(''))
    return 0
  }
  const width = LIST_GAP + Math.max(MIN_COLUMN, ...groups.map(group => group.groupId.length))
  const line = (name: string, cells: readonly string[]): string =>
    `${left(name, width)} ${cells.map(cell => left(cell, 20)).join(' ')}\n`
  context.print(
    line(
      'GROUP',
      columns.map(column => column.title),
    ),
  )
  for (const group of groups)
    context.print(
      line(
        group.groupId,
        columns.map(column => column.of(group)),
      ),
    )
  return 0
}

const STATES = [
  'PreparingRebalance',
  'CompletingRebalance',
  'Stable',
  'Dead',
  'Empty',
  'Assigning',
  'Reconciling',
]
const TYPES = ['Classic', 'Consumer']

function titleCase(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1)
}

async function remove(context: ToolContext): Promise<number> {
  const groups = await chosenGroups(context)
  const failed: string[] = []
  const deleted: string[] = []
  for (const group of groups) {
    try {
      await deleteGroup(context.cluster, group)
      deleted.push(`'${group}'`)
    } catch (error) {
      failed.push(`* Group '${group}' could not be deleted due to: ${javaException(error)}\n`)
    }
  }
  if (failed.length === 0) {
    context.print(`Deletion of requested consumer groups (${deleted.join(', ')}) was successful.\n`)
    return 0
  }
  context.print(`\nError: Deletion of some consumer groups failed:\n${failed.join('')}`)
  if (deleted.length > 0) {
    context.print(`\nThese consumer groups were deleted successfully: ${deleted.join(', ')}\n`)
  }
  return 0
}

async function removeTopics(context: ToolContext): Promise<number> {
  const { options, cluster } = context
  const groupId = options.value('group') ?? ''
  const partitions: TopicPartition[] = []
  for (const text of options.values('topic')) {
    const [topic = '', numbers] = splitTopic(text)
    const all = (await cluster.topic(topic)).partitions.map(partition => partition.partitionIndex)
    for (const partition of numbers ?? all) partitions.push({ topic, partition })
  }
  return await removeOffsets(context, groupId, partitions.sort(comparePartitions))
}
