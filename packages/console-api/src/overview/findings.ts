// Problems that need attention: each finding with its cause, since when, and the next step. Problems that
// solve themselves within seconds are left out.

import type { Services } from '@weir/broker/inspect'
import { nodeNames, type Sick } from '../topics/partition-health.ts'
import type { Client, Disk, Finding, SilentNode } from '../types.ts'
import type { NodePart } from './node-part.ts'

/** A node that restarts is back sooner. */
const AWAY_MS = 20_000
const MAX_DAYS = 7
const MIN_FREE_SHARE = 0.05
const HOT_FACTOR = 5

export function partitionFindings(
  services: Services,
  sick: readonly Sick[],
  parts: readonly NodePart[],
  nowMs: number,
): Finding[] {
  const seenMs = lastSeen(parts)
  const byCause = new Map<string, Sick[]>()
  for (const each of sick) {
    const { isr, elr, replicas, leader } = each.partition
    const missing =
      leader < 0 ? (isr.length > 0 ? isr : elr) : replicas.filter(id => !isr.includes(id))
    const key = `${3 - each.health} ${missing.join()}`
    byCause.set(key, [...(byCause.get(key) ?? []), each])
  }
  return [...byCause]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([key, of]) => {
      const ids = (key.split(' ')[1] ?? '')
        .split(',')
        .filter(id => id !== '')
        .map(Number)
      return findingOf(services, ids, of, { seenMs, nowMs }) ?? []
    })
}

function findingOf(
  { metadata }: Services,
  ids: readonly number[],
  sick: readonly Sick[],
  { seenMs, nowMs }: { readonly seenMs: ReadonlyMap<number, number>; readonly nowMs: number },
): Finding | null {
  const [first] = sick
  if (first === undefined) return null
  const { topic, health } = first
  const where =
    sick.length === 1
      ? `${topic.name}/${first.partition.partitionIndex}`
      : `${sick.length} partitions (${topic.name}${new Set(sick.map(each => each.topic)).size > 1 ? ' and others' : ''})`
  const names = ids.length === 0 ? 'the brokers' : nodeNames(ids)
  const isStopped = ids.some(id => !metadata.isActive(id))
  const times = ids.flatMap(id => seenMs.get(id) ?? [])
  const sinceMs = isStopped && times.length > 0 ? Math.min(...times) : null
  const to = `/topics/${encodeURIComponent(topic.name)}?tab=partitions`
  const be = ids.length === 1 ? 'is' : 'are'
  if (health === 3) {
    const text = `${where} ${sick.length === 1 ? 'is' : 'are'} offline: the latest records are only on ${names}, which ${be} offline.`
    return { level: 'bad', text, sinceMs, fix: `Start ${names}.`, to, nodes: ids }
  }
  if (sinceMs !== null && nowMs - sinceMs < AWAY_MS) return null
  const cause = isStopped ? `${names} ${be} offline` : `${names} ${be} still catching up`
  const base = { sinceMs, to, nodes: ids }
  const fix = isStopped
    ? `Start ${names}.`
    : "Wait, and check the broker's disk if it does not catch up."
  if (health === 2) {
    const text = `${where} reject${sick.length === 1 ? 's' : ''} writes with acks=all, because the ISR is below min.insync.replicas: ${cause}.`
    return { ...base, level: 'bad', text, fix }
  }
  const text = `${where} ${sick.length === 1 ? 'is' : 'are'} under-replicated: ${cause}.`
  return { ...base, level: 'warn', text, fix }
}

export function lastSeen(parts: readonly NodePart[]): Map<number, number> {
  const seen = new Map<number, number>()
  for (const { lastSeenMs } of parts) {
    for (const [id, ms] of Object.entries(lastSeenMs)) {
      seen.set(Number(id), Math.max(seen.get(Number(id)) ?? 0, Math.round(ms)))
    }
  }
  return seen
}

