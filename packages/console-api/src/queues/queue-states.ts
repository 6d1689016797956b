// What share groups have in their partitions. Only the leader of a partition knows: each node is asked once,
// in the name of the user, for all that it leads.

import { listGroups } from '@weir/broker/inspect'
import type { HttpResponse } from '@weir/core'
import type { SharePartitionsReply } from '@weir/groups'
import { describeQueueApi } from '@weir/protocol'
import { type ApiCall, json } from '../call/api-call.ts'
import { askNode } from '../call/gather.ts'
import { bodyOf, list } from '../call/input.ts'
import type { TenantDepth } from '../types.ts'

/** More queues are left out. */
const MAX_QUEUES = 500
const ASK_MS = 5_000
const NONE = -1

/** A share group on one topic. */
export interface QueuePlace {
  readonly group: string
  readonly hasMembers: boolean
  readonly topic: string
  readonly partitions: readonly number[]
}

export interface QueueQuestion {
  readonly group: string
  readonly topic: string
  readonly partitions: readonly number[]
  /** How many of the next records are named, for each partition. */
  readonly nextCount: number
  readonly tenantCount: number
}

export interface QueuePartition {
  readonly partition: number
  readonly waiting: number
  readonly held: number
  readonly retrying: number
  /** Dead letters that their topic has not taken. */
  readonly setAside: number
  /** When the first record that waits was written; -1: none does. */
  readonly oldestMs: number
  readonly next: readonly number[]
  readonly tenants: readonly TenantDepth[]
}

/** The queues that this node coordinates, or those of one group, as far as the user may see them. */
export async function queuesHere(call: ApiCall, name: string | null = null): Promise<QueuePlace[]> {
  const { services } = call
  const groups = (await listGroups(services))
    .filter(({ groupId, groupType }) => {
      return groupType === 'share' && (name === null || groupId === name)
    })
    .filter(({ groupId }) => call.sees('DESCRIBE', 'GROUP', groupId))
    .slice(0, MAX_QUEUES)
  const places = groups.map(async ({ groupId, groupState }) => {
    const reply = await services.groups.submit<SharePartitionsReply>(groupId, (requestId, shard) =>
      shard.shareAdmin.partitions(requestId, groupId, { mayChange: false }),
    )
    const topics = new Map<string, number[]>()
    for (const { topicName, partitionIndex } of reply.kind === 'found' ? reply.partitions : []) {
      if (!call.sees('READ', 'TOPIC', topicName)) continue
      topics.set(topicName, [...(topics.get(topicName) ?? []), partitionIndex])
    }
    const hasMembers = groupState !== 'Empty'
    return [...topics].map(([topic, partitions]) => {
      return { group: groupId, hasMembers, topic, partitions: partitions.sort((a, b) => a - b) }
    })
  })
  return (await Promise.all(places)).flat()
}

/** In the order of the questions; partitions for which no node answers are left out. */
export async function queueStates(
  call: ApiCall,
  questions: readonly QueueQuestion[],
): Promise<QueuePartition[][]> {
  const { metadata, nodeId } = call.services
  const found: QueuePartition[][] = questions.map(() => [])
  const byLeader = new Map<number, { readonly at: number; readonly question: QueueQuestion }[]>()
  for (const [at, question] of questions.entries()) {
    const led = new Map<number, number[]>()
    for (const partition of question.partitions) {
      const leader = metadata.partition(question.topic, partition)?.leader ?? NONE
      if (leader >= 0) led.set(leader, [...(led.get(leader) ?? []), partition])
    }
    for (const [leader, partitions] of led) {
      const asked = byLeader.get(leader) ?? []
      asked.push({ at, question: { ...question, partitions } })
      byLeader.set(leader, asked)
    }
  }
  const answers = [...byLeader].map(async ([leader, asked]) => {
    const ofNode = asked.map(({ question }) => question)
    const body = { questions: ofNode }
    const question = { method: 'POST', path: 'node/queues', body, timeoutMs: ASK_MS }
    const states =
      leader === nodeId
        ? await statesHere(call, ofNode)
        : await askNode<QueuePartition[][]>(call, leader, question).catch(() => [])
    for (const [index, { at }] of asked.entries()) found[at]?.push(...(states[index] ?? []))
  })
  await Promise.all(answers)
  return found
}

export async function answerQueueStates(call: ApiCall): Promise<HttpResponse> {
  const questions = list(await bodyOf(call), 'questions') as readonly QueueQuestion[]
  return json(await statesHere(call, questions))
}

async function statesHere(
  call: ApiCall,
  questions: readonly QueueQuestion[],
): Promise<QueuePartition[][]> {
  return await Promise.all(
    questions.map(async ({ group: groupId, topic, partitions, nextCount, tenantCount }) => {
      const response = await call.run(describeQueueApi, {
        groupId,
        topicId: call.services.metadata.topic(topic)?.topicId ?? '',
        partitionIndexes: [...partitions],
        nextCount,
        tenantCount,
        tenant: null,
        offset: NONE,
      })
      return response.partitions
        .filter(({ errorCode }) => errorCode === 0)
        .map(each => ({
          partition: each.partitionIndex,
          waiting: each.waiting,
          held: each.held,
          retrying: each.resting,
          setAside: each.setAside,
          oldestMs: each.oldestTimestamp,
          next: each.nextOffsets,
          tenants: each.tenants.map(({ tenant, waiting, held, resting }) => {
            return { tenant, waiting, held, retrying: resting }
          }),
        }))
    }),
  )
}
