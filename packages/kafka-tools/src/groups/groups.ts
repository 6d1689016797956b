// kafka-groups: groups of all kinds.
import { type ListedGroup, listGroups } from '@weir/client'
import { javaMessage } from '../java-errors.ts'
import {
  type ParsedOptions,
  refuseTogether,
  requireOptions,
  ToolError,
  usageError,
} from '../parsing/option-parser.ts'
import { type KafkaTool, left } from '../tool.ts'

const MIN_COLUMN = 20
const TYPES = ['Classic', 'Consumer', 'Share', 'Streams']

export const groupsTool: KafkaTool = {
  description: 'This tool helps to list groups of all types.',
  options: {
    'bootstrap-server': { value: 'required', doc: 'REQUIRED: the addresses to connect to.' },
    'command-config': { value: 'required', doc: 'A file of client settings.' },
    consumer: { value: 'none', doc: 'Only groups of consumers, of both protocols.' },
    'group-type': { value: 'required', doc: 'Only groups of this type: classic, consumer ...' },
    list: { value: 'none', doc: 'List the groups.' },
    protocol: { value: 'required', doc: 'Only groups of this protocol type.' },
    share: { value: 'none', doc: 'Only share groups.' },
    streams: { value: 'none', doc: 'Only streams groups.' },
  },
  async run(context) {
    const { options, cluster } = context
    requireOptions(options, 'bootstrap-server')
    if (!options.has('list')) {
      throw usageError('Command must include exactly one action: --list.')
    }
    const isWanted = filterOf(options)
    const rows = (await listGroups(cluster))
      .filter(isWanted)
      .map(group => [group.groupId, typeOf(group), group.protocolType])
    const width = Math.max(MIN_COLUMN, ...rows.flat().map(cell => cell.length))
    const lines = [
      ['GROUP', 'TYPE', 'PROTOCOL'].map(title => left(title, width)).join(' '),
      ...rows.map(row => row.map(cell => `${left(cell, width)} `).join('')),
    ]
    context.print(lines.map(line => `${line}\n`).join(''))
    return 0
  },
  fail(context, error) {
    context.print(`Error while executing groups command : ${javaMessage(error)}\n`)
    return 1
  },
}

function typeOf({ type }: ListedGroup): string {
  return TYPES.find(name => name.toLowerCase() === type.toLowerCase()) ?? type
}

function filterOf(options: ParsedOptions): (group: ListedGroup) => boolean {
  for (const kind of ['consumer', 'share', 'streams']) {
    const others = ['consumer', 'share', 'streams', 'group-type', 'protocol']
    refuseTogether(
      options,
      kind,
      others.filter(other => other !== kind),
    )
  }
  const type = options.value('group-type')?.toLowerCase()
  if (type !== undefined && !TYPES.some(name => name.toLowerCase() === type)) {
    throw new ToolError('--group-type must be a valid group type.')
  }
  const protocol = options.value('protocol')
  return group => {
    if (options.has('consumer')) {
      return ['consumer', ''].includes(group.protocolType) || group.type === 'consumer'
    }
    if (options.has('share')) return group.type === 'share'
    if (options.has('streams')) return group.type === 'streams'
    return (
      (type === undefined || group.type === type) &&
      (protocol === undefined || group.protocolType === protocol)
    )
  }
}
