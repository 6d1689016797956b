// One record at an address of its own.

import type { ShownRecord, Topic } from '@weir/console-api/types'
import { PageHead } from './layout.tsx'
import { usePolled } from './live.ts'
import { RecordView } from './record-view.tsx'
import { Link, path } from './router.tsx'
import { Timeline } from './timeline.tsx'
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
      <PageHead
        title={`Partition ${partition}, offset ${offset}`}
        crumbs={[
          ['Topics', '/topics'],
          [topic, path('topics', topic)],
        ]}
        about={live.data === null ? undefined : <Time ms={live.data.timeMs} />}
      >
        {at > 0 && (
          <Link class="button" to={path('topics', topic, partition, at - 1)}>
            ← Previous
          </Link>
        )}
        <Link class="button" to={path('topics', topic, partition, at + 1)}>
          Next →
        </Link>
      </PageHead>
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
        <Timeline
          key={`timeline ${partition}/${offset}`}
          topic={topic}
          partition={partition}
          offset={offset}
        />
      )}
    </main>
  )
}
