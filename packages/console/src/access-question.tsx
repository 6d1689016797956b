// "Why may ada not write to orders?": the question is in the address, and the rule is the answer.

import type { AccessDecision } from '@weir/console-api/types'
import { useState } from 'preact/hooks'
import { nameOf, wordOf } from './access-words.ts'
import { me } from './api.ts'
import { Field } from './layout.tsx'
import { usePolled } from './live.ts'
import { setQuery, usePlace } from './router.tsx'
import { Text } from './text.tsx'
import { Freshness } from './ui.tsx'

const OPERATIONS: Readonly<Record<string, readonly string[]>> = {
  topic: [
    'read',
    'write',
    'create',
    'delete',
    'alter',
    'describe',
    'describe-configs',
    'alter-configs',
  ],
  group: ['read', 'describe', 'delete', 'describe-configs', 'alter-configs'],
  cluster: [
    'create',
    'alter',
    'describe',
    'describe-configs',
    'alter-configs',
    'idempotent-write',
    'cluster-action',
  ],
  'transactional-id': ['write', 'describe'],
}
const ASKED = ['user', 'operation', 'type', 'name', 'from'] as const

export function AccessQuestion() {
  const { query } = usePlace()
  const isAsked = query.has('operation')
  const asked = String(new URLSearchParams(ASKED.map(each => [each, query.get(each) ?? ''])))
  const live = usePolled<AccessDecision>(isAsked ? `access/why?${asked}` : null, 10_000)
  return (
    <>
      {/* What is typed stays while the page renders; another question makes another form. */}
      <QuestionForm key={asked} query={query} />
      {isAsked && <Freshness live={live} />}
      {live.data !== null && <Verdict answer={live.data} />}
    </>
  )
}

function QuestionForm({ query }: { readonly query: URLSearchParams }) {
  const [type, setType] = useState(query.get('type') ?? 'topic')
  const submit = (event: SubmitEvent) => {
    event.preventDefault()
    const form = new FormData(event.target as HTMLFormElement)
    setQuery(Object.fromEntries(ASKED.map(each => [each, String(form.get(each) ?? '').trim()])))
  }
  const user = me.value?.user ?? ''
  return (
    <form class="bar browse" onSubmit={submit}>
      <Field label="User">
        <input name="user" placeholder={user} defaultValue={query.get('user') ?? ''} />
      </Field>
      <Field label="Operation">
        <select name="operation">
          {OPERATIONS[type]?.map(each => (
            <option key={each} selected={each === (query.get('operation') ?? 'write')}>
              {each}
            </option>
          ))}
        </select>
      </Field>
      <Field label="Resource type">
        <select name="type" value={type} onChange={event => setType(event.currentTarget.value)}>
          {Object.keys(OPERATIONS).map(each => (
            <option key={each}>{each}</option>
          ))}
        </select>
      </Field>
      {type !== 'cluster' && (
        <Field label="Resource name">
          <input name="name" required defaultValue={query.get('name') ?? ''} />
        </Field>
      )}
      <Field label="Host">
        <input
          name="from"
          size={14}
          placeholder="127.0.0.1"
          defaultValue={query.get('from') ?? ''}
        />
      </Field>
      <button type="submit">Check</button>
    </form>
  )
}

function Verdict({ answer }: { readonly answer: AccessDecision }) {
  const { principal, host, operation, type, name, isAllowed, reason } = answer
  const resource = type === 'CLUSTER' ? 'cluster' : `${wordOf(type)}/${name}`
  const command = `weir acls add ${nameOf(principal)} ${wordOf(operation)} ${resource}`
  return (
    <p class={`note ${isAllowed ? '' : 'warn'}`} role="status">
      <b>
        <Text>{nameOf(principal)}</Text> {isAllowed ? 'may' : 'may not'} {wordOf(operation)}{' '}
        <Text>{resource}</Text>
      </b>{' '}
      from {host}: <Text>{reason}</Text>.{' '}
      {!isAllowed && !reason.includes(' denies ') && /^[\w ./:@-]+$/.test(command) && (
        <>
          This command allows it: <code>{command}</code>
        </>
      )}
    </p>
  )
}
