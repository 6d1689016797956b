// GET overview: what needs somebody, worst first, and a few numbers. GET nodes: each node with its disks.

import type { HttpResponse } from '@weir/core'
import { CLUSTER_NAME } from '@weir/security'
import { type ApiCall, json } from '../call/api-call.ts'
import { gather } from '../call/gather.ts'
import { type GroupLag, groupLags } from '../groups/group-lag.ts'
import { paceOf, rowOf, statusOf } from '../groups/groups.ts'
import type { TopicFactsCache } from '../topics/topic-facts.ts'
import { visibleTopics } from '../topics/topics.ts'
import type { Client, ClusterNodes, Finding, GroupRow, Overview, Pace } from '../types.ts'
import { clientsHere } from './clients.ts'
import {
  clientFindings,
  diskFindings,
  lastSeen,
  loadFindings,
  nodeFindings,
  partitionFindings,
} from './findings.ts'
import { type NodePart, type NodeSources, nodePart } from './node-part.ts'

const MINUTE_MS = 60_000
const HOUR_MS = 60 * MINUTE_MS
/** The pace of a group is only computed if it is behind by more than this. */
const BEHIND_MS = 5 * MINUTE_MS
const MAX_PACES = 20
const PACE_KEPT_MS = 20_000
const MAX_KEPT_PACES = 100
const MAX_GROUP_FINDINGS = 5
/** Loss that is further away is no news yet. */
const LOSS_AHEAD_MS = 6 * HOUR_MS

interface SlowGroup extends GroupRow {
  readonly status: string
  readonly caughtUpMs: number | null
}

interface Part extends NodePart {
  readonly groups: number
  readonly slow: readonly SlowGroup[]
  /** Those with errors. */
  readonly clients: readonly Client[]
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
    return { ...(await nodePart(call, state)), groups: groups.length, slow, clients }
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
  return json<Overview>({
    findings: findings.toSorted((a, b) => Number(a.level === 'warn') - Number(b.level === 'warn')),
    nodes: services.metadata.brokers.size,
    topics: visibleTopics(call, state.topicFacts).name.length,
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
  })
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
    .filter(({ row }) => row.behindMs > BEHIND_MS || row.lostRecords > 0)
    .sort((a, b) => b.row.lostRecords - a.row.lostRecords || b.row.behindMs - a.row.behindMs)
    .slice(0, MAX_PACES)
  return await Promise.all(
    behind.map(async ({ group, row }) => {
      const pace = await recentPaceOf(call, state, group)
      return { ...row, status: statusOf(row, pace), caughtUpMs: pace.caughtUpMs }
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

function groupFindings(groups: readonly SlowGroup[], nowMs: number): Finding[] {
  const findings = groups
    .toSorted((a, b) => b.lostRecords - a.lostRecords)
    .flatMap(group => groupFinding(group, nowMs) ?? [])
  const more = findings.length - MAX_GROUP_FINDINGS
  if (more <= 0) return findings
  return [
    ...findings.slice(0, MAX_GROUP_FINDINGS),
    {
      level: 'warn',
      text: `${more} more ${more === 1 ? 'group is' : 'groups are'} far behind or losing records.`,
      sinceMs: null,
      fix: 'Look at the list of groups.',
      to: '/groups',
    },
  ]
}

function groupFinding(group: SlowGroup, nowMs: number): Finding | null {
  const { name, members, lossMs, lostRecords, behindMs, status, caughtUpMs, topics } = group
  const to = `/groups/${encodeURIComponent(name)}`
  const sinceMs = Math.round(nowMs - behindMs)
  const what = topics.length === 1 ? (topics[0] ?? '') : `${topics.length} topics`
  const fix =
    members === 0 ? 'Start a member, or delete the group.' : 'Add members, or keep records longer.'
  if (lostRecords > 0) {
    // The loss may be in only some of several topics.
    const where = topics.length === 1 ? ` of ${what}` : ''
    const text = `Group ${name} has lost ${lostRecords} records${where}: they were deleted before it read them.`
    return { level: 'bad', text, sinceMs: null, fix, to }
  }
  const catchesUp = caughtUpMs !== null && (lossMs === null || caughtUpMs < lossMs)
  if (lossMs !== null && lossMs - nowMs < LOSS_AHEAD_MS && !catchesUp) {
    const hours = (lossMs - nowMs) / HOUR_MS
    const when = hours < 1 ? 'within the hour' : `in about ${Math.round(hours)} h`
    const text = `Group ${name} loses records ${when}: it is ${lengthOf(behindMs)} behind on ${what}.`
    return { level: 'bad', text, sinceMs, fix, to }
  }
  if (status === 'stalled') {
    const text = `Group ${name} stands still: ${members} members are connected, and nothing was committed in 5 minutes.`
    return {
      level: 'bad',
      text,
      sinceMs,
      fix: 'Look at the log of its members, or restart them.',
      to,
    }
  }
  if (members === 0 && behindMs > HOUR_MS) {
    const text = `Group ${name} has no members and is ${lengthOf(behindMs)} behind on ${what}.`
    return { level: 'warn', text, sinceMs, fix, to }
  }
  if (status === 'falling behind') {
    const text = `Group ${name} falls behind on ${what}: it is ${lengthOf(behindMs)} behind and reads less than comes in.`
    return { level: 'warn', text, sinceMs, fix: 'Add members, up to one a partition.', to }
  }
  return null
}

function lengthOf(ms: number): string {
  return ms < 2 * HOUR_MS ? `${Math.round(ms / MINUTE_MS)} min` : `${Math.round(ms / HOUR_MS)} h`
}

export async function listNodes(call: ApiCall, state: NodeSources): Promise<HttpResponse> {
  call.need('DESCRIBE', 'CLUSTER', CLUSTER_NAME)
  const { parts, silent } = await gather(call, () => nodePart(call, state))
  if (call.isFromPeer) return json(parts[0])
  const { metadata, quorum } = call.services
  const { leaderId, membership } = quorum().status()
  const seenMs = lastSeen(parts)
  const nodes = [...metadata.brokers.values()]
    .sort((a, b) => a.brokerId - b.brokerId)
    .map(({ brokerId, endpoints, rack }) => {
      const {
        lastSeenMs: _,
        loads: __,
        ...part
      } = parts.find(each => each.nodeId === brokerId) ?? {
        lastSeenMs: null,
        loads: null,
      }
      return {
        nodeId: brokerId,
        address: endpoints[0] === undefined ? '' : `${endpoints[0].host}:${endpoints[0].port}`,
        rack,
        isActive: metadata.isActive(brokerId),
        isController: membership.voters.includes(brokerId),
        isLeader: leaderId === brokerId,
        silent: silent.find(each => each.nodeId === brokerId)?.reason ?? null,
        lastSeenMs: seenMs.get(brokerId) ?? null,
        ...part,
      }
    })
  return json<ClusterNodes>({ nodes })
}
