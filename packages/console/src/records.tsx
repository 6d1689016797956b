// The record browser of a topic. It starts at the newest record, the oldest, an offset or a date, and filters.

import type { Topic } from '@weir/console-api/types'
import { useEffect, useMemo, useState } from 'preact/hooks'
import { count, exactTime, isoText, parseTime, plural, sentence, size } from './format.ts'
import { Empty, Field } from './layout.tsx'
import { RecordList } from './record-list.tsx'
import { setQuery, usePlace } from './router.tsx'
import { isUtc, useStore } from './store.ts'
import { Failure } from './ui.tsx'
import { type Search, useSearch } from './use-search.ts'

const MAX_EXPORTED = 1_000_000
const MINUTE = 60_000
const STARTS = [
  ['Newest', ''],
  ['Oldest', 'oldest'],
  ['Offset', 'offset'],
  ['Date and time', 'time'],
] as const
const SPANS: readonly (readonly [title: string, value: string, ms: number])[] = [
  ['Any time', '', 0],
  ['Last 5 minutes', '5m', 5 * MINUTE],
  ['Last hour', '1h', 60 * MINUTE],
  ['Last 24 hours', '24h', 1_440 * MINUTE],
  ['Last 7 days', '7d', 10_080 * MINUTE],
]
const PARAMETERS = ['where', 'start', 'offset', 'time', 'from', 'partition'] as const
type View = Readonly<Record<(typeof PARAMETERS)[number], string>>

/** The query of the API for what the page's address says. */
function apiQueryOf({ where, start, offset, time, from, partition }: View): string {
  const query = new URLSearchParams({ limit: '100', where, partition })
  const spanMs = SPANS.find(([, value]) => value === from)?.[2] ?? 0
  if (start !== '') query.set('order', 'oldest')
  if (start === '' && spanMs > 0) query.set('from', String(Date.now() - spanMs))
  if (start === 'offset') query.set('offset', offset || '0')
  if (start === 'time') query.set('from', time)
  return query.toString()
}

export function Records({ topic }: { readonly topic: Topic }) {
  const { query } = usePlace()
  const view = Object.fromEntries(PARAMETERS.map(name => [name, query.get(name) ?? ''])) as View
  const { where, start } = view
  const isFollowing = start === '' && query.get('follow') === '1'
  // A span such as the last hour counts from when it was chosen, not from each rendering.
  const asked = useMemo(() => apiQueryOf(view), [JSON.stringify(view)])
  const search = useSearch(topic.name, asked, isFollowing)
  return (
    <>
      <Controls topic={topic} view={view} />
      <div class="bar progress">
        <SearchState search={search} view={view} isFollowing={isFollowing} />
        <button
          type="button"
          class="right"
          aria-pressed={isFollowing}
          onClick={() =>
            setQuery({ follow: isFollowing ? null : '1', start: null, offset: null, time: null })
          }
        >
          Live tail
        </button>
        <Export topic={topic} asked={asked} isForward={start !== ''} />
      </div>
      <Failure error={search.error} />
      {search.end?.skipped.map(({ partition, reason }) => (
        <p key={partition} class="note warn">
          The records of partition {partition} are missing here. {sentence(reason)}
        </p>
      ))}
      <RecordList
        topic={topic.name}
        records={search.records}
        terms={search.terms}
        lack={topic.lacks.write}
      />
      <Rest search={search} where={where} isForward={start !== ''} topic={topic} />
    </>
  )
}

