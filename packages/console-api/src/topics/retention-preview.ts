// What a change of a topic's settings deletes. Each leader asks the retention code of its logs.

import type { HttpResponse } from '@weir/core'
import { topicConfig } from '@weir/settings'
import { type ApiCall, json } from '../call/api-call.ts'
import { gather } from '../call/gather.ts'
import { wholeNumber } from '../call/input.ts'
import type { RetentionPreview } from '../types.ts'

/** A null value goes back to the default. */
type Changes = readonly (readonly [string, string | null])[]

interface Part {
  readonly bytes: number
  readonly offsets: number
  readonly partitions: number
}

/** The settings have to be valid, and must not be applied yet. */
export async function previewRetention(
  call: ApiCall,
  topic: string,
  changes: Changes,
): Promise<RetentionPreview> {
  const { metadata, settings } = call.services
  const before = settings.topicConfig(topic)
  const after = configWith(call, topic, changes)
  const effects: string[] = []
  if (after.cleanupCompact && !before.cleanupCompact) {
    effects.push(
      'compaction will delete every record that has a newer record with the same key, and records without a key will be refused',
    )
  }
  const isSame = (['cleanupDelete', 'retentionMs', 'retentionBytes'] as const).every(
    key => before[key] === after[key],
  )
  if (isSame || !after.cleanupDelete) return { deletedBytes: 0, deletedRecords: 0, effects }
  // Nodes of earlier versions read only `before`, and respond with a number of bytes.
  const query = new URLSearchParams({
    before: String(Math.max(0, call.nowMs - after.retentionMs)),
    changes: JSON.stringify(changes),
  })
  const path = `node/old-bytes/${encodeURIComponent(topic)}?${query}`
  const here = () => previewHere(call, topic, after)
  const { parts } = await gather<Part | number>(call, here, { method: 'GET', path })
  const sum = (key: keyof Part) =>
    parts.reduce<number>((total, part) => {
      if (typeof part !== 'number') return total + part[key]
      return key === 'bytes' ? total + part : total
    }, 0)
  const unknown = (metadata.topic(topic)?.partitions.length ?? 0) - sum('partitions')
  if (unknown > 0) {
    effects.push(
      `more records may be deleted: ${unknown} of the partitions have no leader that responded`,
    )
  }
  return { deletedBytes: sum('bytes'), deletedRecords: sum('offsets'), effects }
}

/** GET node/old-bytes/T: the part of this node. */
export async function oldBytes(call: ApiCall): Promise<HttpResponse> {
  const topic = call.param('topic')
  const changes = call.query.get('changes')
  if (changes !== undefined) {
    return json(previewHere(call, topic, configWith(call, topic, JSON.parse(changes))))
  }
  const retentionMs = call.nowMs - wholeNumber(call.query.get('before'), 'before')
  return json(previewHere(call, topic, { ...configWith(call, topic, []), retentionMs }).bytes)
}

function configWith({ services }: ApiCall, topic: string, changes: Changes) {
  const overrides = new Map(services.metadata.topicConfigs(topic))
  for (const [key, value] of changes) {
    if (value === null) overrides.delete(key)
    else overrides.set(key, value)
  }
  return topicConfig(overrides, services.settings.current)
}

function previewHere(call: ApiCall, topic: string, config: ReturnType<typeof topicConfig>): Part {
  const { metadata, replicaManager } = call.services
  const sum = { bytes: 0, offsets: 0, partitions: 0 }
  for (const { partitionIndex } of metadata.topic(topic)?.partitions ?? []) {
    const partition = replicaManager.getPartition(topic, partitionIndex)
    if (partition?.isLeader !== true) continue
    const { bytes, offsets } = partition.log.previewRetention(call.nowMs, config)
    sum.bytes += bytes
    sum.offsets += offsets
    sum.partitions++
  }
  return sum
}
