// Checks and completes the records of a Produce request on the leader of a partition, with Kafka's
// responses. It differs from Kafka in three points: the offset deltas in a batch have to be 0, 1, 2
// ...; a damaged payload is CORRUPT_MESSAGE instead of UNKNOWN_SERVER_ERROR; clients cannot set the
// delete horizon. The bytes are only changed in place after all checks have passed.

import { type Codec, compress, decompress, idOfCodec } from './compression/compression.ts'
import {
  batchAttributes,
  batchBaseOffset,
  batchBaseSequence,
  batchBaseTimestamp,
  batchCrc,
  batchLastOffsetDelta,
  batchMagic,
  batchMaxTimestamp,
  batchProducerId,
  batchRecordCount,
  batchSizeInBytes,
  CODEC_MASK,
  codecOf,
  hasDeleteHorizon,
  isControl,
  isLogAppendTime,
  isTransactional,
  LOG_OVERHEAD,
  NO_PRODUCER_ID,
  NO_TIMESTAMP,
  RECORD_BATCH_HEADER_BYTES,
  RECORD_BATCH_MAGIC,
  setBatchLogAppendTime,
  setBatchMaxTimestamp,
  verifyBatchCrc,
  writeBatchCrc,
} from './record-batch.ts'
import { RecordWalker } from './record-walker.ts'
import { OutputLimitError, RecordsError } from './records-error.ts'
import { type SchemaParts, type SchemaUse, SchemaUses } from './schema-uses.ts'

export type ValidationError =
  | 'CORRUPT_MESSAGE'
  | 'INVALID_RECORD'
  | 'INVALID_TIMESTAMP'
  | 'MESSAGE_TOO_LARGE'
  | 'UNSUPPORTED_COMPRESSION_TYPE'

export interface RecordValidationOptions {
  /** max.message.bytes, the maximum size of a stored batch. */
  readonly maxBatchBytes: number
  /** max.decompressed.message.bytes, the maximum size of a record that comes compressed. */
  readonly maxRecordBytes: number
  /** The codec in which batches are stored; 'producer' keeps the codec of the client. */
  readonly targetCodec: Codec | 'producer'
  readonly targetLevel: number | null
  readonly isLogAppendTime: boolean
  readonly timestampBeforeMaxMs: number
  readonly timestampAfterMaxMs: number
  /** Whether the topic is compacted, so that every record needs a key. */
  readonly isCompacted: boolean
  /** 'batch' checks the batch header only, and not the records. */
  readonly depth: 'full' | 'batch'
  /** The parts of records whose schemas the outcome lists. Needs the depth 'full'. */
  readonly schemaParts?: SchemaParts | null
  /** A larger batch is 'deferred', whatever it contains. */
  readonly inlineBatchBytes: number
  /** A batch with more compressed or decompressed bytes is 'deferred'. */
  readonly inlineInputBytes: number
  readonly inlineOutputBytes: number
  /** The limit for decompressed bytes. */
  readonly maxOutputBytes: number
}

export interface RecordError {
  readonly batchIndex: number
  readonly message: string
}

export type ValidationOutcome =
  | {
      readonly kind: 'valid'
      /** The batch: a slice of the request, patched in place, or a new buffer. */
      readonly records: Buffer
      readonly recordCount: number
      readonly maxTimestamp: number
      /** Only with `schemaParts`. */
      readonly schemaUses?: readonly SchemaUse[]
    }
  | {
      readonly kind: 'invalid'
      readonly error: ValidationError
      readonly message: string
      readonly recordErrors: readonly RecordError[]
    }
  /** Too much work for the event loop: repeat the call without inline limits in a worker. */
  | { readonly kind: 'deferred' }

/** The maximum number of records that a response lists. */
const MAX_RECORD_ERRORS = 1000
/**
 * Schedules, dead letters and the console turn the headers of a record into objects, and a compressed batch has
 * room for millions.
 * @limit Topics | Headers of a produced record | headers | The batch is refused with INVALID_RECORD.
 */
const MAX_RECORD_HEADERS = 32_768
const MIN_LENGTH_FIELD = 14
const MAGIC_END = 17

const walker = new RecordWalker()

/**
 * Checks the records of one partition of a Produce request. Never throws because of what a client
 * sent. `checksum`, if somebody has computed it already, is that of the buffer from
 * `CRC_COVERS_FROM` on.
 */
