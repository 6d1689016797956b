// The records of a topic: the newest ones at once, and one box that finds others.

import type { ShownRecord, Topic } from '@weir/console-api/types'
import { useEffect, useState } from 'preact/hooks'
import { ago, count, exactTime, plural, size } from './format.ts'
import { RecordView } from './record-view.tsx'
import { setQuery, usePlace } from './router.tsx'
import { isUtc, useStore } from './store.ts'
import { Inline } from './text.tsx'
import { Failure } from './ui.tsx'
import { type Search, useSearch } from './use-search.ts'

const MAX_EXPORTED = 1_000_000
const MINUTE = 60_000
const SPANS: readonly (readonly [title: string, value: string, ms: number])[] = [
  ['any time', '', 0],
  ['last 5 min', '5m', 5 * MINUTE],
  ['last hour', '1h', 60 * MINUTE],
  ['last 24 h', '24h', 1_440 * MINUTE],
  ['last 7 days', '7d', 10_080 * MINUTE],
]

const idOf = (record: ShownRecord) => `${record.partition}/${record.offset}`

export function Records({ topic }: { readonly topic: Topic }) {
  const { query } = usePlace()
  useStore(isUtc)
  const where = query.get('where') ?? ''
  const span = query.get('from') ?? ''
  const partition = query.get('partition') ?? ''
  const isFollowing = query.get('follow') === '1'
  const [typed, setTyped] = useState(where)
  useEffect(() => setTyped(where), [where])
  const asked = useAsked(where, span, partition)
  const search = useSearch(topic.name, asked, isFollowing)
  const submit = (event: Event) => {
    event.preventDefault()
    setQuery({ where: typed.trim() })
  }
  const exported = new URLSearchParams(asked)
  exported.set('limit', String(MAX_EXPORTED))
  return (
    <>
      <form class="bar search" onSubmit={submit}>
        <input
          type="search"
          class="mono grow"
          aria-label="Find records"
          placeholder={'text, key = order-1, value.status = "failed", header.source = shop'}
          spellcheck={false}
          autocomplete="off"
          value={typed}
          onInput={event => setTyped(event.currentTarget.value)}
        />
        <select
          aria-label="Time"
          value={span}
          onChange={event => setQuery({ from: event.currentTarget.value })}
        >
          {SPANS.map(([title, value]) => (
            <option key={value} value={value}>
              {title}
            </option>
          ))}
        </select>
        <select
          aria-label="Partition"
          value={partition}
          onChange={event => setQuery({ partition: event.currentTarget.value })}
        >
          <option value="">all partitions</option>
          {topic.partitions.map(({ index }) => (
            <option key={index} value={index}>
              partition {index}
            </option>
          ))}
        </select>
        <button type="submit">Find</button>
        <button
          type="button"
          aria-pressed={isFollowing}
          onClick={() => setQuery({ follow: isFollowing ? null : '1' })}
        >
          Follow
        </button>
        <details class="menu">
          <summary class="button">Export</summary>
          <div>
            {['jsonl', 'csv'].map(format => (
              <a
                key={format}
                download
                href={`/api/topics/${encodeURIComponent(topic.name)}/records?${exported}&format=${format}`}
              >
                {format.toUpperCase()}
              </a>
            ))}
            {topic.records > MAX_EXPORTED && (
              <span class="muted">the newest {count(MAX_EXPORTED)}</span>
            )}
          </div>
        </details>
      </form>
      <SearchState search={search} where={where} />
      <RecordList topic={topic.name} records={search.records} lack={topic.lacks.write} />
      <Rest search={search} where={where} topic={topic} />
    </>
  )
}

