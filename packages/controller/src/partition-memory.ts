// Estimates the memory that topics and partitions take in each node, and refuses new ones past a budget.
// Every node has the metadata of all partitions. The replicas are taken to be spread evenly over the
// brokers, whose heaps are taken to be as large as the controller's.

import { MemoryBudget } from '@weir/core'
import type { MetadataImage } from './image.ts'
import type { MetadataRecord } from './records.ts'
import { type ApiError, failure } from './requests.ts'
import { isInternalTopic } from './topic-names.ts'

const TOPIC_BYTES = 2_500
const PARTITION_BYTES = 1_000
const REPLICA_BYTES = 5_000

interface Size {
  metadataBytes: number
  replicaBytes: number
}

function addTo(size: Size, record: MetadataRecord): void {
  if (record.kind === 'topic') size.metadataBytes += TOPIC_BYTES
  if (record.kind !== 'partition') return
  size.metadataBytes += PARTITION_BYTES
  size.replicaBytes += REPLICA_BYTES * record.replicas.length
}

const noSize = (): Size => ({ metadataBytes: 0, replicaBytes: 0 })

export class PartitionMemory {
  readonly #image: MetadataImage
  readonly #budget: MemoryBudget
  readonly #total = noSize()
  readonly #byTopicId = new Map<string, Size>()

  constructor(image: MetadataImage, budget = new MemoryBudget()) {
    this.#image = image
    this.#budget = budget
    for (const record of image.records()) this.replay(record)
  }

  replay(record: MetadataRecord): void {
    if (record.kind !== 'topic' && record.kind !== 'partition' && record.kind !== 'removeTopic') {
      return
    }
    const size = this.#byTopicId.get(record.topicId) ?? noSize()
    if (record.kind === 'removeTopic') {
      this.#byTopicId.delete(record.topicId)
      this.#total.metadataBytes -= size.metadataBytes
      this.#total.replicaBytes -= size.replicaBytes
    } else {
      this.#byTopicId.set(record.topicId, size)
      addTo(size, record)
      addTo(this.#total, record)
    }
    this.#budget.usedBytes = this.#bytesPerNode(this.#total)
  }

  /** The error for records that there is no room for; null if there is. Internal topics always fit. */
  problemOf(records: readonly MetadataRecord[]): ApiError | null {
    const growth = noSize()
    const internalIds = new Set<string>()
    for (const record of records) {
      if (record.kind !== 'topic' && record.kind !== 'partition') continue
      if (record.kind === 'topic' && isInternalTopic(record.name)) internalIds.add(record.topicId)
      if (!internalIds.has(record.topicId)) addTo(growth, record)
    }
    // Brokers may have joined or left since the last change.
    this.#budget.usedBytes = this.#bytesPerNode(this.#total)
    if (this.#budget.admits(this.#bytesPerNode(growth))) return null
    const message = `The brokers have no memory left for more partitions, which may take up to ${this.#budget.limitBytes} bytes in each. Delete topics, add brokers or raise the heap limit.`
    return failure('POLICY_VIOLATION', message)
  }

  #bytesPerNode({ metadataBytes, replicaBytes }: Size): number {
    return metadataBytes + Math.ceil(replicaBytes / Math.max(1, this.#image.brokers.size))
  }
}
