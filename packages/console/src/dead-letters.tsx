// Dead letters: which topics have them, why they died, and their way back.

import type {
  LetterSummary,
  LetterTopics,
  RedriveEffect,
  RedriveProgress,
} from '@weir/console-api/types'
import { useState } from 'preact/hooks'
import { call, me } from './api.ts'
import { count, plural } from './format.ts'
import { useLive, usePolled } from './live.ts'
import { Link, path } from './router.tsx'
import { tell } from './store.ts'
import { Text } from './text.tsx'
import { Button, Failure, Freshness, Silent, Time } from './ui.tsx'

export function DeadLetters() {
  const live = useLive<LetterTopics>('dead-letters')
  const topics = live.data?.topics ?? []
  return (
    <main>
      <div class="bar">
        <h1>Dead letters</h1>
        <span class="muted">topics whose newest records say why they failed</span>
      </div>
      <Freshness live={live} />
      <Silent nodes={live.data?.silent} />
      {live.data !== null && topics.length === 0 && (
        <p class="empty">
          No topic has dead letters. They are known by their headers, whatever the name of the
          topic.
        </p>
      )}
      {topics.length > 0 && (
        <table class="rows fold">
          <thead>
            <tr>
              <th>Topic</th>
              <th class="number">Records</th>
              <th>Newest</th>
            </tr>
          </thead>
          <tbody>
            {topics.map(({ topic, records, newestMs }) => (
              <tr key={topic}>
                <td>
                  <Link isRow to={path('dead-letters', topic)}>
                    {topic}
                  </Link>
                </td>
                <td class="number" data-label={records === 1 ? 'record' : 'records'}>
                  {count(records)}
                </td>
                <td>
                  <Time ms={newestMs} />
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </main>
  )
}

const WATCH_MS = 1_000

export function DeadLetterTopic({ topic }: { readonly topic: string }) {
  const [isWatching, setWatching] = useState(false)
  const live = usePolled<LetterSummary>(
    `dead-letters/${encodeURIComponent(topic)}`,
    isWatching ? WATCH_MS : 10_000,
  )
  const [chosen, setChosen] = useState<ReadonlySet<string>>(new Set())
  const [rate, setRate] = useState('50')
  const [error, setError] = useState<Error | null>(null)
  const { data } = live
  const reasons = data?.reasons ?? []
  const left = reasons
    .filter(({ reason }) => chosen.has(reason))
    .reduce((sum, each) => sum + each.count - each.sentBack, 0)
  const targets = [
    ...new Set(reasons.filter(each => chosen.has(each.reason)).flatMap(each => each.topics)),
  ]
  const lack = me.value?.whyReadOnly
  const toggle = (reason: string) => {
    const next = new Set(chosen)
    if (!next.delete(reason)) next.add(reason)
    setChosen(next)
  }
  const send = async (limit?: number) => {
    try {
      const body = {
        topic,
        reasons: [...chosen],
        rate: Number(rate),
        ...(limit === undefined ? {} : { limit }),
      }
      const { total, tooOften } = await call<RedriveEffect>('POST', 'redrives', body)
      const rest = tooOften > 0 ? `; ${plural(tooOften, 'record')} died 3 times and stay` : ''
      tell(`${plural(total, 'record')} on the way back${rest}`)
      setError(null)
      setWatching(true)
      live.reload()
    } catch (failure) {
      setError(failure as Error)
    }
  }
  return (
    <main>
      <div class="bar">
        <h1>
          <Link to="/dead-letters" class="muted">
            Dead letters
          </Link>
          <span class="muted"> › </span>
          <Link to={path('topics', topic)}>{topic}</Link>
        </h1>
        <span class="muted">
          {data === null ? '' : plural(data.letters, 'record')}
          {data?.isAll === false ? ', the newest ones' : ''}
        </span>
      </div>
      <Freshness live={live} />
      {data?.redrives
        .toReversed()
        .slice(0, 3)
        .map(redrive => (
          <RedriveState key={redrive.id} redrive={redrive} lack={lack} onFailure={setError} />
        ))}
      {reasons.length > 0 && (
        <table class="rows fold">
          <thead>
            <tr>
              <th>Reason</th>
              <th class="number">Records</th>
              <th class="number">Sent back</th>
              <th>From</th>
              <th>Newest</th>
            </tr>
          </thead>
          <tbody>
            {reasons.map(({ reason, count: records, sentBack, topics, newestMs }) => (
              <tr key={reason}>
                <td>
                  <label>
                    <input
                      type="checkbox"
                      data-row=""
                      checked={chosen.has(reason)}
                      onChange={() => toggle(reason)}
                    />{' '}
                    <Text>{reason}</Text>
                  </label>{' '}
                  <Link
                    class="muted"
                    to={`${path('topics', topic)}?where=${encodeURIComponent(`"${reason.replace(/…$/, '').replace(/["\\]/g, '\\$&')}"`)}`}
                  >
                    records
                  </Link>
                </td>
                <td class="number" data-label={records === 1 ? 'record' : 'records'}>
                  {count(records)}
                </td>
                <td class="number" data-label="sent back">
                  {count(sentBack)}
                </td>
                <td>{topics.join(', ')}</td>
                <td>
                  <Time ms={newestMs} isShort />
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      <Failure error={error} />
      {reasons.length > 0 && (
        <div class="bar redrive">
          <span role="status">
            {chosen.size === 0
              ? 'Choose reasons to send their records back.'
              : `${plural(left, 'record')} ${left === 1 ? 'goes' : 'go'} back to ${targets.join(', ')}.`}
          </span>
          <label class="right">
            at most{' '}
            <input
              type="number"
              min="1"
              max="10000"
              value={rate}
              onInput={event => setRate(event.currentTarget.value)}
            />{' '}
            a second
          </label>
          <Button lack={lack} disabled={left === 0} onClick={() => void send(1)}>
            Try one
          </Button>
          <Button class="primary" lack={lack} disabled={left === 0} onClick={() => void send()}>
            Send back {left === 0 ? '' : count(left)}
          </Button>
        </div>
      )}
    </main>
  )
}

function RedriveState(props: {
  readonly redrive: RedriveProgress
  readonly lack: string | null | undefined
  readonly onFailure: (error: Error) => void
}) {
  const { redrive, lack, onFailure } = props
  const { id, total, sent, endedMs, failure, isCancelled } = redrive
  const stop = () => void call('DELETE', `redrives/${id}`, {}).catch(onFailure)
  return (
    <div class={`note ${failure === null ? '' : 'bad'}`}>
      <div class="bar progress">
        <span role="status">
          {count(sent)} of {count(total)} sent back{' '}
          {endedMs !== null && (
            <>
              {failure ?? (isCancelled ? 'and stopped' : '')} <Time ms={endedMs} isShort />
            </>
          )}
        </span>
        {endedMs === null && (
          <>
            <progress max={Math.max(1, total)} value={sent} aria-label="Sent back" />
            <Button lack={lack} onClick={stop}>
              Stop
            </Button>
          </>
        )}
      </div>
    </div>
  )
}
