// Who is connected, what each client writes and reads, and the errors that it got, with their meaning.

import type { Client, ClientsInUse, TopicUse } from '@weir/console-api/types'
import { useRef } from 'preact/hooks'
import { ago, plural, size } from './format.ts'
import { Empty, PageHead, Table, text } from './layout.tsx'
import { useLive } from './live.ts'
import { Link, path, useTyped } from './router.tsx'
import { Text } from './text.tsx'
import { Filter, Freshness, Silent, Time } from './ui.tsx'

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
        <Empty title={words === '' ? 'No connected clients' : `No client matches “${words}”`}>
          {words === '' && (
            <p>
              {topic === undefined
                ? 'Producers and consumers appear here while they are connected.'
                : `No connected client uses ${topic}.`}
            </p>
          )}
        </Empty>
      )}
      {clients.length > 0 && (
        <Table
          class="clients"
          columns={[
            text('Client ID'),
            text('Connection'),
            text('Produces to'),
            text('Consumes from'),
          ]}
          rows={clients}
          keyOf={keyOf}
          cells={client => cellsOf(client, topic ?? null, ratesOf)}
        />
      )}
    </>
  )
}

function cellsOf(client: Client, topic: string | null, ratesOf: ReturnType<typeof useRates>) {
  const { clientId, user, host, software, connections, sinceMs, errors } = client
  const topics = client.topics.filter(each => topic === null || each.topic === topic)
  const uses = (name: 'receivedBytes' | 'sentBytes', index: 0 | 1) =>
    topics
      .filter(use => use[name] > 0)
      .map(use => {
        const rate = ratesOf(client, use)?.[index] ?? null
        return (
          <div key={use.topic}>
            {topic === null && (
              <Link class="underlined" to={path('topics', use.topic)}>
                {use.topic}
              </Link>
            )}{' '}
            <span class="muted">
              {rate === null ? `${size(use[name])} in total` : `${size(rate)}/s`}
            </span>
          </div>
        )
      })
  return [
    <>
      <b>{clientId === '' ? <i class="none">no client ID</i> : <Text>{clientId}</Text>}</b>{' '}
      <span class="muted">{software}</span>
      {errors.map(({ error, topic: about, message, count: times, lastMs }) => (
        <div key={`${error}${about}`} class="warn">
          {plural(times, 'error')}
          {about === null ? '' : ` on ${about}`}, most recently {ago(lastMs)}:{' '}
          <Text>{message}</Text>
        </div>
      ))}
    </>,
    <>
      {host} <span class="muted">{user === 'ANONYMOUS' ? '' : `as ${user}`}</span>
      <small>
        {sinceMs === null ? (
          'Disconnected'
        ) : (
          <>
            {plural(connections, 'connection')}, opened <Time ms={sinceMs} isShort />
          </>
        )}
      </small>
    </>,
    uses('receivedBytes', 0),
    uses('sentBytes', 1),
  ]
}

export function Clients() {
  const typed = useTyped('q')
  return (
    <main>
      <PageHead
        title="Clients"
        about="The connected producers and consumers, and the errors that they received."
      />
      <div class="bar">
        <Filter label="Filter by client ID, user or host" typed={typed} />
      </div>
      <ClientList words={typed.text} />
    </main>
  )
}
