// weir queues list: what waits, is held, failed and died in each queue.
import { type Cluster, deadLetterTopicOf, openDeadLetters, waitingLetters } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connection/connect.ts'
import { isForbidden, UsageError } from '../../errors.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { printJson } from '../../output/json.ts'
import { renderTable } from '../../output/table.ts'
import {
  isUnavailable,
  type QueueGap,
  type QueueState,
  readAvailable,
  shareGroupIds,
  statesOf,
  type TenantState,
  tenantsOf,
} from '../../queues/queue-state.ts'
import { formatDurationMs } from '../../values/duration.ts'

const MAX_TENANTS = 10

export const listQueuesCommand = defineCommand({
  positionals: {
    groups: {
      type: 'string',
      array: true,
      default: [] as string[],
      defaultDescription: 'all',
      describe: 'Share groups',
    },
  },
  options: {
    ...bootstrapOption,
    ...jsonOption,
    by: {
      type: 'string',
      choices: ['tenant'] as const,
      describe: 'Show the ten tenants with the most waiting records instead',
    },
    tenant: { type: 'string', describe: 'Show only this tenant', requiresArg: true },
  },
  examples: [
    ['$0 queues list', 'show how many records wait in each queue, and for how long'],
    ['$0 queues list mails --by tenant', 'show which tenants have the most waiting records'],
  ],
  completePositional: ['groups'],
  async run({ io }, args) {
    const isByTenant = args.by !== undefined || args.tenant !== undefined
    if (isByTenant && args.groups.length === 0) {
      throw new UsageError('name a group, because its settings define the tenants')
    }
    return await withCluster(io, args, async cluster => {
      const groupIds = await shareGroupIds(cluster, args.groups)
      const warn = (line: string) => void io.stderr.write(`${line}\n`)
      if (isByTenant) {
        const { rows, isComplete } = await tenantRows(cluster, groupIds, args.tenant ?? null, warn)
        if (args.json) printJson(io, rows)
        else void io.stdout.write(renderTable(io.stdout, TENANT_COLUMNS, rows))
        return isComplete ? 0 : 1
      }
      const rows = (await Promise.all(groupIds.map(id => rowsOf(cluster, id, warn)))).flat()
      if (args.json) printJson(io, rows.map(toJson))
      else if (rows.length === 0) {
        void io.stderr.write(
          "No queue has had a consumer yet. Create a queue with 'weir queues create NAME'; it is listed once a consumer joins.\n",
        )
      } else void io.stdout.write(renderTable(io.stdout, COLUMNS, rows))
      return 0
    })
  },
})

type Warn = (line: string) => void

interface Row extends QueueState {
  /** Null if the dead-letter topic is unavailable, or the user may not read it. */
  readonly dead: number | null
  /** The partitions that the counts leave out. */
  readonly gaps: readonly QueueGap[]
}

/** A script must not take a lower bound for the count. */
function toJson({ gaps, ...row }: Row): unknown {
  if (gaps.length === 0) return row
  const { waiting, held, retrying } = row
  const atLeast = { waiting, held, retrying }
  return { ...row, waiting: null, held: null, retrying: null, atLeast, gaps }
}

function countColumn(title: string, name: 'waiting' | 'held' | 'retrying') {
  const cell = (row: Row) => (row.gaps.length === 0 ? row[name] : `at least ${row[name]}`)
  return { title, cell, align: 'right' as const }
}

const COLUMNS = [
  { title: 'GROUP', cell: (row: Row) => row.group },
  { title: 'TOPIC', cell: (row: Row) => row.topic },
  countColumn('WAITING', 'waiting'),
  countColumn('ACQUIRED', 'held'),
  countColumn('RETRYING', 'retrying'),
  { title: 'DEAD-LETTERED', cell: (row: Row) => row.dead, align: 'right' as const },
  {
    title: 'OLDEST',
    cell: (row: Row) => (row.oldestMs === null ? null : formatDurationMs(row.oldestMs)),
    align: 'right' as const,
  },
]

const TENANT_COLUMNS = [
  { title: 'TOPIC', cell: (row: TenantState) => row.topic },
  { title: 'TENANT', cell: (row: TenantState) => row.tenant },
  { title: 'WAITING', cell: (row: TenantState) => row.waiting, align: 'right' as const },
  { title: 'ACQUIRED', cell: (row: TenantState) => row.held, align: 'right' as const },
  { title: 'RETRYING', cell: (row: TenantState) => row.retrying, align: 'right' as const },
]

const NOTHING = { waiting: 0, held: 0, retrying: 0, setAside: 0, oldestMs: null }

async function rowsOf(cluster: Cluster, group: string, warn: Warn): Promise<Row[]> {
  const [{ states, gaps }, letters] = await Promise.all([
    readAvailable(cluster, group),
    lettersOf(cluster, group, warn),
  ])
  warnOfGaps(group, gaps, warn)
  const known = new Map(
    statesOf(group, states, cluster.env.clock.nowMs()).map(state => [state.topic, state]),
  )
  const topics = new Set([...known.keys(), ...gaps.map(({ topic }) => topic)])
  return [...topics].map(topic => {
    const state = known.get(topic) ?? { group, topic, ...NOTHING }
    const dead = letters === null ? null : (letters.get(topic) ?? 0) + state.setAside
    return { ...state, dead, gaps: gaps.filter(gap => gap.topic === topic) }
  })
}

function warnOfGaps(group: string, gaps: readonly QueueGap[], warn: Warn): void {
  const names = gaps.map(({ topic, partition, gap }) => `${topic}-${partition} (${gap})`)
  if (names.length > 0) warn(`The counts of group '${group}' do not include ${names.join(', ')}.`)
}

/** The numbers of the group's dead-letter records, by the topic that they came from. */
async function lettersOf(
  cluster: Cluster,
  groupId: string,
  warn: Warn,
): Promise<Map<string, number> | null> {
  try {
    const topic = await deadLetterTopicOf(cluster, groupId)
    const counts = new Map<string, number>()
    if (topic === null) return counts
    for await (const { origin } of waitingLetters(await openDeadLetters(cluster, topic))) {
      if (origin.group === groupId) counts.set(origin.topic, (counts.get(origin.topic) ?? 0) + 1)
    }
    return counts
  } catch (error) {
    if (isForbidden(error)) return null
    if (!isUnavailable(error)) throw error
    warn(`The dead-letter records of group '${groupId}' cannot be counted: ${error.message}.`)
    return null
  }
}

async function tenantRows(
  cluster: Cluster,
  groupIds: readonly string[],
  tenant: string | null,
  warn: Warn,
): Promise<{ readonly rows: TenantState[]; readonly isComplete: boolean }> {
  const question = { tenantCount: tenant === null ? MAX_TENANTS : 1, tenant }
  let isComplete = true
  const ofGroups = groupIds.map(async groupId => {
    const { states, gaps } = await readAvailable(cluster, groupId, question)
    warnOfGaps(groupId, gaps, warn)
    isComplete &&= gaps.length === 0
    return tenantsOf(groupId, states)
  })
  const rows = (await Promise.all(ofGroups)).flat().slice(0, MAX_TENANTS)
  return { rows, isComplete }
}
