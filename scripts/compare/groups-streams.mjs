// Steps of compare/groups.mjs for streams groups (KIP-1071).

const topic = (name, partitions = 0) => ({
  name,
  partitions,
  replicationFactor: 0,
  topicConfigs: [],
})
const subtopology = (change = {}) => ({
  subtopologyId: '0',
  sourceTopics: ['t'],
  sourceTopicRegex: [],
  stateChangelogTopics: [],
  repartitionSinkTopics: [],
  repartitionSourceTopics: [],
  copartitionGroups: [],
  ...change,
})
const step = body => ({ api: 'streamsGroupHeartbeatApi', version: 0, body: () => body })
const beat = change =>
  step({ groupId: 'app', memberId: 'm1', memberEpoch: 2, endpointInformationEpoch: 0, ...change })
const join = (change, ...subtopologies) =>
  beat({
    memberEpoch: 0,
    endpointInformationEpoch: -1,
    rebalanceTimeoutMs: 30_000,
    topology: {
      epoch: 0,
      subtopologies: subtopologies.length === 0 ? [subtopology()] : subtopologies,
    },
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
    processId: 'p1',
    clientTags: [],
    ...change,
  })
const tasks = (subtopologyId, partition) => ({
  activeTasks: [{ subtopologyId, partitions: [partition] }],
  standbyTasks: [],
  warmupTasks: [],
})
const describe = groupIds => ({
  api: 'streamsGroupDescribeApi',
  version: 0,
  body: () => ({ groupIds, includeAuthorizedOperations: false }),
})
/** A loop: each subtopology reads what the other one writes. */
const reading = (subtopologyId, from, to) =>
  subtopology({
    subtopologyId,
    sourceTopics: [],
    repartitionSourceTopics: [topic(from)],
    repartitionSinkTopics: [to],
  })

export const STREAMS_STEPS = {
  'streams: no member id': join({ memberId: '' }),
  'streams: no group id': join({ groupId: '' }),
  'streams: no topology': join({ topology: null }),
  'streams: no rebalance timeout': join({ rebalanceTimeoutMs: -1 }),
  'streams: tasks on joining': join(tasks('0', 0)),
  'streams: an impossible epoch': beat({ memberEpoch: -3 }),
  'streams: a static leave without instance id': beat({ memberEpoch: -2 }),
  'streams: tasks of one role': beat({ activeTasks: [] }),
  'streams: a topology later': beat({ topology: { epoch: 0, subtopologies: [] } }),
  'streams: an unknown group': beat({}),
  'streams: leaving an unknown group': beat({ memberEpoch: -1 }),
  'streams: a pattern': join({}, subtopology({ sourceTopicRegex: ['a.*'] })),
  'streams: a changelog with partitions': join(
    {},
    subtopology({ stateChangelogTopics: [topic('l', 3)] }),
  ),
  'streams: an internal topic': join({}, subtopology({ sourceTopics: ['__consumer_offsets'] })),
  'streams: no name of a topic': join({}, subtopology({ sourceTopics: ['a b'] })),
  'streams: a topic that nobody writes': join(
    {},
    subtopology({ repartitionSourceTopics: [topic('r')] }),
  ),
  'streams: a loop': join({}, reading('0', 'x', 'y'), reading('1', 'y', 'x')),
  'streams: a missing source topic': join(
    { groupId: 'waits' },
    subtopology({ sourceTopics: ['none'] }),
  ),
  'streams: the first member': join({}),
  'streams: it joins again': join({}),
  'streams: another topology': join({ memberId: 'm2' }, subtopology({ sourceTopics: ['t', 'u'] })),
  'streams: a newer epoch': beat({ memberEpoch: 99 }),
  'streams: an unknown member': beat({ memberId: 'm9' }),
  'streams: an unknown task': beat({ memberEpoch: 1, ...tasks('0', 77) }),
  'streams: an unknown subtopology': beat({ memberEpoch: 1, ...tasks('q', 0) }),
  'streams: the initial delay is over': { wait: 4000 },
  'streams: it gets its tasks': beat({ memberEpoch: 1 }),
  'streams: it has them': beat({ memberEpoch: 2 }),
  'streams: groups are described': describe(['app', 'waits', 'nowhere', 'next']),
  'streams: a consumer joins': {
    api: 'consumerGroupHeartbeatApi',
    version: 1,
    body: () => ({
      groupId: 'app',
      memberId: 'c1',
      memberEpoch: 0,
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: ['t'],
      topicPartitions: [],
    }),
  },
  'streams: the group is deleted': {
    api: 'deleteGroupsApi',
    version: 2,
    body: () => ({ groupsNames: ['app'] }),
  },
  'streams: it leaves': beat({ memberEpoch: -1 }),
  'streams: it is gone': beat({}),
  'streams: the empty group is described': describe(['app']),
}
