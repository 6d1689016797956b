// The exports for other packages. All API definitions are exported: each has a table and four types
// that follow from it (`ProduceRequest` and `ProduceResponse` as decoded, `...Init` as encoded).

export { apiByKey } from './apis.ts'
export { decodeMessage, encodeToBuffer } from './codec.ts'
export { defaultMessage } from './codec-shared.ts'
export { type Codec, codecOfId, compress } from './compression/compression.ts'
export { crc32c } from './crc32c.ts'
// biome-ignore lint/performance/noReExportAll: 445 names of one pattern.
export * from './definitions/index.ts'
export {
  type ConsumerProtocolSubscription,
  consumerProtocolAssignment,
  consumerProtocolSubscription,
} from './embedded/consumer-protocol.ts'
export { defaultPrincipalData } from './embedded/principal-data.ts'
export { EncodeError } from './encode-error.ts'
export {
  type ErrorName,
  errorCode,
  errorCodes,
  errorName,
  errorText,
  isErrorName,
  KafkaError,
} from './error-codes.ts'
export { FrameBuffer, type FrameMemory } from './frame-buffer.ts'
export { FrameSplitter } from './frame-splitter.ts'
export {
  type DecodedRequestHeader,
  decodeRequestHeader,
  decodeResponseHeader,
  encodeRequestFrame,
  encodeResponseFrame,
  FRAME_SIZE_BYTES,
} from './frames.ts'
export {
  offsetsTopicRecords,
  shareStateTopicRecords,
  transactionTopicRecords,
} from './internal-topics/index.ts'
export {
  decodeRecordKey,
  decodeRecordValue,
  encodeRecordKey,
  encodeRecordValue,
  recordTypeOf,
  type TopicRecord,
} from './internal-topics/topic-record.ts'
export { DecodeError, Reader } from './reader.ts'
export {
  batchAttributes,
  batchBaseOffset,
  batchBaseSequence,
  batchBaseTimestamp,
  batchCrc,
  batchLastOffset,
  batchLastOffsetDelta,
  batchLastSequence,
  batchLeaderEpoch,
  batchMagic,
  batchMaxTimestamp,
  batchProducerEpoch,
  batchProducerId,
  batchRecordCount,
  batchSizeInBytes,
  CODEC_MASK,
  CRC_COVERS_FROM,
  codecOf,
  DELETE_HORIZON_BIT,
  hasDeleteHorizon,
  isControl,
  isLogAppendTime,
  isTransactional,
  LOG_OVERHEAD,
  RECORD_BATCH_HEADER_BYTES,
  RECORD_BATCH_MAGIC,
  setBatchBaseOffset,
  setBatchLastOffsetDelta,
  setBatchLeaderEpoch,
  setBatchLogAppendTime,
  verifyBatchCrc,
  writeBatchCrc,
  writeBatchHeader,
} from './record-batch.ts'
export {
  buildRecordBatch,
  type NewRecord,
  RecordBatchBuilder,
  type RecordBatchOptions,
} from './record-batch-builder.ts'
export {
  type RecordError,
  type RecordValidationOptions,
  type ValidationOutcome,
  validateProducedRecords,
} from './record-validation.ts'
export { type RecordHeader, RecordWalker } from './record-walker.ts'
export {
  batchPayload,
  batchPositions,
  DEFAULT_DECOMPRESSION_LIMIT_BYTES,
  type DecodedRecord,
  forEachRecord,
  records,
} from './records.ts'
export { OutputLimitError, RecordsError } from './records-error.ts'
export type {
  ApiDefinition,
  Decoded,
  DecodedFields,
  Field,
  Fields,
  Init,
  InitFields,
  Message,
} from './schema.ts'
export { api, array, bool, bytes, int16, int32, int64, uuid } from './schema.ts'
export type { RecordPart, SchemaParts, SchemaUse } from './schema-uses.ts'
export { decodeVersioned, encodeVersioned } from './versioned.ts'
export { consoleCallApi } from './weir/console-call.ts'
export { explainAccessApi } from './weir/explain-access.ts'
export { describeQueueApi, purgeQueueApi } from './weir/queues.ts'
export { recentNeedsApi } from './weir/recent-needs.ts'
