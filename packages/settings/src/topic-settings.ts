// Topic settings: the broker's defaults with the overrides of one topic.

import { parseSetting, type RowOf, type SettingRow, type ValueOf } from '@weir/core'
import { type BrokerSettings, settingProblem } from './broker-settings.ts'
import { brokerRow } from './broker-table.ts'
import { headerNameOf } from './checks.ts'
import { type ConfigEntry, type ConfigSynonym, configEntry } from './config-entry.ts'
import { topicRows } from './tables/topic.ts'

type TopicRow = (typeof topicRows)[number]
export type TopicKey = TopicRow['key']
type Overrides = ReadonlyMap<string, string>

/** The settings in force for a topic. "No limit" and "for ever" are Infinity. */
export interface TopicConfig {
  readonly cleanupDelete: boolean
  readonly cleanupCompact: boolean
  readonly compressionType: string
  readonly compressionGzipLevel: number
  readonly compressionLz4Level: number
  readonly compressionZstdLevel: number
  readonly deleteRetentionMs: number
  readonly fileDeleteDelayMs: number
  readonly flushMessages: number
  readonly flushMs: number
  readonly indexIntervalBytes: number
  readonly maxCompactionLagMs: number
  readonly maxMessageBytes: number
  readonly maxDecompressedMessageBytes: number
  readonly messageTimestampAfterMaxMs: number
  readonly messageTimestampBeforeMaxMs: number
  /** Whether message.timestamp.type is LogAppendTime. */
  readonly isLogAppendTime: boolean
  readonly minCleanableDirtyRatio: number
  readonly minCompactionLagMs: number
  readonly minInsyncReplicas: number
  readonly retentionBytes: number
  readonly retentionMs: number
  readonly segmentBytes: number
  readonly segmentIndexBytes: number
  readonly segmentJitterMs: number
  readonly segmentMs: number
  readonly uncleanLeaderElectionEnable: boolean
  /** Share groups may send dead letters here. */
  readonly takesDeadLetters: boolean
  /** Elements of the form PARTITION:BROKER, or '*' alone. */
  readonly leaderThrottledReplicas: readonly string[]
  readonly followerThrottledReplicas: readonly string[]
  /** Null where nothing is checked. */
  readonly schemaRules: SchemaRules | null
  /** Null: records stay in the topic. */
  readonly scheduleTo: string | null
  /** Null: records are stored however often they come. */
  readonly dedup: { readonly header: string | null; readonly windowMs: number } | null
  /** Groups after which records are deleted; empty: retention alone decides. */
  readonly consumedBy: readonly string[]
  readonly ttlMs: number
}

/** Which schemas the records of a topic must have; null for the part that is not checked. */
export interface SchemaRules {
  readonly key: SubjectStrategy | null
  readonly value: SubjectStrategy | null
}

/** The last part of the setting's value. */
export type SubjectStrategy = 'TopicNameStrategy' | 'RecordNameStrategy' | 'TopicRecordNameStrategy'

const rows: ReadonlyMap<string, SettingRow> = new Map(
  topicRows.map((row): [string, SettingRow] => [row.key, row]),
)

/** All rows of the table of topic settings. */
export function allTopicRows(): IterableIterator<SettingRow> {
  return rows.values()
}

export function topicRow(key: string): SettingRow | undefined {
  return rows.get(key)
}

/** The value in force as text. Null for an unknown key. */
export function topicText(
  key: string,
  overrides: Overrides,
  broker: BrokerSettings,
): string | null {
  const row = rows.get(key)
  if (row === undefined) return null
  return overrides.get(key) ?? inheritedText(row, broker)
}

/**
 * The shared result for topics without overrides, which are most topics, by the broker settings it
 * was made from.
 */
const withoutOverrides = new WeakMap<BrokerSettings, TopicConfig>()

/** The settings in force for a topic with these overrides. The overrides have been validated. */
export function topicConfig(overrides: Overrides, broker: BrokerSettings): TopicConfig {
  if (overrides.size > 0) return resolve(overrides, broker)
  const known = withoutOverrides.get(broker) ?? resolve(overrides, broker)
  withoutOverrides.set(broker, known)
  return known
}

