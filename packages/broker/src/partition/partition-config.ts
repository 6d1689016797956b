// The settings of one topic in the form that partitions use.

import type { LogConfig } from '@weir/log'
import type { Codec, RecordValidationOptions } from '@weir/protocol'
import type { SchemaRules } from '@weir/settings'
import type { DedupRules } from './dedup-window.ts'

/** Larger batches are validated in a worker thread: the checksum alone takes 0.2 ms per MiB. */
const INLINE_BATCH_BYTES = 4 * 1024 * 1024
/** Batches whose compressed size is larger are validated in a worker thread. */
const INLINE_INPUT_BYTES = 256 * 1024
/** Batches whose decompressed size is larger are validated in a worker thread. */
const INLINE_OUTPUT_BYTES = 4 * 1024 * 1024
/**
 * The maximum decompressed size of one batch; eight times the stored limit if that is more.
 * @limit Topics | Decompressed size of a produced batch, or eight times `max.message.bytes` if that is more | bytes | The batch is refused.
 */
const MAX_OUTPUT_BYTES = 64 * 1024 * 1024

export interface PartitionConfig {
  readonly log: LogConfig
  /** max.message.bytes, the maximum size of a stored batch. */
  readonly maxMessageBytes: number
  /** max.decompressed.message.bytes, the maximum size of a record that comes compressed. */
  readonly maxRecordBytes: number
  /** compression.type; 'producer' stores batches unchanged. */
  readonly targetCodec: Codec | 'producer'
  /** Null means the codec's default level. */
  readonly targetLevel: number | null
  /** Infinity means no limit. */
  readonly timestampBeforeMaxMs: number
  readonly timestampAfterMaxMs: number
  readonly minInsyncReplicas: number
  /** weir.produce.validation. */
  readonly validationDepth: 'full' | 'batch'
  /** Null: the schemas of records are not checked. */
  readonly schemaRules: SchemaRules | null
  /** The topic to which records go when they are due; null: they stay here. */
  readonly scheduleTo: string | null
  /** Null: records are stored however often they come. */
  readonly dedup: DedupRules | null
  /** Groups after which records are deleted. */
  readonly consumedBy: readonly string[]
  /** Share groups get no older records; Infinity: they get all. */
  readonly ttlMs: number
  /** Replicas that are throttled while they lead, and while they follow. */
  readonly leaderThrottled: ThrottledReplicas
  readonly followerThrottled: ThrottledReplicas
}

/** All replicas, or the text 'PARTITION:BROKER' of each. */
export type ThrottledReplicas = 'all' | ReadonlySet<string>

export function isThrottled(
  replicas: ThrottledReplicas,
  partitionIndex: number,
  brokerId: number,
): boolean {
  if (replicas === 'all') return true
  return replicas.size > 0 && replicas.has(`${partitionIndex}:${brokerId}`)
}

/** Parses the value of the setting: '*', or elements PARTITION:BROKER. */
export function throttledReplicas(elements: readonly string[]): ThrottledReplicas {
  return elements[0] === '*' ? 'all' : new Set(elements)
}

const VALIDATIONS = new WeakMap<PartitionConfig, RecordValidationOptions>()

/** The options for validating produced records. The partitions of a topic share them. */
export function validationOptions(config: PartitionConfig): RecordValidationOptions {
  const options = VALIDATIONS.get(config) ?? newValidationOptions(config)
  VALIDATIONS.set(config, options)
  return options
}

function newValidationOptions(config: PartitionConfig): RecordValidationOptions {
  const { schemaRules: rules, dedup, scheduleTo } = config
  // These look into the records, which have to be whole for that.
  const readsRecords = rules !== null || dedup !== null || scheduleTo !== null
  return {
    maxBatchBytes: config.maxMessageBytes,
    maxRecordBytes: config.maxRecordBytes,
    targetCodec: config.targetCodec,
    targetLevel: config.targetLevel,
    isLogAppendTime: config.log.isLogAppendTime,
    timestampBeforeMaxMs: config.timestampBeforeMaxMs,
    timestampAfterMaxMs: config.timestampAfterMaxMs,
    isCompacted: config.log.cleanupCompact,
    depth: readsRecords ? 'full' : config.validationDepth,
    schemaParts: rules === null ? null : { key: rules.key !== null, value: rules.value !== null },
    inlineBatchBytes: INLINE_BATCH_BYTES,
    inlineInputBytes: INLINE_INPUT_BYTES,
    inlineOutputBytes: INLINE_OUTPUT_BYTES,
    maxOutputBytes: Math.max(MAX_OUTPUT_BYTES, 8 * config.maxMessageBytes),
  }
}
