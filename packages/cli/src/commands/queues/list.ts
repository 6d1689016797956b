// weir queues list: what waits, is held, failed and died in each queue.
import { type Cluster, deadLetterTopicOf, openDeadLetters, waitingLetters } from '@weir/client'
import { defineCommand } from '../../command.ts'
import { withCluster } from '../../connect.ts'
import { isForbidden, UsageError } from '../../errors.ts'
import { bootstrapOption, jsonOption } from '../../options.ts'
import { printJson } from '../../output/json.ts'
import { renderTable } from '../../output/table.ts'
import {
  partitionsOfQueue,
  type QueueState,
  readQueue,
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
      describe: 'Count the ten deepest tenants instead',
    },
    tenant: { type: 'string', describe: 'Count only this tenant', requiresArg: true },
  },
  examples: [
    ['$0 queues list', 'all queues: what waits, and for how long'],
    ['$0 queues list mails --by tenant', 'whose records fill it'],
  ],
  completePositional: ['groups'],
  async run({ io }, args) {
    const isByTenant = args.by !== undefined || args.tenant !== undefined
    if (isByTenant && args.groups.length === 0) {
      throw new UsageError('say which group: tenants are told apart by its settings')
    }
    return await withCluster(io, args, async cluster => {
      const groupIds = await shareGroupIds(cluster, args.groups)
      if (isByTenant) {
        const rows = await tenantRows(cluster, groupIds, args.tenant ?? null)
        if (args.json) printJson(io, rows)
        else void io.stdout.write(renderTable(io.stdout, TENANT_COLUMNS, rows))
        return 0
      }
      const rows = (await Promise.all(groupIds.map(id => rowsOf(cluster, id)))).flat()
      if (args.json) printJson(io, rows)
      else if (rows.length === 0) {
        void io.stderr.write(
          "No queue has had a worker yet. 'weir queues create NAME' makes one; its first worker brings it here.\n",
        )
      } else void io.stdout.write(renderTable(io.stdout, COLUMNS, rows))
      return 0
    })
  },
})

interface Row extends QueueState {
  /** Null for a user who may not read the dead letters. */
  readonly dead: number | null
}

const COLUMNS = [
  { title: 'GROUP', cell: (row: Row) => row.group },
  { title: 'TOPIC', cell: (row: Row) => row.topic },
  { title: 'WAITING', cell: (row: Row) => row.waiting, align: 'right' as const },
  { title: 'HELD', cell: (row: Row) => row.held, align: 'right' as const },
  { title: 'RETRYING', cell: (row: Row) => row.retrying, align: 'right' as const },
  { title: 'DEAD', cell: (row: Row) => row.dead, align: 'right' as const },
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
  { title: 'HELD', cell: (row: TenantState) => row.held, align: 'right' as const },
  { title: 'RETRYING', cell: (row: TenantState) => row.retrying, align: 'right' as const },
]

async function rowsOf(cluster: Cluster, groupId: string): Promise<Row[]> {
  const partitions = await partitionsOfQueue(cluster, groupId)
  const states = statesOf(
    groupId,
    await readQueue(cluster, groupId, partitions),
    cluster.env.clock.nowMs(),
  )
  const letters = await lettersOf(cluster, groupId)
  return states.map(state => {
    if (letters === null) return { ...state, dead: null }
    return { ...state, dead: (letters.get(state.topic) ?? 0) + state.setAside }
  })
}

/** The numbers of the group's dead-letter records, by the topic that they came from. */
async function lettersOf(cluster: Cluster, groupId: string): Promise<Map<string, number> | null> {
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
    throw error
  }
}

async function tenantRows(
  cluster: Cluster,
  groupIds: readonly string[],
  tenant: string | null,
): Promise<TenantState[]> {
  const question = { tenantCount: tenant === null ? MAX_TENANTS : 1, tenant }
  const rows = groupIds.map(async groupId => {
    const partitions = await partitionsOfQueue(cluster, groupId)
    return tenantsOf(groupId, await readQueue(cluster, groupId, partitions, question))
  })
  return (await Promise.all(rows)).flat().slice(0, MAX_TENANTS)
}
