// A topic's configuration, and the dialog that changes one setting after a preview of its effect.

import type { Topic, TopicChange, TopicSetting } from '@weir/console-api/types'
import { useEffect, useState } from 'preact/hooks'
import { call } from './api.ts'
import { count, plural, readableSetting, sentence, size } from './format.ts'
import { Badge, Field, Table, text } from './layout.tsx'
import { setQuery, usePlace } from './router.tsx'
import { tell } from './store.ts'
import { Button, Dialog } from './ui.tsx'

function warningsOf({ deletedBytes, deletedRecords, effects }: TopicChange): string[] {
  const sentences = effects.map(sentence)
  if (deletedBytes === 0) return sentences
  const deleted = `up to ${plural(deletedRecords, 'record')} (${size(deletedBytes)})`
  return [`The next retention check permanently deletes ${deleted}.`, ...sentences]
}

function hintFor(name: string, plain: string | null | undefined): string | undefined {
  const isDuration = name.endsWith('.ms')
  if (!isDuration && !name.endsWith('.bytes')) return undefined
  const readable = readableSetting(name, plain ?? null)
  if (readable === 'unlimited') return 'This value means no limit.'
  if (readable !== null)
    return `${count(plain?.trim() ?? 0)} ${isDuration ? 'ms' : 'bytes'} (${readable})`
  return isDuration ? 'For example 90s, 11h or 7 days.' : 'For example 500 MB or 2 GiB.'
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
    return (
      <p class="note warn">
        Viewing the configuration requires the DESCRIBE_CONFIGS permission on this topic.
      </p>
    )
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
      <div class="bar">
        <label>
          <input
            type="checkbox"
            checked={isAll}
            onChange={() => setQuery({ all: isAll ? null : '1' })}
          />
          Show all {topic.settings.length} settings
        </label>
      </div>
      <Table
        class="settings"
        columns={[text('Setting'), text('Value'), text('Description'), text('Action')]}
        rows={shown}
        keyOf={({ name }) => name}
        cells={setting => [
          <code>{setting.name}</code>,
          <>
            <b>{readableSetting(setting.name, setting.value) ?? (setting.value || '–')}</b>{' '}
            {!setting.isDefault && <Badge tone="muted">Overridden</Badge>}
            {readableSetting(setting.name, setting.value) !== null && (
              <small>{setting.value}</small>
            )}
          </>,
          <span class="muted">{setting.doc}</span>,
          <Button
            lack={topic.lacks.alterConfigs}
            data-row=""
            aria-label={`Edit ${setting.name}`}
            onClick={() => setChanging(setting)}
          >
            Edit
          </Button>,
        ]}
      />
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
      tell(`${setting.name} of ${topic} is now ${next ?? 'the default'}. It was ${setting.value}.`)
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
        <Field
          label="Value"
          hint={hintFor(
            setting.name,
            effect?.settings[setting.name] ?? (value === setting.value ? value : null),
          )}
          error={error === null ? null : sentence(error.message)}
        >
          <input
            class="mono"
            autofocus
            value={value}
            onInput={event => setValue(event.currentTarget.value)}
          />
        </Field>
        {effect !== null && <Warnings effect={effect} />}
        {defaultEffect !== null && <Warnings effect={defaultEffect} prefix="With the default: " />}
        <div class="actions">
          {!setting.isDefault && (
            <button type="button" onClick={() => void backToDefault().catch(setError)}>
              {defaultEffect === null ? 'Reset to default' : 'Use the default anyway'}
            </button>
          )}
          <button type="submit" class="primary" disabled={effect === null}>
            Save
          </button>
        </div>
      </form>
    </Dialog>
  )
}