/** Nodes that do not answer. */
export function nodeFindings(
  { metadata }: Services,
  silent: readonly SilentNode[],
  seenMs: ReadonlyMap<number, number>,
): Finding[] {
  return silent.map(({ nodeId, reason }) => {
    const isActive = metadata.isActive(nodeId)
    const text = isActive
      ? `Broker ${nodeId} is active in the cluster but does not respond to this broker: ${reason}.`
      : `Broker ${nodeId} is offline: it is stopped or cannot reach the controller.`
    const fix = isActive ? 'Check its log and the network.' : `Start broker ${nodeId}.`
    return { level: 'bad', text, sinceMs: seenMs.get(nodeId) ?? null, fix, to: '/nodes' }
  })
}

export function daysLeft({ freeBytes, growthBytesPerDay }: Disk): number {
  return growthBytesPerDay <= 0 ? Number.POSITIVE_INFINITY : freeBytes / growthBytesPerDay
}

export function diskFindings(parts: readonly NodePart[]): Finding[] {
  return parts.flatMap(({ nodeId, disks }) =>
    disks.flatMap((disk): Finding | [] => {
      const { path, isOnline, failure, freeBytes, totalBytes } = disk
      const where = `${path} on broker ${nodeId}`
      const base = { sinceMs: null, to: '/nodes' }
      if (!isOnline) {
        const text = `The log directory ${where} is offline: ${failure ?? 'it has failed'}.`
        return {
          ...base,
          level: 'bad',
          text,
          fix: 'Repair or replace the disk, then restart the broker.',
        }
      }
      const days = daysLeft(disk)
      const fix = 'Shorten the retention of large topics, or add space.'
      if (totalBytes > 0 && freeBytes / totalBytes < MIN_FREE_SHARE) {
        const percent = Math.floor((1 - freeBytes / totalBytes) * 100)
        return { ...base, level: 'bad', text: `The disk of ${where} is ${percent} % full.`, fix }
      }
      // Without a size nothing is known of it.
      if (days > MAX_DAYS || totalBytes === 0) return []
      const when = days < 1 ? 'within a day' : `in about ${Math.round(days)} days`
      return {
        ...base,
        level: 'warn',
        text: `The disk of ${where} will be full ${when} at the current rate of growth.`,
        fix,
      }
    }),
  )
}

const MIN_ERRORS = 5
const RECENT_MS = 10 * 60_000
const MAX_CLIENTS = 5

/** Clients that fail again and again. One mistake is no finding. */
export function clientFindings(clients: readonly Client[], nowMs: number): Finding[] {
  return clients
    .flatMap(({ clientId, host, errors }) =>
      errors.map(error => ({ name: clientId === '' ? host : clientId, clientId, ...error })),
    )
    .filter(({ count, lastMs }) => count >= MIN_ERRORS && nowMs - lastMs < RECENT_MS)
    .sort((a, b) => b.count - a.count)
    .slice(0, MAX_CLIENTS)
    .map(({ name, clientId, count, topic, message, firstMs }) => ({
      level: 'warn',
      text: `Client ${name} received ${count} errors${topic === null ? '' : ` on ${topic}`}: ${message.replace(/\.$/, '')}.`,
      sinceMs: firstMs,
      fix: 'Check what the client sends, and the configuration of the topic.',
      to: `/clients?q=${encodeURIComponent(clientId)}`,
    }))
}

export function loadFindings(parts: readonly NodePart[]): Finding[] {
  const byTopic = new Map<string, NodePart['loads'][number][]>()
  for (const load of parts.flatMap(part => part.loads)) {
    byTopic.set(load.topic, [...(byTopic.get(load.topic) ?? []), load])
  }
  return [...byTopic].flatMap(([topic, loads]): Finding | [] => {
    const [hottest, ...others] = loads.toSorted((a, b) => b.bytes - a.bytes)
    if (hottest === undefined || others.length < 2) return []
    const mean = others.reduce((sum, { bytes }) => sum + bytes, 0) / others.length
    if (hottest.bytes < HOT_FACTOR * Math.max(1, mean)) return []
    const share =
      mean < 1
        ? "nearly all of the topic's traffic"
        : `${Math.round(hottest.bytes / mean)} times the traffic of the other partitions`
    return {
      level: 'warn',
      text: `${topic}/${hottest.partition} receives ${share}.`,
      sinceMs: null,
      fix: 'A few keys probably account for most records. Choose a key with more distinct values.',
      to: `/topics/${encodeURIComponent(topic)}?tab=partitions`,
    }
  })
}