function Controls({ topic, view }: { readonly topic: Topic; readonly view: View }) {
  const { where, start, offset, time, from, partition } = view
  const zone = useStore(isUtc) ? 'UTC' : 'local'
  const [typed, setTyped] = useState({ where, offset, time: '' })
  useEffect(() => {
    setTyped({ where, offset, time: time === '' ? '' : isoText(Number(time)).slice(0, 19) })
  }, [where, offset, time, zone])
  const onInput = (name: keyof typeof typed) => (event: Event) =>
    setTyped({ ...typed, [name]: (event.currentTarget as HTMLInputElement).value })
  const apply = (changes: Record<string, string | null> = {}) =>
    setQuery({
      where: typed.where.trim(),
      offset: typed.offset,
      time: String(parseTime(typed.time) ?? ''),
      ...changes,
    })
  const chooseStart = (next: string) => {
    const hourAgoMs = Math.floor(Date.now() / MINUTE - 60) * MINUTE
    apply({
      start: next,
      offset: next === 'offset' ? '0' : null,
      time: next === 'time' ? String(hourAgoMs) : null,
      from: null,
      follow: null,
    })
  }
  const submit = (event: Event) => {
    event.preventDefault()
    apply()
  }
  return (
    <form class="bar browse" onSubmit={submit}>
      <Field label="Start at">
        <select value={start} onChange={event => chooseStart(event.currentTarget.value)}>
          {STARTS.map(([title, value]) => (
            <option key={value} value={value}>
              {title}
            </option>
          ))}
        </select>
      </Field>
      {start === '' && (
        <Field label="Time range">
          <select value={from} onChange={event => apply({ from: event.currentTarget.value })}>
            {SPANS.map(([title, value]) => (
              <option key={value} value={value}>
                {title}
              </option>
            ))}
          </select>
        </Field>
      )}
      {start === 'offset' && (
        <Field label="First offset">
          <input type="number" min="0" value={typed.offset} onInput={onInput('offset')} />
        </Field>
      )}
      {start === 'time' && (
        <Field label={`From (${zone})`}>
          <input
            type="datetime-local"
            step="1"
            required
            value={typed.time}
            onInput={onInput('time')}
          />
        </Field>
      )}
      <Field label="Partition">
        <select
          value={partition}
          onChange={event => apply({ partition: event.currentTarget.value })}
        >
          <option value="">All</option>
          {topic.partitions.map(({ index }) => (
            <option key={index} value={index}>
              {index}
            </option>
          ))}
        </select>
      </Field>
      <Field label="Filter records" class="grow">
        <input
          type="search"
          class="mono"
          placeholder={'text, key = order-1, value.status = "failed"'}
          spellcheck={false}
          autocomplete="off"
          value={typed.where}
          onInput={onInput('where')}
        />
      </Field>
      <button type="submit">Search</button>
    </form>
  )
}

function Export(props: {
  readonly topic: Topic
  readonly asked: string
  readonly isForward: boolean
}) {
  const { topic, asked, isForward } = props
  const query = new URLSearchParams(asked)
  query.set('limit', String(MAX_EXPORTED))
  return (
    <details class="menu">
      <summary class="button">Export</summary>
      <div>
        {[
          ['jsonl', 'JSON Lines'],
          ['csv', 'CSV'],
        ].map(([format, title]) => (
          <a
            key={format}
            download
            href={`/api/topics/${encodeURIComponent(topic.name)}/records?${query}&format=${format}`}
          >
            {title}
          </a>
        ))}
        {topic.records > MAX_EXPORTED && (
          <p class="muted">
            An export has the {isForward ? 'first' : 'newest'} {count(MAX_EXPORTED)} records.
          </p>
        )}
      </div>
    </details>
  )
}

function SearchState(props: {
  readonly search: Search
  readonly view: View
  readonly isFollowing: boolean
}) {
  const { search, view, isFollowing } = props
  const { progress, isRunning, records, error, end } = search
  if (error !== null) return null
  const order = isFollowing
    ? 'New records appear at the top.'
    : view.start === ''
      ? 'Newest first.'
      : 'Oldest first.'
  if (view.where === '') {
    return (
      <span class="muted" role="status">
        {isRunning ? 'Loading…' : `${plural(records.length, 'record')} shown. ${order}`}
      </span>
    )
  }
  const searched = progress?.searchedBytes ?? 0
  const back =
    progress !== null && progress.backToMs > 0
      ? `, back to ${exactTime(progress.backToMs, { withMs: false })}`
      : ''
  return (
    <>
      <span role="status">
        <b>
          {count(records.length)} found{end?.isComplete === true ? '' : ' so far'}
        </b>{' '}
        <span class="muted">
          in {size(searched)}
          {back}. {order}
        </span>
      </span>
      {isRunning && (
        <>
          <progress
            max={Math.max(1, searched + (progress?.leftBytes ?? 0))}
            value={searched}
            aria-label="Searched"
          />
          <button type="button" onClick={search.stop}>
            Stop
          </button>
        </>
      )}
    </>
  )
}

function Rest(props: {
  readonly search: Search
  readonly where: string
  readonly isForward: boolean
  readonly topic: Topic
}) {
  const { search, where, isForward, topic } = props
  const { end, records, isRunning } = search
  if (end === null || isRunning) return null
  if (!end.isComplete) {
    const title =
      where !== '' ? 'Continue the search' : isForward ? 'Load newer records' : 'Load older records'
    return (
      <button type="button" onClick={search.more}>
        {title}
      </button>
    )
  }
  if (end.skipped.length > 0) return null
  if (records.length > 0) return <p class="muted">There are no more records.</p>
  if (topic.records === 0) {
    return (
      <Empty title={`${topic.name} has no records`}>
        <p>Use “Produce record” above, or run this command:</p>
        <pre>{`echo hi | weir produce ${topic.name}`}</pre>
      </Empty>
    )
  }
  return (
    <Empty title="No matching records">
      {where !== '' && <p>The filter is case-sensitive.</p>}
      <button
        type="button"
        onClick={() => setQuery(Object.fromEntries(PARAMETERS.map(name => [name, null])))}
      >
        Show the newest records
      </button>
    </Empty>
  )
}