export function validateProducedRecords(
  buffer: Buffer,
  options: RecordValidationOptions,
  nowMs: number,
  checksum?: number,
): ValidationOutcome {
  const framing = checkFraming(buffer) ?? checkHeader(buffer, options, checksum)
  if (framing !== null) return framing
  const sizeInBytes = batchSizeInBytes(buffer, 0)
  const batch = sizeInBytes === buffer.length ? buffer : buffer.subarray(0, sizeInBytes)
  const codec = codecOf(batchAttributes(batch, 0))
  if (codec === null) {
    return invalid('CORRUPT_MESSAGE', `unknown codec ${batchAttributes(batch, 0) & CODEC_MASK}`)
  }
  try {
    return checkRecords(batch, codec, options, nowMs)
  } catch (error) {
    if (error instanceof OutputLimitError && options.inlineOutputBytes < options.maxOutputBytes) {
      return { kind: 'deferred' }
    }
    if (error instanceof RecordsError) return invalid(error.errorName, error.message)
    throw error
  }
}

function invalid(
  error: ValidationError,
  message: string,
  recordErrors: readonly RecordError[] = [],
): ValidationOutcome {
  return { kind: 'invalid', error, message, recordErrors }
}

type BatchKind = 'none' | 'partial' | 'corrupt' | 'whole'

/** What begins at `at`, as Kafka's batch reader would see it. */
function batchKindAt(buffer: Buffer, at: number): BatchKind {
  const rest = buffer.length - at
  if (rest === 0) return 'none'
  if (rest < LOG_OVERHEAD) return 'partial'
  const length = batchSizeInBytes(buffer, at) - LOG_OVERHEAD
  if (length < MIN_LENGTH_FIELD) return 'corrupt'
  if (rest < MAGIC_END) return 'partial'
  const magic = batchMagic(buffer, at)
  if (magic < 0 || magic > RECORD_BATCH_MAGIC) return 'corrupt'
  return length + LOG_OVERHEAD > rest ? 'partial' : 'whole'
}

/**
 * Requires exactly one whole batch of magic 2. After it there may only be a part of another one.
 */
function checkFraming(buffer: Buffer): ValidationOutcome | null {
  const first = batchKindAt(buffer, 0)
  if (first === 'corrupt') return invalid('CORRUPT_MESSAGE', 'impossible batch length or magic')
  if (first !== 'whole') return invalid('INVALID_RECORD', 'no whole record batch')
  const magic = batchMagic(buffer, 0)
  if (magic !== RECORD_BATCH_MAGIC) {
    return invalid('INVALID_RECORD', `magic ${magic} is not accepted, only 2`)
  }
  const sizeInBytes = batchSizeInBytes(buffer, 0)
  if (sizeInBytes < RECORD_BATCH_HEADER_BYTES) {
    return invalid('CORRUPT_MESSAGE', `batch of ${sizeInBytes} bytes`)
  }
  const second = batchKindAt(buffer, sizeInBytes)
  if (second === 'corrupt') return invalid('CORRUPT_MESSAGE', 'garbage behind the batch')
  if (second === 'whole') return invalid('INVALID_RECORD', 'more than one record batch')
  return null
}

function checkHeader(
  buffer: Buffer,
  options: RecordValidationOptions,
  checksum: number | undefined,
): ValidationOutcome | null {
  const sizeInBytes = batchSizeInBytes(buffer, 0)
  if (batchBaseOffset(buffer, 0) !== 0) {
    return invalid('INVALID_RECORD', `base offset ${batchBaseOffset(buffer, 0)} from a producer`)
  }
  if (sizeInBytes > options.maxBatchBytes) return tooLarge(sizeInBytes, options)
  if (sizeInBytes > options.inlineBatchBytes) return { kind: 'deferred' }
  const isIntact =
    checksum === undefined || sizeInBytes !== buffer.length
      ? verifyBatchCrc(buffer, 0)
      : checksum === batchCrc(buffer, 0)
  if (!isIntact) return invalid('CORRUPT_MESSAGE', 'the checksum does not fit')
  const count = batchRecordCount(buffer, 0)
  const lastOffsetDelta = batchLastOffsetDelta(buffer, 0)
  if (count <= 0 || lastOffsetDelta !== count - 1) {
    return invalid('INVALID_RECORD', `${count} records, last offset delta ${lastOffsetDelta}`)
  }
  const attributes = batchAttributes(buffer, 0)
  if (isControl(attributes)) return invalid('INVALID_RECORD', 'a control batch from a client')
  if (hasDeleteHorizon(attributes)) {
    return invalid('INVALID_RECORD', 'a delete horizon from a client')
  }
  const producerId = batchProducerId(buffer, 0)
  if (producerId < NO_PRODUCER_ID || producerId > Number.MAX_SAFE_INTEGER) {
    return invalid('INVALID_RECORD', `producer id ${producerId}`)
  }
  if (producerId === NO_PRODUCER_ID) {
    return isTransactional(attributes)
      ? invalid('INVALID_RECORD', 'a transactional batch without a producer id')
      : null
  }
  if (batchBaseSequence(buffer, 0) < 0) {
    return invalid('INVALID_RECORD', `base sequence ${batchBaseSequence(buffer, 0)}`)
  }
  return null
}

