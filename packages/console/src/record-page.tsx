// One record at an address of its own.

import type { ShownRecord, Topic } from '@weir/console-api/types'
import { count } from './format.ts'
import { LifeView } from './life.tsx'
import { usePolled } from './live.ts'
import { RecordView } from './record-view.tsx'
import { Link, path } from './router.tsx'
import { Freshness, Time } from './ui.tsx'

/** Records do not change. */
const ONCE_MS = 3_600_000

export function RecordPage(props: {
  readonly topic: string
  readonly partition: string
  readonly offset: string
}) {
  const { topic, partition, offset } = props
  const name = encodeURIComponent(topic)
  const live = usePolled<ShownRecord>(`topics/${name}/${partition}/${offset}`, ONCE_MS)
  const details = usePolled<Topic>(`topics/${name}`, ONCE_MS)
  const at = Number(offset)
  return (
    <main>
      <div class="bar">
        <h1>
          <Link to="/topics" class="muted">
            Topics
          </Link>
          <span class="muted"> › </span>
          <Link to={path('topics', topic)}>{topic}</Link>
          <span class="muted"> › </span>
          {partition}/{count(offset)}
        </h1>
        {live.data !== null && <Time ms={live.data.timeMs} />}
        <span class="right bar">
          {at > 0 && (
            <Link class="button" to={path('topics', topic, partition, at - 1)}>
              ← before
            </Link>
          )}
          <Link class="button" to={path('topics', topic, partition, at + 1)}>
            after →
          </Link>
        </span>
      </div>
      <Freshness live={live} />
      {live.data !== null && (
        <RecordView
          key={`${partition}/${offset}`}
          topic={topic}
          record={live.data}
          lack={details.data?.lacks.write ?? null}
        />
      )}
      {live.data !== null && (
        <LifeView
          key={`life ${partition}/${offset}`}
          topic={topic}
          partition={partition}
          offset={offset}
        />
      )}
    </main>
  )
}
