// One queue: its numbers, who fills it, the records that come next, and pause and resume.

import type { Queue } from '@weir/console-api/types'
import { useState } from 'preact/hooks'
import { call } from './api.ts'
import { count } from './format.ts'
import { useLive } from './live.ts'
import { CountHeads, Counts, QueueState } from './queues.tsx'
import { RecordList } from './records.tsx'
import { Link, path } from './router.tsx'
import { tell } from './store.ts'
import { Text } from './text.tsx'
import { Button, Failure, Freshness } from './ui.tsx'

const ALL = '*'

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
      tell(`${tenant === ALL ? name : tenant} ${isOn ? 'is paused' : 'goes on'}`)
      setError(null)
      live.reload()
    } catch (failure) {
      setError(failure as Error)
    }
  }
  return (
    <main>
      <div class="bar">
        <h1>
          <Link to="/queues" class="muted">
            Queues
          </Link>
          <span class="muted"> › </span>
          <Text>{name}</Text>
        </h1>
        <span class="right bar">
          {queue !== null && queue.deadLetterTopic !== null && (
            <Link class="button" to={path('dead-letters', queue.deadLetterTopic)}>
              Dead letters
            </Link>
          )}
          <Button lack={queue?.lacks.pause} onClick={() => void pause(ALL, !isPaused)}>
            {isPaused ? 'Resume' : 'Pause'}
          </Button>
        </span>
      </div>
      <Freshness live={live} />
      <Failure error={error} />
      {isPaused && (
        <p class="note warn">Paused: members get no records, and what they hold they may finish.</p>
      )}
      {queue !== null && (
        <>
          <div class="scroll">
            <table class="rows fold">
              <thead>
                <tr>
                  <th>Topic</th>
                  <CountHeads />
                  <th>State</th>
                </tr>
              </thead>
              <tbody>
                {queue.topics.map(topic => (
                  <tr key={topic.topic}>
                    <td>
                      <Link isRow to={path('topics', topic.topic)}>
                        {topic.topic}
                      </Link>
                    </td>
                    <Counts queue={topic} deadLetterTopic={queue.deadLetterTopic} />
                    <td>
                      <QueueState queue={topic} paused={paused} />
                    </td>
                  </tr>
                ))}
              </tbody>
            </table>
          </div>
          <Tenants queue={queue} onPause={pause} />
          {queue.topics.map(({ topic, next, lack }) => (
            <section key={topic}>
              <h2>Next {queue.topics.length > 1 ? `of ${topic}` : 'records'}</h2>
              {next.length === 0 ? (
                <p class="muted">None that a member could get now.</p>
              ) : (
                <RecordList topic={topic} records={next} lack={lack} />
              )}
            </section>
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
  const number = (value: number | null) => (value === null ? '–' : count(value))
  return (
    <>
      <h2>Deepest tenants, by {fairBy.replace(/^header:/, 'header ')}</h2>
      <table class="rows fold">
        <thead>
          <tr>
            <th>Tenant</th>
            <th class="number">Waiting</th>
            <th class="number">Held</th>
            <th class="number">In back-off</th>
            <th>Pause</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ tenant, waiting, held, retrying }) => {
            const isPaused = paused.includes(tenant)
            return (
              <tr key={tenant}>
                <td>{tenant === '' ? <i class="none">without one</i> : <Text>{tenant}</Text>}</td>
                <td class="number" data-label="waiting">
                  {number(waiting)}
                </td>
                <td class="number" data-label="held">
                  {number(held)}
                </td>
                <td class="number" data-label="in back-off">
                  {number(retrying)}
                </td>
                <td>
                  {/^[^,*\s][^,]*$/.test(tenant) && (
                    <Button
                      class="quiet"
                      lack={lacks.pause}
                      aria-label={`${isPaused ? 'Resume' : 'Pause'} ${tenant}`}
                      onClick={() => void onPause(tenant, !isPaused)}
                    >
                      {isPaused ? '▲ Resume' : 'Pause'}
                    </Button>
                  )}
                </td>
              </tr>
            )
          })}
        </tbody>
      </table>
    </>
  )
}
