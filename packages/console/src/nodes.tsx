// The nodes of the cluster: which is away, since when, and how full their disks are.

import type { ClusterNode, ClusterNodes } from '@weir/console-api/types'
import { count, size } from './format.ts'
import { useLive } from './live.ts'
import { diskText } from './overview.tsx'
import { Freshness, Time } from './ui.tsx'

export function Nodes() {
  const live = useLive<ClusterNodes>('nodes')
  const nodes = live.data?.nodes ?? []
  const versions = new Set(nodes.flatMap(({ version }) => version ?? []))
  return (
    <main>
      <div class="bar">
        <h1>Nodes</h1>
        {versions.size === 1 && (
          <span class="muted">version {[...versions][0]} on all that answer</span>
        )}
      </div>
      <Freshness live={live} />
      {nodes.length > 0 && (
        <div class="scroll">
          <table class="rows fold">
            <thead>
              <tr>
                <th>Node</th>
                <th>State</th>
                <th class="number">In</th>
                <th class="number">Out</th>
                <th class="number">Connections</th>
                <th class="number">Partitions</th>
                <th>Disk</th>
              </tr>
            </thead>
            <tbody>
              {nodes.map(node => (
                <NodeRow key={node.nodeId} node={node} hasOneVersion={versions.size <= 1} />
              ))}
            </tbody>
          </table>
        </div>
      )}
    </main>
  )
}

function NodeRow({
  node,
  hasOneVersion,
}: {
  readonly node: ClusterNode
  readonly hasOneVersion: boolean
}) {
  const {
    nodeId,
    address,
    rack,
    isActive,
    isController,
    isLeader,
    silent,
    lastSeenMs,
    disks = [],
  } = node
  const role = isLeader ? 'leads the controllers' : isController ? 'controller' : 'broker'
  return (
    <tr>
      <td>
        <b>{nodeId}</b> <span class="muted">{address}</span>
        {rack === null || rack === '' ? '' : <span class="muted"> · {rack}</span>}
      </td>
      <td class="state">
        {silent === null ? (
          <span class="good">● {role}</span>
        ) : (
          <>
            <b class="bad">▲ {isActive ? 'silent' : 'away'}</b>{' '}
            {lastSeenMs !== null && <Time ms={lastSeenMs} />}
          </>
        )}
        {!hasOneVersion && <span class="warn"> version {node.version}</span>}
      </td>
      <td class="number" data-label="in">
        {size(node.bytesInPerSecond ?? 0)}/s
      </td>
      <td class="number" data-label="out">
        {size(node.bytesOutPerSecond ?? 0)}/s
      </td>
      <td class="number" data-label="connections">
        {count(node.connections ?? 0)}
      </td>
      <td class="number" data-label="partitions, led">
        {count(node.partitions ?? 0)}, leads {count(node.ledPartitions ?? 0)}
      </td>
      <td>
        {disks.map(disk => (
          <div key={disk.path} class={disk.isOnline ? '' : 'bad'}>
            {disk.isOnline ? '' : '▲ out of use: '}
            {diskText(disk)} <span class="muted">{disk.path}</span>
          </div>
        ))}
      </td>
    </tr>
  )
}
