// Who is connected, what each client writes and reads, and the errors that it got, with their meaning.

import type { Client, ClientsInUse, TopicUse } from '@weir/console-api/types'
import { useRef } from 'preact/hooks'
import { ago, count, plural, size } from './format.ts'
import { useLive } from './live.ts'
import { Link, path, useTyped } from './router.tsx'
import { Text } from './text.tsx'
import { Freshness, Silent, Time } from './ui.tsx'

const keyOf = ({ clientId, user, host }: Client) => `${clientId} ${user} ${host}`

/** Bytes a second by client and topic, from this answer and the one before. */
function useRates(
  answer: ClientsInUse | null,
): (client: Client, use: TopicUse) => [number, number] | null {
  const answers = useRef<readonly ClientsInUse[]>([])
  if (answer !== null && answers.current.at(-1) !== answer) {
    answers.current = [...answers.current, answer].slice(-2)
  }
  return (client, use) => {
    const [before, now] = answers.current
    const old = before?.clients.find(each => keyOf(each) === keyOf(client))
    const then = old?.topics.find(({ topic }) => topic === use.topic)
    if (before === undefined || now === undefined || then === undefined) return null
    const seconds = Math.max(1, (now.nowMs - before.nowMs) / 1_000)
    return [
      Math.max(0, use.receivedBytes - then.receivedBytes) / seconds,
      Math.max(0, use.sentBytes - then.sentBytes) / seconds,
    ]
  }
}

/** All clients, or those that use one topic: the answer to "may I delete it?". */
export function ClientList({
  topic,
  words = '',
}: {
  readonly topic?: string
  readonly words?: string
}) {
  const live = useLive<ClientsInUse>(
    topic === undefined ? 'clients' : `clients?topic=${encodeURIComponent(topic)}`,
  )
  const ratesOf = useRates(live.data)
  const clients = (live.data?.clients ?? []).filter(client =>
    keyOf(client).toLowerCase().includes(words.toLowerCase()),
  )
  return (
    <>
      <Freshness live={live} />
      <Silent nodes={live.data?.silent} />
      {live.data !== null && clients.length === 0 && (
        <p class="empty">
          {topic === undefined
            ? 'No client is connected.'
            : `No client that is connected now uses ${topic}.`}
        </p>
      )}
      {clients.length > 0 && (
        <table class="rows fold clients">
          <thead>
            <tr>
              <th>Client</th>
              <th>Where</th>
              <th>Writes</th>
              <th>Reads</th>
            </tr>
          </thead>
          <tbody>
            {clients.map(client => (
              <ClientRow
                key={keyOf(client)}
                client={client}
                topic={topic ?? null}
                ratesOf={ratesOf}
              />
            ))}
          </tbody>
        </table>
      )}
    </>
  )
}

function ClientRow(props: {
  readonly client: Client
  readonly topic: string | null
  readonly ratesOf: ReturnType<typeof useRates>
}) {
  const { client, topic, ratesOf } = props
  const { clientId, user, host, software, connections, sinceMs, errors } = client
  const topics = client.topics.filter(each => topic === null || each.topic === topic)
  const uses = (name: 'receivedBytes' | 'sentBytes', index: 0 | 1) =>
    topics
      .filter(use => use[name] > 0)
      .map(use => {
        const rate = ratesOf(client, use)?.[index] ?? null
        return (
          <div key={use.topic}>
            {topic === null && <Link to={path('topics', use.topic)}>{use.topic}</Link>}{' '}
            <span class="muted">{rate === null ? size(use[name]) : `${size(rate)}/s`}</span>
          </div>
        )
      })
  return (
    <tr>
      <td>
        <b>{clientId === '' ? <i class="none">without a name</i> : <Text>{clientId}</Text>}</b>{' '}
        <span class="muted">{software}</span>
        {errors.map(({ error, topic: about, message, count: times, lastMs }) => (
          <div key={`${error}${about}`} class="warn">
            ▲ {count(times)}× {about === null ? '' : `${about}: `}
            <Text>{message}</Text> <span class="muted">last {ago(lastMs)}</span>
          </div>
        ))}
      </td>
      <td>
        {host} <span class="muted">{user === 'ANONYMOUS' ? '' : `user ${user}`}</span>
        <div class="muted">
          {sinceMs === null ? (
            'not connected now'
          ) : (
            <>
              {plural(connections, 'connection')} since <Time ms={sinceMs} isShort />
            </>
          )}
        </div>
      </td>
      <td data-label="writes">{uses('receivedBytes', 0)}</td>
      <td data-label="reads">{uses('sentBytes', 1)}</td>
    </tr>
  )
}

export function Clients() {
  const typed = useTyped('q')
  const words = typed.text
  return (
    <main>
      <div class="bar">
        <h1>Clients</h1>
        <input
          type="search"
          aria-label="Client, user or address"
          placeholder="client, user or address"
          {...typed.input}
        />
      </div>
      <ClientList words={words} />
    </main>
  )
}
