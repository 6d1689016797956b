// Changes settings of a topic, and says first what that does; deletes a topic, whose name has to be typed.

import type {
  ClientsInUse,
  GroupColumns,
  Topic,
  TopicChange,
  TopicSetting,
} from '@weir/console-api/types'
import { useEffect, useState } from 'preact/hooks'
import { call } from './api.ts'
import { plural, size } from './format.ts'
import { useLive } from './live.ts'
import { go, setQuery, usePlace } from './router.tsx'
import { tell } from './store.ts'
import { KEEP } from './topic-form.tsx'
import { Button, Dialog, Failure } from './ui.tsx'

function warningsOf({ deletedBytes, deletedRecords, effects }: TopicChange): string[] {
  const sentences = effects.map(text => `${text.charAt(0).toUpperCase()}${text.slice(1)}.`)
  if (deletedBytes === 0) return sentences
  const deleted = `${plural(deletedRecords, 'record')} (${size(deletedBytes)})`
  return [`The next retention check deletes ${deleted} permanently.`, ...sentences]
}

function Warnings({
  effect,
  prefix = '',
}: {
  readonly effect: TopicChange
  readonly prefix?: string
}) {
  const warnings = warningsOf(effect)
  if (warnings.length === 0) return null
  return (
    <p class="note warn" role="status">
      {prefix}
      {warnings.join(' ')}
    </p>
  )
}

