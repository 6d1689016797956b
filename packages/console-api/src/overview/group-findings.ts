// The problems of consumer groups on the Overview: lost records, losses ahead, and lag that nobody works off.

import { durationText, plural } from '../call/words.ts'
import { lossOf } from '../groups/pace.ts'
import type { Finding, GroupRow } from '../types.ts'

/** A shorter lag is no problem. */
const BEHIND_MS = 5 * 60_000
/** A loss that is further away is not reported yet. */
const LOSS_AHEAD_MS = 6 * 3_600_000
const MAX_FINDINGS = 5

export interface SlowGroup extends GroupRow {
  readonly status: string
  readonly caughtUpMs: number | null
  /** Nodes of earlier versions leave it out. */
  readonly lastCommitMs?: number | null
}

/** Whether the group's rates are worth measuring for the Overview. */
export function mayNeedAttention(row: GroupRow, nowMs: number): boolean {
  if (row.behindMs > BEHIND_MS || row.lostRecords > 0) return true
  // A group that keeps up with a topic of short retention always has records that would expire soon.
  return lossOf(row, nowMs, row.members === 0 ? LOSS_AHEAD_MS : row.behindMs) !== null
}

export function groupFindings(groups: readonly SlowGroup[], nowMs: number): Finding[] {
  const findings = groups
    .toSorted((a, b) => b.lostRecords - a.lostRecords)
    .flatMap(group => findingOf(group, nowMs) ?? [])
  const more = findings.length - MAX_FINDINGS
  if (more <= 0) return findings
  return [
    ...findings.slice(0, MAX_FINDINGS),
    {
      level: 'warn',
      text: `${more} more ${more === 1 ? 'group is' : 'groups are'} far behind or losing records.`,
      sinceMs: null,
      fix: 'Open the list of consumer groups.',
      to: '/groups',
    },
  ]
}

function findingOf(group: SlowGroup, nowMs: number): Finding | null {
  const { name, members, lossMs, lostRecords, behindMs, status, caughtUpMs, topics } = group
  const to = `/groups/${encodeURIComponent(name)}`
  const oldestMs = Math.round(nowMs - behindMs)
  const where = topics.length === 1 ? (topics[0] ?? '') : plural(topics.length, 'topic')
  const lag = `${plural(group.records, 'record')} (${durationText(behindMs)}) behind on ${where}`
  const fix =
    members === 0
      ? 'Start a consumer, or delete the group if it is no longer used.'
      : "Add consumers, or increase the topic's retention."
  const loss = lossOf(group, nowMs, LOSS_AHEAD_MS)
  const catchesUp = caughtUpMs !== null && (lossMs === null || caughtUpMs < lossMs)
  if (loss !== null && (lostRecords > 0 || !catchesUp)) {
    return { level: 'bad', text: loss, sinceMs: null, fix, to }
  }
  if (status === 'stalled') {
    const text = `Group ${name} is stalled: it has ${plural(members, 'member')}, but its offsets have not advanced for 5 minutes.`
    const advice = "Check the consumers' logs, or restart them."
    return { level: 'bad', text, sinceMs: null, fix: advice, to }
  }
  if (members === 0 && behindMs > BEHIND_MS) {
    const text = `Group ${name} has no members and is ${lag}.`
    return { level: 'warn', text, sinceMs: group.lastCommitMs ?? oldestMs, fix, to }
  }
  if (status === 'falling behind') {
    const text = `Group ${name} is ${lag}, and its lag is growing.`
    return {
      level: 'warn',
      text,
      sinceMs: null,
      fix: 'Add consumers, up to one per partition.',
      to,
    }
  }
  return null
}
