// The codecs of record batches, by name and by their number in the attributes. They are
// synchronous, because completions of a thread pool could not be replayed. Every decompression has
// an output limit.

import { RecordsError } from '../records-error.ts'
import { compressGzip, decompressGzip } from './gzip.ts'
import { compressLz4, decompressLz4 } from './lz4.ts'
import { Output } from './output.ts'
import { compressSnappy, decompressSnappy } from './snappy.ts'
import { compressZstd, decompressZstd } from './zstd.ts'

export type Codec = 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd'

const CODECS: readonly Codec[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd']

/** The codec with this number in the batch attributes; null if there is none. */
export function codecOfId(id: number): Codec | null {
  return CODECS[id] ?? null
}

export function idOfCodec(codec: Codec): number {
  return CODECS.indexOf(codec)
}

/** Compresses data. `level` null means the codec's default; codecs without levels ignore it. */
export function compress(codec: Codec, level: number | null, data: Buffer): Buffer {
  switch (codec) {
    case 'none':
      return data
    case 'gzip':
      return compressGzip(data, level)
    case 'snappy':
      return compressSnappy(data)
    case 'lz4':
      return compressLz4(data)
    case 'zstd':
      return compressZstd(data, level)
  }
}

/**
 * Decompresses data. Throws RecordsError if it is damaged, and OutputLimitError if the result has
 * more than `maxOutputBytes`. The result may be a slice of `data`, or of `scratch`, which spares new
 * memory if it fits.
 */
export function decompress(
  codec: Codec,
  data: Buffer,
  maxOutputBytes: number,
  scratch?: Buffer,
): Buffer {
  switch (codec) {
    case 'none':
      return data
    case 'gzip':
      return decompressGzip(data, maxOutputBytes)
    case 'snappy':
      return decompressSnappy(data, maxOutputBytes, new Output(scratch))
    case 'lz4':
      return decompressLz4(data, maxOutputBytes, new Output(scratch))
    case 'zstd':
      return decompressZstd(data, maxOutputBytes, new Output(scratch))
  }
}

/** Like `codecOfId`, but throws RecordsError if the number is unknown. */
export function requireCodec(id: number): Codec {
  const codec = codecOfId(id)
  if (codec === null) throw new RecordsError('CORRUPT_MESSAGE', `unknown codec ${id}`)
  return codec
}
