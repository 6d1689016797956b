// Deletes a topic, or all of its records. Both dialogs say first what is lost, and ask for the topic's name.

import type { ClientsInUse, GroupColumns, Topic } from '@weir/console-api/types'
import type { ComponentChildren } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { call } from './api.ts'
import { plural, size } from './format.ts'
import { groupRows } from './groups.tsx'
import { Field } from './layout.tsx'
import { useLive } from './live.ts'
import { go, path } from './router.tsx'
import { tell } from './store.ts'
import { Text } from './text.tsx'
import { Dialog, Failure } from './ui.tsx'

const MAX_NAMED = 5

/** The clients that are connected to the topic, and the groups that have offsets on it. */
function Users({ topic }: { readonly topic: string }) {
  const { data } = useLive<ClientsInUse>(`clients?topic=${encodeURIComponent(topic)}`)
  const groups = groupRows(useLive<GroupColumns>('groups').data)
  const clients = (use: 'receivedBytes' | 'sentBytes') =>
    (data?.clients ?? [])
      .filter(({ topics }) => topics.some(each => each.topic === topic && each[use] > 0))
      .map(({ clientId, host }) => clientId || host)
  const lists = [
    ['Connected producers', clients('receivedBytes')],
    ['Connected consumers', clients('sentBytes')],
    [
      'Consumer groups',
      groups.filter(({ topics }) => topics.includes(topic)).map(({ name }) => name),
    ],
  ] as const
  return (
    <>
      {lists
        .filter(([, names]) => names.length > 0)
        .map(([title, names]) => (
          <div key={title}>
            <span class="muted">{title}:</span>{' '}
            <Text>{[...new Set(names)].slice(0, MAX_NAMED).join(', ')}</Text>
            {new Set(names).size > MAX_NAMED && ' and others'}
          </div>
        ))}
    </>
  )
}

function Confirmation(props: {
  readonly action: string
  readonly name: string
  readonly isReady: boolean
  readonly onConfirm: () => Promise<void>
  readonly onClose: () => void
  readonly children: ComponentChildren
}) {
  const { action, name, isReady, onConfirm, onClose, children } = props
  const [typed, setTyped] = useState('')
  const [error, setError] = useState<Error | null>(null)
  const submit = (event: Event) => {
    event.preventDefault()
    onConfirm().then(onClose, setError)
  }
  return (
    <Dialog title={`${action}: ${name}`} onClose={onClose}>
      <form onSubmit={submit}>
        {children}
        <Users topic={name} />
        <Field label="Type the topic's name to confirm">
          <input
            autofocus
            autocomplete="off"
            value={typed}
            onInput={event => setTyped(event.currentTarget.value)}
          />
        </Field>
        <Failure error={error} />
        <div class="actions">
          <button type="submit" class="danger" disabled={typed !== name || !isReady}>
            {action}
          </button>
        </div>
      </form>
    </Dialog>
  )
}

export function DeleteForm({
  topic,
  onClose,
}: {
  readonly topic: Topic
  readonly onClose: () => void
}) {
  const { name, bytes, partitions } = topic
  const isPartial = partitions.some(({ end }) => end === undefined)
  const remove = async () => {
    await call('DELETE', `topics/${encodeURIComponent(name)}`, { name })
    tell(`Topic ${name} was deleted.`)
    go('/topics')
  }
  return (
    <Confirmation action="Delete topic" name={name} isReady onConfirm={remove} onClose={onClose}>
      <p class="note bad">
        This deletes the topic and all of its records ({isPartial && 'at least '}
        {size(bytes)}). It cannot be undone.
      </p>
    </Confirmation>
  )
}

export function PurgeForm({
  name,
  onClose,
}: {
  readonly name: string
  readonly onClose: () => void
}) {
  const [records, setRecords] = useState<number | null>(null)
  const [error, setError] = useState<Error | null>(null)
  const to = `topics/${encodeURIComponent(name)}/purge`
  useEffect(() => {
    call<{ records: number }>('POST', `${to}?dryRun=1`, {}).then(
      preview => setRecords(preview.records),
      setError,
    )
  }, [to])
  const purge = async () => {
    await call('POST', to, {})
    tell(`The records of ${name} were deleted.`)
    go(`${path('topics', name)}?tab=partitions`)
  }
  return (
    <Confirmation
      action="Delete records"
      name={name}
      isReady={records !== null}
      onConfirm={purge}
      onClose={onClose}
    >
      <Failure error={error} />
      {records !== null && (
        <p class="note bad">
          This deletes all records in the topic, which now span {plural(records, 'offset')}. The
          topic and its configuration remain. It cannot be undone.
        </p>
      )}
    </Confirmation>
  )
}
