// One topic: records first, then its partitions and settings.

import type { GroupColumns, QueueNames, Topic } from '@weir/console-api/types'
import { useState } from 'preact/hooks'
import { me } from './api.ts'
import { ClientList } from './clients.tsx'
import { count, duration, HEALTH, plural, rate, size } from './format.ts'
import { GroupTable } from './groups.tsx'
import { useLive, usePolled } from './live.ts'
import { Records } from './records.tsx'
import { Link, path, usePlace } from './router.tsx'
import { SubjectTable } from './schemas.tsx'
import { SendForm } from './send-form.tsx'
import { Text } from './text.tsx'
import { DeleteForm, Settings } from './topic-settings.tsx'
import { Button, Freshness, Silent, Tabs, Time } from './ui.tsx'

const TABS: readonly (readonly [tab: string, title: string, feature: string])[] = [
  ['', 'Records', 'topics'],
  ['partitions', 'Partitions', 'topics'],
  ['groups', 'Groups', 'groups'],
  ['clients', 'Clients', 'clients'],
  ['schemas', 'Schemas', 'schemas'],
  ['settings', 'Settings', 'topics'],
]

export function keeps(topic: Topic): string {
  const setting = (name: string) => topic.settings?.find(each => each.name === name)?.value ?? ''
  if (topic.settings === null) return ''
  const policy = setting('cleanup.policy')
  if (!policy.includes('delete'))
    return policy === '' ? 'keeps all' : 'keeps the newest of each key'
  const ms = Number(setting('retention.ms'))
  return ms < 0 ? 'keeps all' : `keeps ${duration(ms)}`
}

export function TopicPage({ name }: { readonly name: string }) {
  const { query } = usePlace()
  const live = useLive<Topic>(`topics/${encodeURIComponent(name)}`)
  const [dialog, setDialog] = useState<'send' | 'delete' | null>(null)
  const topic = live.data
  const tab = query.get('tab') ?? ''
  const facts =
    topic === null
      ? []
      : [
          plural(topic.records, 'record'),
          size(topic.bytes),
          `${rate(topic.recordsPerSecond)}/s`,
          plural(topic.partitions.length, 'partition'),
          keeps(topic),
          plural(topic.partitions[0]?.replicas.length ?? 0, 'copy', 'copies'),
        ]
  return (
    <main>
      <div class="bar">
        <h1>
          <Link to="/topics" class="muted">
            Topics
          </Link>
          <span class="muted"> › </span>
          {name}
        </h1>
        <span class="muted facts">{facts.filter(fact => fact !== '').join(' · ')}</span>
        <Button class="primary right" lack={topic?.lacks.write} onClick={() => setDialog('send')}>
          Send record
        </Button>
        <Button lack={topic?.lacks.delete} onClick={() => setDialog('delete')}>
          Delete…
        </Button>
      </div>
      <Tabs class="tabs" label="About the topic" current={tab}>
        {TABS.filter(([, , feature]) => me.value?.features.includes(feature)).map(
          ([each, title]) => (
            <Link
              key={each}
              to={path('topics', name) + (each === '' ? '' : `?tab=${each}`)}
              aria-current={each === tab ? 'page' : undefined}
            >
              {title}
            </Link>
          ),
        )}
      </Tabs>
      <Freshness live={live} />
      <Silent nodes={topic?.silent} />
      {topic !== null && tab === '' && <Records topic={topic} />}
      {topic !== null && tab === 'partitions' && <Partitions topic={topic} />}
      {tab === 'clients' && <ClientList topic={name} />}
      {tab === 'schemas' && <SubjectTable topic={name} />}
      {tab === 'groups' && <Readers topic={name} />}
      {topic !== null && tab === 'settings' && <Settings topic={topic} onChanged={live.reload} />}
      {dialog === 'send' && <SendForm topic={name} onClose={() => setDialog(null)} />}
      {dialog === 'delete' && topic !== null && (
        <DeleteForm topic={topic} onClose={() => setDialog(null)} />
      )}
    </main>
  )
}

function Readers({ topic }: { readonly topic: string }) {
  const live = useLive<GroupColumns>('groups')
  const queues = usePolled<QueueNames>('queues?names=1', 30_000)
  const queuesHere = (queues.data?.queues ?? []).filter(each => each.topic === topic)
  const groups = live.data
  const indexes = [...(groups?.topics.keys() ?? [])].filter(index =>
    groups?.topics[index]?.includes(topic),
  )
  return (
    <>
      <Freshness live={live} />
      {queuesHere.map(({ group }) => (
        <p key={group} class="note">
          <Link isRow to={path('queues', group)}>
            Queue <Text>{group}</Text>
          </Link>
        </p>
      ))}
      {groups !== null && indexes.length === 0 && queues.data !== null && (
        <p class="empty">
          {queuesHere.length === 0 ? 'No group' : 'No other group'} has read from {topic}.
        </p>
      )}
      {groups !== null && indexes.length > 0 && <GroupTable groups={groups} indexes={indexes} />}
    </>
  )
}

function Partitions({ topic }: { readonly topic: Topic }) {
  const sick = topic.partitions.filter(({ cause }) => cause !== null)
  return (
    <>
      {sick.slice(0, 20).map(({ index, cause, health }) => (
        <p key={index} class={`note ${health > 1 ? 'bad' : 'warn'}`}>
          <b>
            {topic.name}/{index} {HEALTH[health]}:
          </b>{' '}
          {cause?.text}. Next step: {cause?.fix}.
        </p>
      ))}
      <div class="scroll">
        <table class="rows">
          <thead>
            <tr>
              <th>Partition</th>
              <th class="number">Records</th>
              <th class="number">Size</th>
              <th class="number">First offset</th>
              <th class="number">End offset</th>
              <th>Oldest</th>
              <th>Leader</th>
              <th>Copies</th>
              <th>State</th>
            </tr>
          </thead>
          <tbody>
            {topic.partitions.map(each => (
              <tr key={each.index}>
                <td>
                  <Link isRow to={`${path('topics', topic.name)}?partition=${each.index}`}>
                    {each.index}
                  </Link>
                </td>
                <td class="number">
                  {each.end === undefined ? '–' : count(Number(each.end) - Number(each.start))}
                </td>
                <td class="number">{each.bytes === undefined ? '–' : size(each.bytes)}</td>
                <td class="number">{each.start === undefined ? '–' : count(each.start)}</td>
                <td class="number">{each.end === undefined ? '–' : count(each.end)}</td>
                <td>
                  <Time ms={each.oldestMs ?? -1} isShort />
                </td>
                <td>{each.leader < 0 ? 'none' : `node ${each.leader}`}</td>
                <td>
                  {each.replicas.map(id => (
                    <span key={id} class={each.isr.includes(id) ? '' : 'bad'}>
                      {each.isr.includes(id) ? id : `▲${id}`}{' '}
                    </span>
                  ))}
                </td>
                <td class={each.health === 0 ? 'muted' : each.health > 1 ? 'bad' : 'warn'}>
                  {HEALTH[each.health]}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </>
  )
}