/** One line each, and one of them open. `lack`: why the user may not send one again. */
export function RecordList(props: {
  readonly topic: string
  readonly records: readonly ShownRecord[]
  readonly lack: string | null
}) {
  const { topic, records, lack } = props
  const [open, setOpen] = useState<string | null>(null)
  return (
    <ul class="records">
      {records.map(record => {
        const id = idOf(record)
        const isOpen = open === id
        return (
          <li key={id} class={isOpen ? 'open' : ''}>
            <button
              type="button"
              class="line"
              data-row=""
              aria-expanded={isOpen}
              onClick={() => setOpen(isOpen ? null : id)}
            >
              <span class="muted age">{ago(record.timeMs)}</span>
              <span class="time">{exactTime(record.timeMs)}</span>
              <span class="muted place">{id}</span>
              <span class="key">
                <Inline bytes={record.key} none="no key" />
              </span>
              <span class="value">
                <Inline bytes={record.value} />
              </span>
            </button>
            {isOpen && <RecordView topic={topic} record={record} lack={lack} />}
          </li>
        )
      })}
    </ul>
  )
}

/** The query of the API. The time counts from when it was asked for, not from each rendering. */
function useAsked(where: string, span: string, partition: string): string {
  const asked = () => {
    const ms = SPANS.find(([, value]) => value === span)?.[2] ?? 0
    const query = new URLSearchParams({ limit: '100', where, partition })
    if (ms > 0) query.set('from', String(Date.now() - ms))
    return query.toString()
  }
  const [state, setState] = useState({ key: '', query: '' })
  const key = JSON.stringify([where, span, partition])
  if (state.key === key) return state.query
  const query = asked()
  setState({ key, query })
  return query
}

function SearchState({ search, where }: { readonly search: Search; readonly where: string }) {
  const { progress, isRunning, records, error, end } = search
  if (error !== null) return <Failure error={error} />
  if (where === '') return null
  const searched = progress?.searchedBytes ?? 0
  const all = searched + (progress?.leftBytes ?? 0)
  const back =
    progress !== null && progress.backToMs > 0
      ? `, back to ${exactTime(progress.backToMs, { withMs: false })}`
      : ''
  return (
    <div class="bar progress">
      <span role="status">
        {isRunning ? 'searching' : 'searched'} {size(searched)}
        {back}
      </span>
      <progress max={Math.max(1, all)} value={searched} aria-label="Searched" />
      <b>
        {count(records.length)} found{end?.isComplete === false && !isRunning ? ' so far' : ''}
      </b>
      <button type="button" disabled={!isRunning} onClick={search.stop}>
        Stop
      </button>
    </div>
  )
}

function Rest(props: { readonly search: Search; readonly where: string; readonly topic: Topic }) {
  const { search, where, topic } = props
  const { end, records, isRunning } = search
  if (isRunning && records.length === 0)
    return <p class="muted">{where === '' ? 'Loading…' : ''}</p>
  return (
    <>
      {end?.skipped.map(({ partition, reason }) => (
        <p key={partition} class="note warn">
          Partition {partition} is not searched: {reason}
        </p>
      ))}
      {end !== null && !isRunning && !end.isComplete && (
        <p>
          <button type="button" onClick={search.more}>
            {where === '' ? 'Older records' : 'Search earlier'}
          </button>
        </p>
      )}
      {end?.isComplete && records.length > 0 && <p class="muted">That is all.</p>}
      {end?.isComplete && records.length === 0 && (
        <section class="empty">
          {topic.records === 0 ? (
            <>
              <p>
                {topic.name} has no records. Send one with the button above, or from a terminal:
              </p>
              <pre>{`echo hi | weir produce ${topic.name}`}</pre>
            </>
          ) : (
            <p>
              Nothing found in {size(end.searchedBytes)} of{' '}
              {plural(topic.partitions.length, 'partition')}. Words match exactly, with capitals.{' '}
              <button
                type="button"
                class="link"
                onClick={() => setQuery({ where: null, from: null, partition: null })}
              >
                Show the newest records
              </button>
            </p>
          )}
        </section>
      )}
    </>
  )
}
