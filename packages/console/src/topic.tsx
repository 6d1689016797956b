// One topic: its figures, and tabs for its records, partitions, groups, clients, schemas and configuration.

import type { GroupColumns, QueueNames, Topic } from '@weir/console-api/types'
import { useState } from 'preact/hooks'
import { me } from './api.ts'
import { ClientList } from './clients.tsx'
import { count, HEALTH, OFFLINE, rate, readableSetting, sentence, size } from './format.ts'
import { GroupTable, groupRows } from './groups.tsx'
import { Badge, Empty, Missing, number, PageHead, Stat, Table, text } from './layout.tsx'
import { useLive, usePolled } from './live.ts'
import { Records } from './records.tsx'
import { Link, path, usePlace } from './router.tsx'
import { SubjectTable } from './schemas.tsx'
import { SendForm } from './send-form.tsx'
import { Text } from './text.tsx'
import { DeleteForm, PurgeForm } from './topic-delete.tsx'
import { Settings } from './topic-settings.tsx'
import { Button, Freshness, Silent, Tabs, Time } from './ui.tsx'

export const TOPICS = ['Topics', '/topics'] as const
const MAX_NOTES = 5

const TABS: readonly (readonly [tab: string, title: string, feature: string])[] = [
  ['', 'Records', 'topics'],
  ['partitions', 'Partitions', 'topics'],
  ['groups', 'Consumer groups', 'groups'],
  ['clients', 'Clients', 'clients'],
  ['schemas', 'Schemas', 'schemas'],
  ['settings', 'Configuration', 'topics'],
]

export function TopicPage({ name }: { readonly name: string }) {
  const { query } = usePlace()
  const live = useLive<Topic>(`topics/${encodeURIComponent(name)}`)
  const [dialog, setDialog] = useState<'send' | 'purge' | 'delete' | null>(null)
  const topic = live.data
  const tab = query.get('tab') ?? ''
  if (live.error?.status === 404)
    return <Missing what="Topic" name={name} error={live.error} list={TOPICS} />
  if (topic === null) {
    return (
      <main>
        <PageHead title={name} crumbs={[TOPICS]} />
        <Freshness live={live} />
      </main>
    )
  }
  const health = topic.partitions.reduce((worst, each) => Math.max(worst, each.health), 0)
  const close = () => setDialog(null)
  return (
    <main>
      <PageHead
        title={name}
        crumbs={[TOPICS]}
        badge={health > 0 && <HealthBadge health={health} />}
      >
        <Button class="primary" lack={topic.lacks.write} onClick={() => setDialog('send')}>
          Produce record
        </Button>
        <Button lack={topic.lacks.delete} onClick={() => setDialog('purge')}>
          Delete records…
        </Button>
        <Button lack={topic.lacks.delete} onClick={() => setDialog('delete')}>
          Delete topic…
        </Button>
      </PageHead>
      <Freshness live={live} />
      <Silent
        nodes={
          health === OFFLINE || topic.partitions.some(({ end }) => end === undefined)
            ? topic.silent
            : []
        }
      />
      <Figures topic={topic} />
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
      {tab === '' && <Records topic={topic} />}
      {tab === 'partitions' && <Partitions topic={topic} />}
      {tab === 'clients' && <ClientList topic={name} />}
      {tab === 'schemas' && <SubjectTable topic={name} />}
      {tab === 'groups' && <Readers topic={name} />}
      {tab === 'settings' && <Settings topic={topic} onChanged={live.reload} />}
      {dialog === 'send' && <SendForm topic={name} onClose={close} />}
      {dialog === 'purge' && <PurgeForm name={name} onClose={close} />}
      {dialog === 'delete' && <DeleteForm topic={topic} onClose={close} />}
    </main>
  )
}

function HealthBadge({ health }: { readonly health: number }) {
  return (
    <Badge tone={health === 0 ? 'good' : health === 1 ? 'warn' : 'bad'}>{HEALTH[health]}</Badge>
  )
}

