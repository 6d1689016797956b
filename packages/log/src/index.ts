export { hashKey } from './compaction/key-hash.ts'
export { type AcceptedLoss, acceptLoss } from './inspect/accept-loss.ts'
export {
  type DumpedBatch,
  dumpSegment,
  dumpSmallFile,
  type FileDump,
} from './inspect/dump-file.ts'
export {
  type DirectoryReport,
  inspectDataDirectory,
  type LogReport,
} from './inspect/inspect-directory.ts'
export {
  type AbortedTransaction,
  type ActiveProducer,
  type Appended,
  type AppendOptions,
  type AppendOrigin,
  type AppendOutcome,
  type DamagedRange,
  DEFAULT_LOG_CONFIG,
  type EpochEndOffset,
  type Failed,
  type FirstBatch,
  type LogConfig,
  type LogErrorName,
  type LogFailure,
  type LogListener,
  type LogWindow,
  type ReadOutcome,
  type ReadRequest,
  type ReadResult,
  type TimestampAndOffset,
  type TransactionGuard,
} from './log-types.ts'
export { Log } from './partition-log/log.ts'
export { HUGE_BATCH_BYTES } from './partition-log/tail-memory.ts'
export { type LogDirectoryStatus, LogManager, type LogManagerOptions } from './store/log-manager.ts'
export type { LogMove, MoveRefusal } from './store/log-moves.ts'
