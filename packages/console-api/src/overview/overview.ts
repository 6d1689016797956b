// GET overview: the problems that need attention, worst first, and the cluster's main figures.

import { isInternalTopic } from '@weir/controller'
import type { HttpResponse } from '@weir/core'
import { CLUSTER_NAME } from '@weir/security'
import { type ApiCall, CHANGES_TOPIC, json } from '../call/api-call.ts'
import { gather } from '../call/gather.ts'
import { type GroupLag, groupLags } from '../groups/group-lag.ts'
import { rowOf } from '../groups/groups.ts'
import { paceOf, statusOf } from '../groups/pace.ts'
import type { TopicFactsCache } from '../topics/topic-facts.ts'
import { visibleTopics } from '../topics/topics.ts'
import type { BusyTopic, Client, Finding, GroupRow, Overview, Pace } from '../types.ts'
import { clientsHere } from './clients.ts'
import {
  clientFindings,
  diskFindings,
  lastSeen,
  loadFindings,
  nodeFindings,
  partitionFindings,
} from './findings.ts'
import { groupFindings, mayNeedAttention, type SlowGroup } from './group-findings.ts'
import { type NodePart, type NodeSources, nodePart } from './node-part.ts'
import { nodesOf } from './nodes.ts'

const MAX_PACES = 20
const PACE_KEPT_MS = 20_000
const MAX_KEPT_PACES = 100
/** The length of the lists of topics and groups. */
const TOP = 5

interface Part extends NodePart {
  readonly groups: number
  readonly slow: readonly SlowGroup[]
  /** The clients that received errors. */
  readonly clients: readonly Client[]
  /** Nodes of earlier versions leave these two out. */
  readonly lagging?: readonly GroupRow[]
  readonly busy?: readonly BusyTopic[] | null
}

export interface OverviewState extends NodeSources {
  readonly topicFacts: TopicFactsCache
  /** The pace that was computed last, by group. */
  readonly paces: Map<string, { readonly atMs: number; readonly pace: Pace }>
}

export async function overview(call: ApiCall, state: OverviewState): Promise<HttpResponse> {
  const { parts, silent } = await gather(call, async (): Promise<Part> => {
    const groups = await groupLags(call)
    const clients = clientsHere(call).filter(({ errors }) => errors.length > 0)
    const slow = await slowGroups(call, state, groups)
    const lagging = mostLagging(groups.filter(({ type }) => type !== 'share').map(rowOf))
    const busy =
      state.history.topics()?.filter(({ name }) => call.sees('DESCRIBE', 'TOPIC', name)) ?? null
    return { ...(await nodePart(call, state)), groups: groups.length, slow, clients, lagging, busy }
  })
  if (call.isFromPeer) return json(parts[0])
  const { services } = call
  const seesNodes = call.sees('DESCRIBE', 'CLUSTER', CLUSTER_NAME)
  const sick = partitionFindings(services, state.survey.sick, parts, call.nowMs).filter(({ to }) =>
    maySee(call, to),
  )
  // What a missing node does to partitions says it all.
  const told = new Set(sick.flatMap(({ nodes = [] }) => nodes))
  const untold = silent.filter(({ nodeId }) => !told.has(nodeId))
  const slow = parts.flatMap(part => part.slow)
  const findings: Finding[] = [
    ...groupFindings(
      slow.filter(group => group.lostRecords > 0),
      call.nowMs,
    ),
    ...sick,
    ...(seesNodes ? nodeFindings(services, untold, lastSeen(parts)) : []),
    ...(seesNodes ? diskFindings(parts) : []),
    ...groupFindings(
      slow.filter(group => group.lostRecords === 0),
      call.nowMs,
    ),
    ...(seesNodes
      ? clientFindings(
          parts.flatMap(({ clients }) => clients),
          call.nowMs,
        )
      : []),
    ...loadFindings(parts).filter(({ to }) => maySee(call, to)),
  ]
  const sum = (value: (part: Part) => number) =>
    parts.reduce((total, part) => total + value(part), 0)
  const topics = visibleTopics(call, state.topicFacts)
  const unhealthy = state.survey.sick.filter(({ topic }) =>
    call.sees('DESCRIBE', 'TOPIC', topic.name),
  )
  const offlinePartitions = unhealthy.filter(({ partition }) => partition.leader < 0).length
  return json<Overview>({
    findings: findings.toSorted((a, b) => Number(a.level === 'warn') - Number(b.level === 'warn')),
    nodes: services.metadata.brokers.size,
    topics: topics.name.length,
    groups: sum(part => part.groups),
    connections: sum(part => part.connections),
    isMeasured: parts.every(part => part.isMeasured),
    bytesInPerSecond: sum(part => part.bytesInPerSecond),
    bytesOutPerSecond: sum(part => part.bytesOutPerSecond),
    disks: seesNodes
      ? parts.flatMap(({ nodeId, disks }) => disks.map(disk => ({ nodeId, ...disk })))
      : [],
    silent,
    nowMs: call.nowMs,
    partitions: topics.partitions.reduce((total, count) => total + count, 0),
    underReplicatedPartitions: unhealthy.length - offlinePartitions,
    offlinePartitions,
    busiestTopics: busiest(parts),
    laggingGroups: mostLagging(parts.flatMap(({ lagging = [] }) => lagging)),
    brokers: seesNodes ? nodesOf(call, state, { parts, silent }) : [],
  })
}

