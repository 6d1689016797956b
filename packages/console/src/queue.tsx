// One queue: its numbers, who fills it, the records that come next, and pause and resume.

import type { Queue } from '@weir/console-api/types'
import { useState } from 'preact/hooks'
import { call } from './api.ts'
import { count } from './format.ts'
import { Badge, Card, Missing, PageHead, Table, text } from './layout.tsx'
import { useLive } from './live.ts'
import { COUNT_COLUMNS, QUEUE_COLUMNS, queueCells } from './queues.tsx'
import { RecordList } from './record-list.tsx'
import { Link, path } from './router.tsx'
import { tell } from './store.ts'
import { Text } from './text.tsx'
import { Button, Failure, Freshness } from './ui.tsx'

const ALL = '*'
const QUEUES = ['Queues', '/queues'] as const

export function QueuePage({ name }: { readonly name: string }) {
  const address = `queues/${encodeURIComponent(name)}`
  const live = useLive<Queue>(address)
  const [error, setError] = useState<Error | null>(null)
  const queue = live.data
  const paused = queue?.paused ?? []
  const isPaused = paused.includes(ALL)
  const pause = async (tenant: string, isOn: boolean) => {
    try {
      await call('PATCH', address, { [isOn ? 'pause' : 'resume']: tenant })
      tell(`${tenant === ALL ? name : tenant} ${isOn ? 'was paused' : 'was resumed'}.`)
      setError(null)
      live.reload()
    } catch (failure) {
      setError(failure as Error)
    }
  }
  if (live.error?.status === 404)
    return <Missing what="Queue" name={name} error={live.error} list={QUEUES} />
  return (
    <main>
      <PageHead title={name} crumbs={[QUEUES]}>
        {queue !== null && queue.deadLetterTopic !== null && (
          <Link class="button" to={path('dead-letters', queue.deadLetterTopic)}>
            Dead letters
          </Link>
        )}
        <Button
          lack={queue?.lacks.pause}
          disabled={queue === null}
          onClick={() => void pause(ALL, !isPaused)}
        >
          {isPaused ? 'Resume' : 'Pause'}
        </Button>
      </PageHead>
      <Freshness live={live} />
      <Failure error={error} />
      {isPaused && (
        <p class="note warn">
          The queue is paused. Consumers receive no new records, and can finish those that they have
          acquired.
        </p>
      )}
      {queue !== null && (
        <>
          <Table
            columns={[text('Topic'), ...QUEUE_COLUMNS]}
            rows={queue.topics}
            keyOf={({ topic }) => topic}
            cells={row => [
              <Link isRow to={path('topics', row.topic)}>
                {row.topic}
              </Link>,
              ...queueCells(row, queue),
            ]}
          />
          <Tenants queue={queue} onPause={pause} />
          {queue.topics.map(({ topic, next, lack }) => (
            <Card key={topic} title="Next records" hint={`of ${topic}`}>
              {next.length === 0 && <p>No record is available for delivery.</p>}
              <RecordList topic={topic} records={next} lack={lack} />
            </Card>
          ))}
        </>
      )}
    </main>
  )
}

/** Where tenants take turns, those with most records; and each one that is paused. */
function Tenants(props: {
  readonly queue: Queue
  readonly onPause: (tenant: string, isOn: boolean) => Promise<void>
}) {
  const { queue, onPause } = props
  const { tenants, paused, fairBy, lacks } = queue
  const others = paused.filter(
    each => each !== ALL && !tenants.some(({ tenant }) => tenant === each),
  )
  const rows = [
    ...tenants,
    ...others.map(tenant => ({ tenant, waiting: null, held: null, retrying: null })),
  ]
  if (rows.length === 0) return null
  return (
    <Card
      title="Tenants with the most records"
      hint={`by ${fairBy.replace(/^header:/, 'header ')}`}
    >
      <Table
        columns={[text('Tenant'), ...COUNT_COLUMNS, text('Action')]}
        rows={rows}
        keyOf={({ tenant }) => tenant}
        cells={({ tenant, waiting, held, retrying }) => {
          const isPaused = paused.includes(tenant)
          const action = isPaused ? 'Resume' : 'Pause'
          return [
            <>
              {tenant === '' ? <i class="none">no tenant</i> : <Text>{tenant}</Text>}{' '}
              {isPaused && <Badge tone="warn">Paused</Badge>}
            </>,
            ...[waiting, held, retrying].map(value => (value === null ? '–' : count(value))),
            /^[^,*\s][^,]*$/.test(tenant) && (
              <Button
                lack={lacks.pause}
                aria-label={`${action} ${tenant}`}
                onClick={() => void onPause(tenant, !isPaused)}
              >
                {action}
              </Button>
            ),
          ]
        }}
      />
    </Card>
  )
}
