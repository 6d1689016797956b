// The pages by the first part of their address. What the node does not serve is not in the menu.

import type { JSX } from 'preact'
import { AccessPage } from './access.tsx'
import { Changes } from './changes.tsx'
import { Clients } from './clients.tsx'
import { DeadLetters, DeadLetterTopic } from './dead-letters.tsx'
import { GroupPage } from './group.tsx'
import { Groups } from './groups.tsx'
import type { IconName } from './icons.tsx'
import { Nodes } from './nodes.tsx'
import { OverviewPage } from './overview.tsx'
import { QueuePage } from './queue.tsx'
import { Queues } from './queues.tsx'
import { RecordPage } from './record-page.tsx'
import { Schemas } from './schemas.tsx'
import { SearchPage } from './search-page.tsx'
import { TopicPage } from './topic.tsx'
import { Topics } from './topics.tsx'

interface Page {
  readonly name: string
  /** In the menu. */
  readonly title: string
  readonly feature: IconName
  /** Null: there is no such page. */
  render(parts: readonly string[]): JSX.Element | null
}

export const PAGES: readonly Page[] = [
  { name: '', title: 'Overview', feature: 'overview', render: () => <OverviewPage /> },
  {
    name: 'topics',
    title: 'Topics',
    feature: 'topics',
    render([topic, partition, offset]) {
      if (topic === undefined) return <Topics />
      if (partition === undefined) return <TopicPage key={topic} name={topic} />
      if (!/^\d+$/.test(partition) || !/^\d+$/.test(offset ?? '')) return null
      return <RecordPage topic={topic} partition={partition} offset={offset ?? ''} />
    },
  },
  {
    name: 'groups',
    title: 'Consumer groups',
    feature: 'groups',
    render: ([group]) =>
      group === undefined ? <Groups /> : <GroupPage key={group} name={group} />,
  },
  {
    name: 'queues',
    title: 'Queues',
    feature: 'queues',
    render: ([group]) =>
      group === undefined ? <Queues /> : <QueuePage key={group} name={group} />,
  },
  {
    name: 'dead-letters',
    title: 'Dead letters',
    feature: 'dead-letters',
    render: ([topic]) =>
      topic === undefined ? <DeadLetters /> : <DeadLetterTopic topic={topic} />,
  },
  { name: 'schemas', title: 'Schemas', feature: 'schemas', render: () => <Schemas /> },
  { name: 'nodes', title: 'Brokers', feature: 'nodes', render: () => <Nodes /> },
  { name: 'clients', title: 'Clients', feature: 'clients', render: () => <Clients /> },
  { name: 'access', title: 'Access', feature: 'access', render: () => <AccessPage /> },
  { name: 'search', title: '', feature: 'search', render: () => <SearchPage /> },
  { name: 'changes', title: 'Changes', feature: 'changes', render: () => <Changes /> },
]