export function Settings({
  topic,
  onChanged,
}: {
  readonly topic: Topic
  readonly onChanged: () => void
}) {
  const { query } = usePlace()
  const [changing, setChanging] = useState<TopicSetting | null>(null)
  const isAll = query.get('all') === '1'
  if (topic.settings === null)
    return <p class="note warn">needs DESCRIBE_CONFIGS on topic {topic.name}</p>
  const usual = new Set([
    'retention.ms',
    'retention.bytes',
    'cleanup.policy',
    'max.message.bytes',
    'min.insync.replicas',
    'compression.type',
  ])
  const shown = topic.settings.filter(each => isAll || !each.isDefault || usual.has(each.name))
  return (
    <>
      <table class="rows fold settings">
        <thead>
          <tr>
            <th>Setting</th>
            <th>Value</th>
            <th>What it does</th>
          </tr>
        </thead>
        <tbody>
          {shown.map(setting => (
            <tr key={setting.name}>
              <td>{setting.name}</td>
              <td>
                <Button
                  class="quiet mono"
                  lack={topic.lacks.alterConfigs}
                  data-row=""
                  onClick={() => setChanging(setting)}
                >
                  {setting.value || '–'}
                </Button>
                {!setting.isDefault && <span class="muted"> changed</span>}
              </td>
              <td class="muted">{setting.doc}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <p>
        <button type="button" onClick={() => setQuery({ all: isAll ? null : '1' })}>
          {isAll ? 'Only the usual ones' : `All ${topic.settings.length} settings`}
        </button>
      </p>
      {changing !== null && (
        <SettingForm
          topic={topic.name}
          setting={changing}
          onChanged={onChanged}
          onClose={() => setChanging(null)}
        />
      )}
    </>
  )
}

function SettingForm(props: {
  readonly topic: string
  readonly setting: TopicSetting
  readonly onChanged: () => void
  readonly onClose: () => void
}) {
  const { topic, setting, onChanged, onClose } = props
  const [value, setValue] = useState(setting.value ?? '')
  const [effect, setEffect] = useState<TopicChange | null>(null)
  const [error, setError] = useState<Error | null>(null)
  const change = (next: string | null, dryRun: boolean) =>
    call<TopicChange>('PATCH', `topics/${encodeURIComponent(topic)}${dryRun ? '?dryRun=1' : ''}`, {
      settings: { [setting.name]: next },
    })
  const [defaultEffect, setDefaultEffect] = useState<TopicChange | null>(null)
  /** The first click only shows the warnings, if there are any. */
  const backToDefault = async () => {
    const preview = defaultEffect === null ? await change(null, true) : null
    if (preview !== null && warningsOf(preview).length > 0) setDefaultEffect(preview)
    else await apply(null)
  }
  useEffect(() => {
    // What is said below is about another value.
    setEffect(null)
    setError(null)
    if (value === (setting.value ?? '')) return
    let isOld = false
    const timer = setTimeout(() => {
      change(value, true).then(
        answer => isOld || setEffect(answer),
        failure => isOld || setError(failure),
      )
    }, 200)
    return () => {
      isOld = true
      clearTimeout(timer)
    }
  }, [value])
  const apply = async (next: string | null) => {
    try {
      await change(next, false)
      tell(
        `${setting.name} of ${topic} ${next === null ? 'is the default again' : `is now ${next}`}; it was ${setting.value}`,
      )
      onChanged()
      onClose()
    } catch (failure) {
      setError(failure as Error)
    }
  }
  const submit = (event: Event) => {
    event.preventDefault()
    void apply(value)
  }
  return (
    <Dialog title={setting.name} onClose={onClose}>
      <form onSubmit={submit}>
        <p class="muted">{setting.doc}</p>
        {setting.name === 'retention.ms' && (
          <p class="bar">
            {KEEP.map(([title, ms]) => (
              <button
                type="button"
                key={title}
                aria-pressed={value === String(ms)}
                onClick={() => setValue(String(ms))}
              >
                {title}
              </button>
            ))}
          </p>
        )}
        <label class="field">
          Value
          <input
            class="mono"
            autofocus
            value={value}
            onInput={event => setValue(event.currentTarget.value)}
          />
        </label>
        {effect !== null && <Warnings effect={effect} />}
        {defaultEffect !== null && <Warnings effect={defaultEffect} prefix="With the default: " />}
        <Failure error={error} />
        <footer>
          {!setting.isDefault && (
            <button type="button" onClick={() => void backToDefault().catch(setError)}>
              {defaultEffect === null ? 'Back to the default' : 'Use the default anyway'}
            </button>
          )}
          <button type="submit" class="primary" disabled={effect === null}>
            Change
          </button>
        </footer>
      </form>
    </Dialog>
  )
}

/** Who would miss it: clients that are connected, and groups that may come back. */
function useUsers(topic: string): readonly string[] {
  const { data } = useLive<ClientsInUse>(`clients?topic=${encodeURIComponent(topic)}`)
  const groups = useLive<GroupColumns>('groups').data
  const clients = (use: 'receivedBytes' | 'sentBytes') =>
    (data?.clients ?? [])
      .filter(({ topics }) => topics.some(each => each.topic === topic && each[use] > 0))
      .map(({ clientId, host }) => clientId || host)
  const readers = (groups?.name ?? []).filter((_, index) => groups?.topics[index]?.includes(topic))
  const named = (what: string, names: readonly string[]) =>
    names.length === 0 ? [] : [`${what} ${[...new Set(names)].slice(0, 5).join(', ')}`]
  return [
    ...named('is written by', clients('receivedBytes')),
    ...named('is read by', clients('sentBytes')),
    ...named(readers.length === 1 ? 'has offsets of group' : 'has offsets of groups', readers),
  ]
}

export function DeleteForm({
  topic,
  onClose,
}: {
  readonly topic: Topic
  readonly onClose: () => void
}) {
  const [typed, setTyped] = useState('')
  const [error, setError] = useState<Error | null>(null)
  const { name, records, bytes } = topic
  const users = useUsers(name)
  const remove = async (event: Event) => {
    event.preventDefault()
    try {
      await call('DELETE', `topics/${encodeURIComponent(name)}`, { name: typed })
      tell(`${name} deleted`)
      onClose()
      go('/topics')
    } catch (failure) {
      setError(failure as Error)
    }
  }
  return (
    <Dialog title={`Delete ${name}`} onClose={onClose}>
      <form onSubmit={remove}>
        <p class="note bad">
          {plural(records, 'record')}, {size(bytes)}. This is final: the broker keeps no deleted
          topics.
        </p>
        {users.length > 0 && (
          <p>
            {name} {users.join('; ')}.
          </p>
        )}
        <label class="field">
          Type the name of the topic
          <input
            autofocus
            autocomplete="off"
            value={typed}
            onInput={event => setTyped(event.currentTarget.value)}
          />
        </label>
        <Failure error={error} />
        <footer>
          <button type="submit" class="danger" disabled={typed !== name}>
            Delete
          </button>
        </footer>
      </form>
    </Dialog>
  )
}
