import { KafkaError, type ShareGroupHeartbeatResponse } from '@weir/protocol'
import type { InitializeState } from '@weir/shares'
import t from 'tap'
import type { Services } from '../../handlers/services.ts'
import { handleShareGroupHeartbeat } from '../../handlers/shares/share-group-heartbeat.ts'
import { openGroupPlane } from '../../testing/group-plane.ts'
import type { GroupShards } from '../groups/group-coordinator.ts'
import { ShareGroupStates } from './share-group-states.ts'
import type { ShareStates } from './share-state-client.ts'

const ELECTING = new KafkaError('COORDINATOR_NOT_AVAILABLE', 'it is being elected')

/** What the group's coordinator does with a request that it answers with an error. */
type Fate = 'refused' | 'taken in'

async function openShareGroup(
  initialize: (state: InitializeState) => Promise<void>,
  failing: { readonly requestNumber: number; readonly fate: Fate } | null = null,
) {
  const plane = await openGroupPlane()
  plane.image.replay({ kind: 'feature', name: 'share.version', level: 1 })
  const { groups } = plane.services
  await plane.sim.complete(groups.find('g'))
  let requestNumber = 0
  const submit: GroupShards['submit'] = async (...args) => {
    const isFailing = ++requestNumber === failing?.requestNumber
    if (isFailing && failing?.fate === 'refused') throw ELECTING
    const reply = await groups.submit(...args)
    if (isFailing) throw ELECTING
    return reply as never
  }
  const shards = { submit } as GroupShards
  const groupStates = new ShareGroupStates(plane.env, shards, {
    initialize,
  } as unknown as ShareStates)
  const services = { ...plane.services, groups: shards, shares: { groupStates } }
  const beat = (memberEpoch: number) => {
    const member = { groupId: 'g', memberId: 'm', rackId: null, memberEpoch }
    const request = { ...member, subscribedTopicNames: ['t', 'u'] }
    const asked = plane.ask(
      (_, context) => handleShareGroupHeartbeat(services as unknown as Services, context, request),
      1,
      request,
    )
    return plane.response<ShareGroupHeartbeatResponse>(asked)
  }
  /** What the member has after some heartbeats. */
  const assigned = async () => {
    const { memberEpoch } = await beat(0)
    await plane.sim.run({ forMs: 5000 })
    await beat(memberEpoch)
    await plane.sim.run({ forMs: 5000 })
    const { assignment } = await beat(memberEpoch)
    return assignment?.topicPartitions.map(({ partitions }) => partitions)
  }
  return { plane, assigned }
}

t.test('a state that could not be made is made after the next heartbeat', async t => {
  let isAway = true
  const { assigned } = await openShareGroup(async () => {
    if (isAway) {
      isAway = false
      throw ELECTING
    }
  })
  t.same(await assigned(), [[0, 1]])
})

t.test(
  'a new group begins everywhere at the same place, also where its state came late',
  async t => {
    const startOffsets: number[] = []
    const { assigned } = await openShareGroup(async ({ partition, startOffset }) => {
      if (partition === 0) return
      startOffsets.push(startOffset)
      if (startOffsets.length === 1) throw ELECTING
    })
    t.same(await assigned(), [[0, 1]])
    t.same(startOffsets, [-1, -1])
  },
)

t.test('a group gets its records within seconds, whichever request fails once', async t => {
  for (const requestNumber of [1, 2, 3]) {
    for (const fate of ['refused', 'taken in'] as const) {
      const { assigned } = await openShareGroup(async () => undefined, { requestNumber, fate })
      t.same(await assigned(), [[0, 1]], `request ${requestNumber} is ${fate}`)
    }
  }
})

t.test('a topic that is made while its group begins is consumed within seconds', async t => {
  const group = await openShareGroup(async () => {
    const { plane } = group
    if (plane.image.topic('u') === undefined) plane.createTopic('u')
  })
  t.same(await group.assigned(), [[0, 1], [0]])
})