function mostLagging(rows: readonly GroupRow[]): GroupRow[] {
  return rows.toSorted((a, b) => b.records - a.records || (a.name < b.name ? -1 : 1)).slice(0, TOP)
}

function busiest(parts: readonly Part[]): BusyTopic[] | null {
  if (parts.some(({ busy }) => busy === null)) return null
  const sums = new Map<string, BusyTopic>()
  for (const { name, bytesInPerSecond, bytesOutPerSecond } of parts.flatMap(
    ({ busy }) => busy ?? [],
  )) {
    // Internal topics are left out, as in the list of topics.
    if (isInternalTopic(name) || name === CHANGES_TOPIC) continue
    const sum = sums.get(name)
    sums.set(name, {
      name,
      bytesInPerSecond: bytesInPerSecond + (sum?.bytesInPerSecond ?? 0),
      bytesOutPerSecond: bytesOutPerSecond + (sum?.bytesOutPerSecond ?? 0),
    })
  }
  const load = (topic: BusyTopic) => topic.bytesInPerSecond + topic.bytesOutPerSecond
  return [...sums.values()].sort((a, b) => load(b) - load(a)).slice(0, TOP)
}

/** A finding speaks of the topic that it leads to. */
function maySee(call: ApiCall, to: string): boolean {
  const name = decodeURIComponent(to.split('/')[2]?.split('?', 1)[0] ?? '')
  return call.sees('DESCRIBE', 'TOPIC', name)
}

async function slowGroups(
  call: ApiCall,
  state: OverviewState,
  groups: readonly GroupLag[],
): Promise<SlowGroup[]> {
  const behind = groups
    .map(group => ({ group, row: rowOf(group) }))
    .filter(({ row }) => mayNeedAttention(row, call.nowMs))
    .sort((a, b) => b.row.lostRecords - a.row.lostRecords || b.row.behindMs - a.row.behindMs)
    .slice(0, MAX_PACES)
  return await Promise.all(
    behind.map(async ({ group, row }) => {
      const pace = await recentPaceOf(call, state, group)
      return {
        ...row,
        status: statusOf(row, pace),
        caughtUpMs: pace.caughtUpMs,
        lastCommitMs: pace.lastCommitMs,
      }
    }),
  )
}

/** The pace is read from the log of commits, which takes a while and hardly changes within seconds. */
async function recentPaceOf(
  call: ApiCall,
  { paces }: OverviewState,
  group: GroupLag,
): Promise<Pace> {
  const known = paces.get(group.name)
  if (known !== undefined && call.nowMs - known.atMs < PACE_KEPT_MS) return known.pace
  const pace = await paceOf(call, group)
  paces.delete(group.name)
  paces.set(group.name, { atMs: call.nowMs, pace })
  const [oldest] = paces.keys()
  if (oldest !== undefined && paces.size > MAX_KEPT_PACES) paces.delete(oldest)
  return pace
}
