// All topics: filtered and sorted in the browser, and only the visible rows are in the page.

import type { GroupColumns, QueueNames, TopicColumns } from '@weir/console-api/types'
import { useMemo, useState } from 'preact/hooks'
import { me } from './api.ts'
import { ago, count, HEALTH, rate, size } from './format.ts'
import { Behind } from './groups.tsx'
import { useLive, usePolled } from './live.ts'
import { go, Link, path, setQuery, usePlace, useTyped } from './router.tsx'
import { favourites, useStore } from './store.ts'
import { Text } from './text.tsx'
import { TopicForm } from './topic-form.tsx'
import { Button, Freshness, Silent } from './ui.tsx'
import { useWindow } from './window.ts'

const SORTS = {
  name: 'Topic',
  records: 'Records',
  bytes: 'Size',
  recordsPerSecond: 'Rate',
  oldestMs: 'Oldest',
  partitions: 'Partitions',
  health: 'Copies',
} as const
type Sort = keyof typeof SORTS

const isSort = (name: string): name is Sort => name in SORTS

interface Reader {
  readonly group: string
  readonly behindMs: number
}

/** The group that is furthest behind on each topic. */
function slowestReaders(groups: GroupColumns | null): ReadonlyMap<string, Reader> {
  const slowest = new Map<string, Reader>()
  for (const [index, group] of (groups?.name ?? []).entries()) {
    for (const [at, topic] of (groups?.topics[index] ?? []).entries()) {
      const behindMs = groups?.topicBehindMs[index]?.[at] ?? 0
      if (behindMs >= (slowest.get(topic)?.behindMs ?? 0)) slowest.set(topic, { group, behindMs })
    }
  }
  return slowest
}

/** Indexes of the topics to show, in their order. */
function select(
  topics: TopicColumns,
  /** In small letters. */
  names: readonly string[],
  options: { words: string; sort: Sort; withInternal: boolean; stars: ReadonlySet<string> },
): number[] {
  const { words, sort, withInternal, stars } = options
  const parts = words.toLowerCase().split(/\s+/)
  const shown: number[] = []
  for (const [index, name] of names.entries()) {
    if (!withInternal && topics.isInternal[index] === 1) continue
    if (parts.every(part => name.includes(part))) shown.push(index)
  }
  const values = topics[sort] as readonly (number | string)[]
  if (sort !== 'name') {
    shown.sort((a, b) => Number(values[b]) - Number(values[a]))
    if (sort === 'oldestMs') shown.reverse()
  }
  const isStar = (index: number) => Number(stars.has(topics.name[index] ?? ''))
  return stars.size === 0 ? shown : shown.sort((a, b) => isStar(b) - isStar(a))
}

export function Topics() {
  const { query } = usePlace()
  const live = useLive<TopicColumns>('topics')
  const groups = useLive<GroupColumns>('groups')
  const queues = usePolled<QueueNames>('queues?names=1', 30_000)
  const queueOf = useMemo(
    () => new Map(queues.data?.queues.map(({ topic, group }) => [topic, group])),
    [queues.data],
  )
  const readers = useMemo(() => slowestReaders(groups.data), [groups.data])
  const stars = new Set(useStore(favourites))
  const [isCreating, setCreating] = useState(false)
  const typed = useTyped('q')
  const words = typed.text
  const asked = query.get('sort') ?? ''
  const sort: Sort = isSort(asked) ? asked : 'name'
  const withInternal = query.get('internal') === '1'
  const topics = live.data
  const names = useMemo(() => topics?.name.map(name => name.toLowerCase()) ?? [], [topics])
  const shown = useMemo(
    () => (topics === null ? [] : select(topics, names, { words, sort, withInternal, stars })),
    [topics, words, sort, withInternal, stars.size],
  )
  const view = useWindow(shown.length, words)
  const first = shown[0]
  const open = () => {
    typed.keep()
    if (first !== undefined) go(path('topics', topics?.name[first] ?? ''))
  }
  return (
    <main>
      <div class="bar">
        <h1>Topics</h1>
        <input
          type="search"
          aria-label="Part of the name"
          placeholder="part of the name"
          {...typed.input}
          onKeyDown={event => event.key === 'Enter' && open()}
        />
        <span class="muted" role="status">
          {topics === null ? '' : `${count(shown.length)} of ${count(topics.name.length)}`}
        </span>
        <label>
          <input
            type="checkbox"
            checked={withInternal}
            onChange={() => setQuery({ internal: withInternal ? null : '1' })}
          />
          internal
        </label>
        <Button
          class="primary right"
          lack={me.value?.createTopic}
          onClick={() => setCreating(true)}
        >
          New topic
        </Button>
      </div>
      <Freshness live={live} />
      <Silent nodes={topics?.silent} />
      {topics !== null && topics.name.every((_, index) => topics.isInternal[index] === 1) && (
        <FirstSteps />
      )}
      {topics !== null && shown.length === 0 && words !== '' && (
        <p class="empty">
          No topic has “{words}” in its name. <Link to="/topics">Show all</Link>
        </p>
      )}
      {shown.length > 0 && topics !== null && (
        <table ref={view.ref} class="rows topics" aria-rowcount={shown.length}>
          <thead>
            <tr>
              {Object.entries(SORTS).map(([key, title]) => (
                <>
                  {key === 'partitions' && <th class="c-reader">Slowest reader</th>}
                  <th
                    key={key}
                    class={`c-${key}`}
                    aria-sort={
                      key === sort ? (key === 'name' ? 'ascending' : 'descending') : undefined
                    }
                  >
                    <button
                      type="button"
                      onClick={() => setQuery({ sort: key === 'name' ? null : key })}
                    >
                      {title}
                      {key === sort && key !== 'name' ? ' ↓' : ''}
                    </button>
                  </th>
                </>
              ))}
            </tr>
          </thead>
          <tbody>
            <tr class="space" style={{ height: `${view.before}px` }} />
            {shown.slice(view.from, view.to).map((index, row) => (
              <TopicRow
                // Rows that stay and get other texts are faster than new ones. Where they change places by
                // themselves, the focus goes with the topic.
                key={sort === 'name' ? view.from + row : topics.name[index]}
                topics={topics}
                index={index}
                stars={stars}
                reader={readers.get(topics.name[index] ?? '') ?? null}
                queue={queueOf.get(topics.name[index] ?? '') ?? null}
              />
            ))}
            <tr class="space" style={{ height: `${view.after}px` }} />
          </tbody>
        </table>
      )}
      {isCreating && <TopicForm onClose={() => setCreating(false)} />}
    </main>
  )
}

