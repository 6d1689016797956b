// Logs that are being removed from a data directory: renamed first, deleted later. The first write
// of a new log with the same name waits for the renaming.

import type { Env } from '@weir/core'
import { unlessDiskIsFull } from '../files/checkpoint-file.ts'
import type { LogState } from '../partition-log/log-state.ts'
import type { BackgroundTasks } from './background-tasks.ts'
import type { LogDirectory, OpenLog } from './log-directory.ts'
import { isDiskError } from './log-maintenance.ts'
import { removeDirectory, setAside } from './log-opening.ts'

/** An open log and its directory. */
export interface FoundLog {
  readonly directory: LogDirectory
  readonly name: string
  readonly open: OpenLog
}

export class LogRemovals {
  readonly #env: Env
  readonly #background: BackgroundTasks
  /** By directory name. */
  readonly #leaving = new Map<string, Promise<unknown>>()

  constructor(env: Env, background: BackgroundTasks) {
    this.#env = env
    this.#background = background
  }

  /** The removal that a new log with this name has to wait for; null if there is none. */
  leaving(name: string): Promise<unknown> | null {
    return this.#leaving.get(name) ?? null
  }

  /** Resolves when the directory is renamed. A disk error takes the data directory offline. */
  remove(found: FoundLog, reason: 'delete' | 'stray'): Promise<void> {
    const { directory, name, open } = found
    directory.logs.delete(name)
    directory.forgetKnown(name)
    const before = this.#leaving.get(name) ?? Promise.resolve()
    const renamed = before.then(() => this.#removeFiles(directory, name, open.state, reason))
    // The journal names segments by their paths, which the next log with this name has too.
    const leaving = renamed.then(() => open.state.context.journal.release(open.state))
    this.#leaving.set(name, leaving)
    const end = (): void => {
      if (this.#leaving.get(name) === leaving) this.#leaving.delete(name)
    }
    leaving.then(end, end)
    const settled = renamed.catch((error: unknown) => {
      if (!isDiskError(error)) throw error
      directory.goOffline(error)
    })
    this.#env.log.background(settled, `removing ${name}`)
    return settled
  }

  async #removeFiles(
    directory: LogDirectory,
    name: string,
    state: LogState,
    reason: 'delete' | 'stray',
  ): Promise<void> {
    await retire(state)
    if (!state.isCreated || directory.failure !== null) return
    const newName = await setAside(this.#env, directory, name, reason)
    // Somebody may delete a topic because the disk is full.
    await unlessDiskIsFull(directory.writeOffsets(), this.#env.log)
    if (reason === 'stray') {
      this.#env.log.warn('log without a partition in the metadata: setting it aside', {
        name,
        newName,
      })
      return
    }
    const path = `${directory.path}/${newName}`
    this.#background.deleteLater(
      state.config.fileDeleteDelayMs,
      () => removeDirectory(this.#env, path),
      newName,
    )
  }

  /** Resolves when no removal is running. */
  async settled(): Promise<void> {
    await Promise.allSettled(this.#leaving.values())
  }
}

/** Takes a log out of service: stops its writes and closes its files. */
async function retire(state: LogState): Promise<void> {
  state.isGone = true
  state.refusal = 'closed'
  state.syncTimer?.cancel()
  state.wake()
  await state.runExclusive(async () => {
    while (state.isWriting || state.isSyncing) await state.nextChange()
    state.tail?.clear()
  })
  for (const segment of state.segments) {
    segment.isDeleted = true
    state.context.indexes.forget(segment)
    if (segment.reference !== null) await state.context.files.retire(segment.reference)
  }
}
