// weir queues explain: the life of one record in share groups.
import { type Cluster, Fetcher } from '@weir/client'
import { KafkaError } from '@weir/protocol'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { CommandError, UsageError } from '../../errors.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { printJson } from '../../output/json.ts'
import { renderTable } from '../../output/table.ts'
import {
  type PartitionState,
  partitionsOfQueue,
  readQueue,
  shareGroupIds,
} from '../../queues/queue-state.ts'
import { formatDurationMs, formatTimestamp } from '../../values/duration.ts'

/** Numbers of Kafka's share state, and two of Weir's own. */
const STATES = ['waits', 'is held', 'accepted', 'on its way to the dead letters', 'given up']
const MORE_STATES = ['is being settled', 'rests before the next delivery']

const SETTLED = 'settled: the group is done with all before its start offset'

/** The text for each state. The states themselves are part of the JSON output, and must not change. */
const STATE_TEXTS = new Map([
  ['waits', 'available'],
  ['is held', 'acquired'],
  ['on its way to the dead letters', 'being written to the dead-letter topic'],
  ['given up', 'archived (it will not be delivered again)'],
  ['is being settled', 'being settled'],
  ['rests before the next delivery', 'in backoff before the next delivery'],
  ['waits for its first delivery', 'waiting for its first delivery'],
  [SETTLED, "settled (the offset is below the group's start offset)"],
])

export const explainQueueCommand = defineCommand({
  positionals: {
    topic: { type: 'string', demandOption: true, describe: 'A topic' },
    partition: { type: 'string', demandOption: true, describe: 'The partition number' },
    offset: { type: 'string', demandOption: true, describe: 'The offset of the record' },
  },
  options: {
    ...bootstrapOption,
    ...jsonOption,
    group: {
      alias: 'g',
      type: 'string',
      describe: 'Show only this share group',
      requiresArg: true,
    },
  },
  examples: [
    ['$0 queues explain payments 0 4711', 'show each delivery of the record and its outcome'],
  ],
  completePositional: ['topics', 'none'],
  async run({ io }, { topic, ...args }) {
    const partition = placeOf(args.partition, 'partition')
    const offset = placeOf(args.offset, 'offset')
    return await withCluster(io, args, async cluster => {
      const groups = await shareGroupIds(cluster, args.group === undefined ? [] : [args.group])
      const lives = await Promise.all(
        groups.map(group => lifeOf(cluster, group, { topic, partition, offset })),
      )
      const found = lives.flatMap(life => life ?? [])
      if (found.length === 0) {
        throw new CommandError(`no share group consumes partition ${partition} of topic '${topic}'`)
      }
      const hasHistory = found.some(life => life.events.length > 0)
      if (hasHistory && (await isGap(cluster, { topic, partition, offset }))) {
        void io.stderr.write(NO_RECORD)
      }
      if (args.json) printJson(io, found)
      else for (const life of found) void io.stdout.write(render(io.stdout, life))
      return 0
    })
  },
})

const READ_TIMEOUT_MS = 1_000
const NO_RECORD =
  'This offset has no record now. If it is a dropped duplicate, the events are those of its batch, and no consumer received it.\n'

/** False if the offset has a record, or if this user cannot find out. */
async function isGap(
  cluster: Cluster,
  place: { readonly topic: string; readonly partition: number; readonly offset: number },
): Promise<boolean> {
  const fetcher = new Fetcher(cluster, { onOutOfRange: 'earliest' })
  try {
    fetcher.assign([place])
    const [first] = await fetcher.poll(READ_TIMEOUT_MS)
    return (first?.offset ?? fetcher.positions()[0]?.offset ?? place.offset) > place.offset
  } catch (error) {
    if (error instanceof KafkaError) return false
    throw error
  } finally {
    fetcher.close()
  }
}

function placeOf(text: string, what: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text)
  throw new UsageError(`${what} '${text}' is not a number`)
}

interface Life {
  readonly group: string
  readonly state: string
  readonly deliveryCount: number
  readonly events: PartitionState['events']
}

async function lifeOf(
  cluster: Cluster,
  group: string,
  { topic, partition, offset }: { topic: string; partition: number; offset: number },
): Promise<Life | null> {
  const partitions = await partitionsOfQueue(cluster, group)
  const place = partitions.find(each => each.topic === topic && each.partition === partition)
  if (place === undefined) return null
  const [seen] = await readQueue(cluster, group, [place], { offset })
  if (seen === undefined) return null
  const { events, deliveryCount } = seen
  return { group, state: stateOf(seen, offset), deliveryCount, events }
}

function stateOf({ state, startOffset, endOffset }: PartitionState, offset: number): string {
  if (offset >= endOffset) return 'does not exist yet'
  if (offset < startOffset) return SETTLED
  if (state < 0) return 'waits for its first delivery'
  return [...STATES, ...MORE_STATES][state] ?? `state ${state}`
}

type Event = Life['events'][number] & { readonly pauseMs: number | null }

function render(output: Parameters<typeof renderTable>[0], life: Life): string {
  const count = life.deliveryCount
  const deliveries = count === 0 ? '' : `, ${count} deliver${count === 1 ? 'y' : 'ies'}`
  const head = `${life.group}: ${STATE_TEXTS.get(life.state) ?? life.state}${deliveries}\n`
  if (life.events.length === 0) return head
  const events = life.events.map((event, index): Event => {
    const before = life.events[index - 1]
    return { ...event, pauseMs: before === undefined ? null : event.timeMs - before.timeMs }
  })
  const columns = [
    { title: 'TIME', cell: (row: Event) => formatTimestamp(row.timeMs) },
    { title: 'EVENT', cell: (row: Event) => row.kind },
    { title: 'DELIVERY', cell: (row: Event) => row.deliveryCount || null, align: 'right' as const },
    {
      title: 'ELAPSED',
      cell: (row: Event) => (row.pauseMs === null ? null : formatDurationMs(row.pauseMs)),
      align: 'right' as const,
    },
    { title: 'MEMBER', cell: (row: Event) => row.memberId },
  ]
  return head + renderTable(output, columns, events)
}
