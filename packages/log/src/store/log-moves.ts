// Moves logs between the data directories of a node, one at a time and in the order of the
// requests, and cleans up after a crash during a move.

import type { Env } from '@weir/core'
import { unlessDiskIsFull } from '../files/checkpoint-file.ts'
import { partitionDirectoryName } from '../files/file-names.ts'
import type { LogContext } from '../partition-log/log-state.ts'
import type { LogDirectory } from './log-directory.ts'
import { isDiskError } from './log-maintenance.ts'
import { moveLog } from './log-move.ts'
import { setAside } from './log-opening.ts'
import type { FoundLog } from './log-removals.ts'

/** A log that is moving to another data directory. */
export interface LogMove {
  readonly topic: string
  readonly partitionIndex: number
  /** The path of the target directory. */
  readonly path: string
  copiedBytes: number
  /** The number of offsets that the copy lacks. */
  offsetLag: number
}

export type MoveRefusal = 'LOG_DIR_NOT_FOUND' | 'REPLICA_NOT_AVAILABLE' | 'KAFKA_STORAGE_ERROR'

/** Limits the entries, since anybody may set directories for logs that are never created. */
const MAX_PLACES = 10_000

export interface MovesOptions {
  readonly directories: readonly LogDirectory[]
  readonly contexts: ReadonlyMap<LogDirectory, LogContext>
  readonly bytesPerSecond: () => number
  /** Deletes a directory that was set aside. */
  readonly remove: (path: string, what: string) => void
}

export class LogMoves {
  readonly #env: Env
  readonly #options: MovesOptions
  /** The first one is running. At most one per log. */
  #moves: LogMove[] = []
  /** Directories for logs that do not exist yet, by name; oldest first. */
  readonly #places = new Map<string, LogDirectory>()
  #isStopped = false

  constructor(env: Env, options: MovesOptions) {
    this.#env = env
    this.#options = options
  }

  get all(): readonly LogMove[] {
    return this.#moves
  }

  /** Replaces a move of the same log that has not started. */
  start(topic: string, partitionIndex: number, path: string): MoveRefusal | null {
    const { directories } = this.#options
    const target = directories.find(directory => directory.path === path)
    if (target === undefined) return 'LOG_DIR_NOT_FOUND'
    const source = this.#directoryOf(partitionDirectoryName(topic, partitionIndex))
    if (source === undefined) return 'REPLICA_NOT_AVAILABLE'
    if (!target.isOnline || !source.isOnline) return 'KAFKA_STORAGE_ERROR'
    const isSame = (move: LogMove) => move.topic === topic && move.partitionIndex === partitionIndex
    this.#moves = this.#moves.filter((move, index) => index === 0 || !isSame(move))
    this.#moves.push({ topic, partitionIndex, path, copiedBytes: 0, offsetLag: 0 })
    if (this.#moves.length === 1) this.#env.log.background(this.#run(), 'moving logs')
    return null
  }

  /** Remembers where to create a log. Forgotten when the process ends, as in Kafka. */
  place(topic: string, partitionIndex: number, path: string): MoveRefusal | null {
    const target = this.#options.directories.find(directory => directory.path === path)
    if (target === undefined) return 'LOG_DIR_NOT_FOUND'
    if (!target.isOnline) return 'KAFKA_STORAGE_ERROR'
    const name = partitionDirectoryName(topic, partitionIndex)
    this.#places.delete(name)
    this.#places.set(name, target)
    const [oldest] = this.#places.keys()
    if (this.#places.size > MAX_PLACES && oldest !== undefined) this.#places.delete(oldest)
    return null
  }

  /** Returns the directory that was set for a log that is being created, if it is online. */
  takePlace(name: string): LogDirectory | undefined {
    const directory = this.#places.get(name)
    this.#places.delete(name)
    return directory?.isOnline === true ? directory : undefined
  }

  stop(): void {
    this.#isStopped = true
  }

  /**
   * A crash in the last step of a move leaves a log in two directories: keeps the longer one, which
   * is newer. A topic that was deleted while a directory was offline, and made again, leaves one of each:
   * these are returned, without a place in their directory, until somebody knows the topic's id.
   */
  async resolveTwins(): Promise<FoundLog[]> {
    const { directories } = this.#options
    const others: FoundLog[] = []
    for (const directory of directories) {
      for (const [name, open] of [...directory.logs]) {
        const twin = directories.find(each => each !== directory && each.logs.has(name))
        const other = twin?.logs.get(name)
        if (twin === undefined || other === undefined) continue
        if (open.state.topicId !== other.state.topicId) {
          directory.logs.delete(name)
          others.push({ directory, name, open })
          continue
        }
        const isOlder = open.state.endOffset < other.state.endOffset
        const [loser, winner] = isOlder ? [directory, twin] : [twin, directory]
        const fields = { name, used: winner.path, setAside: loser.path }
        this.#env.log.warn('log found in two data directories: using the newer one', fields)
        loser.logs.delete(name)
        await setAside(this.#env, loser, name, 'stray')
      }
    }
    return others
  }

  #directoryOf(name: string): LogDirectory | undefined {
    return this.#options.directories.find(directory => directory.logs.has(name))
  }

  async #run(): Promise<void> {
    for (let move = this.#moves[0]; move !== undefined; move = this.#moves[0]) {
      try {
        if (!this.#isStopped) await this.#moveOne(move)
      } catch (error) {
        if (!isDiskError(error)) throw error
        this.#env.log.error('could not move a log to another data directory', { ...move, error })
      }
      this.#moves.shift()
    }
  }

  async #moveOne(move: LogMove): Promise<void> {
    const { directories, contexts, bytesPerSecond } = this.#options
    const name = partitionDirectoryName(move.topic, move.partitionIndex)
    const source = this.#directoryOf(name)
    const open = source?.logs.get(name)
    const target = directories.find(directory => directory.path === move.path)
    const context = target === undefined ? undefined : contexts.get(target)
    if (source === undefined || open === undefined) return
    if (target === undefined || context === undefined || source === target) return
    let isCreated = false
    await moveLog(open.state, context, {
      bytesPerSecond,
      onProgress: (copiedBytes, copiedEndOffset) => {
        move.copiedBytes = copiedBytes
        move.offsetLag = Math.max(0, open.log.logEndOffset - copiedEndOffset)
      },
      onMoved: () => {
        source.logs.delete(name)
        target.logs.set(name, open)
        isCreated = open.state.isCreated
      },
      leave: async () => {
        await unlessDiskIsFull(target.writeOffsets(), this.#env.log).catch((error: unknown) => {
          // The old directory still has the log, so the new one must not change it.
          if (isDiskError(error)) target.goOffline(error)
          throw error
        })
        if (!isCreated) return
        const leftover = await setAside(this.#env, source, name, 'delete')
        await unlessDiskIsFull(source.writeOffsets(), this.#env.log)
        this.#options.remove(`${source.path}/${leftover}`, leftover)
        this.#env.log.info('moved a log to another data directory', {
          name,
          from: source.path,
          to: target.path,
        })
      },
    })
  }
}
