// Limits the number of open files. A file is opened on first use, and closed after many others were
// used. Users are counted, so that no file is closed or deleted during a read.
//
// Invariants: a file with users is never closed; a retired file is closed after its last user, and
// never opened again; at most `limit` files are open, not counting those in use.

import { assert, type Disk, DiskError, type DiskFile, type Logger } from '@weir/core'

/** A file of one segment, open or not. */
export class FileReference {
  path: string
  readonly mode: 'read' | 'write'
  file: DiskFile | null = null
  users = 0
  /** Whether the file was used since the cache last looked for one to close. */
  wasUsed = false
  isRetired = false
  onUnused: (() => void) | null = null

  constructor(path: string, mode: 'read' | 'write') {
    this.path = path
    this.mode = mode
  }
}

export class FileCache {
  readonly #disk: Disk
  readonly #log: Logger
  #limit: number
  /** Oldest first. A file that was used again gets a second chance at the end. */
  readonly #open = new Set<FileReference>()

  constructor(disk: Disk, log: Logger, limit: number) {
    this.#disk = disk
    this.#log = log
    this.#limit = limit
  }

  get openCount(): number {
    return this.#open.size
  }

  /** Opens the file if necessary (throws DiskError), and counts a user until `release`. */
  acquire(reference: FileReference): DiskFile {
    assert(!reference.isRetired, 'closed file used', { path: reference.path })
    let { file } = reference
    if (file === null) {
      file = this.#openFile(reference)
      reference.file = file
      this.#open.add(reference)
      reference.users++
      if (this.#open.size > this.#limit) this.#closeOldest()
      return file
    }
    reference.users++
    reference.wasUsed = true
    return file
  }

  /** Lowers the limit if the process may open fewer files. */
  #openFile(reference: FileReference): DiskFile {
    try {
      return this.#disk.openSync(reference.path, reference.mode)
    } catch (error) {
      const isLimit =
        error instanceof DiskError && (error.code === 'EMFILE' || error.code === 'ENFILE')
      if (!isLimit || this.#open.size === 0) throw error
      this.#limit = Math.max(1, Math.floor(this.#open.size * 0.75))
      this.#log.warn('too many open files: lowering the limit of open segment files', {
        limit: this.#limit,
      })
      this.#closeOldest()
      return this.#disk.openSync(reference.path, reference.mode)
    }
  }

  release(reference: FileReference): void {
    reference.users--
    assert(reference.users >= 0, 'file released too often', { path: reference.path })
    if (reference.users > 0) return
    if (reference.isRetired) this.#close(reference)
    const { onUnused } = reference
    reference.onUnused = null
    onUnused?.()
  }

  /** Closes the file after its last user; resolves then. */
  retire(reference: FileReference): Promise<void> {
    reference.isRetired = true
    if (reference.users === 0) {
      this.#close(reference)
      return Promise.resolve()
    }
    return new Promise(resolve => {
      reference.onUnused = resolve
    })
  }

  #closeOldest(): void {
    for (const reference of this.#open) {
      if (this.#open.size <= this.#limit) return
      if (reference.wasUsed) {
        reference.wasUsed = false
        this.#open.delete(reference)
        this.#open.add(reference)
      } else if (reference.users === 0) this.#close(reference)
    }
  }

  #close(reference: FileReference): void {
    const { file } = reference
    reference.file = null
    this.#open.delete(reference)
    if (file === null) return
    try {
      file.closeSync()
    } catch (error) {
      // Nothing depends on it: durable data was synced, with an error of its own.
      this.#log.warn('could not close a file', { path: reference.path, error })
    }
  }
}
