// All topics: filtered and sorted in the browser, and only the visible rows are in the page.

import type { GroupColumns, QueueNames, TopicColumns } from '@weir/console-api/types'
import { useMemo, useState } from 'preact/hooks'
import { me } from './api.ts'
import { ago, count, HEALTH, OFFLINE, plural, rate, size } from './format.ts'
import { Behind } from './groups.tsx'
import { Badge, Empty, PageHead } from './layout.tsx'
import { useLive, usePolled } from './live.ts'
import { go, Link, path, setQuery, usePlace, useTyped } from './router.tsx'
import { favourites, useStore } from './store.ts'
import { Text } from './text.tsx'
import { TopicForm } from './topic-form.tsx'
import { Button, Filter, Freshness, Silent } from './ui.tsx'
import { useWindow } from './window.ts'

/** The title and the explanation of each column. */
const SORTS = {
  name: ['Topic', ''],
  partitions: ['Partitions', ''],
  health: ['Replicas', 'per partition'],
  records: ['Offsets', 'records and gaps'],
  bytes: ['Size', 'of one replica'],
  recordsPerSecond: ['Produce rate', 'records/s'],
  oldestMs: ['Oldest batch', ''],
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
      <PageHead title="Topics" about="Each topic is a log of records, split into partitions.">
        <Button class="primary" lack={me.value?.createTopic} onClick={() => setCreating(true)}>
          New topic
        </Button>
      </PageHead>
      <div class="bar">
        <Filter label="Filter by name" typed={typed} onEnter={open} />
        <label>
          <input
            type="checkbox"
            checked={withInternal}
            onChange={() => setQuery({ internal: withInternal ? null : '1' })}
          />
          Show internal topics
        </label>
        <span class="muted right" role="status">
          {topics !== null && `${count(shown.length)} of ${plural(topics.name.length, 'topic')}`}
        </span>
      </div>
      <Freshness live={live} />
      <Silent nodes={topics?.silent} />
      {topics?.name.every((_, index) => topics.isInternal[index] === 1) && <FirstSteps />}
      {topics !== null && shown.length === 0 && words !== '' && (
        <Empty title={`No topic matches “${words}”`}>
          <Link class="button" to="/topics">
            Show all topics
          </Link>
        </Empty>
      )}
      {shown.length > 0 && topics !== null && (
        <div class="scroll">
          <table ref={view.ref} class="rows topics" aria-rowcount={shown.length}>
            <thead>
              <tr>
                {Object.entries(SORTS).map(([key, [title, hint]]) => (
                  <th
                    key={key}
                    class={`c-${key} ${key === 'name' || key === 'health' ? '' : 'number'}`}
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
                    <small>{hint}</small>
                  </th>
                ))}
                <th class="c-reader">
                  Slowest group<small>and its time lag</small>
                </th>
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
        </div>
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
  const partial = (figure: string) => (health === OFFLINE ? `≥ ${figure}` : figure)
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
        <Link to={path('topics', name)} title={name} isRow>
          {name}
        </Link>
      </td>
      <td class="c-partitions number">{topics.partitions[index]}</td>
      <td class="c-health">
        {health === 0 ? (
          <>
            {copies} <span class="muted">in sync</span>
          </>
        ) : (
          <Badge tone={health > 1 ? 'bad' : 'warn'}>{HEALTH[health]}</Badge>
        )}
      </td>
      <td class="c-records number" data-label="Offsets">
        {partial(count(topics.records[index] ?? 0))}
      </td>
      <td class="c-bytes number" data-label="Size">
        {partial(size(topics.bytes[index] ?? 0))}
      </td>
      <td class="c-recordsPerSecond number">
        {topics.isMeasured[index] ? (
          rate(topics.recordsPerSecond[index] ?? 0)
        ) : (
          <span class="muted">measuring…</span>
        )}
      </td>
      <td class="c-oldestMs number">{oldest < 0 ? '–' : ago(oldest)}</td>
      <td class="c-reader">
        {reader !== null ? (
          <>
            <Link to={path('groups', reader.group)}>
              <Text>{reader.group}</Text>
            </Link>{' '}
            {health === OFFLINE ? (
              <span class="warn">unknown</span>
            ) : (
              <Behind ms={reader.behindMs} />
            )}
          </>
        ) : queue !== null ? (
          <>
            <Link to={path('queues', queue)}>
              <Text>{queue}</Text>
            </Link>{' '}
            <span class="muted">queue</span>
          </>
        ) : (
          <span class="muted">–</span>
        )}
      </td>
    </tr>
  )
}

export function FirstSteps() {
  const address = me.value?.address ?? '127.0.0.1:9092'
  return (
    <Empty title="No topics yet">
      <p>
        Point any Kafka client at <code>{address}</code>, use “New topic” on the Topics page, or run
        these commands:
      </p>
      <pre>{`weir topics create hello --bootstrap ${address}\necho hi | weir produce hello --bootstrap ${address}`}</pre>
    </Empty>
  )
}
