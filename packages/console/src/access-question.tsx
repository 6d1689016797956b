// "Why may ada not write to orders?": the question is in the address, and the rule is the answer.

import type { AccessDecision } from '@weir/console-api/types'
import { useState } from 'preact/hooks'
import { nameOf, wordOf } from './access-words.ts'
import { me } from './api.ts'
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
    <form class="bar" onSubmit={submit}>
      <b>May</b>
      <input
        name="user"
        aria-label="User"
        placeholder={`user (${user})`}
        defaultValue={query.get('user') ?? ''}
      />
      <select name="operation" aria-label="Operation">
        {OPERATIONS[type]?.map(each => (
          <option key={each} selected={each === (query.get('operation') ?? 'write')}>
            {each}
          </option>
        ))}
      </select>
      <select
        name="type"
        aria-label="Kind of resource"
        value={type}
        onChange={event => setType(event.currentTarget.value)}
      >
        {Object.keys(OPERATIONS).map(each => (
          <option key={each}>{each}</option>
        ))}
      </select>
      {type !== 'cluster' && (
        <input
          name="name"
          required
          aria-label="Name of the resource"
          placeholder="name"
          defaultValue={query.get('name') ?? ''}
        />
      )}
      <input
        name="from"
        aria-label="From address"
        placeholder="from 127.0.0.1"
        defaultValue={query.get('from') ?? ''}
      />
      <button type="submit">Ask why</button>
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
        {isAllowed ? '' : '▲ '}
        <Text>{nameOf(principal)}</Text> {isAllowed ? 'may' : 'may not'} {wordOf(operation)}{' '}
        <Text>{resource}</Text>
      </b>{' '}
      from {host}: <Text>{reason}</Text>.{' '}
      {!isAllowed && !reason.includes(' denies ') && /^[\w ./:@-]+$/.test(command) && (
        <>
          This allows it: <code>{command}</code>
        </>
      )}
    </p>
  )
}