function TopicRow(props: {
  readonly topics: TopicColumns
  readonly index: number
  readonly stars: ReadonlySet<string>
  readonly reader: Reader | null
  readonly queue: string | null
}) {
  const { topics, index, stars, reader, queue } = props
  const name = topics.name[index] ?? ''
  const isStar = stars.has(name)
  const star = () =>
    favourites.set(isStar ? [...stars].filter(each => each !== name) : [...stars, name])
  const health = topics.health[index] ?? 0
  const oldest = topics.oldestMs[index] ?? -1
  const copies = topics.copies[index] ?? 0
  return (
    <tr>
      <td class="c-name">
        <button
          type="button"
          class="star"
          aria-pressed={isStar}
          aria-label={`Show ${name} first`}
          onClick={star}
        >
          {isStar ? '★' : '☆'}
        </button>
        <Link to={path('topics', name)} isRow>
          {name}
        </Link>
      </td>
      <td class="c-records" data-label="records">
        {count(topics.records[index] ?? 0)}
      </td>
      <td class="c-bytes">{size(topics.bytes[index] ?? 0)}</td>
      <td class="c-recordsPerSecond">{rate(topics.recordsPerSecond[index] ?? 0)}/s</td>
      <td class="c-oldestMs">{oldest < 0 ? '–' : ago(oldest)}</td>
      <td class="c-reader">
        {reader === null && queue !== null ? (
          <Link to={path('queues', queue)}>
            queue <Text>{queue}</Text>
          </Link>
        ) : reader === null ? (
          <span class="muted">nobody reads</span>
        ) : (
          <>
            <Link to={path('groups', reader.group)}>
              <Text>{reader.group}</Text>
            </Link>{' '}
            <Behind ms={reader.behindMs} />
          </>
        )}
      </td>
      <td class="c-partitions">{topics.partitions[index]}</td>
      <td class="c-health">
        {health === 0 ? (
          <span class="muted">{copies === 1 ? 'one copy' : `${copies} in sync`}</span>
        ) : (
          <b class={health > 1 ? 'bad' : 'warn'}>▲ {HEALTH[health]}</b>
        )}
      </td>
    </tr>
  )
}

function FirstSteps() {
  const address = me.value?.address ?? '127.0.0.1:9092'
  return (
    <section class="empty">
      <p>There is no topic yet. Make one with the button above, or from a terminal:</p>
      <pre>{`weir topics create hello --bootstrap ${address}\necho hi | weir produce hello --bootstrap ${address}`}</pre>
      <p>or by writing to it from any Kafka client:</p>
      <pre>{`const kafka = new Kafka({ brokers: ['${address}'] })\nconst producer = kafka.producer()\nawait producer.connect()\nawait producer.send({ topic: 'hello', messages: [{ value: 'hi' }] })`}</pre>
    </section>
  )
}
