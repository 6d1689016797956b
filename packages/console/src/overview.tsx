// The start page: problems first, then the cluster's throughput, busiest topics, lagging groups and brokers.

import type { Finding, Overview, Throughput } from '@weir/console-api/types'
import { useState } from 'preact/hooks'
import { Chart, RANGES } from './chart.tsx'
import { ago, bytesPerSecond, count, exactTime, plural } from './format.ts'
import { GroupLink, Lag, TimeLag } from './groups.tsx'
import { Badge, Card, number, PageHead, Stat, Switch, Table, text } from './layout.tsx'
import { useLive, usePolled } from './live.ts'
import { BrokerTable } from './nodes.tsx'
import { Link, path } from './router.tsx'
import { isUtc, useStore } from './store.ts'
import { Text } from './text.tsx'
import { FirstSteps } from './topics.tsx'
import { Freshness } from './ui.tsx'

const THROUGHPUT_MS = 5_000
/** The broker counts the bytes of 500 topics apart, and those of all others under this name. */
const OTHER_TOPICS = '(others)'

export function OverviewPage() {
  const live = useLive<Overview>('overview')
  const { data } = live
  return (
    <main>
      <PageHead
        title="Overview"
        badge={data !== null && live.error === null && <Health overview={data} />}
      />
      <Freshness live={live} />
      {data !== null && (
        <>
          {data.findings.length > 0 && <Findings findings={data.findings} />}
          <Figures overview={data} />
          {data.topics === 0 && <FirstSteps />}
          <ThroughputCard />
          <div class="pairs">
            <BusiestTopics topics={data.busiestTopics} />
            <LaggingGroups groups={data.laggingGroups} />
          </div>
          {data.brokers.length > 0 && (
            <Card
              title="Brokers"
              action={
                <Link class="right" to="/nodes">
                  Details
                </Link>
              }
            >
              <BrokerTable nodes={data.brokers} isShort />
            </Card>
          )}
        </>
      )}
    </main>
  )
}

function Health({ overview }: { readonly overview: Overview }) {
  const { findings, silent, underReplicatedPartitions } = overview
  if (findings.length > 0) {
    return <Badge tone={findings[0]?.level ?? 'warn'}>{plural(findings.length, 'problem')}</Badge>
  }
  if (silent.length + underReplicatedPartitions > 0) return <Badge tone="warn">Degraded</Badge>
  return <Badge tone="good">Healthy</Badge>
}

function Findings({ findings }: { readonly findings: readonly Finding[] }) {
  useStore(isUtc)
  return (
    <ul class="findings">
      {findings.map(({ level, text: problem, sinceMs, fix, to }, index) => (
        // The text has changing numbers in it. As a key, it would make the link lose the focus.
        <li key={index} class={`note ${level}`}>
          <Link isRow to={to}>
            <Text>{problem}</Text>
          </Link>
          <span>
            {sinceMs !== null &&
              `Since ${exactTime(sinceMs, { withMs: false })} (${ago(sinceMs)}). `}
            {fix}
          </span>
        </li>
      ))}
    </ul>
  )
}

function Figures({ overview }: { readonly overview: Overview }) {
  const { nodes, silent, topics, partitions, groups, connections } = overview
  const { underReplicatedPartitions: under, offlinePartitions: offline } = overview
  const atLeast = silent.length > 0 ? '≥ ' : ''
  return (
    <dl class="stats">
      <Stat label="Brokers" hint="online">
        <Link to="/nodes">
          <span class={silent.length > 0 ? 'bad' : ''}>
            {nodes - silent.length} of {nodes}
          </span>
        </Link>
      </Stat>
      <Stat label="Topics" hint={`${plural(partitions, 'partition')}, with internal ones`}>
        <Link to="/topics">{count(topics)}</Link>
      </Stat>
      <Stat label="Under-replicated" hint="partitions missing replicas">
        <span class={under > 0 ? 'warn' : ''}>{count(under)}</span>
      </Stat>
      <Stat label="Offline" hint="partitions with no leader">
        <span class={offline > 0 ? 'bad' : ''}>{count(offline)}</span>
      </Stat>
      <Stat label="Groups" hint="including share groups">
        <Link to="/groups">{count(groups)}</Link>
      </Stat>
      <Stat label="Connections" hint="of clients and brokers">
        <Link to="/clients">
          {atLeast}
          {count(connections)}
        </Link>
      </Stat>
    </dl>
  )
}

function ThroughputCard() {
  const [rangeMs, setRange] = useState<number>(RANGES[0][1])
  const { data } = usePolled<Throughput>(`throughput?rangeMs=${rangeMs}`, THROUGHPUT_MS)
  const missing = data?.silent.map(({ nodeId }) => nodeId) ?? []
  const chart = {
    timeMs: data?.timeMs ?? [],
    format: bytesPerSecond,
    emptyText: data === null ? 'Loading…' : 'The brokers are collecting the first samples.',
  }
  return (
    <Card
      title="Throughput"
      hint={missing.length > 0 ? `without broker ${missing.join(', ')}` : undefined}
      action={<Switch label="Time range" choices={RANGES} value={rangeMs} onChange={setRange} />}
    >
      <div class="pairs">
        <Chart {...chart} title="Bytes in (produced)" values={data?.bytesInPerSecond ?? []} />
        <Chart
          {...chart}
          title="Bytes out (consumed)"
          values={data?.bytesOutPerSecond ?? []}
          isSecond
        />
      </div>
    </Card>
  )
}

function BusiestTopics({ topics }: { readonly topics: Overview['busiestTopics'] }) {
  return (
    <Card
      title="Busiest topics"
      hint="last minute"
      action={
        <Link class="right" to="/topics">
          All topics
        </Link>
      }
    >
      {topics === null || topics.length === 0 ? (
        <p>{topics === null ? 'Measuring…' : 'No topic had traffic in the last minute.'}</p>
      ) : (
        <Table
          columns={[text('Topic'), number('Bytes in'), number('Bytes out')]}
          rows={topics}
          keyOf={({ name }) => name}
          cells={({ name, bytesInPerSecond, bytesOutPerSecond }) => [
            name === OTHER_TOPICS ? (
              'Other topics, together'
            ) : (
              <Link isRow to={path('topics', name)}>
                {name}
              </Link>
            ),
            bytesPerSecond(bytesInPerSecond),
            bytesPerSecond(bytesOutPerSecond),
          ]}
        />
      )}
    </Card>
  )
}

function LaggingGroups({ groups }: { readonly groups: Overview['laggingGroups'] }) {
  return (
    <Card
      title="Consumer lag"
      hint="highest first"
      action={
        <Link class="right" to="/groups">
          All groups
        </Link>
      }
    >
      {groups.length === 0 ? (
        <p>There are no consumer groups yet.</p>
      ) : (
        <Table
          columns={[text('Group'), number('Members'), number('Lag'), number('Time lag')]}
          rows={groups}
          keyOf={({ name }) => name}
          cells={group => [
            <GroupLink name={group.name} />,
            group.members,
            <Lag group={group} />,
            <TimeLag group={group} />,
          ]}
        />
      )}
    </Card>
  )
}
