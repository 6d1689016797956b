// Topic settings, each with the broker settings that provide its default, in order of precedence.

import {
  gzipLevelProblem,
  scheduleProblem,
  tenantProblem,
  throttledReplicasProblem,
} from '../checks.ts'
import { why } from '../reasons.ts'
import { boolean, double, int, list, long, MAX_LONG, string } from '../row.ts'

const SUBJECTS = 'io.confluent.kafka.serializers.subject'
const TOPIC_NAME = `${SUBJECTS}.TopicNameStrategy`
const STRATEGIES = [
  TOPIC_NAME,
  `${SUBJECTS}.RecordNameStrategy`,
  `${SUBJECTS}.TopicRecordNameStrategy`,
]

// biome-ignore format: one row a line.
export const topicRows = [
  list('cleanup.policy', 'delete', { oneOf: ['compact', 'delete'], brokerKeys: ['log.cleanup.policy'] }, 'The cleanup policy for old records: delete, compact, both, or an empty list to keep all records.'),
  string('compression.type', 'producer', { oneOf: ['uncompressed', 'zstd', 'lz4', 'snappy', 'gzip', 'producer'], brokerKeys: ['compression.type'] }, "The compression codec of stored batches. The value producer keeps the producer's codec."),
  int('compression.gzip.level', -1, { min: -1, max: 9, check: gzipLevelProblem, brokerKeys: ['compression.gzip.level'] }, 'The gzip level for batches that the broker compresses.'),
  int('compression.lz4.level', 9, { min: 1, max: 17, accepted: why.ONE_LZ4, brokerKeys: ['compression.lz4.level'] }, 'The lz4 level for batches that the broker compresses.'),
  int('compression.zstd.level', 3, { min: -131_072, max: 22, brokerKeys: ['compression.zstd.level'] }, 'The zstd level for batches that the broker compresses.'),
  boolean('confluent.key.schema.validation', false, {}, "Reject records whose key does not carry the id of a schema that is registered under the topic's subject."),
  string('confluent.key.subject.name.strategy', TOPIC_NAME, { oneOf: STRATEGIES }, 'The subject name strategy for keys, as in the serializers.'),
  boolean('confluent.value.schema.validation', false, {}, "Reject records whose value does not carry the id of a schema that is registered under the topic's subject."),
  string('confluent.value.subject.name.strategy', TOPIC_NAME, { oneOf: STRATEGIES }, 'The subject name strategy for values, as in the serializers.'),
  long('delete.retention.ms', 86_400_000, { min: 0, unit: 'ms', brokerKeys: ['log.cleaner.delete.retention.ms'] }, 'How long tombstones are retained in a compacted log.'),
  boolean('errors.deadletterqueue.group.enable', false, {}, 'Allow share groups to use this topic as their dead-letter topic.'),
  long('file.delete.delay.ms', 60_000, { min: 0, unit: 'ms', brokerKeys: ['log.segment.delete.delay.ms'] }, 'The delay before the files of a deleted segment are removed.'),
  long('flush.messages', MAX_LONG, { min: 1, brokerKeys: ['log.flush.interval.messages'] }, 'The number of records that a partition appends before it is flushed to disk.'),
  long('flush.ms', MAX_LONG, { min: 0, unit: 'ms', brokerKeys: ['log.flush.interval.ms', 'log.flush.scheduler.interval.ms'] }, 'The maximum time before a record is flushed to disk.'),
  list('follower.replication.throttled.replicas', '', { check: throttledReplicasProblem }, 'The replicas that are throttled on the follower side, as PARTITION:BROKER, or * for all.'),
  list('leader.replication.throttled.replicas', '', { check: throttledReplicasProblem }, 'The replicas that are throttled on the leader side, as PARTITION:BROKER, or * for all.'),
  int('index.interval.bytes', 4096, { min: 0, unit: 'bytes', brokerKeys: ['log.index.interval.bytes'] }, 'The bytes of records between two entries of the offset index.'),
  long('local.retention.bytes', -2, { min: -2, unit: 'bytes', accepted: why.NO_TIERS, brokerKeys: ['log.local.retention.bytes'] }, "The bytes of a partition that stay on the broker's disk after they were copied to remote storage."),
  long('local.retention.ms', -2, { min: -2, unit: 'ms', accepted: why.NO_TIERS, brokerKeys: ['log.local.retention.ms'] }, "How long records stay on the broker's disk after they were copied to remote storage."),
  long('max.compaction.lag.ms', MAX_LONG, { min: 1, unit: 'ms', brokerKeys: ['log.cleaner.max.compaction.lag.ms'] }, 'Records older than this are compacted regardless of the dirty ratio.'),
  int('max.message.bytes', 1_048_588, { min: 0, unit: 'bytes', brokerKeys: ['message.max.bytes'] }, 'The maximum size of a record batch after compression.'),
  int('max.decompressed.message.bytes', 2_147_483_639, { min: 1, max: 2_147_483_639, unit: 'bytes', brokerKeys: ['max.decompressed.message.bytes'] }, 'The maximum size of a record in a compressed batch after decompression.'),
  long('message.timestamp.after.max.ms', 3_600_000, { min: 0, unit: 'ms', brokerKeys: ['log.message.timestamp.after.max.ms'] }, "How far in the future a producer's timestamp may be."),
  long('message.timestamp.before.max.ms', MAX_LONG, { min: 0, unit: 'ms', brokerKeys: ['log.message.timestamp.before.max.ms'] }, "How far in the past a producer's timestamp may be."),
  string('message.timestamp.type', 'CreateTime', { oneOf: ['CreateTime', 'LogAppendTime'], brokerKeys: ['log.message.timestamp.type'] }, "Whether a record's timestamp is the producer's time (CreateTime) or the broker's (LogAppendTime)."),
  double('min.cleanable.dirty.ratio', 0.5, { min: 0, max: 1, brokerKeys: ['log.cleaner.min.cleanable.ratio'] }, 'The fraction of a log that must be uncompacted before the log is compacted.'),
  long('min.compaction.lag.ms', 0, { min: 0, unit: 'ms', brokerKeys: ['log.cleaner.min.compaction.lag.ms'] }, 'Records younger than this are not compacted.'),
  int('min.insync.replicas', 1, { min: 1, brokerKeys: ['min.insync.replicas'] }, 'The minimum number of in-sync replicas for a write with acks=all to succeed.'),
  boolean('preallocate', false, { accepted: why.GROWING_FILES, brokerKeys: ['log.preallocate'] }, 'Reserve the space of a segment when it is created.'),
  long('remote.copy.lag.bytes', -1, { min: -1, unit: 'bytes', accepted: why.NO_TIERS, brokerKeys: ['log.remote.copy.lag.bytes'] }, 'The newest bytes of a partition that are not copied to remote storage yet.'),
  long('remote.copy.lag.ms', 0, { min: -1, unit: 'ms', accepted: why.NO_TIERS, brokerKeys: ['log.remote.copy.lag.ms'] }, 'Records younger than this are not copied to remote storage yet.'),
  boolean('remote.log.copy.disable', false, { accepted: why.NO_TIERS }, 'Stop moving segments to remote storage.'),
  boolean('remote.log.delete.on.disable', false, { accepted: why.NO_TIERS }, 'Delete remote segments when remote storage is switched off.'),
  boolean('remote.storage.enable', false, { refused: why.NO_TIERS }, 'Move old segments to remote storage.'),
  long('retention.bytes', -1, { unit: 'bytes', brokerKeys: ['log.retention.bytes'] }, 'The size of a partition above which its oldest segments are deleted, or -1 for no limit.'),
  long('retention.ms', 604_800_000, { min: -1, unit: 'ms', brokerKeys: ['log.retention.ms', 'log.retention.minutes', 'log.retention.hours'] }, 'The retention time of records, or -1 for no limit.'),
  int('segment.bytes', 1_073_741_824, { min: 1_048_576, unit: 'bytes', brokerKeys: ['log.segment.bytes'] }, 'The size at which a segment is closed and a new one is started.'),
  int('segment.index.bytes', 10_485_760, { min: 4, unit: 'bytes', brokerKeys: ['log.index.size.max.bytes'] }, 'The maximum size of an index. A full index closes its segment.'),
  long('segment.jitter.ms', 0, { min: 0, unit: 'ms', brokerKeys: ['log.roll.jitter.ms', 'log.roll.jitter.hours'] }, 'The maximum random jitter that is subtracted from log.roll.ms, so that logs do not all roll together.'),
  long('segment.ms', 604_800_000, { min: 1, unit: 'ms', brokerKeys: ['log.roll.ms', 'log.roll.hours'] }, 'The age at which a segment is closed.'),
  boolean('unclean.leader.election.enable', false, { brokerKeys: ['unclean.leader.election.enable'] }, 'Elect an out-of-sync replica as leader if no other is available, which can lose acknowledged records.'),
  string('weir.dedup.by', 'none', { check: tenantProblem }, 'The id by which duplicates are detected: key or header:NAME. A record whose id was seen within weir.dedup.window.ms is dropped. Records get the time of their append as their timestamp.'),
  long('weir.dedup.window.ms', 300_000, { min: 1, max: 604_800_000, unit: 'ms' }, 'How long a deduplication id (weir.dedup.by) is remembered.'),
  list('weir.retention.until.consumed', '', {}, 'A list of groups of any type. Records are deleted once all these groups have consumed them, or when retention.ms or retention.bytes applies.'),
  boolean('weir.retention.until.consumed.strict', false, {}, 'Keep records until the groups in weir.retention.until.consumed have consumed them, regardless of retention.ms and retention.bytes.'),
  string('weir.schedule.to', '', { check: scheduleProblem }, "The topic that receives this topic's records when they are due. The headers weir-deliver-at, weir-delay-ms and weir-cron set the time; a record without them is due immediately. Retention does not delete waiting records."),
  long('weir.ttl.ms', -1, { min: -1, unit: 'ms' }, 'The time to live of records: share groups do not receive older ones. The header weir-ttl-ms overrides it for one record. With -1, nothing expires and the header is ignored. With 9223372036854775807, only the header applies.'),
] as const
