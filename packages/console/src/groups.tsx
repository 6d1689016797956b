// All groups: who is behind, how long, and what will be lost.

import type { GroupColumns } from '@weir/console-api/types'
import { count, duration, plural } from './format.ts'
import { useLive } from './live.ts'
import { Link, path, useTyped } from './router.tsx'
import { Text } from './text.tsx'
import { Freshness, Silent } from './ui.tsx'

const MINUTE = 60_000
const HOUR = 60 * MINUTE

export function Groups() {
  const typed = useTyped('q')
  const live = useLive<GroupColumns>('groups')
  const words = typed.text.toLowerCase()
  const groups = live.data
  const rows = (groups?.name ?? [])
    .map((name, index) => ({ name, index }))
    // Share groups have a page of their own: they have no offsets.
    .filter(({ name, index }) => {
      return groups?.type[index] !== 'share' && name.toLowerCase().includes(words)
    })
    // The ones that wait longest are why one looks here.
    .sort((a, b) => (groups?.behindMs[b.index] ?? 0) - (groups?.behindMs[a.index] ?? 0))
  return (
    <main>
      <div class="bar">
        <h1>Groups</h1>
        <input
          type="search"
          aria-label="Part of the name"
          placeholder="part of the name"
          {...typed.input}
        />
        <span class="muted" role="status">
          {groups === null
            ? ''
            : `${count(rows.length)} of ${count(groups.type.filter(type => type !== 'share').length)}`}
        </span>
      </div>
      <Freshness live={live} />
      <Silent nodes={groups?.silent} />
      {groups !== null && rows.length === 0 && words === '' && (
        <section class="empty">
          <p>No group with offsets reads here yet. A consumer with a group id makes one:</p>
          <pre>weir consume TOPIC --group my-service</pre>
        </section>
      )}
      {groups !== null && rows.length > 0 && (
        <GroupTable groups={groups} indexes={rows.map(row => row.index)} />
      )}
    </main>
  )
}

export function GroupTable(props: {
  readonly groups: GroupColumns
  readonly indexes: readonly number[]
}) {
  const { groups, indexes } = props
  return (
    <div class="scroll">
      <table class="rows fold">
        <thead>
          <tr>
            <th>Group</th>
            <th class="number">Behind</th>
            <th class="number">Records to read</th>
            <th>Members</th>
            <th>Topics</th>
            <th>Loss</th>
          </tr>
        </thead>
        <tbody>
          {indexes.map(index => {
            const name = groups.name[index] ?? ''
            const topics = groups.topics[index] ?? []
            const members = groups.members[index] ?? 0
            return (
              <tr key={name}>
                <td>
                  <Link isRow to={path('groups', name)}>
                    <Text>{name}</Text>
                  </Link>
                </td>
                <td class="number" data-label="behind">
                  {(groups.unknownPartitions[index]?.length ?? 0) > 0 ? (
                    <b class="warn">▲ unknown</b>
                  ) : (
                    <Behind ms={groups.behindMs[index] ?? 0} />
                  )}
                </td>
                <td class="number" data-label="to read">
                  {(groups.unknownPartitions[index]?.length ?? 0) > 0 ? 'at least ' : ''}
                  {count(groups.records[index] ?? 0)}
                </td>
                <td>{members === 0 ? <span class="muted">nobody reads</span> : members}</td>
                <td class="muted">
                  {topics.slice(0, 3).join(', ')}
                  {topics.length > 3 ? ` and ${topics.length - 3} more` : ''}
                </td>
                <td>
                  <Loss
                    lossMs={groups.lossMs[index] ?? null}
                    lost={groups.lostRecords[index] ?? 0}
                  />
                </td>
              </tr>
            )
          })}
        </tbody>
      </table>
    </div>
  )
}

export function Behind({ ms }: { readonly ms: number }) {
  // Readers have a moment's records before them all the time.
  if (ms < 5_000) return <span class="good">caught up</span>
  const level = ms > HOUR ? 'bad' : ms > 5 * MINUTE ? 'warn' : ''
  return (
    <b class={level}>
      {level === '' ? '' : '▲ '}
      {duration(ms)}
    </b>
  )
}

/** What retention deletes before the group reads it. */
export function Loss({ lossMs, lost }: { readonly lossMs: number | null; readonly lost: number }) {
  if (lost > 0) return <b class="bad">▲ {plural(lost, 'record')} lost</b>
  if (lossMs === null || lossMs - Date.now() > 24 * HOUR) return null
  const left = lossMs - Date.now()
  return <b class="warn">▲ loses records {left < MINUTE ? 'now' : `in ${duration(left)}`}</b>
}
