// Counts the memory of one shard against the two budgets of its broker, and decides whether a request may add to it.
// Groups and their offsets stay for days, and members only for a session. They have separate budgets, so that the
// members of existing groups can still join when there is no room for another group.
//
// Classic groups and offsets count themselves. The state of the other kinds of groups is that of their records.

import { MemoryAccount, MemoryBudget, textBytes } from '@weir/core'
import type { ErrorName, JoinGroupRequest } from '@weir/protocol'
import type { Group } from './group-types.ts'
import { classicMemberBytes, groupBytes, valueBytes } from './memory-estimates.ts'
import type { GroupMetadataRecord, GroupRecord, OffsetRecord } from './records.ts'
import type { RequestContext } from './types.ts'

export interface GroupBudgets {
  /** Groups and committed offsets. */
  readonly stored: MemoryBudget
  /** Members, and the offsets of open transactions. */
  readonly members: MemoryBudget
}

export interface MemoryProblem {
  readonly error: ErrorName
  readonly message: string
}

/** The task offsets that a member of a streams group has reported, which no record holds. */
interface Report {
  readonly memberId: string
  readonly bytes: number
}

const reportKey = (memberId: string): string => `report/${memberId}`

type StateRecord = Exclude<GroupRecord, OffsetRecord | GroupMetadataRecord>

const RECORD_BYTES = 120
/** A partition of a share group also has a state at the share coordinator and at its leader. */
const SHARE_PARTITION_BYTES = 1_000

const isState = (record: GroupRecord): record is StateRecord =>
  record.kind !== 'offset-commit' && record.kind !== 'group-metadata'

function keyOf(record: StateRecord): string {
  if ('memberId' in record) return `${record.kind}/${record.memberId}`
  return 'regex' in record ? `${record.kind}/${record.regex}` : record.kind
}

function recordBytes(record: StateRecord, key: string): number {
  if (record.value === null) return 0
  const { groupId } = record
  let bytes = RECORD_BYTES + groupId.length + 2 * textBytes(key) + valueBytes(record.value)
  // Share groups are not in the table of groups, which counts the others.
  if (record.kind === 'share-metadata') bytes += groupBytes(groupId)
  if (record.kind === 'share-state-partitions') {
    const { initializing, initialized } = record.value
    for (const { partitions } of [...initializing.values(), ...initialized.values()]) {
      bytes += partitions.size * (SHARE_PARTITION_BYTES + 2 * textBytes(groupId))
    }
  }
  return bytes
}

/** The groups of a shard by id, which count as long as they are in it. */
class GroupTable extends Map<string, Group> {
  readonly #memory: GroupMemory

  constructor(memory: GroupMemory) {
    super()
    this.#memory = memory
  }

  override set(groupId: string, group: Group): this {
    const former = this.get(groupId)
    if (former === undefined) this.#memory.stored.add(groupBytes(groupId))
    if (former?.kind === 'classic') former.countIn(null)
    if (group.kind === 'classic') group.countIn(this.#memory)
    return super.set(groupId, group)
  }

  override delete(groupId: string): boolean {
    const former = this.get(groupId)
    if (former !== undefined) this.#memory.stored.add(-groupBytes(groupId))
    if (former?.kind === 'classic') former.countIn(null)
    return super.delete(groupId)
  }
}

export class GroupMemory {
  readonly stored: MemoryAccount
  readonly members: MemoryAccount
  readonly groups: Map<string, Group> = new GroupTable(this)
  /** Group id -> key of a record -> its estimate. */
  readonly #records = new Map<string, Map<string, number>>()

  constructor(budgets: GroupBudgets = { stored: new MemoryBudget(), members: new MemoryBudget() }) {
    this.stored = new MemoryAccount(budgets.stored)
    this.members = new MemoryAccount(budgets.members)
  }

  replay(record: GroupRecord): void {
    if (!isState(record)) return
    const { groupId } = record
    const key = keyOf(record)
    const account = 'memberId' in record ? this.members : this.stored
    account.add(this.#resize(groupId, key, recordBytes(record, key)))
    if (record.kind === 'streams-member' && record.value === null) {
      this.countReport(groupId, { memberId: record.memberId, bytes: 0 })
    }
  }

  countReport(groupId: string, { memberId, bytes }: Report): void {
    this.members.add(this.#resize(groupId, reportKey(memberId), bytes))
  }

  /** Returns the growth. */
  #resize(groupId: string, key: string, bytes: number): number {
    const sizes = this.#records.get(groupId) ?? new Map<string, number>()
    const growth = bytes - (sizes.get(key) ?? 0)
    if (bytes === 0) sizes.delete(key)
    else sizes.set(key, bytes)
    if (sizes.size === 0) this.#records.delete(groupId)
    else this.#records.set(groupId, sizes)
    return growth
  }

  /** Why there is no room for what a heartbeat adds to a group; null if there is. */
  problemOf(
    groupId: string,
    { records }: { readonly records: readonly GroupRecord[] },
    report: Report | null = null,
  ): MemoryProblem | null {
    if (records.length === 0 && report === null) return null
    const sizes = this.#records.get(groupId)
    let storedBytes = sizes === undefined && !this.groups.has(groupId) ? groupBytes(groupId) : 0
    let memberBytes =
      report === null ? 0 : report.bytes - (sizes?.get(reportKey(report.memberId)) ?? 0)
    const latest = new Map(records.filter(isState).map(record => [keyOf(record), record]))
    for (const [key, record] of latest) {
      const growth = recordBytes(record, key) - (sizes?.get(key) ?? 0)
      if ('memberId' in record) memberBytes += growth
      else storedBytes += growth
    }
    if (!this.stored.budget.admits(storedBytes)) return full('groups and offsets', this.stored)
    return this.members.budget.admits(memberBytes) ? null : full('group members', this.members)
  }

  /** Whether there is room for a JoinGroup to a classic group, or to one that it creates. */
  admitsJoin(request: JoinGroupRequest, { clientId }: RequestContext): boolean {
    const { groupId, groupInstanceId, protocols, protocolType } = request
    const group = this.groups.get(groupId)
    // A classic member of a consumer group is checked by its records.
    if (group?.kind === 'consumer' && !group.isEmpty) return true
    const classic = group?.kind === 'classic' ? group : null
    const newBytes = group === undefined ? groupBytes(groupId) : 0
    const longerBytes = textBytes(protocolType) - textBytes(classic?.protocolType ?? 'consumer')
    const knownId = request.memberId || (classic?.staticMembers.get(groupInstanceId ?? '') ?? '')
    // A new member id begins with the instance id or the client id.
    const memberId = knownId || (groupInstanceId ?? clientId)
    const known = classic?.members.get(memberId)
    const bytes = classicMemberBytes({ memberId, groupInstanceId, clientId, protocols })
    const growth = bytes - (known === undefined ? 0 : classicMemberBytes(known))
    return this.stored.budget.admits(newBytes + longerBytes) && this.members.budget.admits(growth)
  }

  close(): void {
    this.stored.close()
    this.members.close()
  }
}

function full(what: string, { budget }: MemoryAccount): MemoryProblem {
  const message = `The coordinator has no memory left for ${what}, which may take up to ${budget.limitBytes} bytes.`
  return { error: 'GROUP_MAX_SIZE_REACHED', message }
}
