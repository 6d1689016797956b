// Dead letters: which topics have them, why they died, and their way back.

import type {
  LetterSummary,
  LetterTopics,
  RedriveEffect,
  RedriveProgress,
} from '@weir/console-api/types'
import { useState } from 'preact/hooks'
import { call, me } from './api.ts'
import { count, plural, sentence } from './format.ts'
import { Empty, Missing, number, PageHead, Table, text } from './layout.tsx'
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
      <PageHead
        title="Dead letters"
        about="Records that consumers could not process. A redrive sends them back to their original topic."
      />
      <Freshness live={live} />
      <Silent nodes={live.data?.silent} />
      {live.data !== null && topics.length === 0 && (
        <Empty title="No dead-letter records">
          <p>
            A topic appears here when its newest records have the dead-letter headers of Kafka share
            groups, Kafka Connect or Spring Kafka.
          </p>
        </Empty>
      )}
      {topics.length > 0 && (
        <Table
          columns={[
            text('Dead-letter topic'),
            number('Offsets', 'records and redrive notes'),
            text('Newest record'),
          ]}
          rows={topics}
          keyOf={({ topic }) => topic}
          cells={({ topic, records, newestMs }) => [
            <Link isRow to={path('dead-letters', topic)}>
              {topic}
            </Link>,
            count(records),
            <Time ms={newestMs} />,
          ]}
        />
      )}
    </main>
  )
}

const WATCH_MS = 1_000
const LIST = ['Dead letters', '/dead-letters'] as const

function searchFor(topic: string, reason: string): string {
  const quoted = `"${reason.replace(/…$/, '').replace(/["\\]/g, '\\$&')}"`
  return `${path('topics', topic)}?where=${encodeURIComponent(quoted)}`
}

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
      const rest =
        tooOften > 0 ? ` It skips ${plural(tooOften, 'record')} that failed 3 times.` : ''
      tell(`The redrive of ${plural(total, 'record')} has started.${rest}`)
      setError(null)
      setWatching(true)
      live.reload()
    } catch (failure) {
      setError(failure as Error)
    }
  }
  if (live.error?.status === 404)
    return <Missing what="Topic" name={topic} error={live.error} list={LIST} />
  return (
    <main>
      <PageHead
        title={topic}
        crumbs={[LIST]}
        about={
          data === null
            ? undefined
            : `${data.isAll ? '' : 'The newest '}${plural(data.letters, 'dead-letter record')}, grouped by the reason for the failure.`
        }
      >
        <Link class="button" to={path('topics', topic)}>
          Open topic
        </Link>
      </PageHead>
      <Freshness live={live} />
      {data?.redrives
        .toReversed()
        .slice(0, 3)
        .map(redrive => (
          <RedriveState key={redrive.id} redrive={redrive} lack={lack} onFailure={setError} />
        ))}
      {reasons.length > 0 && (
        <Reasons topic={topic} reasons={reasons} chosen={chosen} toggle={toggle} />
      )}
      <Failure error={error} />
      {reasons.length > 0 && (
        <div class="bar redrive">
          <span role="status">
            {chosen.size === 0
              ? 'Select the reasons whose records you want to redrive.'
              : `${plural(left, 'record')} will be sent back to ${targets.join(', ')}.`}
          </span>
          <label class="right">
            At most{' '}
            <input
              type="number"
              min="1"
              max="10000"
              value={rate}
              onInput={event => setRate(event.currentTarget.value)}
            />{' '}
            records/s
          </label>
          <Button lack={lack} disabled={left === 0} onClick={() => void send(1)}>
            Redrive one
          </Button>
          <Button class="primary" lack={lack} disabled={left === 0} onClick={() => void send()}>
            Redrive {left === 0 ? '' : count(left)}
          </Button>
        </div>
      )}
    </main>
  )
}

function Reasons(props: {
  readonly topic: string
  readonly reasons: LetterSummary['reasons']
  readonly chosen: ReadonlySet<string>
  readonly toggle: (reason: string) => void
}) {
  const { topic, reasons, chosen, toggle } = props
  return (
    <Table
      columns={[
        text('Reason'),
        number('Records'),
        number('Redriven', 'already sent back'),
        text('Original topic'),
        text('Newest record'),
        text('Action'),
      ]}
      rows={reasons}
      keyOf={({ reason }) => reason}
      cells={({ reason, count: records, sentBack, topics, newestMs }) => [
        <label>
          <input
            type="checkbox"
            data-row=""
            checked={chosen.has(reason)}
            onChange={() => toggle(reason)}
          />
          <Text>{reason}</Text>
        </label>,
        count(records),
        count(sentBack),
        topics.join(', '),
        <Time ms={newestMs} isShort />,
        <Link to={searchFor(topic, reason)}>View records</Link>,
      ]}
    />
  )
}

function RedriveState(props: {
  readonly redrive: RedriveProgress
  readonly lack: string | null | undefined
  readonly onFailure: (error: Error) => void
}) {
  const { redrive, lack, onFailure } = props
  const { id, total, sent, sentByOthers = 0, endedMs, failure, isCancelled } = redrive
  const stop = () => void call('DELETE', `redrives/${id}`, {}).catch(onFailure)
  return (
    <div class={`note ${failure === null ? '' : 'bad'}`}>
      <div class="bar progress">
        <span role="status">
          {count(sent)} of {plural(total, 'record')} redriven.{' '}
          {sentByOthers > 0 && `Another redrive sent ${count(sentByOthers)}. `}
          {endedMs !== null && (
            <>
              The redrive {failure !== null ? 'failed' : isCancelled ? 'was stopped' : 'finished'}{' '}
              <Time ms={endedMs} isShort />. {failure !== null && sentence(failure)}
            </>
          )}
        </span>
        {endedMs === null && (
          <>
            <progress max={Math.max(1, total)} value={sent + sentByOthers} aria-label="Redriven" />
            <Button lack={lack} onClick={stop}>
              Stop
            </Button>
          </>
        )}
      </div>
    </div>
  )
}
