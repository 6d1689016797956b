// The timeline of a record: its producer, the groups that consumed it, its dead letters, and its expiry.

import type { RecordTimeline, Writer } from '@weir/console-api/types'
import { count, duration, exactTime, plural } from './format.ts'
import { Card } from './layout.tsx'
import { usePolled } from './live.ts'
import { Link, path } from './router.tsx'
import { isUtc, useStore } from './store.ts'
import { Text } from './text.tsx'
import { Freshness } from './ui.tsx'

const EVERY_MS = 15_000

export function Timeline(props: {
  readonly topic: string
  readonly partition: string
  readonly offset: string
}) {
  const { topic, partition, offset } = props
  const live = usePolled<RecordTimeline>(
    `topics/${encodeURIComponent(topic)}/${partition}/${offset}/life`,
    EVERY_MS,
  )
  useStore(isUtc)
  const life = live.data
  if (life === null) return <Freshness live={live} />
  const { storage, readers, letters, newer, deletedMs, timeMs } = life
  const read = readers.filter(each => each.isRead).sort((a, b) => (a.readMs ?? 0) - (b.readMs ?? 0))
  const waiting = readers.filter(each => !each.isRead)
  const at = (ms: number | null) =>
    ms === null ? 'Time unknown' : exactTime(ms, { withMs: false })
  return (
    <Card title="Timeline">
      <dl class="timeline">
        <dt>{at(timeMs)}</dt>
        <dd>
          Produced
          {storage !== null && (
            <>
              <By writer={storage.writer} />
              {storage.batchRecords > 1 &&
                `, in ${storage.codec === 'none' ? 'a' : `a ${storage.codec}`} batch of ${count(storage.batchRecords)}`}
              {storage.isTransactional && ', in a transaction'}. It is stored on {storage.on.length}{' '}
              of {plural(storage.copies, 'replica')}.
            </>
          )}
        </dd>
        {letters.map(letter => (
          <>
            <dt>{at(letter.timeMs)}</dt>
            <dd class="bad">
              Dead-lettered to{' '}
              <Link to={path('topics', letter.topic, letter.partition, letter.offset)}>
                {letter.topic}
              </Link>
              : <Text>{letter.reason}</Text>
            </dd>
          </>
        ))}
        {read.map(({ group, readMs }) => (
          <>
            <dt>{at(readMs)}</dt>
            <dd>
              Consumed by group <Group name={group} />.
            </dd>
          </>
        ))}
        {waiting.map(({ group, behindMs }) => (
          <>
            <dt>Pending</dt>
            <dd>
              Not consumed by group <Group name={group} />, which is {duration(behindMs)} behind.
            </dd>
          </>
        ))}
        {readers.length === 0 && (
          <>
            <dt>No groups</dt>
            <dd>No consumer group reads this partition.</dd>
          </>
        )}
        {newer !== null && (
          <>
            <dt>{at(newer.timeMs)}</dt>
            <dd>
              Superseded by{' '}
              <Link to={path('topics', topic, newer.partition, newer.offset)}>
                the latest record with its key
              </Link>
              .
            </dd>
          </>
        )}
        <dt>{deletedMs === null ? 'No expiry' : at(deletedMs)}</dt>
        <dd>
          {deletedMs === null
            ? 'The topic does not delete records because of their age.'
            : 'The record reaches its retention time. It is deleted once all records in its segment have reached theirs.'}
        </dd>
      </dl>
    </Card>
  )
}

function Group({ name }: { readonly name: string }) {
  return (
    <Link to={path('groups', name)}>
      <Text>{name}</Text>
    </Link>
  )
}

function By({ writer }: { readonly writer: Writer | null }) {
  if (writer === null) return <span class="muted"> by a client that is no longer known</span>
  const { clientId, user, host, software } = writer
  const details = [host, software, user === 'ANONYMOUS' ? '' : `user ${user}`]
  return (
    <>
      {' by '}
      <Link to={`/clients?q=${encodeURIComponent(clientId)}`}>
        <Text>{clientId || 'a client without an ID'}</Text>
      </Link>{' '}
      <span class="muted">({details.filter(each => each !== '').join(', ')})</span>
    </>
  )
}
