// All logs of a node, in one or more data directories: opening, creation, deletion, and background
// work (retention, checkpoints, cleaning).
//
// Invariants: a name is open in at most one directory; a directory that fails does not affect the
// others; a new log writes nothing before its first append.

import { BufferPool, type Env, errorMessage, FewAtOnce, OperatorError } from '@weir/core'
import { FileCache } from '../files/file-cache.ts'
import { partitionDirectoryName } from '../files/file-names.ts'
import type { LogConfig } from '../log-types.ts'
import { Journal } from '../partition-log/journal.ts'
import { Log } from '../partition-log/log.ts'
import { type ClosedLog, closeLog } from '../partition-log/log-close.ts'
import { type LogContext, type LogIdentity, LogState } from '../partition-log/log-state.ts'
import { writePending } from '../partition-log/log-write.ts'
import { TailBudget } from '../partition-log/tail-budget.ts'
import { WriteScheduler } from '../partition-log/write-scheduler.ts'
import { IndexCache } from '../segment/index-cache.ts'
import { LeaderEpochCache } from '../segment/leader-epoch-cache.ts'
import { Segment } from '../segment/segment.ts'
import { BackgroundTasks } from './background-tasks.ts'
import { LogDirectory } from './log-directory.ts'
import { isDiskError, LogMaintenance } from './log-maintenance.ts'
import { type LogMove, LogMoves, type MoveRefusal } from './log-moves.ts'
import { inParallel, openLogs, removeDirectory } from './log-opening.ts'
import { type FoundLog, LogRemovals } from './log-removals.ts'

/** Options. Those of the cleaner are read each time, so they may be getters. */
export interface LogManagerOptions {
  /** The data directories (log.dirs). Created if missing, locked until `close`. */
  readonly directories: readonly string[]
  /** Settings for logs that are found on disk, until others are set. */
  readonly defaultConfig: LogConfig
  /** Settings of logs found at the start, by topic. */
  readonly configOf?: (topic: string) => LogConfig
  /** Whether a recovery may leave intact logs unsynced until `getOrCreate` gives them their settings. */
  readonly mayStayUnsynced?: boolean
  /** Memory for the tails of all logs together. Default 64 MiB. */
  readonly tailBudgetBytes?: number
  /** How many logs must get appends in one event loop iteration to share a journal. Default: never. */
  readonly journalFromLogs?: number
  /** The maximum number of open files. Default 4096. */
  readonly openFileLimit?: number
  /** Memory for the indexes of closed segments. Default 32 MiB. */
  readonly indexCacheBytes?: number
  readonly retentionCheckMs?: number
  readonly checkpointMs?: number
  /** The pause of the cleaner if nothing is due (log.cleaner.backoff.ms). Default 15 s. */
  readonly cleanerBackoffMs?: number
  /** Memory for the keys of one cleaning. Default 64 MiB. */
  readonly cleanerMapBytes?: number
  /** The rate of the cleaner's reads and writes, in bytes per second. Default: no limit. */
  readonly cleanerBytesPerSecond?: number
  /** The rate of moves between directories, in bytes per second. Default: no limit. */
  readonly moveBytesPerSecond?: number
  /**
   * What has to be free on a disk that was full, in addition to the write that failed, before its logs
   * go on. Default 256 KiB, so that the checkpoints fit as well.
   */
  readonly spareBytes?: number
}

export interface LogDirectoryStatus {
  readonly path: string
  readonly isOnline: boolean
  /** Why it went offline. */
  readonly failure: Error | null
  /**
   * The broker epoch of the last clean shutdown; null if the last stop was not clean, or there was
   * none.
   */
  readonly cleanShutdownEpoch: number | null
}

const MIB = 1024 * 1024
/** Read buffers that are kept for reuse. */
const READ_POOL_BYTES = 16 * MIB
const SPARE_BYTES = 256 * 1024
const NO_BROKER_EPOCH = -1
const PARALLEL_CLOSES = 64
const MAX_BEGINNINGS = 16

