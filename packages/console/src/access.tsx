// Who may do what: users, ACLs and quotas, as far as one may see them; and why somebody may (not) do
// something.

import type { Access } from '@weir/console-api/types'
import { AccessQuestion } from './access-question.tsx'
import { nameOf, wordOf } from './access-words.ts'
import { me } from './api.ts'
import { count, plural, sentence, size } from './format.ts'
import { Badge, Card, PageHead, Table, text } from './layout.tsx'
import { usePolled } from './live.ts'
import { Link, useTyped } from './router.tsx'
import { Text } from './text.tsx'
import { Filter, Freshness } from './ui.tsx'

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
      <PageHead title="Access" about="Users, access control lists (ACLs) and quotas." />
      <Freshness live={live} />
      {me.value?.isLoggedIn === false && (
        <p class="note">You are not logged in, so some of this information may be hidden.</p>
      )}
      {data?.hasAuthorizer === false && (
        <p class="note">
          This cluster has no authorizer, so every client may do everything. Set{' '}
          <code>authorizer.class.name=weir.authorizer</code> to enforce ACLs.
        </p>
      )}
      <Card title="Check a permission" hint="and see which ACL decides">
        <AccessQuestion />
      </Card>
      <div class="bar">
        <Filter label="Filter by user or resource" typed={typed} />
      </div>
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
  if (lack !== null) return <p>This list is hidden. {sentence(lack)}</p>
  if (all === 0) return <p>{none}</p>
  if (all <= MAX_ROWS) return null
  return <p>{count(all - MAX_ROWS)} more can be found with the filter.</p>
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
    <Card title="Users">
      {shown.length > 0 && (
        <Table
          columns={[text('User'), text('SASL mechanisms'), text('Permissions')]}
          rows={shown.slice(0, MAX_ROWS)}
          keyOf={({ name }) => name}
          cells={({ name, mechanisms }) => [
            <Link isRow to={`/access?q=${encodeURIComponent(name)}`}>
              <Text>{name}</Text>
            </Link>,
            mechanisms.join(', ') || <span class="muted">no password on this cluster</span>,
            !hasAuthorizer ? (
              'Unrestricted'
            ) : superUsers.includes(`User:${name}`) ? (
              <Badge tone="warn">Super user</Badge>
            ) : (
              plural(countOf.get(`User:${name}`) ?? 0, 'ACL')
            ),
          ]}
        />
      )}
      <Rest all={shown.length} lack={lacks.users} none="No users were found." />
    </Card>
  )
}

function Acls({ access, has }: PartProps) {
  const { acls, lacks } = access
  const shown = acls
    .filter(({ principal, name }) => has(principal) || has(name))
    .sort((a, b) => (a.principal + a.type + a.name < b.principal + b.type + b.name ? -1 : 1))
  return (
    <Card title="ACLs">
      {shown.length > 0 && (
        <Table
          columns={[
            text('Principal'),
            text('Permission'),
            text('Operation'),
            text('Resource'),
            text('Pattern'),
            text('Host'),
          ]}
          rows={shown.slice(0, MAX_ROWS)}
          keyOf={acl => JSON.stringify(acl)}
          cells={acl => [
            <Text>{nameOf(acl.principal)}</Text>,
            <Badge tone={acl.isAllowed ? 'good' : 'bad'}>{acl.isAllowed ? 'Allow' : 'Deny'}</Badge>,
            wordOf(acl.operation),
            acl.type === 'CLUSTER' ? (
              'cluster'
            ) : (
              <>
                <span class="muted">{wordOf(acl.type)}</span> <Text>{acl.name}</Text>
              </>
            ),
            acl.isPrefix ? 'Prefixed' : 'Literal',
            acl.host === '*' ? 'Any' : acl.host,
          ]}
        />
      )}
      <Rest all={shown.length} lack={lacks.acls} none="No ACLs were found." />
    </Card>
  )
}

const QUOTAS: Readonly<Record<string, (value: number) => string>> = {
  producer_byte_rate: value => `produce ${size(value)}/s`,
  consumer_byte_rate: value => `consume ${size(value)}/s`,
  request_percentage: value => `${value} % of request time`,
  controller_mutation_rate: value => `${value} partition mutations/s`,
  connection_creation_rate: value => `${value} new connections/s`,
}

function Quotas({ access, has }: PartProps) {
  const { quotas, lacks } = access
  const shown = quotas.filter(({ entity }) => entity.some(([, name]) => has(name ?? 'default')))
  return (
    <Card title="Quotas" hint="apply on each broker">
      {shown.length > 0 && (
        <Table
          columns={[text('Applies to'), text('Limits')]}
          rows={shown.slice(0, MAX_ROWS)}
          keyOf={({ entity }) => JSON.stringify(entity)}
          cells={({ entity, values }) => [
            <Text>
              {entity
                .map(([type, name]) => (name === null ? `default ${type}` : `${type} ${name}`))
                .join(', ')}
            </Text>,
            values.map(([key, value]) => QUOTAS[key]?.(value) ?? `${key} ${value}`).join(', '),
          ]}
        />
      )}
      <Rest all={shown.length} lack={lacks.quotas} none="No quotas were found." />
    </Card>
  )
}