function resolve(overrides: Overrides, broker: BrokerSettings): TopicConfig {
  const get = <Key extends TopicKey>(key: Key): ValueOf<RowOf<TopicRow, Key>> => {
    const row = rows.get(key) as SettingRow
    const parsed = parseSetting(row, topicText(key, overrides, broker) ?? '')
    if (parsed.kind === 'invalid') throw new Error(parsed.message)
    return parsed.value as ValueOf<RowOf<TopicRow, Key>>
  }
  const policy = get('cleanup.policy')
  const scheduleTo = get('weir.schedule.to') || null
  // Records that wait must neither be deleted nor be due by a clock of their producer.
  const isScheduled = scheduleTo !== null
  const consumedBy = get('weir.retention.until.consumed')
  const isStrict = consumedBy.length > 0 && get('weir.retention.until.consumed.strict')
  const isKept = isScheduled || isStrict
  const dedupBy = get('weir.dedup.by')
  const dedup =
    dedupBy === 'none'
      ? null
      : { header: headerNameOf(dedupBy), windowMs: get('weir.dedup.window.ms') }
  return {
    cleanupDelete: policy.includes('delete'),
    cleanupCompact: policy.includes('compact'),
    compressionType: get('compression.type'),
    compressionGzipLevel: get('compression.gzip.level'),
    compressionLz4Level: get('compression.lz4.level'),
    compressionZstdLevel: get('compression.zstd.level'),
    deleteRetentionMs: unlimited(get('delete.retention.ms')),
    fileDeleteDelayMs: unlimited(get('file.delete.delay.ms')),
    flushMessages: unlimited(get('flush.messages')),
    flushMs: unlimited(get('flush.ms')),
    indexIntervalBytes: get('index.interval.bytes'),
    maxCompactionLagMs: unlimited(get('max.compaction.lag.ms')),
    maxMessageBytes: get('max.message.bytes'),
    maxDecompressedMessageBytes: get('max.decompressed.message.bytes'),
    messageTimestampAfterMaxMs: unlimited(get('message.timestamp.after.max.ms')),
    messageTimestampBeforeMaxMs: unlimited(get('message.timestamp.before.max.ms')),
    isLogAppendTime:
      isScheduled || dedup !== null || get('message.timestamp.type') === 'LogAppendTime',
    minCleanableDirtyRatio: get('min.cleanable.dirty.ratio'),
    minCompactionLagMs: unlimited(get('min.compaction.lag.ms')),
    minInsyncReplicas: get('min.insync.replicas'),
    retentionBytes: isKept ? Number.POSITIVE_INFINITY : unlimited(get('retention.bytes')),
    retentionMs: isKept ? Number.POSITIVE_INFINITY : unlimited(get('retention.ms')),
    scheduleTo,
    dedup,
    consumedBy,
    // The largest value stays finite: records of such a topic expire by their own header.
    ttlMs: get('weir.ttl.ms') < 0 ? Number.POSITIVE_INFINITY : get('weir.ttl.ms'),
    segmentBytes: get('segment.bytes'),
    segmentIndexBytes: get('segment.index.bytes'),
    segmentJitterMs: unlimited(get('segment.jitter.ms')),
    segmentMs: unlimited(get('segment.ms')),
    uncleanLeaderElectionEnable: get('unclean.leader.election.enable'),
    takesDeadLetters: get('errors.deadletterqueue.group.enable'),
    leaderThrottledReplicas: get('leader.replication.throttled.replicas'),
    followerThrottledReplicas: get('follower.replication.throttled.replicas'),
    schemaRules: schemaRules({
      key: get('confluent.key.schema.validation')
        ? get('confluent.key.subject.name.strategy')
        : null,
      value: get('confluent.value.schema.validation')
        ? get('confluent.value.subject.name.strategy')
        : null,
    }),
  }
}

function schemaRules({
  key,
  value,
}: {
  readonly key: string | null
  readonly value: string | null
}): SchemaRules | null {
  if (key === null && value === null) return null
  const strategyOf = (name: string | null) =>
    name === null ? null : (name.slice(name.lastIndexOf('.') + 1) as SubjectStrategy)
  return { key: strategyOf(key), value: strategyOf(value) }
}

/** One entry for each topic setting. */
export function describeTopicConfig(overrides: Overrides, broker: BrokerSettings): ConfigEntry[] {
  return topicRows.map(row => {
    const synonyms: ConfigSynonym[] = []
    const override = overrides.get(row.key)
    if (override !== undefined) {
      synonyms.push({ name: row.key, value: override, source: 'dynamic-topic' })
    }
    const [nearest] = (row as SettingRow).brokerKeys ?? []
    if (nearest !== undefined) synonyms.push(...broker.synonyms(nearest))
    return configEntry(row, topicText(row.key, overrides, broker), synonyms, false)
  })
}

/** Returns why a topic cannot have these overrides, in Kafka's words, or null if it can. */
export function topicConfigProblem(overrides: Overrides, broker: BrokerSettings): string | null {
  for (const [key, text] of overrides) {
    const row = rows.get(key)
    if (row === undefined) return `Unknown topic config name: ${key}`
    const problem = settingProblem(row, text)
    if (problem !== null) return problem
  }
  const minLagMs = Number(topicText('min.compaction.lag.ms', overrides, broker))
  const maxLagMs = Number(topicText('max.compaction.lag.ms', overrides, broker))
  if (minLagMs <= maxLagMs) return null
  return `conflict topic config setting min.compaction.lag.ms (${minLagMs}) > max.compaction.lag.ms (${maxLagMs})`
}

/** Whether a topic setting is a list, so that elements can be appended and removed. */
export function isTopicList(key: string): boolean {
  return rows.get(key)?.type === 'list'
}

/**
 * The value without an override: the first broker setting that has a value, converted to the
 * topic's unit.
 */
function inheritedText(row: SettingRow, broker: BrokerSettings): string | null {
  for (const key of row.brokerKeys ?? []) {
    const text = broker.text(key)
    if (text !== null) return inUnit(text, brokerRow(key)?.unit, row.unit)
  }
  return row.defaultText
}

const UNIT_MS: Readonly<Record<string, number>> = { h: 3_600_000, min: 60_000, s: 1_000, ms: 1 }

function inUnit(text: string, from: string | undefined, to: string | undefined): string {
  if (from === to || from === undefined || to !== 'ms') return text
  const number = Number(text)
  // A negative time means "for ever" in every unit.
  return number < 0 ? '-1' : String(number * (UNIT_MS[from] ?? 1))
}

/** Converts Kafka's two values for "no limit", -1 and 2^63-1, to Infinity. */
function unlimited(number: number): number {
  return number < 0 || number >= Number.MAX_SAFE_INTEGER ? Number.POSITIVE_INFINITY : number
}
