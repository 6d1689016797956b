// kafka-streams-groups

import { javaException } from '../java-errors.ts'
import {
  type ParsedOptions,
  refuseTogether,
  requireOptions,
  usageError,
} from '../parsing/option-parser.ts'
import type { KafkaTool } from '../tool.ts'
import {
  checkDependencies,
  checkDescribe,
  type DependentOptions,
  printGroups,
} from './group-arguments.ts'
import { groupOptions, RELATIVE_RESETS } from './group-options.ts'
import { deleteStreamsGroups, deleteStreamsOffsets } from './streams-groups-delete.ts'
import { describeStreamsGroups } from './streams-groups-describe.ts'
import { resetStreamsOffsets } from './streams-groups-reset.ts'

const ACTIONS = ['list', 'describe', 'delete', 'reset-offsets', 'delete-offsets']
const DEPENDENT: DependentOptions = [
  ['state', ['list', 'describe']],
  ['members', ['describe']],
  ['offsets', ['describe']],
  ['topology', ['describe']],
  ['verbose', ['describe']],
]
const VIEWS = ['members', 'offsets', 'state', 'topology']
const STATES = ['Empty', 'NotReady', 'Stable', 'Assigning', 'Reconciling', 'Dead']

export const streamsGroupsTool: KafkaTool = {
  description:
    'This tool helps to list, describe, delete and manage the offsets of streams groups.',
  options: groupOptions({
    ...RELATIVE_RESETS,
    'all-groups': { value: 'none', doc: 'All streams groups.' },
    'all-input-topics': { value: 'none', doc: 'All topics that the application reads.' },
    'delete-all-internal-topics': {
      value: 'none',
      doc: 'With --delete or --reset-offsets --execute: delete the internal topics, too.',
    },
    'delete-internal-topic': {
      value: 'required',
      repeats: true,
      doc: 'With --reset-offsets --execute: delete this internal topic.',
    },
    group: { value: 'required', repeats: true, doc: 'The streams group.' },
    'input-topic': {
      value: 'required',
      repeats: true,
      doc: 'The input topic, or topic:1,2 for some partitions.',
    },
    list: { value: 'none', doc: 'List streams groups.' },
    topology: {
      value: 'none',
      doc: 'Describe the topology, which only brokers with a plugin for it store.',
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
        'Command must include exactly one action: --list, --describe, --delete, --reset-offsets, or --delete-offsets.',
      )
    }
    switch (action) {
      case 'list':
        return await printGroups(context, 'streams', STATES)
      case 'describe':
        return await describeStreamsGroups(context)
      case 'delete':
        return await deleteStreamsGroups(context)
      case 'reset-offsets':
        return await resetStreamsOffsets(context)
      default:
        return await deleteStreamsOffsets(context)
    }
  },
  fail(context, error) {
    const text = javaException(error)
    context.print(`\nError: Executing streams group command failed due to ${text}\n`)
    context.printError(`java.util.concurrent.ExecutionException: ${text}\n`)
    return 1
  },
}

function checkArguments(options: ParsedOptions): void {
  const hasGroups = options.has('group') || options.has('all-groups')
  for (const action of ['describe', 'delete', 'reset-offsets']) {
    if (action === 'reset-offsets' && options.has(action)) checkReset(options)
    if (!options.has(action) || hasGroups) continue
    throw usageError(`Option [${action}] takes one of these options: [all-groups], [group]`)
  }
  if (options.has('describe')) checkDescribe(options, VIEWS)
  const hasTopics = options.has('input-topic') || options.has('all-input-topics')
  if (options.has('delete') && hasTopics) {
    throw usageError(
      'Kafka Streams does not support topic-specific offset deletion from a streams group.',
    )
  }
  if (options.has('delete-offsets') && (!hasTopics || !options.has('group'))) {
    throw usageError(
      'Option [delete-offsets] takes the [group] and one of these options: [all-input-topics], [input-topic]',
    )
  }
  checkInternalTopics(options)
  if (!options.has('reset-offsets') && (options.has('dry-run') || options.has('execute'))) {
    throw usageError('Only Option [reset-offsets] accepts [execute] or [dry-run]')
  }
  refuseTogether(options, 'list', ['members', 'offsets', 'topology'])
  refuseTogether(options, 'group', ['all-groups', 'list'])
  refuseTogether(options, 'input-topic', ['list', 'describe', 'delete'])
}

function checkReset(options: ParsedOptions): void {
  if (options.has('dry-run') && options.has('execute')) {
    throw usageError('Option [reset-offsets] only accepts one of [execute] and [dry-run]')
  }
  if (!options.has('dry-run') && !options.has('execute')) {
    throw usageError('Option [reset-offsets] takes the option: [execute] or [dry-run]')
  }
}

function checkInternalTopics(options: ParsedOptions): void {
  const isReset = options.has('reset-offsets')
  if (options.has('delete-all-internal-topics')) {
    if (!isReset && !options.has('delete')) {
      throw usageError(
        'Option [delete-all-internal-topics] takes one of these options: [delete], [reset-offsets]',
      )
    }
    if (isReset && !options.has('execute')) {
      throw usageError(
        'Option [delete-all-internal-topics] takes [execute] when [reset-offsets] is used.',
      )
    }
  } else if (options.has('delete-internal-topic') && (!isReset || !options.has('execute'))) {
    throw usageError('Option [delete-internal-topic] takes [reset-offsets] when [execute] is used.')
  }
}
