// gzip, through zlib. Bytes after the end of the stream count as damage unless they are zeros
// (Kafka ignores all of them). Each call allocates a zlib state, which is much of the cost of a small batch.

import { constants, gunzipSync, gzipSync } from 'node:zlib'
import { OutputLimitError, RecordsError } from '../records-error.ts'

/** Text rarely shrinks more. A stream that claims more gets its memory piece by piece. */
const TRUSTED_RATIO = 32

export function compressGzip(data: Buffer, level: number | null): Buffer {
  return gzipSync(data, { level: level ?? constants.Z_DEFAULT_COMPRESSION })
}

export function decompressGzip(data: Buffer, maxOutputBytes: number): Buffer {
  try {
    const maxOutputLength = Math.max(1, maxOutputBytes)
    return gunzipSync(data, { maxOutputLength, chunkSize: chunkBytes(data, maxOutputBytes) })
  } catch (error) {
    if ((error as { code?: unknown }).code === 'ERR_BUFFER_TOO_LARGE') {
      throw new OutputLimitError(maxOutputBytes)
    }
    throw new RecordsError('CORRUPT_MESSAGE', 'the gzip stream is damaged', error)
  }
}

/** A stream ends with its length. In one chunk of a byte more, zlib neither allocates again nor joins. */
function chunkBytes(data: Buffer, maxOutputBytes: number): number {
  const claimedBytes = data.length < 4 ? 0 : data.readUInt32LE(data.length - 4)
  const bytes = Math.min(claimedBytes, data.length * TRUSTED_RATIO, maxOutputBytes)
  return Math.max(constants.Z_DEFAULT_CHUNK, bytes + 1)
}
