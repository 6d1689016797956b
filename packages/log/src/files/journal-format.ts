// The files of the shared journal. A file is a sequence of frames, and each frame is one write.
//
//   frame:  length of the rest (4 bytes), CRC-32C of what follows it (4), version (1), entries
//   entry:  segment number (4), position in the segment (4), byte count (4), [path], bytes
//
// Segments are numbered from 0 in each file. The first entry of a segment has its path within the data
// directory, as a length (2) and ASCII text.

import { OperatorError } from '@weir/core'
import { crc32c } from '@weir/protocol'

const VERSION = 1
const LENGTH_END = 4
const CRC_END = 8
const FRAME_HEADER_BYTES = 9
const ENTRY_HEADER_BYTES = 12
/** The longest names of a partition's directory and a segment, with their length. */
const MAX_PATH_BYTES = 300
const FILE_NAME = /^weir-journal-(\d{1,15})$/

export function journalFileName(serial: number): string {
  return `weir-journal-${serial}`
}

/** The names of journal files among `names`, oldest first. */
export function journalFilesIn(names: readonly string[]): string[] {
  const serialOf = (name: string): number => Number(FILE_NAME.exec(name)?.[1])
  return names.filter(name => FILE_NAME.test(name)).sort((a, b) => serialOf(a) - serialOf(b))
}

export class FrameBuilder {
  readonly buffer: Buffer
  readonly #view: DataView
  #end = FRAME_HEADER_BYTES

  constructor(maxBytes: number) {
    this.buffer = Buffer.allocUnsafeSlow(maxBytes)
    this.#view = new DataView(this.buffer.buffer)
  }

  hasRoomFor(bytes: number): boolean {
    return this.#end + ENTRY_HEADER_BYTES + MAX_PATH_BYTES + bytes <= this.buffer.length
  }

  /** Adds an entry, and returns the place in `buffer` to which the caller copies its bytes. */
  add(segmentNumber: number, newPath: string | null, position: number, bytes: number): number {
    let at = this.#end
    this.#view.setUint32(at, segmentNumber)
    this.#view.setUint32(at + 4, position)
    this.#view.setUint32(at + 8, bytes)
    at += ENTRY_HEADER_BYTES
    if (newPath !== null) {
      this.#view.setUint16(at, newPath.length)
      at += 2 + this.buffer.write(newPath, at + 2, 'latin1')
    }
    this.#end = at + bytes
    return at
  }

  /** Returns the frame, which is valid until the next `add`. */
  finish(): Buffer {
    const frame = this.buffer.subarray(0, this.#end)
    this.#end = FRAME_HEADER_BYTES
    frame[CRC_END] = VERSION
    this.#view.setUint32(0, frame.length - LENGTH_END)
    this.#view.setUint32(LENGTH_END, crc32c(frame, CRC_END))
    return frame
  }
}

export interface JournalEntry {
  readonly position: number
  readonly bytes: Buffer
}

/** The entries of a file by the path of their segment, up to the first frame that is incomplete. */
export function decodeJournal(file: Buffer): Map<string, JournalEntry[]> {
  const byPath = new Map<string, JournalEntry[]>()
  const byNumber: JournalEntry[][] = []
  for (const frame of framesOf(file)) {
    for (let at = FRAME_HEADER_BYTES; at < frame.length; ) {
      let entries = byNumber[frame.readUInt32BE(at)]
      const position = frame.readUInt32BE(at + 4)
      const byteCount = frame.readUInt32BE(at + 8)
      at += ENTRY_HEADER_BYTES
      if (entries === undefined) {
        const pathEnd = at + 2 + frame.readUInt16BE(at)
        entries = []
        byNumber.push(entries)
        byPath.set(frame.toString('latin1', at + 2, pathEnd), entries)
        at = pathEnd
      }
      entries.push({ position, bytes: frame.subarray(at, at + byteCount) })
      at += byteCount
    }
  }
  return byPath
}

function* framesOf(file: Buffer): Generator<Buffer> {
  for (let at = 0; at + FRAME_HEADER_BYTES <= file.length; ) {
    const end = at + LENGTH_END + file.readUInt32BE(at)
    if (end < at + FRAME_HEADER_BYTES || end > file.length) return
    if (crc32c(file, at + CRC_END, end) !== file.readUInt32BE(at + LENGTH_END)) return
    if (file[at + CRC_END] !== VERSION) {
      throw new OperatorError(
        'A newer version of Weir left a journal in the data directory. Start that version and stop it cleanly first.',
      )
    }
    yield file.subarray(at, end)
    at = end
  }
}
