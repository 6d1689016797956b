import { MemoryBudget } from '@weir/core'
import { SimRandom } from '@weir/core/sim'
import { errorName } from '@weir/protocol'
import t from 'tap'
import type { GroupEffects } from './effects.ts'
import { GroupShard } from './group-shard.ts'
import { NO_TOPICS, ShardHarness } from './testing/shard-harness.ts'
import { DEFAULT_GROUPS_CONFIG } from './types.ts'

const LIMIT_BYTES = 100_000
const CONFIG = { ...DEFAULT_GROUPS_CONFIG, initialRebalanceDelayMs: 0 }
const CONTEXT = { apiVersion: 9, clientId: 'c', clientHost: '/h', nowMs: 0 }
const DAY_MS = 86_400_000

function open(limitBytes = LIMIT_BYTES) {
  const budgets = { stored: new MemoryBudget(limitBytes), members: new MemoryBudget(limitBytes) }
  const harness = new ShardHarness(new SimRandom(1), CONFIG, NO_TOPICS)
  harness.newShard = () => new GroupShard(new SimRandom(1), CONFIG, NO_TOPICS, budgets)
  const shard = harness.newShard()
  harness.shard = shard
  harness.apply(shard.start(0), 0)
  const reply = (effects: GroupEffects) => harness.apply(effects, 0)[0]?.response as never
  const error = ({ errorCode }: { errorCode: number }) => errorName(errorCode)
  const inner = ({ response }: { response: { errorCode: number } }) => error(response)
  const beat = {
    memberId: 'm',
    memberEpoch: 0,
    instanceId: null,
    rackId: null,
    rebalanceTimeoutMs: 1_000,
  }
  const send = {
    commit(groupId: string, committedMetadata: string, count = 1) {
      const partitions = Array.from({ length: count }, (_, partitionIndex) => ({
        partitionIndex,
        committedOffset: 1,
        committedLeaderEpoch: -1,
        committedMetadata,
      }))
      const topics = [{ name: 't', topicId: 'AAAAAAAAAAAAAAAAAAAAAA', partitions }]
      const request = {
        groupId,
        generationIdOrMemberEpoch: -1,
        memberId: '',
        groupInstanceId: null,
        retentionTimeMs: -1,
        topics,
      }
      const response: { topics: [{ partitions: [{ errorCode: number }] }] } = reply(
        shard.offsets.commit(1, request as never, CONTEXT),
      )
      return error(response.topics[0].partitions[0])
    },
    classic(groupId: string, text: string, groupInstanceId: string | null = 'i') {
      const protocols = [{ name: 'range', metadata: Buffer.from(text) }]
      const request = {
        groupId,
        memberId: '',
        groupInstanceId,
        sessionTimeoutMs: 10_000,
        rebalanceTimeoutMs: 10_000,
        protocolType: 'consumer',
        protocols,
      }
      return error(reply(shard.joinGroup(1, request as never, CONTEXT)))
    },
    consumer(groupId: string, text: string) {
      const request = {
        ...beat,
        groupId,
        subscribedTopicNames: [text],
        subscribedTopicRegex: null,
        serverAssignor: null,
        topicPartitions: [],
      }
      return error(reply(shard.consumerGroupHeartbeat(1, request as never, CONTEXT)))
    },
    share(groupId: string, text: string) {
      const request = { ...beat, groupId, subscribedTopicNames: [text] }
      return inner(reply(shard.shares.heartbeat(1, request as never, CONTEXT)))
    },
    streams(groupId: string, text: string) {
      const subtopology = {
        subtopologyId: '0',
        sourceTopics: ['t'],
        sourceTopicRegex: [],
        stateChangelogTopics: [],
        repartitionSinkTopics: [],
        repartitionSourceTopics: [],
        copartitionGroups: [],
      }
      const request = {
        ...beat,
        groupId,
        endpointInformationEpoch: 0,
        topology: { epoch: 0, subtopologies: [subtopology] },
        activeTasks: [],
        standbyTasks: [],
        warmupTasks: [],
        processId: 'p',
        userEndpoint: null,
        clientTags: [],
        taskOffsets: [{ subtopologyId: text, partition: 0, offset: 0 }],
        taskEndOffsets: null,
        shutdownApplication: false,
      }
      return inner(reply(shard.streams.heartbeat(1, request as never, CONTEXT)))
    },
  }
  const expireUntil = (endMs: number) => {
    for (let nowMs = shard.nextDeadlineMs(); nowMs <= endMs; nowMs = shard.nextDeadlineMs()) {
      harness.apply(shard.expire(nowMs), nowMs)
    }
  }
  return { budgets, harness, shard, send, expireUntil }
}

/** Sends until a request is refused. */
function fill(send: (groupId: string) => string) {
  for (let count = 0; count < 1_000; count++) {
    const error = send(`g${count}`)
    if (error !== 'NONE') return { count, error }
  }
  return { count: 1_000, error: 'NONE' }
}

for (const kind of ['classic', 'consumer', 'share', 'streams'] as const) {
  t.test(
    `${kind} members are refused at the limit, and free their memory when they expire`,
    async t => {
      const { budgets, send, expireUntil } = open()
      const join = (groupId: string) => send[kind](groupId, 'x'.repeat(20_000))
      t.same(fill(join), { count: 4, error: 'GROUP_MAX_SIZE_REACHED' })
      expireUntil(DAY_MS)
      t.equal(budgets.members.usedBytes, 0)
      if (kind !== 'share') t.equal(budgets.stored.usedBytes, 0, 'empty groups expire')
      t.equal(join('later'), 'NONE')
    },
  )
}

t.test('member ids that never join count until they expire', async t => {
  const { budgets, send, expireUntil } = open()
  const { error } = fill(() => send.classic('g', '', null).replace('MEMBER_ID_REQUIRED', 'NONE'))
  t.equal(error, 'GROUP_MAX_SIZE_REACHED')
  expireUntil(DAY_MS)
  t.equal(budgets.members.usedBytes, 0)
})

t.test('at the limit of offsets, existing groups still commit and take members', async t => {
  const { budgets, send, expireUntil } = open()
  const metadata = 'x'.repeat(4_000)
  t.same(
    fill(groupId => send.commit(groupId, metadata, 5)),
    { count: 4, error: 'INVALID_COMMIT_OFFSET_SIZE' },
  )
  fill(groupId => send.commit(`small-${groupId}`, ''))
  t.equal(send.classic('new', ''), 'GROUP_MAX_SIZE_REACHED')
  t.equal(send.commit('g0', 'y'.repeat(4_000), 5), 'NONE')
  t.equal(send.classic('g1', ''), 'NONE')
  expireUntil(9 * DAY_MS)
  t.equal(budgets.stored.usedBytes, 0)
})

t.test('a commit is refused if its long group id would be written too often', async t => {
  const { send } = open(Number.POSITIVE_INFINITY)
  t.equal(send.commit('g'.repeat(32_000), '', 1_000), 'INVALID_COMMIT_OFFSET_SIZE')
  t.equal(send.commit('g', '', 10_000), 'NONE')
})

t.test('stored state loads past the limit, and a closed shard returns its memory', async t => {
  const { budgets, harness, shard, send } = open()
  fill(groupId => send.commit(groupId, 'x'.repeat(4_000)))
  const { usedBytes } = budgets.stored
  const loaded = harness.rebuild(0)
  t.equal(budgets.stored.usedBytes, 2 * usedBytes)
  shard.close()
  loaded.close()
  t.equal(budgets.stored.usedBytes, 0)
})