function tooLarge(sizeInBytes: number, options: RecordValidationOptions): ValidationOutcome {
  const limit = options.maxBatchBytes
  return invalid('MESSAGE_TOO_LARGE', `batch of ${sizeInBytes} bytes, the limit is ${limit}`)
}

const SCRATCH_BYTES = 1024 * 1024
/** For the records of a compressed batch while they are checked. No outcome refers to it. */
let scratch: Buffer | undefined

function checkRecords(
  batch: Buffer,
  codec: Codec,
  options: RecordValidationOptions,
  nowMs: number,
): ValidationOutcome {
  const target = options.targetCodec === 'producer' ? codec : options.targetCodec
  const headerMax = batchMaxTimestamp(batch, 0)
  if (options.depth === 'batch' && target === codec) {
    if (!options.isLogAppendTime && isOutOfBounds(headerMax, options, nowMs)) {
      return invalid('INVALID_TIMESTAMP', `largest timestamp ${headerMax} is out of bounds`)
    }
    return finish(batch, headerMax, options, nowMs)
  }
  let payload = batch
  let start = RECORD_BATCH_HEADER_BYTES
  if (codec !== 'none') {
    if (batch.length > options.inlineInputBytes) return { kind: 'deferred' }
    const limit = Math.min(options.inlineOutputBytes, options.maxOutputBytes)
    scratch ??= Buffer.allocUnsafeSlow(SCRATCH_BYTES)
    payload = decompress(codec, batch.subarray(RECORD_BATCH_HEADER_BYTES), limit, scratch)
    start = 0
  } else if (target !== 'none' && batch.length > options.inlineInputBytes) {
    return { kind: 'deferred' }
  }
  const { schemaParts = null } = options
  const schemas = schemaParts === null ? null : new SchemaUses(schemaParts, MAX_RECORD_ERRORS)
  const failed = walkRecords({ batch, payload, start, options, nowMs, schemas })
  if (failed !== null) return failed
  const outcome = store({ batch, payload, start, codec, target }, options, nowMs)
  return schemas === null || outcome.kind !== 'valid'
    ? outcome
    : { ...outcome, schemaUses: schemas.all }
}

interface Checked {
  readonly batch: Buffer
  readonly payload: Buffer
  readonly start: number
  readonly codec: Codec
  readonly target: Codec
}

/** The batch in the codec in which it is stored. */
function store(
  { batch, payload, start, codec, target }: Checked,
  options: RecordValidationOptions,
  nowMs: number,
): ValidationOutcome {
  if (target === codec) return finish(batch, walkedMaxTimestamp, options, nowMs)
  const plain = start === 0 ? payload : payload.subarray(start)
  const stored = recompress(batch, plain, target, options.targetLevel)
  if (stored.length > options.maxBatchBytes) return tooLarge(stored.length, options)
  return finish(stored, walkedMaxTimestamp, options, nowMs)
}

/**
 * The largest timestamp found by the last `walkRecords`. A module variable avoids an allocation.
 */
let walkedMaxTimestamp = NO_TIMESTAMP

/** Kafka's words. */
const BAD_TIMESTAMPS = 'One or more records have been rejected due to invalid timestamp'

interface Walk {
  readonly batch: Buffer
  /** The uncompressed records, from `start` on. */
  readonly payload: Buffer
  readonly start: number
  readonly options: RecordValidationOptions
  readonly nowMs: number
  readonly schemas: SchemaUses | null
}

