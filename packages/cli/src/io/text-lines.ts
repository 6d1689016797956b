// Reads standard input as lines of text while it arrives. It supports the same encodings and byte
// order marks as readTextFile.
import { isUtf8 } from 'node:buffer'
import { getHeapStatistics } from 'node:v8'
import { detectEncoding, noUtf8 } from '@weir/core'
import { CommandError } from '../errors.ts'
import type { CliIo } from './io.ts'

/** @limit Command line | A line of standard input | bytes | The command fails and names the line. With a heap below 2 GiB the limit is an eighth of the heap. */
export const MAX_LINE_BYTES = 256 * 1024 * 1024
const HEAP_SHARE = 8
/**
 * Line ends as in Java's readLine. node:readline would also split at U+2028, which may occur in
 * JSON.
 */
const LINE_END = /\r\n|\n|\r/
const LINE_FEED = 0x0a
const CARRIAGE_RETURN = 0x0d

/**
 * Yields the lines. Ends quietly when the command is interrupted. Throws a CommandError for a line
 * that is not UTF-8, because sending it unchanged or with replacement characters would be wrong.
 */
export async function* textLines(io: CliIo): AsyncGenerator<string> {
  const stop = () => io.stdin.destroy()
  io.signal.addEventListener('abort', stop, { once: true })
  try {
    yield* linesOf(toUtf8(io.stdin))
  } catch (error) {
    if (!io.signal.aborted) throw error
  } finally {
    io.signal.removeEventListener('abort', stop)
  }
}

/** Converts the input to UTF-8 without a byte order mark. */
async function* toUtf8(stream: AsyncIterable<Buffer | string>): AsyncGenerator<Buffer> {
  let decoder: InstanceType<typeof TextDecoder> | null = null
  let start: Buffer | null = Buffer.alloc(0)
  for await (const piece of stream) {
    let chunk = Buffer.from(piece)
    if (start !== null) {
      chunk = Buffer.concat([start, chunk])
      // A byte order mark has up to three bytes; UTF-16 without one is recognised by two letters.
      if (chunk.length < 4 && chunk.at(-1) !== LINE_FEED) {
        start = chunk
        continue
      }
      const { encoding, markBytes } = detectEncoding(chunk)
      if (encoding !== 'utf-8') decoder = new TextDecoder(encoding, { ignoreBOM: true })
      chunk = chunk.subarray(markBytes)
      start = null
    }
    yield decoder === null ? chunk : Buffer.from(decoder.decode(chunk, { stream: true }))
  }
  if (start !== null && start.length > 0) yield start.subarray(detectEncoding(start).markBytes)
}

async function* linesOf(stream: AsyncIterable<Buffer>): AsyncGenerator<string> {
  const limit = Math.min(
    MAX_LINE_BYTES,
    Math.floor(getHeapStatistics().heap_size_limit / HEAP_SHARE),
  )
  let waiting: Buffer[] = []
  let waitingBytes = 0
  let count = 0
  for await (const chunk of stream) {
    const end = lastLineEnd(chunk)
    if (end > 0) {
      for (const line of split(Buffer.concat([...waiting, chunk.subarray(0, end)]), count)) {
        count++
        yield line
      }
      waiting = []
      waitingBytes = 0
    }
    waiting.push(chunk.subarray(end))
    waitingBytes += chunk.length - end
    if (waitingBytes > limit) {
      throw new CommandError(`line ${count + 1} is longer than ${limit} bytes`)
    }
  }
  if (waitingBytes > 0) yield* split(Buffer.concat(waiting), count)
}

/**
 * The position after the last complete line. A carriage return at the very end may belong to an
 * incomplete line end.
 */
function lastLineEnd(chunk: Buffer): number {
  const feed = chunk.lastIndexOf(LINE_FEED)
  const carriageReturn = chunk.lastIndexOf(CARRIAGE_RETURN, chunk.length - 2)
  return Math.max(feed, chunk.length < 2 ? -1 : carriageReturn) + 1
}

/** `before` is the number of preceding lines. */
function split(bytes: Buffer, before: number): string[] {
  if (!isUtf8(bytes)) throw new CommandError(faultIn(bytes, before))
  const lines = bytes.toString('utf8').split(LINE_END)
  // After the last line end there is no further line.
  if (lines.at(-1) === '') lines.pop()
  return lines
}

function faultIn(bytes: Buffer, before: number): string {
  const lines = bytes.toString('latin1').split(LINE_END)
  const index = lines.findIndex(line => !isUtf8(Buffer.from(line, 'latin1')))
  return noUtf8(before + index + 1)
}
