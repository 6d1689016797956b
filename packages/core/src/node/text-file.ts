// The one way in which files of people are read: settings, JSON, CSV, lists.

import { closeSync, openSync, readSync } from 'node:fs'
import { getHeapStatistics } from 'node:v8'
import { errorMessage, OperatorError } from '../errors.ts'
import { decodeText } from '../text-decoding.ts'

const UNREADABLE: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EISDIR: 'it is a directory',
  EACCES: 'permission denied',
}

/** @limit Command line | A file or standard input that is read whole (schemas, offsets, plans, settings) | bytes | The command fails and names the limit. With a heap below 1 GiB the limit is a sixteenth of the heap. */
export const MAX_TEXT_FILE_BYTES = 64 * 1024 * 1024
/** Parsed text takes several times its size. */
const HEAP_SHARE = 16
const READ_BYTES = 64 * 1024

/** Counts while it reads, because a pipe has no size. */
function readLimited(path: string): Buffer {
  const heapBytes = getHeapStatistics().heap_size_limit
  const limit = Math.min(MAX_TEXT_FILE_BYTES, Math.floor(heapBytes / HEAP_SHARE))
  const descriptor = path === '-' ? 0 : openSync(path, 'r')
  try {
    const chunks: Buffer[] = []
    const buffer = Buffer.allocUnsafe(READ_BYTES)
    for (let total = 0; total <= limit; ) {
      const count = readSync(descriptor, buffer)
      if (count === 0) return Buffer.concat(chunks)
      chunks.push(Buffer.from(buffer.subarray(0, count)))
      total += count
    }
    throw new Error(`it is larger than the limit of ${limit} bytes`)
  } finally {
    if (path !== '-') closeSync(descriptor)
  }
}

/**
 * `-` is the standard input. `isProperties`: bytes that are no UTF-8 are Latin-1, as in Java. Throws an
 * OperatorError that begins with `cannot read PATH`.
 */
export function readTextFile(
  path: string,
  options: { readonly isProperties?: boolean } = {},
): string {
  let bytes: Buffer
  try {
    bytes = readLimited(path)
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException
    throw new OperatorError(
      `cannot read ${path}: ${UNREADABLE[code] ?? errorMessage(error)}`,
      error,
    )
  }
  const decoded = decodeText(bytes, options.isProperties === true ? 'latin1' : 'refused')
  if (decoded.kind === 'text') return decoded.text
  throw new OperatorError(`cannot read ${path}: ${decoded.reason}`)
}
