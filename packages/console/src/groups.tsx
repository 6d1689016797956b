// The list of consumer groups, with their lag and the records that retention threatens.

import type { GroupColumns, GroupRow } from '@weir/console-api/types'
import { count, duration, plural } from './format.ts'
import { Badge, Empty, number, PageHead, Table, text } from './layout.tsx'
import { useLive } from './live.ts'
import { Link, path, useTyped } from './router.tsx'
import { Text } from './text.tsx'
import { Filter, Freshness, Silent } from './ui.tsx'

const MINUTE = 60_000
const HOUR = 60 * MINUTE

/** The consumer groups, with the highest time lag first. Share groups are on the page of queues. */
export function groupRows(groups: GroupColumns | null): GroupRow[] {
  if (groups === null) return []
  return groups.name
    .map((name, index) => ({
      name,
      state: groups.state[index] ?? '',
      type: groups.type[index] ?? '',
      members: groups.members[index] ?? 0,
      records: groups.records[index] ?? 0,
      unknownPartitions: groups.unknownPartitions[index] ?? [],
      behindMs: groups.behindMs[index] ?? 0,
      lostRecords: groups.lostRecords[index] ?? 0,
      lossMs: groups.lossMs[index] ?? null,
      topics: groups.topics[index] ?? [],
      topicBehindMs: groups.topicBehindMs[index] ?? [],
    }))
    .filter(({ type }) => type !== 'share')
    .sort((a, b) => b.behindMs - a.behindMs)
}

export function Groups() {
  const typed = useTyped('q')
  const live = useLive<GroupColumns>('groups')
  const all = groupRows(live.data)
  const shown = all.filter(({ name }) => name.toLowerCase().includes(typed.text.toLowerCase()))
  return (
    <main>
      <PageHead
        title="Consumer groups"
        about="The consumers of a group share the partitions of its topics and commit their progress."
      />
      <div class="bar">
        <Filter label="Filter by name" typed={typed} />
        <span class="muted" role="status">
          {live.data !== null && `${count(shown.length)} of ${plural(all.length, 'group')}`}
        </span>
      </div>
      <Freshness live={live} />
      <Silent nodes={live.data?.silent} />
      {live.data !== null && all.length === 0 && (
        <Empty title="No consumer groups yet">
          <p>A group appears when a consumer with a group ID connects:</p>
          <pre>weir consume TOPIC --group my-service</pre>
        </Empty>
      )}
      {all.length > 0 && shown.length === 0 && <Empty title={`No group matches “${typed.text}”`} />}
      {shown.length > 0 && <GroupTable groups={shown} />}
    </main>
  )
}

export function GroupTable({ groups }: { readonly groups: readonly GroupRow[] }) {
  return (
    <Table
      columns={[
        text('Group'),
        text('State'),
        number('Members', 'active consumers'),
        number('Lag', 'records not consumed'),
        number('Time lag', 'age of the oldest of them'),
        text('Topics'),
        text('Retention', 'risk to unconsumed records'),
      ]}
      rows={groups}
      keyOf={({ name }) => name}
      cells={group => [
        <GroupLink name={group.name} />,
        <Badge
          tone={group.state === 'Stable' ? 'good' : group.state === 'Empty' ? 'muted' : 'warn'}
        >
          {group.state}
        </Badge>,
        group.members,
        <Lag group={group} />,
        <TimeLag group={group} />,
        group.topics.slice(0, 3).join(', ') +
          (group.topics.length > 3 ? ` and ${group.topics.length - 3} more` : ''),
        lossOf(group),
      ]}
    />
  )
}

export function GroupLink({ name }: { readonly name: string }) {
  return (
    <Link isRow to={path('groups', name)}>
      <Text>{name}</Text>
    </Link>
  )
}

const hasGaps = (group: GroupRow) => (group.unknownPartitions?.length ?? 0) > 0

export function Lag({ group }: { readonly group: GroupRow }) {
  if (!hasGaps(group)) return <>{count(group.records)}</>
  return (
    <span class="warn">{group.records === 0 ? 'unknown' : `at least ${count(group.records)}`}</span>
  )
}

export function TimeLag({ group }: { readonly group: GroupRow }) {
  return hasGaps(group) ? <span class="warn">unknown</span> : <Behind ms={group.behindMs} />
}

export function Behind({ ms }: { readonly ms: number }) {
  const tone = ms > HOUR ? 'bad' : ms > 5 * MINUTE ? 'warn' : ''
  return <span class={tone}>{ms > 0 && ms < 1_000 ? '< 1 s' : duration(ms)}</span>
}

/** The unconsumed records that retention has deleted, or can delete within a day. */
export function lossOf({ lossMs, lostRecords }: Pick<GroupRow, 'lossMs' | 'lostRecords'>) {
  if (lostRecords > 0) return <Badge tone="bad">{plural(lostRecords, 'record')} lost</Badge>
  if (lossMs === null || lossMs - Date.now() > 24 * HOUR) return <span class="muted">–</span>
  const leftMs = lossMs - Date.now()
  return <Badge tone="warn">Can expire {leftMs < 1_000 ? 'now' : `in ${duration(leftMs)}`}</Badge>
}
