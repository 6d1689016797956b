// Requests about groups, each of which resolves with its error code.
import {
  consumerGroupHeartbeatApi,
  joinGroupApi,
  offsetCommitApi,
  shareGroupHeartbeatApi,
} from '../../../packages/protocol/dist/index.js'
import { callNode, loadCoordinator, topicIdOf } from './kafka.mjs'

export const settings = ['group.initial.rebalance.delay.ms=0']

export async function prepare(node) {
  await node.createTopic('t', { partitionCount: 100 })
  await loadCoordinator(node, 0)
}

export const longId = index => `${index}`.padEnd(32_000, 'x')

export async function commit(node, groupId, partitionCount, committedMetadata = '') {
  const partitions = Array.from({ length: partitionCount }, (_, partitionIndex) => ({
    partitionIndex,
    committedOffset: 1,
    committedMetadata,
  }))
  const topics = [{ name: 't', topicId: await topicIdOf(node, 't'), partitions }]
  const response = await callNode(node, offsetCommitApi, {
    groupId,
    generationIdOrMemberEpoch: -1,
    memberId: '',
    topics,
  })
  return response.topics[0].partitions[0].errorCode
}

/** A static member needs no second request. */
export async function joinClassic(node, groupId, metadata) {
  const response = await callNode(node, joinGroupApi, {
    groupId,
    sessionTimeoutMs: 1_800_000,
    rebalanceTimeoutMs: 1_800_000,
    memberId: '',
    groupInstanceId: 'instance',
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata }],
  })
  return response.errorCode
}

export async function joinConsumer(node, groupId, subscribedTopicNames) {
  const response = await callNode(node, consumerGroupHeartbeatApi, {
    groupId,
    memberId: 'a-member-id-of-22-char',
    memberEpoch: 0,
    rebalanceTimeoutMs: 300_000,
    subscribedTopicNames,
    topicPartitions: [],
  })
  return response.errorCode
}

export async function joinShare(node, groupId, subscribedTopicNames) {
  const response = await callNode(node, shareGroupHeartbeatApi, {
    groupId,
    memberId: 'a-member-id-of-22-char',
    memberEpoch: 0,
    subscribedTopicNames,
  })
  return response.errorCode
}
