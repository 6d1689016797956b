// All queues (share groups with their topics): what waits, is held, rests and died, and for how long.

import type { QueueList, QueueRow, QueueSettings } from '@weir/console-api/types'
import { ago, count, duration, plural } from './format.ts'
import { useLive } from './live.ts'
import { Link, path, useTyped } from './router.tsx'
import { Text } from './text.tsx'
import { Freshness, Silent } from './ui.tsx'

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
      <div class="bar">
        <h1>Queues</h1>
        <input
          type="search"
          aria-label="Group or topic"
          placeholder="group or topic"
          {...typed.input}
        />
        <span class="muted" role="status">
          {live.data === null ? '' : `${count(shown.length)} of ${count(queues.length)}`}
        </span>
      </div>
      <Freshness live={live} />
      <Silent nodes={live.data?.silent} />
      {live.data !== null && queues.length === 0 && (
        <section class="empty">
          <p>
            No share group consumes a topic here yet: a queue appears with its first worker. This
            makes a topic, its group, and a topic for dead letters:
          </p>
          <pre>weir queues create mails</pre>
        </section>
      )}
      {shown.length > 0 && (
        <div class="scroll">
          <table class="rows fold">
            <thead>
              <tr>
                <th>Queue</th>
                <th>Topic</th>
                <CountHeads />
                <th>State</th>
              </tr>
            </thead>
            <tbody>
              {shown.map(queue => (
                <tr key={`${queue.group} ${queue.topic}`}>
                  <td>
                    <Link isRow to={path('queues', queue.group)}>
                      <Text>{queue.group}</Text>
                    </Link>
                  </td>
                  <td>
                    <Link to={path('topics', queue.topic)}>{queue.topic}</Link>
                  </td>
                  <Counts queue={queue} deadLetterTopic={queue.deadLetterTopic} />
                  <td>
                    <QueueState queue={queue} paused={queue.paused} />
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
    </main>
  )
}

export function CountHeads() {
  return (
    <>
      <th class="number">Waiting</th>
      <th class="number">Held</th>
      <th class="number" title="Failed, and not given out again before their pause is over">
        In back-off
      </th>
      <th class="number">Dead</th>
      <th class="number">Oldest</th>
    </>
  )
}

export function Counts(props: {
  readonly queue: QueueRow
  readonly deadLetterTopic: string | null
}) {
  const { queue, deadLetterTopic } = props
  const { waiting, held, retrying, dead, oldestMs } = queue
  return (
    <>
      <td class="number" data-label="waiting">
        {count(waiting)}
      </td>
      <td class="number" data-label="held">
        {count(held)}
      </td>
      <td class="number" data-label="in back-off">
        {count(retrying)}
      </td>
      <td class="number" data-label="dead">
        {dead === null ? (
          <span class="muted" title={`needs READ on topic ${deadLetterTopic}`}>
            hidden
          </span>
        ) : dead === 0 || deadLetterTopic === null ? (
          count(dead)
        ) : (
          <Link class="warn" to={path('dead-letters', deadLetterTopic)}>
            ▲ {count(dead)}
          </Link>
        )}
      </td>
      <td class="number" data-label="the oldest">
        {oldestMs < 0 ? <span class="muted">–</span> : ago(oldestMs)}
      </td>
    </>
  )
}

/** What keeps the records from being worked on, if anything does. */
export function QueueState(props: {
  readonly queue: QueueRow
  readonly paused: readonly string[]
}) {
  const { queue, paused } = props
  const { hasMembers, waiting, held, oldestMs, silentPartitions } = queue
  const ageMs = oldestMs < 0 ? 0 : Date.now() - oldestMs
  if (silentPartitions > 0) {
    const missing = plural(silentPartitions, 'partition')
    return <b class="warn">▲ without {missing}, whose node is silent</b>
  }
  if (paused.includes('*')) return <b class="warn">▲ paused</b>
  if (waiting > 0 && !hasMembers) return <b class="warn">▲ nobody reads</b>
  if (waiting > 0 && held === 0 && ageMs > LONG_MS) {
    return <b class="warn">▲ nobody takes any for {duration(ageMs)}</b>
  }
  if (paused.length > 0) return <span class="warn">{plural(paused.length, 'tenant')} paused</span>
  return <span class="good">{waiting === 0 ? 'empty' : 'working'}</span>
}
