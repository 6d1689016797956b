// Broker settings: tiered storage, which Weir does not support.

import { why } from '../reasons.ts'
import { boolean, double, int, long, MAX_LONG, string } from '../row.ts'

// biome-ignore format: one row a line.
export const tiersRows = [
  boolean('remote.log.storage.system.enable', false, { refused: why.NO_TIERS }, 'Move old segments to remote storage.'),
  long('log.local.retention.ms', -2, { min: -2, unit: 'ms', update: 'cluster-wide', accepted: why.NO_TIERS }, "How long records stay on the broker's disk after they were copied to remote storage."),
  long('log.local.retention.bytes', -2, { min: -2, unit: 'bytes', update: 'cluster-wide', accepted: why.NO_TIERS }, "The bytes of a partition that stay on the broker's disk after they were copied to remote storage."),
  long('log.remote.copy.lag.bytes', -1, { min: -1, unit: 'bytes', update: 'cluster-wide', accepted: why.NO_TIERS }, 'The newest bytes of a partition that are not copied to remote storage yet.'),
  long('log.remote.copy.lag.ms', 0, { min: -1, unit: 'ms', update: 'cluster-wide', accepted: why.NO_TIERS }, 'Records younger than this are not copied to remote storage yet.'),
  int('remote.fetch.max.wait.ms', 500, { min: 1, unit: 'ms', update: 'cluster-wide', accepted: why.NO_TIERS }, 'How long a fetch waits for remote storage.'),
  long('remote.list.offsets.request.timeout.ms', 30_000, { min: 1, unit: 'ms', update: 'cluster-wide', accepted: why.NO_TIERS }, 'How long a ListOffsets request waits for remote storage.'),
  long('remote.log.index.file.cache.total.size.bytes', 1_073_741_824, { min: 1, unit: 'bytes', update: 'cluster-wide', accepted: why.NO_TIERS }, 'The disk space for indexes of remote segments.'),
  long('remote.log.index.file.cache.ttl.ms', 900_000, { min: -1, unit: 'ms', accepted: why.NO_TIERS }, 'How long indexes of remote segments are kept.'),
  int('remote.log.manager.copier.thread.pool.size', 10, { min: 1, update: 'cluster-wide', accepted: why.NO_TIERS }, 'The number of threads that copy segments.'),
  long('remote.log.manager.copy.max.bytes.per.second', MAX_LONG, { min: 1, unit: 'bytes', update: 'cluster-wide', accepted: why.NO_TIERS }, 'The maximum bytes per second that are copied to remote storage.'),
  int('remote.log.manager.copy.quota.window.num', 11, { min: 1, accepted: why.NO_TIERS }, 'The number of samples kept to measure copying.'),
  int('remote.log.manager.copy.quota.window.size.seconds', 1, { min: 1, unit: 's', accepted: why.NO_TIERS }, 'The length of each sample window for copying.'),
  int('remote.log.manager.expiration.thread.pool.size', 10, { min: 1, update: 'cluster-wide', accepted: why.NO_TIERS }, 'The number of threads that delete remote segments.'),
  long('remote.log.manager.fetch.max.bytes.per.second', MAX_LONG, { min: 1, unit: 'bytes', update: 'cluster-wide', accepted: why.NO_TIERS }, 'The maximum bytes per second that are fetched from remote storage.'),
  int('remote.log.manager.fetch.quota.window.num', 11, { min: 1, accepted: why.NO_TIERS }, 'The number of samples kept to measure remote fetches.'),
  int('remote.log.manager.fetch.quota.window.size.seconds', 1, { min: 1, unit: 's', accepted: why.NO_TIERS }, 'The length of each sample window for remote fetches.'),
  int('remote.log.manager.follower.thread.pool.size', 2, { min: 1, update: 'cluster-wide', accepted: why.NO_TIERS }, 'The number of threads for follower tasks of remote partitions.'),
  long('remote.log.manager.task.interval.ms', 30_000, { min: 1, unit: 'ms', accepted: why.NO_TIERS }, 'How often remote storage tasks run.'),
  long('remote.log.manager.task.retry.backoff.max.ms', 30_000, { min: 1, unit: 'ms', accepted: why.NO_TIERS }, 'The maximum backoff before a remote storage task is retried.'),
  long('remote.log.manager.task.retry.backoff.ms', 500, { min: 1, unit: 'ms', accepted: why.NO_TIERS }, 'The initial backoff before a remote storage task is retried.'),
  double('remote.log.manager.task.retry.jitter', 0.2, { min: 0, max: 0.5, accepted: why.NO_TIERS }, 'The random jitter that is added to the backoff of remote storage tasks.'),
  int('remote.log.manager.thread.pool.size', 2, { min: 1, accepted: why.NO_TIERS }, 'The number of threads for remote storage tasks.'),
  int('remote.log.metadata.custom.metadata.max.bytes', 128, { min: 0, unit: 'bytes', accepted: why.NO_TIERS }, 'The maximum size of the custom metadata of a remote segment.'),
  string('remote.log.metadata.manager.class.name', 'org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager', { accepted: why.NO_TIERS }, 'The class that keeps metadata of remote segments.'),
  string('remote.log.metadata.manager.class.path', null, { accepted: why.NO_TIERS }, 'The class path of the class that keeps metadata.'),
  string('remote.log.metadata.manager.impl.prefix', 'rlmm.config.', { accepted: why.NO_TIERS }, 'The prefix of settings for the class that keeps metadata.'),
  string('remote.log.metadata.manager.listener.name', null, { accepted: why.NO_TIERS }, 'The listener that the remote log metadata manager connects to.'),
  int('remote.log.reader.max.pending.tasks', 100, { min: 1, accepted: why.NO_TIERS }, 'The maximum number of pending reads from remote storage.'),
  int('remote.log.reader.threads', 10, { min: 1, update: 'cluster-wide', accepted: why.NO_TIERS }, 'The number of threads that read remote storage.'),
  string('remote.log.storage.manager.class.name', null, { accepted: why.NO_TIERS }, 'The class that stores remote segments.'),
  string('remote.log.storage.manager.class.path', null, { accepted: why.NO_TIERS }, 'The class path of the class that stores remote segments.'),
  string('remote.log.storage.manager.impl.prefix', 'rsm.config.', { accepted: why.NO_TIERS }, 'The prefix of settings for the class that stores remote segments.'),
] as const
