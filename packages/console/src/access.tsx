// Who may do what: users, ACLs and quotas, as far as one may see them; and why somebody may (not) do
// something.

import type { Access, Acl } from '@weir/console-api/types'
import { AccessQuestion } from './access-question.tsx'
import { nameOf, wordOf } from './access-words.ts'
import { me } from './api.ts'
import { count, plural, size } from './format.ts'
import { usePolled } from './live.ts'
import { Link, useTyped } from './router.tsx'
import { Text } from './text.tsx'
import { Freshness } from './ui.tsx'

const EVERY_MS = 30_000
/** More rows would be slow, and nobody reads them. */
const MAX_ROWS = 300

export function AccessPage() {
  const typed = useTyped('q')
  const live = usePolled<Access>('access', EVERY_MS)
  const words = typed.text
  const { data } = live
  const has = (text: string) => text.toLowerCase().includes(words.toLowerCase())
  return (
    <main>
      <div class="bar">
        <h1>Access</h1>
        <input
          type="search"
          aria-label="User or resource"
          placeholder="user or resource"
          {...typed.input}
        />
        <span class="muted">
          {me.value?.isLoggedIn === false ? 'You are not logged in: most of it is hidden.' : ''}
        </span>
      </div>
      <Freshness live={live} />
      {data?.hasAuthorizer === false && (
        <p class="note">
          Everybody may do everything: this cluster has no authorizer. The setting{' '}
          <code>authorizer.class.name=weir.authorizer</code> changes that.
        </p>
      )}
      <AccessQuestion />
      {data !== null && (
        <>
          <Users access={data} has={has} />
          {data.hasAuthorizer && <Acls access={data} has={has} />}
          <Quotas access={data} has={has} />
        </>
      )}
    </main>
  )
}

interface PartProps {
  readonly access: Access
  readonly has: (text: string) => boolean
}

function Rest({ all, lack, none }: { all: number; lack: string | null; none: string }) {
  if (lack !== null) return <p class="muted">Hidden from you: {lack}.</p>
  if (all === 0) return <p class="muted">{none}</p>
  if (all <= MAX_ROWS) return null
  return <p class="muted">{count(all - MAX_ROWS)} more: type a user or resource above.</p>
}

function Users({ access, has }: PartProps) {
  const { users, superUsers, acls, lacks, hasAuthorizer } = access
  const others = superUsers
    .filter(each => !users.some(({ name }) => each === `User:${name}`))
    .map(name => ({ name: nameOf(name), mechanisms: [] }))
  const shown = [...users, ...others].filter(({ name }) => has(name))
  const countOf = new Map<string, number>()
  for (const { principal } of acls) countOf.set(principal, (countOf.get(principal) ?? 0) + 1)
  return (
    <>
      <h2>Users</h2>
      {shown.length > 0 && (
        <table class="rows fold">
          <thead>
            <tr>
              <th>User</th>
              <th>Logs in with</th>
              {hasAuthorizer && <th class="number">Rights</th>}
            </tr>
          </thead>
          <tbody>
            {shown.slice(0, MAX_ROWS).map(({ name, mechanisms }) => (
              <tr key={name}>
                <td>
                  <Link isRow to={`/access?q=${encodeURIComponent(name)}`}>
                    <Text>{name}</Text>
                  </Link>
                </td>
                <td>{mechanisms.join(', ') || <span class="muted">no password here</span>}</td>
                {hasAuthorizer && (
                  <td class="number">
                    {superUsers.includes(`User:${name}`) ? (
                      <b>may do everything</b>
                    ) : (
                      plural(countOf.get(`User:${name}`) ?? 0, 'ACL')
                    )}
                  </td>
                )}
              </tr>
            ))}
          </tbody>
        </table>
      )}
      <Rest all={shown.length} lack={lacks.users} none="No user has a password here." />
    </>
  )
}

function Acls({ access, has }: PartProps) {
  const { acls, lacks } = access
  const shown = acls
    .filter(({ principal, name }) => has(principal) || has(name))
    .sort((a, b) => (a.principal + a.type + a.name < b.principal + b.type + b.name ? -1 : 1))
  return (
    <>
      <h2>ACLs</h2>
      {shown.length > 0 && (
        <table class="rows fold">
          <thead>
            <tr>
              <th>Who</th>
              <th>May</th>
              <th>On</th>
              <th>From</th>
            </tr>
          </thead>
          <tbody>
            {shown.slice(0, MAX_ROWS).map(acl => (
              <tr key={JSON.stringify(acl)}>
                <td>
                  <Text>{nameOf(acl.principal)}</Text>
                </td>
                <td>
                  {acl.isAllowed ? '' : <b class="bad">▲ not </b>}
                  {acl.operation === 'ALL' ? 'do everything' : wordOf(acl.operation)}
                </td>
                <td>{resourceOf(acl)}</td>
                <td class="muted">{acl.host === '*' ? 'anywhere' : acl.host}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      <Rest all={shown.length} lack={lacks.acls} none="No ACL." />
    </>
  )
}

function resourceOf({ type, name, isPrefix }: Acl) {
  if (type === 'CLUSTER') return 'the cluster'
  const kind = wordOf(type)
  if (name === '*' && !isPrefix) return `every ${kind}`
  return (
    <>
      {kind} <Text>{name}</Text>
      {isPrefix ? <span class="muted">…</span> : ''}
    </>
  )
}

const QUOTAS: Readonly<Record<string, (value: number) => string>> = {
  producer_byte_rate: value => `writes ${size(value)}/s`,
  consumer_byte_rate: value => `reads ${size(value)}/s`,
  request_percentage: value => `${value} % of a processor core`,
  controller_mutation_rate: value => `makes or deletes ${value} partitions/s`,
  connection_creation_rate: value => `${value} new connections/s`,
}

function Quotas({ access, has }: PartProps) {
  const { quotas, lacks } = access
  const shown = quotas.filter(({ entity }) => entity.some(([, name]) => has(name ?? 'every')))
  return (
    <>
      <h2>Quotas of each broker</h2>
      {shown.length > 0 && (
        <table class="rows fold">
          <thead>
            <tr>
              <th>Who</th>
              <th>At most</th>
            </tr>
          </thead>
          <tbody>
            {shown.slice(0, MAX_ROWS).map(({ entity, values }) => (
              <tr key={JSON.stringify(entity)}>
                <td>
                  {entity.map(([type, name], index) => (
                    <span key={type}>
                      {index > 0 ? ', ' : ''}
                      {name === null ? `every other ${type}` : `${type} `}
                      {name !== null && <Text>{name}</Text>}
                    </span>
                  ))}
                </td>
                <td>
                  {values
                    .map(([key, value]) => QUOTAS[key]?.(value) ?? `${key} ${value}`)
                    .join(', ')}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      <Rest all={shown.length} lack={lacks.quotas} none="Nobody has a quota." />
    </>
  )
}
