// Creates a topic. An error of the broker is shown at the field that caused it.

import { useState } from 'preact/hooks'
import { type CallError, call, me } from './api.ts'
import { plural, sentence } from './format.ts'
import { Field } from './layout.tsx'
import { go, path } from './router.tsx'
import { tell } from './store.ts'
import { Dialog, Failure } from './ui.tsx'

const SETTINGS = ['cleanup.policy', 'retention.ms', 'retention.bytes']

const FIELD_BY_ERROR: Readonly<Record<string, string>> = {
  INVALID_TOPIC_EXCEPTION: 'name',
  TOPIC_ALREADY_EXISTS: 'name',
  INVALID_PARTITIONS: 'partitions',
  INVALID_REPLICATION_FACTOR: 'copies',
}

function fieldOf({ code, message }: CallError): string | undefined {
  return FIELD_BY_ERROR[code] ?? SETTINGS.find(name => message.includes(name))
}

export function TopicForm({ onClose }: { readonly onClose: () => void }) {
  const [error, setError] = useState<CallError | null>(null)
  const [policy, setPolicy] = useState('')
  const create = async (event: SubmitEvent) => {
    event.preventDefault()
    const element = event.target as HTMLFormElement
    const form = new FormData(element)
    const filled = (names: readonly string[]) =>
      Object.fromEntries(
        names
          .map(name => [name, String(form.get(name) ?? '').trim()])
          .filter(([, value]) => value !== ''),
      )
    const name = String(form.get('name')).trim()
    try {
      await call('POST', 'topics', {
        name,
        ...filled(['partitions', 'copies']),
        settings: filled(SETTINGS),
      })
      tell(`Topic ${name} was created.`)
      onClose()
      go(path('topics', name))
    } catch (failure) {
      setError(failure as CallError)
      element.querySelector<HTMLElement>(`[name="${fieldOf(failure as CallError)}"]`)?.focus()
    }
  }
  const errorAt = (field: string) =>
    error !== null && fieldOf(error) === field ? sentence(error.message) : null
  const isCompactOnly = policy === 'compact'
  return (
    <Dialog title="New topic" onClose={onClose}>
      <form onSubmit={create} onInput={() => setError(null)}>
        <Field
          label="Name"
          hint="Letters, digits, dots, hyphens and underscores."
          error={errorAt('name')}
        >
          <input name="name" required autofocus autocomplete="off" spellcheck={false} />
        </Field>
        <div class="fields">
          <Field
            label="Partitions"
            hint="One consumer of a group reads each partition."
            error={errorAt('partitions')}
          >
            <input name="partitions" type="number" defaultValue="3" />
          </Field>
          <Field
            label="Replication factor"
            hint={`Copies of each partition. The cluster has ${plural(me.value?.nodes ?? 1, 'broker')}.`}
            error={errorAt('copies')}
          >
            <input name="copies" type="number" placeholder="Cluster default" />
          </Field>
        </div>
        <Field label="Cleanup policy" error={errorAt('cleanup.policy')}>
          <select name="cleanup.policy" onChange={event => setPolicy(event.currentTarget.value)}>
            <option value="">Cluster default</option>
            <option value="delete">Delete: remove old records</option>
            <option value="compact">Compact: keep the latest record per key</option>
            <option value="compact,delete">Compact and delete</option>
          </select>
        </Field>
        {!isCompactOnly && (
          <div class="fields">
            <Field
              label="Retention time"
              hint="For example 12h, 7 days or forever."
              error={errorAt('retention.ms')}
            >
              <input name="retention.ms" placeholder="Cluster default" autocomplete="off" />
            </Field>
            <Field
              label="Retention size"
              hint="Per partition, for example 500 MB or 2 GiB."
              error={errorAt('retention.bytes')}
            >
              <input name="retention.bytes" placeholder="Cluster default" autocomplete="off" />
            </Field>
          </div>
        )}
        {error !== null && fieldOf(error) === undefined && <Failure error={error} />}
        <div class="actions">
          <button type="submit" class="primary">
            Create topic
          </button>
        </div>
      </form>
    </Dialog>
  )
}