function Figures({ topic }: { readonly topic: Topic }) {
  const { records, bytes, partitions, recordsPerSecond, isMeasured } = topic
  const atLeast = partitions.some(({ end }) => end === undefined) ? '≥ ' : ''
  const setting = (name: string) => topic.settings?.find(each => each.name === name)?.value ?? ''
  const readable = (name: string) => readableSetting(name, setting(name)) ?? setting(name)
  const policy = setting('cleanup.policy')
  const sizeLimit =
    readable('retention.bytes') === 'unlimited'
      ? ''
      : `, at most ${readable('retention.bytes')} per partition`
  return (
    <dl class="stats">
      <Stat label="Offsets" hint="records and gaps">
        {atLeast}
        {count(records)}
      </Stat>
      <Stat label="Size" hint="of one replica">
        {atLeast}
        {size(bytes)}
      </Stat>
      <Stat label="Produce rate" hint="records per second">
        {isMeasured === false ? 'measuring…' : rate(recordsPerSecond)}
      </Stat>
      <Stat label="Partitions">{count(partitions.length)}</Stat>
      <Stat label="Replication factor" hint="copies of each partition">
        {partitions[0]?.replicas.length}
      </Stat>
      {policy.includes('delete') && (
        <Stat label="Retention" hint={`policy: ${policy}${sizeLimit}`}>
          {readable('retention.ms')}
        </Stat>
      )}
      {policy === 'compact' && (
        <Stat label="Retention" hint="keeps the latest record per key">
          compacted
        </Stat>
      )}
    </dl>
  )
}

function Readers({ topic }: { readonly topic: string }) {
  const live = useLive<GroupColumns>('groups')
  const queues = usePolled<QueueNames>('queues?names=1', 30_000)
  const queuesHere = (queues.data?.queues ?? []).filter(each => each.topic === topic)
  const groups = groupRows(live.data).filter(({ topics }) => topics.includes(topic))
  return (
    <>
      <Freshness live={live} />
      {queuesHere.map(({ group }) => (
        <p key={group} class="note">
          The share group{' '}
          <Link isRow to={path('queues', group)}>
            <Text>{group}</Text>
          </Link>{' '}
          consumes this topic as a queue.
        </p>
      ))}
      {live.data !== null && queues.data !== null && groups.length === 0 && (
        <Empty title="No consumer groups">
          <p>No consumer group has members or committed offsets on this topic.</p>
        </Empty>
      )}
      {groups.length > 0 && <GroupTable groups={groups} />}
    </>
  )
}

function Partitions({ topic }: { readonly topic: Topic }) {
  const sick = topic.partitions.flatMap(({ index, cause, health }) =>
    cause === null ? [] : { index, cause, health },
  )
  const known = (offset: string | undefined) => (offset === undefined ? '–' : count(offset))
  return (
    <>
      {sick
        .sort((a, b) => b.health - a.health)
        .slice(0, MAX_NOTES)
        .map(({ index, cause, health }) => (
          <p key={index} class={`note ${health > 1 ? 'bad' : 'warn'}`}>
            <b>
              Partition {index}: {HEALTH[health]}.
            </b>{' '}
            {sentence(cause.text)} {sentence(cause.fix)}
          </p>
        ))}
      <Table
        columns={[
          text('Partition'),
          text('State'),
          text('Leader', 'broker ID'),
          text('Replicas', 'brokers with a copy'),
          text('ISR', 'in-sync replicas'),
          number('Start offset', 'oldest record'),
          number('End offset', 'next record'),
          number('Size'),
          number('Oldest batch'),
        ]}
        rows={topic.partitions}
        keyOf={({ index }) => index}
        cells={each => [
          <Link isRow to={`${path('topics', topic.name)}?partition=${each.index}`}>
            Partition {each.index}
          </Link>,
          <HealthBadge health={each.health} />,
          each.leader < 0 ? 'none' : each.leader,
          each.replicas.join(', '),
          <span class={each.health > 0 ? 'warn' : ''}>{each.isr.join(', ') || 'none'}</span>,
          known(each.start),
          known(each.end),
          each.bytes === undefined ? '–' : size(each.bytes),
          <Time ms={each.oldestMs ?? -1} isShort />,
        ]}
      />
    </>
  )
}
