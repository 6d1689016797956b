// One group: is it behind, how long, does it catch up, and who reads what.

import type { Group, GroupHistory } from '@weir/console-api/types'
import { useEffect, useState } from 'preact/hooks'
import { call } from './api.ts'
import { Chart } from './chart.tsx'
import { ago, count, duration, exactTime, plural, rate } from './format.ts'
import { Loss } from './groups.tsx'
import { useLive, usePolled } from './live.ts'
import { MoveForm } from './move-form.tsx'
import { go, Link, path } from './router.tsx'
import { Text } from './text.tsx'
import { Button, Failure, Freshness } from './ui.tsx'

const HISTORY_MS = 5 * 60_000
const BAD: ReadonlySet<string> = new Set([
  'falling behind',
  'stalled',
  'nobody reads',
  'lag unknown',
])

function toneOf({ status, lostRecords }: Group): string {
  if (BAD.has(status) || lostRecords > 0) return 'bad'
  return status === 'caught up' || status === 'catching up' ? 'good' : 'warn'
}

/** The answer to "does it catch up?". */
function sentence(group: Group): string {
  const { status, readsPerSecond, getsPerSecond, caughtUpMs, records } = group
  const pace = `It reads ${rate(readsPerSecond ?? 0)}/s and gets ${rate(getsPerSecond)}/s`
  if (status === 'lag unknown') {
    return `The lag of ${group.unknownPartitions?.join(', ')} is unknown, because no leader responds. The totals leave it out.`
  }
  if (records === 0 && group.lostRecords > 0) return 'No records are left to read.'
  if (status === 'caught up') return records === 0 ? 'Everything is read.' : `${pace}: it keeps up.`
  if (status === 'nobody reads') {
    return `${plural(records, 'record')} wait and nobody reads them. Start a member of the group.`
  }
  if (status === 'stalled') {
    return 'Records wait, and nothing was committed in the last 5 minutes: the members are connected but stuck, or never commit.'
  }
  if (caughtUpMs !== null) return `${pace}: at this pace it has caught up ${ago(caughtUpMs)}.`
  if (status === 'behind')
    return 'It has committed too little in the last 5 minutes to tell its pace.'
  if ((readsPerSecond ?? 0) > getsPerSecond) return `${pace}: it catches up very slowly.`
  return `${pace}: at this pace it never catches up. More members help, up to one a partition.`
}

export function GroupPage({ name }: { readonly name: string }) {
  const live = useLive<Group>(`groups/${encodeURIComponent(name)}`)
  const history = usePolled<GroupHistory>(`groups/${encodeURIComponent(name)}/history`, HISTORY_MS)
  const [isMoving, setMoving] = useState(false)
  const group = live.data
  const isQueue = group?.type === 'share'
  useEffect(() => {
    // A share group has no offsets to show.
    if (isQueue) go(path('queues', name), true)
  }, [isQueue])
  return (
    <main>
      <div class="bar">
        <h1>
          <Link to="/groups" class="muted">
            Groups
          </Link>
          <span class="muted"> › </span>
          <Text>{name}</Text>
        </h1>
        {group !== null && (
          <span class="facts">
            <b class={toneOf(group)}>
              {BAD.has(group.status) ? '▲ ' : ''}
              {group.lostRecords > 0 ? 'lost records' : group.status}
            </b>
            <span class="muted">
              {' · '}
              {group.behindMs === 0 ? '' : `${duration(group.behindMs)} behind · `}
              {group.status === 'lag unknown' ? 'at least ' : ''}
              {plural(group.records, 'record')} to read · {plural(group.members, 'member')}
            </span>
          </span>
        )}
        <Button class="right" lack={group?.lacks.move} onClick={() => setMoving(true)}>
          Move offsets…
        </Button>
      </div>
      <Freshness live={live} />
      {group !== null && (
        <>
          <p class={BAD.has(group.status) ? 'note warn' : 'note'}>
            {sentence(group)} <Loss lossMs={group.lossMs} lost={group.lostRecords} />
          </p>
          <WaitingReset group={group} onChanged={() => live.reload()} />
          {history.data !== null && (
            <Chart
              title="Time behind in the last 24 h"
              timeMs={history.data.timeMs}
              values={history.data.behindMs}
              format={duration}
            />
          )}
          <Partitions group={group} />
        </>
      )}
      {isMoving && group !== null && (
        <MoveForm
          group={group}
          onClose={() => {
            setMoving(false)
            live.reload()
          }}
        />
      )}
    </main>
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
            ? 'An offset reset was waiting when its node stopped, and it was not applied. Reset the offsets again if you still need it. Changes has the details.'
            : `An offset reset waits${until} for the last member to leave (${waitingMove}).`}
        </span>
        <Button lack={group.lacks.move} onClick={cancel}>
          {waitingMove === null ? 'Dismiss' : 'Cancel'}
        </Button>
      </div>
      <Failure error={error} />
    </div>
  )
}

function Partitions({ group }: { readonly group: Group }) {
  return (
    <div class="scroll">
      <table class="rows fold">
        <thead>
          <tr>
            <th>Partition</th>
            <th class="number">Behind</th>
            <th class="number">To read</th>
            <th class="number">Read to</th>
            <th class="number">End</th>
            <th>Reader</th>
            <th>Loss</th>
          </tr>
        </thead>
        <tbody>
          {group.partitions.map(each => (
            <tr key={`${each.topic}/${each.partition}`}>
              <td>
                <Link isRow to={`${path('topics', each.topic)}?partition=${each.partition}`}>
                  {each.topic}/{each.partition}
                </Link>
              </td>
              <td class="number" data-label="behind">
                {each.behindMs === 0 ? <span class="muted">0</span> : duration(each.behindMs)}
              </td>
              <td class="number" data-label="to read">
                {count(each.records)}
              </td>
              <td class="number" data-label="read to">
                {each.committed === null ? (
                  <span class="warn">never committed</span>
                ) : (
                  count(each.committed)
                )}
              </td>
              <td class="number muted" data-label="end">
                {count(each.end)}
              </td>
              <td>
                {each.member === null ? (
                  <span class="muted">nobody</span>
                ) : (
                  <>
                    <Text>{each.member.clientId}</Text>{' '}
                    <span class="muted">{each.member.host}</span>
                  </>
                )}
              </td>
              <td>
                <Loss lossMs={each.lossMs} lost={each.lostRecords} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  )
}
