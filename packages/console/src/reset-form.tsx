// Resets a group's offsets. The broker's dry run shows each partition's old and new offset first.

import type { Group, MoveEffect } from '@weir/console-api/types'
import { useEffect, useState } from 'preact/hooks'
import { call } from './api.ts'
import { count, isoText, parseTime, plural } from './format.ts'
import { Field, number, Table, text } from './layout.tsx'
import { isUtc, tell } from './store.ts'
import { Inline } from './text.tsx'
import { Dialog, Failure } from './ui.tsx'

const TARGETS = [
  ['time', 'Date and time'],
  ['start', 'Earliest offset'],
  ['end', 'Latest offset'],
  ['offset', 'Specific offset'],
  ['by', 'Shift by a number of records'],
] as const

const HOUR = 3_600_000

/** The effect of the reset in the form. It is null until the broker has responded for exactly this reset. */
function useDryRun(to: string, body: object) {
  const [effect, setEffect] = useState<MoveEffect | null>(null)
  const [error, setError] = useState<Error | null>(null)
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
  return { effect, error, setError }
}

function Scopes({ group }: { readonly group: Group }) {
  return (
    <>
      {' '}
      {group.topics.map(name => (
        <optgroup key={name} label={name}>
          {group.topics.length > 1 && <option value={name}>All partitions of {name}</option>}
          {group.partitions
            .filter(each => each.topic === name)
            .map(each => (
              <option key={each.partition}>{`${name}/${each.partition}`}</option>
            ))}
        </optgroup>
      ))}
    </>
  )
}

export function ResetForm({
  group,
  onClose,
}: {
  readonly group: Group
  readonly onClose: () => void
}) {
  const [target, setTarget] = useState<string>('time')
  const [time, setTime] = useState(isoText(Date.now() - HOUR).slice(0, 16))
  const [by, setBy] = useState('-100')
  const [offset, setOffset] = useState('0')
  /** Empty for all partitions, or else `topic` or `topic/partition`. */
  const [scope, setScope] = useState('')
  const to = `groups/${encodeURIComponent(group.name)}/offsets`
  const [topic, partition] = scope.split('/')
  const body = {
    to: target,
    ...(scope === '' ? {} : { topic, partition }),
    ...(target === 'time' ? { timeMs: parseTime(time) } : {}),
    ...(target === 'by' ? { by } : {}),
    ...(target === 'offset' ? { offset } : {}),
  }
  const { effect, error, setError } = useDryRun(to, body)
  const apply = async (event: Event) => {
    event.preventDefault()
    try {
      const done = await call<MoveEffect>('POST', to, { ...body, whenEmpty: true })
      tell(
        done.isWaiting
          ? `The offsets of ${group.name} will be reset when its last member has left.`
          : `The offsets of ${group.name} were reset.`,
      )
      onClose()
    } catch (failure) {
      setError(failure as Error)
    }
  }
  return (
    <Dialog title={`Reset offsets of ${group.name}`} onClose={onClose}>
      <form onSubmit={apply}>
        <div class="fields">
          <Field label="Partitions">
            <select value={scope} onChange={event => setScope(event.currentTarget.value)}>
              <option value="">All partitions</option>
              <Scopes group={group} />
            </select>
          </Field>
          <Field label="Reset to">
            <select value={target} onChange={event => setTarget(event.currentTarget.value)}>
              {TARGETS.map(([value, title]) => (
                <option key={value} value={value}>
                  {title}
                </option>
              ))}
            </select>
          </Field>
        </div>
        {target === 'time' && (
          <Field
            label={`Time (${isUtc.value ? 'UTC' : 'local'})`}
            hint="The group continues at the first record from this time on."
          >
            <input
              type="datetime-local"
              value={time}
              onInput={event => setTime(event.currentTarget.value)}
            />
          </Field>
        )}
        {target === 'offset' && (
          <Field
            label="Offset"
            hint="An offset outside a partition becomes its earliest or latest offset."
          >
            <input
              type="number"
              min="0"
              value={offset}
              onInput={event => setOffset(event.currentTarget.value)}
            />
          </Field>
        )}
        {target === 'by' && (
          <Field
            label="Records"
            hint="A negative number moves back, and a positive number skips records."
          >
            <input type="number" value={by} onInput={event => setBy(event.currentTarget.value)} />
          </Field>
        )}
        <div class="effect">{effect !== null && error === null && <Preview effect={effect} />}</div>
        <Failure error={error} />
        <div class="actions">
          <span class="muted">You can undo a reset on the Changes page for 7 days.</span>
          <button
            type="submit"
            class="primary"
            disabled={!effect?.partitions.length || error !== null}
          >
            {effect !== null && effect.members > 0 ? 'Apply when the group is empty' : 'Apply'}
          </button>
        </div>
      </form>
    </Dialog>
  )
}

function Preview({ effect }: { readonly effect: MoveEffect }) {
  const { partitions, againRecords, skippedRecords, members, first } = effect
  if (partitions.length === 0)
    return (
      <p class="muted" role="status">
        The group is already at these offsets.
      </p>
    )
  const known = (offset: string | number | null | undefined) =>
    offset == null ? 'none' : count(offset)
  return (
    <>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard has to be able to scroll it. */}
      <section class="scroll" aria-label="Offsets before and after the reset" tabIndex={0}>
        <Table
          columns={[
            text('Partition'),
            number('Committed offset'),
            number('New offset'),
            number('New lag'),
          ]}
          rows={partitions}
          keyOf={({ topic, partition }) => `${topic}/${partition}`}
          cells={({ topic, partition, from, to, lag }) => [
            `${topic}/${partition}`,
            known(from),
            <b>{known(to)}</b>,
            lag == null ? '–' : count(lag),
          ]}
        />
      </section>
      <p role="status">
        {againRecords > 0 && <b>{plural(againRecords, 'record')} will be consumed again. </b>}
        {skippedRecords > 0 && (
          <b class="warn">{plural(skippedRecords, 'record')} will be skipped. </b>
        )}
        {first?.key && (
          <>
            One of the first has the key{' '}
            <code>
              <Inline bytes={first.key} />
            </code>
            .
          </>
        )}
      </p>
      {members > 0 && (
        <p class="note warn">
          The group has {plural(members, 'active member')}. The reset waits up to 24 hours for the
          group to become empty, and you can cancel it until then.
        </p>
      )}
    </>
  )
}
