// Reads small files as a whole. A missing file is an ordinary result.

import { type Disk, DiskError, type DiskFile } from '@weir/core'

/**
 * The largest possible index: 2^31 bytes of segment with an entry for each of the smallest batches.
 */
const MAX_SMALL_FILE_BYTES = 512 * 1024 * 1024
const firstBytes = Buffer.allocUnsafeSlow(16 * 1024)

/** Null if the file is missing or larger than `maxBytes`. */
export async function readIfThere(
  disk: Disk,
  path: string,
  maxBytes = MAX_SMALL_FILE_BYTES,
): Promise<Buffer | null> {
  try {
    return await disk.readFile(path, maxBytes)
  } catch (error) {
    if (error instanceof DiskError && (error.code === 'ENOENT' || error.code === 'EFBIG')) {
      return null
    }
    throw error
  }
}

/** Null if the file is missing or larger than `maxBytes`. */
export function readSyncIfThere(
  disk: Disk,
  path: string,
  maxBytes = MAX_SMALL_FILE_BYTES,
): Buffer | null {
  let file: DiskFile
  try {
    file = disk.openSync(path, 'read')
  } catch (error) {
    if (error instanceof DiskError && error.code === 'ENOENT') return null
    throw error
  }
  try {
    // Most files are small, and asking for the size costs more than reading them.
    const firstCount = fillSync(file, firstBytes)
    const size = firstCount < firstBytes.length ? firstCount : file.sizeSync()
    if (size > maxBytes) return null
    if (size === firstCount) return Buffer.from(firstBytes.subarray(0, size))
    const bytes = Buffer.allocUnsafe(size)
    return bytes.subarray(0, fillSync(file, bytes))
  } finally {
    file.closeSync()
  }
}

/** Reads from the start of the file until it ends or the target is full. Returns the number of bytes. */
function fillSync(file: DiskFile, target: Buffer): number {
  let done = 0
  while (done < target.length) {
    const read = file.readSync(target, done, target.length - done, done)
    if (read === 0) break
    done += read
  }
  return done
}

export async function namesIn(disk: Disk, directory: string): Promise<string[]> {
  return (await disk.readdir(directory)).map(entry => entry.name)
}

/** Reads until `length` is reached or the file ends. Returns the number of bytes. */
export async function readFully(
  file: DiskFile,
  target: Buffer,
  length: number,
  position: number,
): Promise<number> {
  let done = 0
  while (done < length) {
    const read = await file.read(target, done, length - done, position + done)
    if (read === 0) break
    done += read
  }
  return done
}

/** Removes a file. A missing one is no error. */
export async function unlinkIfThere(disk: Disk, path: string): Promise<void> {
  try {
    await disk.unlink(path)
  } catch (error) {
    if (!(error instanceof DiskError) || error.code !== 'ENOENT') throw error
  }
}
