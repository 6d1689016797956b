// The logs of a broker's partitions, opened with the settings of the node.

import type { Env } from '@weir/core'
import { DEFAULT_LOG_CONFIG, type LogConfig, LogManager } from '@weir/log'
import type { NodeSettings } from '../metadata/node-settings.ts'

/** Used for logs found at the start until the metadata has their settings: nothing is deleted. */
const UNKNOWN_LOG_CONFIG: LogConfig = { ...DEFAULT_LOG_CONFIG, cleanupDelete: false }

/** Segment files that stay open, of those that the process may open: connections need the others. */
const OPEN_FILE_SHARE = 0.1
const MAX_OPEN_FILES = 4096
/** More than the quorum reserves for itself, and releases when the disk is full: records must not take that. */
const SPARE_BYTES = 8 * 1024 * 1024

/** Locks and recovers the directories. */
export function openLogs(
  env: Env,
  directories: readonly string[],
  settings: NodeSettings,
): Promise<LogManager> {
  const { maxOpen = Number.POSITIVE_INFINITY } = env.net
  return LogManager.open(env, {
    directories,
    spareBytes: SPARE_BYTES,
    mayStayUnsynced: true,
    openFileLimit: Math.min(MAX_OPEN_FILES, Math.floor(maxOpen * OPEN_FILE_SHARE)),
    defaultConfig: UNKNOWN_LOG_CONFIG,
    retentionCheckMs: settings.get('log.retention.check.interval.ms'),
    checkpointMs: settings.get('log.flush.offset.checkpoint.interval.ms'),
    tailBudgetBytes: settings.get('weir.tail.memory.bytes'),
    get journalFromLogs() {
      return settings.get('weir.journal.min.partitions') || Number.POSITIVE_INFINITY
    },
    get cleanerBackoffMs() {
      return settings.get('log.cleaner.backoff.ms')
    },
    get cleanerMapBytes() {
      return settings.get('log.cleaner.dedupe.buffer.size')
    },
    get moveBytesPerSecond() {
      return settings.get('replica.alter.log.dirs.io.max.bytes.per.second')
    },
    get cleanerBytesPerSecond() {
      const given = settings.get('log.cleaner.io.max.bytes.per.second')
      return given > 0 ? given : Number.POSITIVE_INFINITY
    },
  })
}

/** The broker epoch of the last clean stop if all directories were closed by it, else -1. */
export function cleanEpochOf(logManager: LogManager): number {
  const epochs = new Set(logManager.directories.map(status => status.cleanShutdownEpoch ?? -1))
  const [epoch = -1] = epochs
  return epochs.size === 1 ? epoch : -1
}
