// One consumer group: its lag, whether it catches up, and which member reads which partition.

import type { Group, GroupHistory, GroupStatus } from '@weir/console-api/types'
import { useEffect, useState } from 'preact/hooks'
import { call } from './api.ts'
import { Chart, RANGES } from './chart.tsx'
import { ago, count, duration, exactTime, rate } from './format.ts'
import { Behind, Lag, lossOf, TimeLag } from './groups.tsx'
import {
  Badge,
  Card,
  Missing,
  number,
  PageHead,
  Stat,
  Switch,
  Table,
  type Tone,
  text,
} from './layout.tsx'
import { useLive, usePolled } from './live.ts'
import { ResetForm } from './reset-form.tsx'
import { go, Link, path } from './router.tsx'
import { Text } from './text.tsx'
import { Button, Failure, Freshness } from './ui.tsx'

const HISTORY_MS = 30_000
const GROUPS = ['Consumer groups', '/groups'] as const

const STATUSES: Readonly<Record<GroupStatus, readonly [label: string, tone: Tone]>> = {
  'caught up': ['Caught up', 'good'],
  'catching up': ['Catching up', 'good'],
  'keeping its distance': ['Steady lag', 'warn'],
  behind: ['Lagging', 'warn'],
  'nobody reads': ['No members', 'warn'],
  'falling behind': ['Falling behind', 'bad'],
  stalled: ['Stalled', 'bad'],
  'lag unknown': ['Lag unknown', 'bad'],
}

export function GroupPage({ name }: { readonly name: string }) {
  const live = useLive<Group>(`groups/${encodeURIComponent(name)}`)
  const [isResetting, setResetting] = useState(false)
  const group = live.data
  const isQueue = group?.type === 'share'
  useEffect(() => {
    // A share group has no offsets to show.
    if (isQueue) go(path('queues', name), true)
  }, [isQueue])
  if (live.error?.status === 404)
    return <Missing what="Group" name={name} error={live.error} list={GROUPS} />
  const [label, tone] =
    (group?.lostRecords ?? 0) > 0
      ? (['Records lost', 'bad'] as const)
      : STATUSES[group?.status ?? 'behind']
  return (
    <main>
      <PageHead
        title={name}
        crumbs={[GROUPS]}
        badge={group !== null && <Badge tone={tone}>{label}</Badge>}
        about={group?.summary}
      >
        <Button
          lack={group?.lacks.move}
          disabled={group === null}
          onClick={() => setResetting(true)}
        >
          Reset offsets…
        </Button>
      </PageHead>
      <Freshness live={live} />
      {group !== null && (
        <>
          {group.lossSummary && (group.lostRecords > 0 || group.status !== 'caught up') && (
            <p class={`note ${group.lostRecords > 0 ? 'bad' : 'warn'}`}>
              <Text>{group.lossSummary}</Text>
            </p>
          )}
          <WaitingReset group={group} onChanged={() => live.reload()} />
          <Figures group={group} />
          <History name={name} />
          <Partitions group={group} />
        </>
      )}
      {isResetting && group !== null && (
        <ResetForm
          group={group}
          onClose={() => {
            setResetting(false)
            live.reload()
          }}
        />
      )}
    </main>
  )
}

function Figures({ group }: { readonly group: Group }) {
  const { members, state, readsPerSecond, getsPerSecond, lastCommitMs } = group
  return (
    <dl class="stats">
      <Stat label="Lag" hint="records not consumed yet">
        <Lag group={group} />
      </Stat>
      <Stat label="Time lag" hint="age of the oldest of them">
        <TimeLag group={group} />
      </Stat>
      <Stat label="Consume rate" hint="records per second">
        {readsPerSecond === null ? '–' : rate(readsPerSecond)}
      </Stat>
      <Stat label="Produce rate" hint="records per second">
        {rate(getsPerSecond)}
      </Stat>
      <Stat label="Members" hint={`state: ${state}`}>
        {count(members)}
      </Stat>
      <Stat label="Last commit">{lastCommitMs ? ago(lastCommitMs) : '–'}</Stat>
    </dl>
  )
}

function History({ name }: { readonly name: string }) {
  const [rangeMs, setRange] = useState<number>(RANGES[1][1])
  const { data, error } = usePolled<GroupHistory>(
    `groups/${encodeURIComponent(name)}/history?rangeMs=${rangeMs}`,
    HISTORY_MS,
  )
  const chart = {
    timeMs: data?.timeMs ?? [],
    emptyText:
      data === null && error === null ? 'Loading…' : 'No history is available for this range.',
  }
  return (
    <Card
      title="Lag over time"
      action={<Switch label="Time range" choices={RANGES} value={rangeMs} onChange={setRange} />}
    >
      <div class="pairs">
        <Chart {...chart} title="Lag" values={data?.records ?? []} format={count} />
        <Chart
          {...chart}
          title="Time lag"
          values={data?.behindMs ?? []}
          format={duration}
          isDuration
          isSecond
        />
      </div>
    </Card>
  )
}

function WaitingReset({
  group,
  onChanged,
}: {
  readonly group: Group
  readonly onChanged: () => void
}) {
  const [error, setError] = useState<Error | null>(null)
  const { waitingMove, waitingUntilMs = null, droppedMove = null } = group
  if (waitingMove === null && droppedMove === null) return null
  const cancel = () =>
    void call('DELETE', `groups/${encodeURIComponent(group.name)}/offsets`, {}).then(
      onChanged,
      setError,
    )
  const until =
    waitingUntilMs === null ? '' : ` until ${exactTime(waitingUntilMs, { withMs: false })}`
  return (
    <div class="note warn">
      <div class="bar">
        <span role="status">
          {waitingMove === null
            ? 'An offset reset was pending when its broker stopped, and it was not applied. Reset the offsets again if you still need to. The Changes page has the details.'
            : `A request to ${waitingMove} is pending. It waits${until} for the last member to leave.`}
        </span>
        <Button lack={group.lacks.move} onClick={cancel}>
          {waitingMove === null ? 'Dismiss' : 'Cancel reset'}
        </Button>
      </div>
      <Failure error={error} />
    </div>
  )
}

function Partitions({ group }: { readonly group: Group }) {
  const rows = [
    ...(group.unknownPartitions ?? []).map(place => ({ place, known: null })),
    ...group.partitions.map(known => ({ place: `${known.topic}/${known.partition}`, known })),
  ]
  if (rows.length === 0) return null
  return (
    <Card title="Partitions">
      <Table
        columns={[
          text('Partition'),
          number('Committed offset', 'next record to consume'),
          number('End offset', 'next record to be written'),
          number('Lag', 'the difference'),
          number('Time lag'),
          text('Member', 'assigned consumer'),
          text('Retention'),
        ]}
        rows={rows}
        keyOf={({ place }) => place}
        cells={({ place, known }) =>
          known === null
            ? [place, '–', '–', <Badge tone="bad">Unknown: no leader</Badge>, '–', '–', null]
            : [
                <Link
                  isRow
                  to={`${path('topics', known.topic)}?start=offset&partition=${known.partition}&offset=${known.committed ?? known.start}`}
                >
                  {place}
                </Link>,
                known.committed === null ? <span class="warn">none</span> : count(known.committed),
                count(known.end),
                count(known.records),
                <Behind ms={known.behindMs} />,
                known.member === null ? (
                  <span class="muted">unassigned</span>
                ) : (
                  <>
                    <Text>{known.member.clientId}</Text>{' '}
                    <span class="muted">{known.member.host}</span>
                  </>
                ),
                lossOf(known),
              ]
        }
      />
    </Card>
  )
}
