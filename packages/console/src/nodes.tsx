// The brokers of the cluster, with their state, load and disks.

import type { ClusterNode, ClusterNodes, Disk } from '@weir/console-api/types'
import { ago, bytesPerSecond, count, exactTime, plural, size } from './format.ts'
import { Badge, Card, number, PageHead, Table, text } from './layout.tsx'
import { useLive } from './live.ts'
import { isUtc, useStore } from './store.ts'
import { Freshness } from './ui.tsx'

export function Nodes() {
  const live = useLive<ClusterNodes>('nodes')
  const nodes = live.data?.nodes ?? []
  const disks = nodes.flatMap(({ nodeId, disks = [] }) => disks.map(disk => ({ nodeId, ...disk })))
  return (
    <main>
      <PageHead title="Brokers" about="The servers that store partitions and serve clients." />
      <Freshness live={live} />
      {nodes.length > 0 && <BrokerTable nodes={nodes} />}
      {disks.length > 0 && (
        <Card title="Log directories">
          <Table
            columns={[
              text('Path'),
              number('Broker'),
              text('Disk usage'),
              number('Free'),
              text('Forecast'),
            ]}
            rows={disks}
            keyOf={({ nodeId, path }) => `${nodeId} ${path}`}
            cells={disk => [
              <code>{disk.path}</code>,
              disk.nodeId,
              <DiskUsage disk={disk} />,
              disk.totalBytes === 0 ? '–' : size(disk.freeBytes),
              forecastOf(disk),
            ]}
          />
        </Card>
      )}
    </main>
  )
}

function forecastOf({ isOnline, failure, freeBytes, totalBytes, growthBytesPerDay }: Disk): string {
  if (!isOnline || totalBytes === 0) return failure ?? '–'
  if (growthBytesPerDay <= 0) return 'Not growing'
  const days = freeBytes / growthBytesPerDay
  if (days > 365) return 'Room for more than a year'
  return days < 1 ? 'Full within a day' : `Full in about ${plural(Math.round(days), 'day')}`
}

function DiskUsage({ disk }: { readonly disk: Disk }) {
  if (!disk.isOnline) return <Badge tone="bad">Offline</Badge>
  if (disk.totalBytes === 0) return <span class="muted">unknown</span>
  const percent = Math.round((1 - disk.freeBytes / disk.totalBytes) * 100)
  return (
    <span class="nowrap">
      <span class="meter">
        <span style={{ width: `${percent}%` }} />
      </span>
      {percent}%{' '}
    </span>
  )
}

function State({ node }: { readonly node: ClusterNode }) {
  useStore(isUtc)
  const { silent, isActive, lastSeenMs } = node
  if (silent === null) return <Badge tone="good">Online</Badge>
  return (
    <>
      <Badge tone="bad">{isActive ? 'Not responding' : 'Offline'}</Badge>
      {lastSeenMs !== null && (
        <small class="nowrap" title={ago(lastSeenMs)}>
          Last seen {exactTime(lastSeenMs, { withMs: false })}
        </small>
      )}
    </>
  )
}

function controllerOf({ isLeader, isController, isActive }: ClusterNode): string {
  if (isLeader) return 'Active'
  if (!isController) return '–'
  return isActive ? 'Standby' : 'Voter'
}

export function BrokerTable(props: {
  readonly nodes: readonly ClusterNode[]
  readonly isShort?: boolean
}) {
  const { nodes, isShort = false } = props
  const known = (value: number | undefined) => (value === undefined ? '–' : count(value))
  const rateOf = ({ isMeasured }: ClusterNode, bytes: number | undefined) => {
    if (bytes === undefined) return '–'
    return isMeasured ? bytesPerSecond(bytes) : 'measuring…'
  }
  return (
    <Table
      columns={[
        text('Broker'),
        text('State'),
        text('Controller'),
        number('Replicas', 'partitions it stores'),
        number('Leaders', 'partitions it leads'),
        number('Bytes in', 'produced'),
        number('Bytes out', 'consumed'),
        ...(isShort ? [text('Disk usage')] : [number('Connections'), text('Version')]),
      ]}
      rows={nodes}
      keyOf={({ nodeId }) => nodeId}
      cells={node => [
        <>
          <span class="nowrap">
            <b>{node.nodeId}</b> <span class="muted">{node.address}</span>
          </span>
          {node.rack ? <small>Rack {node.rack}</small> : null}
        </>,
        <State node={node} />,
        controllerOf(node),
        known(node.partitions),
        known(node.ledPartitions),
        rateOf(node, node.bytesInPerSecond),
        rateOf(node, node.bytesOutPerSecond),
        ...(isShort
          ? [node.disks?.map(disk => <DiskUsage key={disk.path} disk={disk} />) ?? '–']
          : [known(node.connections), node.version ?? '–']),
      ]}
    />
  )
}
