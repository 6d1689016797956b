// Moves a group to a time or a place. The effect is there before anything happens.

import type { Group, MoveEffect } from '@weir/console-api/types'
import { useEffect, useState } from 'preact/hooks'
import { call } from './api.ts'
import { isoText, parseTime, plural } from './format.ts'
import { isUtc, tell } from './store.ts'
import { Inline } from './text.tsx'
import { Dialog, Failure } from './ui.tsx'

const WAYS = [
  ['time', 'a time'],
  ['start', 'the start'],
  ['end', 'the end'],
  ['by', 'so many records on'],
] as const
type Way = (typeof WAYS)[number][0]

const HOUR = 3_600_000

export function MoveForm({
  group,
  onClose,
}: {
  readonly group: Group
  readonly onClose: () => void
}) {
  const [way, setWay] = useState<Way>('time')
  const [time, setTime] = useState(isoText(Date.now() - HOUR).slice(0, 16))
  const [by, setBy] = useState('-100')
  const [topic, setTopic] = useState('')
  const [effect, setEffect] = useState<MoveEffect | null>(null)
  const [error, setError] = useState<Error | null>(null)
  const to = `groups/${encodeURIComponent(group.name)}/offsets`
  const body = {
    to: way,
    ...(topic === '' ? {} : { topic }),
    ...(way === 'time' ? { timeMs: parseTime(time) } : {}),
    ...(way === 'by' ? { by: Number(by) } : {}),
  }
  const wanted = JSON.stringify(body)
  useEffect(() => {
    // Nobody applies what they have not seen.
    setEffect(null)
    let isOld = false
    const timer = setTimeout(() => {
      call<MoveEffect>('POST', `${to}?dryRun=1`, body).then(
        answer => {
          if (isOld) return
          setError(null)
          setEffect(answer)
        },
        failure => isOld || setError(failure),
      )
    }, 150)
    return () => {
      isOld = true
      clearTimeout(timer)
    }
  }, [wanted])
  const apply = async (event: Event) => {
    event.preventDefault()
    try {
      const done = await call<MoveEffect>('POST', to, { ...body, whenEmpty: true })
      tell(
        done.isWaiting
          ? `${group.name} moves when its last member has left`
          : `${group.name} moved. Undo it under Changes, for 7 days.`,
      )
      onClose()
    } catch (failure) {
      setError(failure as Error)
    }
  }
  const isEmpty = effect !== null && effect.againRecords === 0 && effect.skippedRecords === 0
  return (
    <Dialog title={`Move offsets of ${group.name}`} onClose={onClose}>
      <form onSubmit={apply}>
        <fieldset class="bar">
          <legend class="muted">To</legend>
          {WAYS.map(([each, title]) => (
            <label key={each}>
              <input type="radio" name="way" checked={way === each} onChange={() => setWay(each)} />{' '}
              {title}
            </label>
          ))}
        </fieldset>
        {way === 'time' && (
          <label class="field">
            Time, {isUtc.value ? 'UTC' : 'local'}
            <input
              type="datetime-local"
              value={time}
              onInput={event => setTime(event.currentTarget.value)}
            />
          </label>
        )}
        {way === 'by' && (
          <label class="field">
            Records, back with a minus
            <input type="number" value={by} onInput={event => setBy(event.currentTarget.value)} />
          </label>
        )}
        {group.topics.length > 1 && (
          <label class="field">
            Topic
            <select value={topic} onChange={event => setTopic(event.currentTarget.value)}>
              <option value="">all {group.topics.length} topics</option>
              {group.topics.map(name => (
                <option key={name}>{name}</option>
              ))}
            </select>
          </label>
        )}
        <div class="effect" role="status">
          {effect !== null && error === null && <EffectText effect={effect} />}
        </div>
        <Failure error={error} />
        <footer>
          <span class="muted">can be undone for 7 days</span>
          <button
            type="submit"
            class="primary"
            disabled={effect === null || isEmpty || error !== null}
          >
            {effect !== null && effect.members > 0 ? 'Apply when they have left' : 'Apply'}
          </button>
        </footer>
      </form>
    </Dialog>
  )
}

function EffectText({ effect }: { readonly effect: MoveEffect }) {
  const { againRecords, skippedRecords, backPartitions, forwardPartitions, members, first } = effect
  return (
    <>
      {againRecords > 0 && (
        <p>
          <b>
            {plural(againRecords, 'record')} {againRecords === 1 ? 'is' : 'are'} read again
          </b>
          , in {plural(backPartitions, 'partition')}.
          {first !== null && (
            <>
              {' '}
              One of the first:{' '}
              <code>
                {first.key === null ? <Inline bytes={first.value} /> : <Inline bytes={first.key} />}
              </code>
            </>
          )}
        </p>
      )}
      {skippedRecords > 0 && (
        <p>
          <b class="warn">
            {plural(skippedRecords, 'record')} {skippedRecords === 1 ? 'is' : 'are'} skipped
          </b>
          , in {plural(forwardPartitions, 'partition')}.
        </p>
      )}
      {againRecords === 0 && skippedRecords === 0 && (
        <p class="muted">Nothing changes: it is there already.</p>
      )}
      {members > 0 && (
        <p class="note warn">
          {plural(members, 'member')} {members === 1 ? 'is' : 'are'} connected. The move waits until
          the last one has left.
        </p>
      )}
    </>
  )
}
