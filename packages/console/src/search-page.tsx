// Records of the last hour with a text, in all topics: the way of an order, or of a trace.

import type { FoundRecords } from '@weir/console-api/types'
import { exactTime, plural } from './format.ts'
import { usePolled } from './live.ts'
import { Link, path, usePlace } from './router.tsx'
import { Inline, Text } from './text.tsx'
import { Freshness } from './ui.tsx'

const ONCE_MS = 3_600_000

export function SearchPage() {
  const { query } = usePlace()
  const text = query.get('q') ?? ''
  const live = usePolled<FoundRecords>(`search?q=${encodeURIComponent(text)}`, ONCE_MS)
  const { data } = live
  return (
    <main>
      <div class="bar">
        <h1>
          Records with “<Text>{text}</Text>”
        </h1>
        {data !== null && (
          <span class="muted" role="status">
            {plural(data.records.length, 'record')} of the last hour, in {data.searchedTopics} of{' '}
            {plural(data.topics, 'topic')} with news, oldest first
          </span>
        )}
      </div>
      <Freshness live={live} />
      {data?.records.length === 0 && (
        <p class="empty">Nothing found. Older records are found on the page of their topic.</p>
      )}
      {data !== null && data.records.length > 0 && (
        <table class="rows fold">
          <thead>
            <tr>
              <th>Time</th>
              <th>Topic</th>
              <th>Key</th>
              <th>Value</th>
            </tr>
          </thead>
          <tbody>
            {data.records.map(record => (
              <tr key={`${record.topic}/${record.partition}/${record.offset}`}>
                <td class="mono">{exactTime(record.timeMs)}</td>
                <td>
                  <Link isRow to={path('topics', record.topic, record.partition, record.offset)}>
                    {record.topic}
                  </Link>
                </td>
                <td class="mono">
                  <Inline bytes={record.key} none="no key" />
                </td>
                <td class="mono one-line">
                  <Inline bytes={record.value} />
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </main>
  )
}
