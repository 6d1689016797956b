// What became of a record: written, copied, read by whom, dead or not, and when it goes.

import type { RecordTimeline, Writer } from '@weir/console-api/types'
import { ago, count, duration, exactTime } from './format.ts'
import { usePolled } from './live.ts'
import { Link, path } from './router.tsx'
import { isUtc, useStore } from './store.ts'
import { Text } from './text.tsx'
import { Freshness } from './ui.tsx'

const EVERY_MS = 15_000

export function LifeView(props: {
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
    ms === null ? 'when is not known any more' : exactTime(ms, { withMs: false })
  return (
    <section class="life">
      <h2>Life</h2>
      <dl>
        <dt>{at(timeMs)}</dt>
        <dd>
          written
          {storage !== null && (
            <>
              <By writer={storage.writer} />
              {storage.batchRecords > 1 &&
                `, in ${storage.codec === 'none' ? 'a' : `a ${storage.codec}`} batch of ${count(storage.batchRecords)}`}
              {storage.isTransactional && ', in a transaction'}; on {storage.on.length} of{' '}
              {storage.copies} {storage.copies === 1 ? 'node' : 'nodes'}
            </>
          )}
        </dd>
        {letters.map(letter => (
          <>
            <dt>{at(letter.timeMs)}</dt>
            <dd class="bad">
              ▲ died in{' '}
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
              read by <Group name={group} />
            </dd>
          </>
        ))}
        {waiting.map(({ group, behindMs }) => (
          <>
            <dt class="muted">not yet</dt>
            <dd>
              read by <Group name={group} />, which is {duration(behindMs)} behind
            </dd>
          </>
        ))}
        {readers.length === 0 && (
          <>
            <dt class="muted">never</dt>
            <dd>read by a group: none reads this partition</dd>
          </>
        )}
        {newer !== null && (
          <>
            <dt>{at(newer.timeMs)}</dt>
            <dd>
              replaced by{' '}
              <Link to={path('topics', topic, newer.partition, newer.offset)}>
                the newest record of its key
              </Link>
            </dd>
          </>
        )}
        <dt>{deletedMs === null ? 'never' : at(deletedMs)}</dt>
        <dd>
          {deletedMs === null
            ? 'deleted for its age'
            : `deleted, ${ago(deletedMs)} or a little later`}
        </dd>
      </dl>
    </section>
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
  if (writer === null) return <span class="muted"> (by whom is not known any more)</span>
  const { clientId, user, host, software } = writer
  const details = [host, software, user === 'ANONYMOUS' ? '' : `user ${user}`]
  return (
    <>
      {' by '}
      <Link to={`/clients?q=${encodeURIComponent(clientId)}`}>
        <Text>{clientId || 'a client without a name'}</Text>
      </Link>{' '}
      <span class="muted">({details.filter(each => each !== '').join(', ')})</span>
    </>
  )
}