function walkRecords({
  batch,
  payload,
  start,
  options,
  nowMs,
  schemas,
}: Walk): ValidationOutcome | null {
  const count = batchRecordCount(batch, 0)
  const baseTimestamp = batchBaseTimestamp(batch, 0)
  // If a client sets log append time, all of its records have the same timestamp.
  const isFixed = isLogAppendTime(batchAttributes(batch, 0))
  const fixedTimestamp = batchMaxTimestamp(batch, 0)
  let recordErrors: RecordError[] | null = null
  let hasBadTimestamp = false
  let maxTimestamp = NO_TIMESTAMP
  const maxRecordBytes = payload === batch ? payload.length : options.maxRecordBytes
  let recordStart = start
  walker.reset(payload, start, payload.length)
  for (let index = 0; index < count; index++) {
    if (!walker.next()) return invalid('INVALID_RECORD', `record ${index}: ${walker.failure}`)
    if (walker.offsetDelta !== index) {
      return invalid('INVALID_RECORD', `record ${index} has offset delta ${walker.offsetDelta}`)
    }
    const sizeInBytes = walker.position - recordStart
    if (sizeInBytes > maxRecordBytes || walker.headerCount > MAX_RECORD_HEADERS) {
      return recordTooLarge(index, sizeInBytes, maxRecordBytes)
    }
    recordStart = walker.position
    const timestamp = isFixed ? fixedTimestamp : baseTimestamp + walker.timestampDelta
    if (timestamp > maxTimestamp) maxTimestamp = timestamp
    schemas?.add(walker, payload, index)
    const hasNoKey = options.isCompacted && walker.keyLength < 0
    const isBad = !options.isLogAppendTime && isOutOfBounds(timestamp, options, nowMs)
    if (!hasNoKey && !isBad) continue
    hasBadTimestamp ||= isBad
    recordErrors ??= []
    if (recordErrors.length < MAX_RECORD_ERRORS) {
      const message = hasNoKey
        ? 'Compacted topic cannot accept message without key.'
        : `Timestamp ${timestamp} of the record is out of range.`
      recordErrors.push({ batchIndex: index, message })
    }
  }
  if (!walker.isAtEnd) return invalid('INVALID_RECORD', `bytes behind the ${count} records`)
  walkedMaxTimestamp = maxTimestamp
  if (recordErrors === null) return null
  return hasBadTimestamp
    ? invalid('INVALID_TIMESTAMP', BAD_TIMESTAMPS, recordErrors)
    : invalid('INVALID_RECORD', 'a compacted topic takes only records with a key', recordErrors)
}

function recordTooLarge(index: number, sizeInBytes: number, maxBytes: number): ValidationOutcome {
  const excess =
    sizeInBytes > maxBytes
      ? `${sizeInBytes} bytes after decompression, the limit is ${maxBytes}`
      : `${walker.headerCount} headers, the limit is ${MAX_RECORD_HEADERS}`
  return invalid('INVALID_RECORD', `record ${index} has ${excess}`)
}

function isOutOfBounds(
  timestamp: number,
  options: RecordValidationOptions,
  nowMs: number,
): boolean {
  if (timestamp === NO_TIMESTAMP) return false
  const ageMs = nowMs - timestamp
  return ageMs > options.timestampBeforeMaxMs || -ageMs > options.timestampAfterMaxMs
}

/** Compresses the records with another codec, under the same header. */
function recompress(batch: Buffer, plain: Buffer, target: Codec, level: number | null): Buffer {
  const payload = compress(target, level, plain)
  const result = Buffer.concat([batch.subarray(0, RECORD_BATCH_HEADER_BYTES), payload])
  const attributes = (batchAttributes(batch, 0) & ~CODEC_MASK) | idOfCodec(target)
  result.writeInt16BE(attributes, 21)
  result.writeInt32BE(result.length - LOG_OVERHEAD, 8)
  writeBatchCrc(result, 0)
  return result
}

function finish(
  batch: Buffer,
  maxTimestamp: number,
  options: RecordValidationOptions,
  nowMs: number,
): ValidationOutcome {
  const recordCount = batchRecordCount(batch, 0)
  if (options.isLogAppendTime) {
    setBatchLogAppendTime(batch, 0, nowMs)
    return { kind: 'valid', records: batch, recordCount, maxTimestamp: nowMs }
  }
  const isStored =
    batchMaxTimestamp(batch, 0) === maxTimestamp && !isLogAppendTime(batchAttributes(batch, 0))
  if (!isStored) setBatchMaxTimestamp(batch, 0, maxTimestamp)
  return { kind: 'valid', records: batch, recordCount, maxTimestamp }
}