export class LogManager {
  readonly #env: Env
  readonly #options: LogManagerOptions
  readonly #directories: LogDirectory[] = []
  readonly #contexts = new Map<LogDirectory, LogContext>()
  readonly #offlineListeners: ((path: string, cause: Error) => void)[] = []
  readonly #background: BackgroundTasks
  readonly #removals: LogRemovals
  readonly #moves: LogMoves
  readonly #tailBudget: TailBudget
  readonly #maintenance: LogMaintenance
  /** Logs of other topics with the names of those that are open, until the id of the topic is known. */
  #twins: FoundLog[] = []
  #files: FileCache | null = null
  #isClosed = false

  private constructor(env: Env, options: LogManagerOptions) {
    this.#env = env
    this.#options = options
    this.#tailBudget = new TailBudget(options.tailBudgetBytes ?? 64 * MIB)
    this.#background = new BackgroundTasks(env)
    this.#removals = new LogRemovals(env, this.#background)
    this.#maintenance = new LogMaintenance(env, this.#directories, options)
    this.#moves = new LogMoves(env, {
      directories: this.#directories,
      contexts: this.#contexts,
      bytesPerSecond: () => options.moveBytesPerSecond ?? Number.POSITIVE_INFINITY,
      remove: (path, what) =>
        this.#background.deleteLater(0, () => removeDirectory(env, path), what),
    })
  }

  /**
   * Locks and reads the directories, and recovers logs after a crash. A directory that fails is
   * offline from the start. Rejects with an OperatorError if one is locked or none is usable.
   */
  static async open(env: Env, options: LogManagerOptions): Promise<LogManager> {
    const manager = new LogManager(env, options)
    await manager.#openAll()
    manager.#startBackground()
    return manager
  }

  async #openAll(): Promise<void> {
    const options = this.#options
    const files = new FileCache(this.#env.disk, this.#env.log, options.openFileLimit ?? 4096)
    this.#files = files
    const readBuffers = new BufferPool(READ_POOL_BYTES)
    const indexes = new IndexCache(options.indexCacheBytes ?? 32 * MIB)
    const writes = new WriteScheduler<LogState>(this.#env.clock, logs => this.#write(logs))
    const beginnings = new FewAtOnce(MAX_BEGINNINGS)
    for (const path of options.directories) {
      const directory = new LogDirectory(this.#env, path, (_, cause) => {
        for (const listener of this.#offlineListeners) listener(path, cause)
      })
      this.#directories.push(directory)
      const later = this.#background.deleteLater.bind(this.#background)
      const { spareBytes = SPARE_BYTES } = options
      const shared = { files, readBuffers, indexes, writes, beginnings, later, spareBytes }
      const tailBudget = this.#tailBudget
      const journal = new Journal(this.#env, directory, tailBudget)
      this.#contexts.set(directory, { env: this.#env, directory, tailBudget, journal, ...shared })
    }
    for (const directory of this.#directories) await this.#openDirectory(directory)
    this.#twins = await this.#moves.resolveTwins()
    if (this.#directories.some(each => each.isOnline)) return
    const reasons = this.#directories.map(each => `${each.path}: ${errorMessage(each.failure)}`)
    await this.#abandon()
    throw new OperatorError(
      `no data directory can be used: repair one or choose another (${reasons.join('; ')})`,
    )
  }

  #write(logs: readonly LogState[]): void {
    const areMany = logs.length >= (this.#options.journalFromLogs ?? Number.POSITIVE_INFINITY)
    for (const state of logs) {
      if (!areMany || !state.context.journal.offer(state)) writePending(state)
    }
    if (areMany) for (const { journal } of this.#contexts.values()) journal.write()
  }

  async #openDirectory(directory: LogDirectory): Promise<void> {
    const configOf = this.#options.configOf ?? (() => this.#options.defaultConfig)
    try {
      const clean = await directory.open()
      const context = this.#contexts.get(directory)
      const { mayStayUnsynced = false } = this.#options
      if (context !== undefined)
        await openLogs(context, directory, clean, { configOf, mayStayUnsynced })
    } catch (error) {
      if (isLocked(error)) {
        await this.#abandon()
        throw new OperatorError(
          `${errorMessage(error)}: stop that process or choose another directory`,
          error,
        )
      }
      if (!isDiskError(error)) {
        await this.#abandon()
        throw error
      }
      directory.hasFailedToOpen = true
      directory.goOffline(error)
    }
  }

  async #abandon(): Promise<void> {
    for (const directory of this.#directories) await directory.unlock()
  }

  get directories(): readonly LogDirectoryStatus[] {
    return this.#directories.map(({ path, isOnline, failure, cleanShutdownEpoch }) => ({
      path,
      isOnline,
      failure,
      cleanShutdownEpoch,
    }))
  }

  /** Memory in use by the tails of all logs. */
  get tailBytes(): number {
    return this.#tailBudget.usedBytes
  }

  /** Files that are open now. */
  get openFileCount(): number {
    return this.#files?.openCount ?? 0
  }

  *logs(): Generator<Log, void, undefined> {
    for (const directory of this.#directories) {
      for (const { log } of directory.logs.values()) yield log
    }
  }

  get(topic: string, partitionIndex: number): Log | undefined {
    return this.#find(partitionDirectoryName(topic, partitionIndex))?.open.log
  }

  /**
   * Returns the log, and creates it if necessary; nothing is written before the first append. A log
   * with the same name and another topic id is set aside first. If a directory could not be read at
   * the start, a missing log may be in it: then an offline log is returned, never an empty one.
   */
  getOrCreate(topic: string, topicId: string, partitionIndex: number, config: LogConfig): Log {
    const identity = { topic, topicId, partitionIndex }
    const known = this.#known(identity, config)
    if (known !== null) return known
    const name = partitionDirectoryName(topic, partitionIndex)
    return this.#create(this.#unreadDirectory() ?? this.#placeFor(name), identity, config)
  }

  /**
   * Creates the log of a partition that is known to be new, even if `getOrCreate` would suspect a
   * missing one.
   */
  create(topic: string, topicId: string, partitionIndex: number, config: LogConfig): Log {
    const identity = { topic, topicId, partitionIndex }
    const place = () => this.#placeFor(partitionDirectoryName(topic, partitionIndex))
    return this.#known(identity, config) ?? this.#create(place(), identity, config)
  }

  /** The log of this topic; those of other topics with its name are set aside. */
  #known({ topic, topicId, partitionIndex }: LogIdentity, config: LogConfig): Log | null {
    const name = partitionDirectoryName(topic, partitionIndex)
    const found = this.#find(name)
    const all = this.#twins.filter(each => each.name === name)
    if (all.length > 0) this.#twins = this.#twins.filter(each => each.name !== name)
    if (found !== null) all.push(found)
    const known = all.find(({ open }) => open.log.topicId === topicId)
    for (const each of all) {
      // The first write of a new log waits for the end of this.
      if (each !== known) void this.#removals.remove(each, 'stray')
    }
    if (known === undefined) return null
    known.directory.logs.set(name, known.open)
    known.open.log.updateConfig(config)
    return known.open.log
  }

  #unreadDirectory(): LogDirectory | undefined {
    return this.#directories.find(directory => directory.hasFailedToOpen)
  }

  #create(directory: LogDirectory, identity: LogIdentity, config: LogConfig): Log {
    const name = partitionDirectoryName(identity.topic, identity.partitionIndex)
    const context = this.#contexts.get(directory)
    if (context === undefined) throw new OperatorError('the log manager is closed')
    const state = new LogState(context, identity, config, {
      segments: [new Segment(0, this.#env.clock.nowMs())],
      startOffset: 0,
      endOffset: 0,
      highWatermark: 0,
      epochs: new LeaderEpochCache(),
      isCreated: false,
      firstDirtyOffset: 0,
      mayHaveGaps: false,
    })
    state.waitsFor = this.#removals.leaving(name)
    if (!directory.isOnline) state.refusal = 'offline'
    const open = { log: new Log(state), state }
    directory.logs.set(name, open)
    return open.log
  }

  /** The requested directory, else the online one with the fewest logs. */
  #placeFor(name: string): LogDirectory {
    let best = this.#moves.takePlace(name)
    if (best !== undefined) return best
    for (const directory of this.#directories) {
      if (!directory.isOnline) continue
      if (best === undefined || directory.logs.size < best.logs.size) best = directory
    }
    // If no directory is online, the log belongs to the first one, and is offline with it.
    return best ?? (this.#directories[0] as LogDirectory)
  }

  /**
   * Deletes a log. Resolves when its directory is renamed; the files are removed after
   * file.delete.delay.ms.
   */
  async deleteLog(topic: string, partitionIndex: number): Promise<void> {
    const found = this.#find(partitionDirectoryName(topic, partitionIndex))
    if (found !== null) await this.#removals.remove(found, 'delete')
  }

  /** Sets a log aside. Resolves when its directory is renamed; the files stay for an operator. */
  async setAside(topic: string, partitionIndex: number): Promise<void> {
    const found = this.#find(partitionDirectoryName(topic, partitionIndex))
    if (found !== null) await this.#removals.remove(found, 'stray')
  }

  #find(name: string): FoundLog | null {
    for (const directory of this.#directories) {
      const open = directory.logs.get(name)
      if (open !== undefined) return { directory, name, open }
    }
    return null
  }

  /** Moves between data directories: the running one first, then the waiting ones. */
  get moves(): readonly LogMove[] {
    return this.#moves.all
  }

  /** Moves a log to another data directory in the background, one after the other. */
  move(topic: string, partitionIndex: number, path: string): MoveRefusal | null {
    return this.#moves.start(topic, partitionIndex, path)
  }

  /** Sets the directory in which a missing log will be created. */
  place(topic: string, partitionIndex: number, path: string): MoveRefusal | null {
    return this.#moves.place(topic, partitionIndex, path)
  }

  /** Registers a listener for data directories that go offline with all their logs. */
  onDirectoryOffline(listener: (path: string, cause: Error) => void): void {
    this.#offlineListeners.push(listener)
  }

  #startBackground(): void {
    const { retentionCheckMs = 300_000, checkpointMs = 5_000 } = this.#options
    this.#background.every(
      () => retentionCheckMs,
      () => this.applyRetention(),
      'retention',
    )
    this.#background.every(
      () => checkpointMs,
      async () => {
        this.#tailBudget.freeUnusedBlocks()
        await this.#maintenance.writeCheckpoints()
      },
      'checkpoints',
    )
    const backoffMs = () => this.#options.cleanerBackoffMs ?? 15_000
    this.#background.every(backoffMs, () => this.runCleaner(), 'cleaning')
  }

  /** Cleans logs, dirtiest first, until none is due. Returns their number. */
  runCleaner(): Promise<number> {
    return this.#maintenance.runCleaner()
  }

  /**
   * Runs retention, as the background does every `retentionCheckMs`. Returns the number of deleted
   * segments.
   */
  applyRetention(): Promise<number> {
    return this.#maintenance.applyRetention()
  }

  /** Flushes and closes all logs, and writes the clean-shutdown marker with the broker epoch. */
  async close(brokerEpoch: number = NO_BROKER_EPOCH): Promise<void> {
    if (this.#isClosed) return
    this.#isClosed = true
    for (const { journal } of this.#contexts.values()) journal.isClosing = true
    this.#maintenance.stop()
    this.#moves.stop()
    this.#background.stop()
    await this.#removals.settled()
    await this.#background.finishDeletions()
    for (const directory of this.#directories) {
      const closed: ClosedLog[] = []
      await this.#maintenance.guard(directory, () =>
        inParallel([...directory.logs.values()], PARALLEL_CLOSES, async ({ state }) => {
          const log = await closeLog(state)
          if (log !== null) closed.push(log)
        }),
      )
      await this.#contexts.get(directory)?.journal.close()
      const isComplete = directory.failure === null && isAllClosed(directory)
      await this.#maintenance.guard(directory, () =>
        directory.close(isComplete ? closed : null, brokerEpoch),
      )
    }
  }
}

function isAllClosed(directory: LogDirectory): boolean {
  for (const { state } of directory.logs.values()) if (!state.isGone) return false
  return true
}

function isLocked(error: unknown): boolean {
  return isDiskError(error) && error.code === 'ELOCKED'
}
