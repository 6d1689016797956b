// The list of queues, which are share groups with their topics, and the counts of their records.

import type { QueueList, QueueRow, QueueSettings } from '@weir/console-api/types'
import { ago, count, plural } from './format.ts'
import { Badge, Empty, number, PageHead, Table, text } from './layout.tsx'
import { useLive } from './live.ts'
import { Link, path, useTyped } from './router.tsx'
import { Text } from './text.tsx'
import { Filter, Freshness, Silent } from './ui.tsx'

const LONG_MS = 5 * 60_000

export function Queues() {
  const typed = useTyped('q')
  const live = useLive<QueueList>('queues')
  const words = typed.text
  const queues = live.data?.queues ?? []
  const ageOf = ({ oldestMs }: QueueRow & QueueSettings) =>
    oldestMs < 0 ? 0 : Date.now() - oldestMs
  const shown = queues
    .filter(({ group, topic }) => `${group} ${topic}`.toLowerCase().includes(words.toLowerCase()))
    .sort((a, b) => ageOf(b) - ageOf(a))
  return (
    <main>
      <PageHead
        title="Queues"
        about="Share groups hand out single records to their consumers, with retries and dead letters."
      />
      <div class="bar">
        <Filter label="Filter by group or topic" typed={typed} />
        <span class="muted" role="status">
          {live.data !== null && `${count(shown.length)} of ${plural(queues.length, 'queue')}`}
        </span>
      </div>
      <Freshness live={live} />
      <Silent nodes={live.data?.silent} />
      {live.data !== null && queues.length === 0 && (
        <Empty title="No queues yet">
          <p>
            A queue appears when the first consumer of a share group connects. This command creates
            a topic, its share group and a dead-letter topic:
          </p>
          <pre>weir queues create mails</pre>
        </Empty>
      )}
      {queues.length > 0 && shown.length === 0 && <Empty title={`No queue matches “${words}”`} />}
      {shown.length > 0 && (
        <Table
          columns={[text('Share group'), text('Topic'), ...QUEUE_COLUMNS]}
          rows={shown}
          keyOf={({ group, topic }) => `${group} ${topic}`}
          cells={queue => [
            <Link isRow to={path('queues', queue.group)}>
              <Text>{queue.group}</Text>
            </Link>,
            <Link to={path('topics', queue.topic)}>{queue.topic}</Link>,
            ...queueCells(queue, queue),
          ]}
        />
      )}
    </main>
  )
}

export const COUNT_COLUMNS = [
  number('Waiting', 'ready for delivery'),
  number('Acquired', 'held by a consumer'),
  number('In backoff', 'waiting for a retry'),
]
export const QUEUE_COLUMNS = [
  text('State'),
  ...COUNT_COLUMNS,
  number('Dead letters', 'given up'),
  number('Oldest record'),
]

export function queueCells(queue: QueueRow, { paused, deadLetterTopic }: QueueSettings) {
  const { waiting, held, retrying, dead, oldestMs } = queue
  return [
    <QueueState queue={queue} paused={paused} />,
    count(waiting),
    count(held),
    count(retrying),
    dead === null ? (
      <span class="muted" title={`This requires the READ permission on topic ${deadLetterTopic}.`}>
        hidden
      </span>
    ) : dead === 0 || deadLetterTopic === null ? (
      count(dead)
    ) : (
      <Link class="warn" to={path('dead-letters', deadLetterTopic)}>
        {count(dead)}
      </Link>
    ),
    oldestMs < 0 ? '–' : ago(oldestMs),
  ]
}

/** What keeps the records from being worked on, if anything does. */
function QueueState(props: { readonly queue: QueueRow; readonly paused: readonly string[] }) {
  const { queue, paused } = props
  const { hasMembers, waiting, held, oldestMs, silentPartitions } = queue
  const ageMs = oldestMs < 0 ? 0 : Date.now() - oldestMs
  if (silentPartitions > 0)
    return <Badge tone="bad">{plural(silentPartitions, 'partition')} unavailable</Badge>
  if (paused.includes('*')) return <Badge tone="warn">Paused</Badge>
  if (waiting > 0 && !hasMembers) return <Badge tone="warn">No members</Badge>
  if (waiting > 0 && held === 0 && ageMs > LONG_MS)
    return <Badge tone="warn">Nothing acquired</Badge>
  if (paused.length > 0) return <Badge tone="warn">{plural(paused.length, 'tenant')} paused</Badge>
  return <Badge tone="good">{waiting === 0 ? 'Empty' : 'Active'}</Badge>
}
