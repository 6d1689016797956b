// Estimates of the memory that groups take, in bytes. The constants are rounded up from measurements of V8's heap.
//
// Each record repeats the id of its group, so the id counts once per record. That also bounds the bytes that one
// decision about a group writes.

import { textBytes } from '@weir/core'
import { subscribedTopicCount } from './classic/subscription.ts'
import type { MemberProtocol } from './types.ts'

const GROUP_BYTES = 1_300
const OFFSET_BYTES = 200
const PENDING_OFFSET_BYTES = 700
const MAP_BYTES = 200
const ENTRY_BYTES = 24
const OBJECT_BYTES = 32
const FIELD_BYTES = 8
const STRING_BYTES = 24
const BUFFER_BYTES = 200
const CLASSIC_MEMBER_BYTES = 800
const PENDING_MEMBER_BYTES = 400

/** The table of groups, the offsets and the estimates each have a copy of the id. */
export const groupBytes = (groupId: string): number => GROUP_BYTES + 3 * textBytes(groupId)

export const offsetTopicBytes = (topic: string): number => MAP_BYTES + ENTRY_BYTES + topic.length

export const offsetBytes = (groupId: string, metadata: string): number =>
  OFFSET_BYTES + groupId.length + textBytes(metadata)

/** An offset in an open transaction, whose keys repeat the group id and the topic. */
export const pendingOffsetBytes = (groupId: string, topic: string, metadata: string): number =>
  PENDING_OFFSET_BYTES + 2 * textBytes(groupId) + 3 * topic.length + textBytes(metadata)

export const pendingMemberBytes = (memberId: string): number =>
  PENDING_MEMBER_BYTES + textBytes(memberId)

export interface ClassicMemberParts {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly clientId: string
  readonly protocols: readonly MemberProtocol[]
}

/** Without the assignment. It includes the names of the subscribed topics, which the group keeps as strings. */
export function classicMemberBytes(member: ClassicMemberParts): number {
  const { memberId, groupInstanceId, clientId, protocols } = member
  let bytes = CLASSIC_MEMBER_BYTES + textBytes(memberId) + textBytes(clientId)
  bytes += textBytes(groupInstanceId ?? '')
  let topicBytes = 0
  for (const { name, metadata } of protocols) {
    bytes += BUFFER_BYTES + OBJECT_BYTES + STRING_BYTES + textBytes(name) + metadata.length
    const count = subscribedTopicCount(metadata)
    if (count === 0) continue
    topicBytes = Math.max(topicBytes, metadata.length + count * (STRING_BYTES + ENTRY_BYTES))
  }
  return bytes + topicBytes
}

/** The value of a record: plain objects, arrays, maps, sets, strings and buffers. */
export function valueBytes(value: unknown): number {
  if (typeof value === 'string') return STRING_BYTES + textBytes(value)
  if (typeof value !== 'object' || value === null) return 0
  if (value instanceof Uint8Array) return BUFFER_BYTES + value.length
  if (value instanceof Map) {
    let bytes = MAP_BYTES
    for (const [key, each] of value) bytes += 2 * ENTRY_BYTES + valueBytes(key) + valueBytes(each)
    return bytes
  }
  const isSet = value instanceof Set
  let bytes = isSet ? MAP_BYTES : OBJECT_BYTES
  for (const each of isSet ? value : Object.values(value)) {
    bytes += (isSet ? ENTRY_BYTES : FIELD_BYTES) + valueBytes(each)
  }
  return bytes
}
