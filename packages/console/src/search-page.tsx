// Records of the last hour with a text, in all topics: the way of an order, or of a trace.

import type { FoundRecords } from '@weir/console-api/types'
import { exactTime, plural } from './format.ts'
import { Empty, number, PageHead, Table } from './layout.tsx'
import { usePolled } from './live.ts'
import { Link, path, usePlace } from './router.tsx'
import { Inline } from './text.tsx'
import { Freshness } from './ui.tsx'

const ONCE_MS = 3_600_000

export function SearchPage() {
  const { query } = usePlace()
  const text = query.get('q') ?? ''
  const live = usePolled<FoundRecords>(`search?q=${encodeURIComponent(text)}`, ONCE_MS)
  const { data } = live
  return (
    <main>
      <PageHead
        title={`Records that contain “${text}”`}
        about={
          data === null
            ? undefined
            : `${plural(data.records.length, 'record')} from the last hour, oldest first. The search covered ${data.searchedTopics} of the ${plural(data.topics, 'topic')} with recent records.`
        }
      />
      <Freshness live={live} />
      {data?.records.length === 0 && (
        <Empty title="No matching records">
          <p>To search older records, open their topic and use its filter.</p>
        </Empty>
      )}
      {data !== null && data.records.length > 0 && (
        <Table
          columns={[
            { title: 'Topic' },
            { title: 'Timestamp', class: 'mono' },
            number('Partition'),
            number('Offset'),
            { title: 'Key', class: 'mono' },
            { title: 'Value', class: 'mono one-line' },
          ]}
          rows={data.records}
          keyOf={({ topic, partition, offset }) => `${topic}/${partition}/${offset}`}
          cells={({ topic, partition, offset, timeMs, key, value }) => [
            <Link isRow to={path('topics', topic, partition, offset)}>
              {topic}
            </Link>,
            exactTime(timeMs),
            partition,
            offset,
            <Inline bytes={key} terms={[text]} />,
            <Inline bytes={value} none="tombstone (null)" terms={[text]} isOneLine />,
          ]}
        />
      )}
    </main>
  )
}
