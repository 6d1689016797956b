// Random orders of what happens to a log: appends as leader and as follower, truncations, retention,
// deletions and moves to another directory, on disks that are full or fail, with crashes at any moment.
// What was acknowledged as durable has to be there, once and in order; every promise has to settle.

import { AssertionError } from '@weir/core'
import { assertAsyncProperty } from '@weir/core/testing'
import fc from 'fast-check'
import t from 'tap'
import type { Log } from '../partition-log/log.ts'
import { append, batch, openWorld, readAll, TOPIC, type World } from '../testing/test-kit.ts'
import { LogManager } from './log-manager.ts'

const DIRECTORIES = ['/data', '/other']
const CONFIG = {
  flushMessages: 1,
  segmentBytes: 900,
  indexIntervalBytes: 100,
  fileDeleteDelayMs: 5,
  retentionBytes: 3000,
}
const PATIENCE_MS = 60_000
const IDS = ['dG9waWMtaWQtb2YtdGVzdA', 'b3RoZXItdG9waWMtaWQtMQ', 'dGhpcmQtdG9waWMtaWQtMg']

const KINDS = {
  lead: 12,
  follow: 6,
  retry: 3,
  epoch: 2,
  highWatermark: 6,
  truncate: 4,
  restart: 1,
  deleteRecords: 2,
  retention: 3,
  delete: 1,
  move: 4,
  full: 2,
  space: 3,
  noSpace: 3,
  broken: 1,
  read: 3,
  crash: 2,
  kill: 1,
  close: 1,
} as const
type Kind = keyof typeof KINDS

interface Op {
  readonly kind: Kind
  readonly n: number
  /** How many events happen before the next one. */
  readonly events: number
}

interface Sent {
  readonly sequence: number
  readonly count: number
  readonly offset: number
  /** The first one. */
  readonly value: string
}

class Life {
  readonly #world: World
  readonly #pending = new Map<Promise<unknown>, string>()
  /** By offset: what was appended there last. */
  #values = new Map<number, string>()
  #sent = new Map<number, Sent[]>()
  /** Found no space, but may be in the file after a crash. */
  #dropped: [number, Sent][] = []
  /** Everything below was acknowledged. */
  #ackedEnd = 0
  #cuts = 0
  #epoch = 0
  #topics = 0
  #count = 0
  /** What the last check has read. */
  #found = new Map<number, string | null>()
  #hasFailed = false
  #hasLostPower = false

  constructor(world: World) {
    this.#world = world
    this.#listen()
  }

  get #log(): Log {
    return this.#world.log
  }

  async run(ops: readonly Op[]): Promise<void> {
    const { sim } = this.#world
    for (const op of ops) {
      await this[op.kind](op.n)
      const { eventCount } = sim
      await sim.run(() => sim.eventCount >= eventCount + op.events)
    }
    sim.disk('one').heal()
    await this.#settle()
    if (!this.#log.isOffline) await this.#check('at the end')
    await this.close()
    await this.crash()
  }

  #listen(): void {
    const log = this.#log
    log.setListener({
      onWritten: () => {
        if (log === this.#log && this.#cuts === 0) this.#ackedEnd = log.writtenEndOffset
      },
      onFailure: ({ kind, fromOffset }) => {
        if (log !== this.#log || kind !== 'space') return
        if (fromOffset < this.#ackedEnd) throw new Error(`dropped ${fromOffset}, acknowledged`)
        for (const [id, batches] of this.#sent) {
          this.#dropped.push(...batches.map((each): [number, Sent] => [id, each]))
          this.#sent.set(
            id,
            batches.filter(({ offset }) => offset < fromOffset),
          )
        }
      },
    })
  }

  #forget(endOffset: number): void {
    for (const [id, batches] of this.#sent) {
      this.#sent.set(
        id,
        batches.filter(({ offset }) => offset < endOffset),
      )
    }
    for (const offset of this.#values.keys()) if (offset >= endOffset) this.#values.delete(offset)
  }

  #wait(promise: Promise<unknown>, what: string): void {
    const done = promise.then(
      () => undefined,
      (error: unknown) => {
        if (error instanceof AssertionError || error instanceof TypeError) throw error
      },
    )
    this.#pending.set(done, what)
  }

  async #settle(): Promise<void> {
    const { sim } = this.#world
    for (const [promise, what] of this.#pending) {
      await sim.complete(promise, PATIENCE_MS).catch(error => {
        throw new Error(`${what}: ${error}`, { cause: error })
      })
    }
    this.#pending.clear()
    await sim.run({ forMs: 1000 })
    const broken = sim.logs.find(({ fields, level }) => {
      return level === 'error' && (fields.error as Error | undefined)?.name === 'TypeError'
    })
    if (broken !== undefined) throw new Error(broken.message)
  }

  #newValues(n: number): string[] {
    return Array.from(
      { length: 1 + (n % 3) },
      () => `${this.#count++} ${'x'.repeat((n * 7) % 200)}`,
    )
  }

  #append(
    id: number,
    sequence: number,
    values: readonly string[],
    origin: 'client' | 'replication',
  ) {
    const log = this.#log
    const producer = id === 0 ? {} : { producerId: id, producerEpoch: 0, baseSequence: sequence }
    const at = { baseOffset: log.logEndOffset, leaderEpoch: this.#epoch }
    const records = batch({ values, ...producer, ...at })
    return append(log, records, { origin, leaderEpoch: this.#epoch })
  }

  #add(n: number, origin: 'client' | 'replication'): void {
    if (this.#cuts > 0) return
    const id = n % 3
    const batches = this.#sent.get(id) ?? []
    const last = batches.at(-1)
    const sequence = last === undefined ? 0 : last.sequence + last.count
    const values = this.#newValues(n)
    const outcome = this.#append(id, sequence, values, origin)
    if (outcome.kind === 'failed' && outcome.error === 'KAFKA_STORAGE_ERROR') return
    if (outcome.kind !== 'appended') throw new Error(`${origin}: ${JSON.stringify(outcome)}`)
    for (const [i, value] of values.entries()) this.#values.set(outcome.baseOffset + i, value)
    const [value = ''] = values
    const sent = { sequence, count: values.length, offset: outcome.baseOffset, value }
    this.#sent.set(id, [...batches, sent])
  }

  lead(n: number): void {
    this.#add(n, 'client')
  }

  follow(n: number): void {
    this.#add(n, 'replication')
  }

  /** The producer did not hear of its last batch. */
  retry(n: number): void {
    const id = 1 + (n % 2)
    const last = this.#sent.get(id)?.at(-1)
    if (last === undefined || this.#cuts > 0 || last.offset < this.#log.logStartOffset) return
    const values = Array.from({ length: last.count }, () => 'again')
    const outcome = this.#append(id, last.sequence, values, 'client')
    if (outcome.kind === 'failed' && outcome.error === 'KAFKA_STORAGE_ERROR') return
    if (outcome.kind === 'duplicate' && outcome.baseOffset === last.offset) return
    throw new Error(`a retry of ${JSON.stringify(last)}: ${JSON.stringify(outcome)}`)
  }

  epoch(): void {
    this.#epoch++
    if (this.#cuts === 0) this.#log.assignEpoch(this.#epoch)
  }

  highWatermark(): void {
    const log = this.#log
    if (this.#cuts === 0) log.updateHighWatermark(Math.min(log.writtenEndOffset, log.logEndOffset))
  }

  #cut(what: string, fromOffset: number, task: (log: Log) => Promise<void>): void {
    const log = this.#log
    const { clock } = this.#world.env
    this.#ackedEnd = Math.min(this.#ackedEnd, fromOffset)
    this.#cuts++
    const untilDone = async () => {
      // A follower appends nothing before its truncation has succeeded.
      while (!log.isOffline) {
        const isDone = await task(log).then(
          () => true,
          () => false,
        )
        if (isDone) break
        await clock.sleep(100)
      }
      if (log !== this.#log) return
      this.#cuts--
      if (log.isOffline) return
      this.#forget(log.logEndOffset)
      if (this.#cuts === 0) this.#ackedEnd = log.writtenEndOffset
    }
    this.#wait(untilDone(), what)
  }

  truncate(n: number): void {
    const { highWatermark, logEndOffset } = this.#log
    const target = highWatermark + (n % (logEndOffset - highWatermark + 1))
    if (this.#cuts === 0) this.#cut('truncate', highWatermark, log => log.truncateTo(target))
  }

  restart(n: number): void {
    const target = this.#log.logEndOffset + n
    if (this.#cuts > 0) return
    this.#cut('restart', 0, async log => {
      await log.truncateFullyAndStartAt(target)
      // No record is left, including those below the new start.
      if (log === this.#log && !log.isOffline) this.#values.clear()
    })
  }

  deleteRecords(n: number): void {
    const target = this.#log.highWatermark - (n % 5)
    if (target > 0) this.#wait(this.#log.advanceLogStartOffset(target), 'delete records')
  }

  retention(): void {
    this.#wait(this.#world.manager.applyRetention(), 'retention')
  }

  delete(): void {
    const { manager, config } = this.#world
    this.#wait(manager.deleteLog(TOPIC, 0), 'delete')
    this.#topics++
    this.#world.log = manager.getOrCreate(TOPIC, this.#topicId, 0, config)
    this.#begin()
  }

  get #topicId(): string {
    return IDS[this.#topics % IDS.length] as string
  }

  #begin(): void {
    this.#values = new Map()
    this.#sent = new Map()
    this.#dropped = []
    this.#ackedEnd = 0
    this.#cuts = 0
    this.#listen()
  }

  move(): void {
    const { manager, log } = this.#world
    manager.move(TOPIC, 0, DIRECTORIES.find(each => each !== log.dataDirectory) as string)
  }

  full(n: number): void {
    const disk = this.#world.sim.disk('one')
    disk.faults.capacityBytes = disk.usedBytes + n * 20
  }

  space(): void {
    this.#world.sim.disk('one').faults.capacityBytes = Number.POSITIVE_INFINITY
  }

  noSpace(n: number): void {
    this.#world.sim.disk('one').fail('write', 1 + (n % 6), 'ENOSPC')
  }

  broken(n: number): void {
    this.#hasFailed = this.#world.config.flushMessages === 1
    const call = n % 2 === 0 || !this.#hasFailed ? 'write' : 'sync'
    this.#world.sim.disk('one').fail(call, 1 + (n % 7), 'EIO')
  }

  read(n: number): void {
    const log = this.#log
    const { logStartOffset, highWatermark } = log
    if (highWatermark <= logStartOffset) return
    const fromOffset = logStartOffset + (n % (highWatermark - logStartOffset))
    const request = { fromOffset, maxBytes: 500, limitOffset: highWatermark, minOneBatch: true }
    const check = async () => {
      const outcome = await log.read(request)
      if (outcome.kind === 'read') outcome.release()
      else if (outcome.error === 'CORRUPT_MESSAGE') throw new TypeError(outcome.message)
    }
    this.#wait(check(), 'read')
  }

  async crash(): Promise<void> {
    const { sim, config } = this.#world
    if (config.flushMessages > 1) {
      // Only what was synced survives. Files of the journal may come back, and must do no harm.
      sim.disk('one').heal()
      await this.#settle()
      if (this.#log.isOffline) return await this.#restart(() => sim.kill('one'))
      await sim.complete(this.#log.flush(), PATIENCE_MS)
    }
    this.#hasLostPower = true
    await this.#restart(() => sim.crash('one'))
    this.#hasLostPower = false
  }

  kill(): Promise<void> {
    // After a failed sync the system may show what is not on the disk: only a machine that starts again reads that.
    if (this.#hasFailed) return this.crash()
    return this.#restart(() => this.#world.sim.kill('one'))
  }

  async close(): Promise<void> {
    const { sim, manager } = this.#world
    await sim.complete(manager.close(), PATIENCE_MS).catch(error => {
      throw new Error(`close: ${error}`, { cause: error })
    })
    await this.kill()
  }

  async #restart(stop: () => void): Promise<void> {
    const world = this.#world
    const { sim, config } = world
    stop()
    sim.disk('one').heal()
    this.#pending.clear()
    this.#hasFailed = false
    this.#cuts = 0
    world.env = sim.env('one')
    world.manager = await sim.complete(LogManager.open(world.env, world.options), PATIENCE_MS)
    world.log = world.manager.getOrCreate(TOPIC, this.#topicId, 0, config)
    await this.#check('after a start')
    const log = this.#log
    for (const [id, each] of this.#dropped.splice(0)) {
      const batches = this.#sent.get(id) ?? []
      const isBack = this.#found.get(each.offset) === each.value
      if (isBack && !batches.some(({ offset }) => offset === each.offset)) {
        this.#sent.set(
          id,
          [...batches, each].sort((a, b) => a.offset - b.offset),
        )
      }
    }
    this.#forget(log.logEndOffset)
    // What was found was made durable.
    this.#ackedEnd = log.logEndOffset
    this.#listen()
  }

  async #check(when: string): Promise<void> {
    const log = this.#log
    const { seen, damaged } = await readAll(this.#world)
    // A power loss may keep a later write without an earlier one. Neither was acknowledged.
    fc.pre(damaged.length === 0 || (damaged[0] as number) < this.#ackedEnd || !this.#hasLostPower)
    if (damaged.length > 0) throw new Error(`${when}: ${damaged} are damaged`)
    // A log without any record has no file that could tell where it begins.
    const hasRecords = [...this.#values.keys()].some(offset => offset < this.#ackedEnd)
    if (log.logEndOffset < this.#ackedEnd && hasRecords) {
      throw new Error(`${when}: ends at ${log.logEndOffset}, acknowledged to ${this.#ackedEnd}`)
    }
    this.#found = new Map(seen.map(({ offset, value }) => [offset, value]))
    let expected = log.logStartOffset
    for (const { offset, value } of seen) {
      if (offset !== expected++) throw new Error(`${when}: ${offset} instead of ${expected - 1}`)
      if (value !== this.#values.get(offset)) {
        throw new Error(`${when}: ${offset} has ${value}, not ${this.#values.get(offset)}`)
      }
    }
    if (expected !== log.logEndOffset) throw new Error(`${when}: nothing from ${expected} on`)
  }
}

const kinds = Object.entries(KINDS).map(([kind, weight]) => {
  return { weight, arbitrary: fc.constant(kind as Kind) }
})
const op = fc.record({
  kind: fc.oneof(...kinds),
  n: fc.nat(60),
  events: fc.oneof(fc.nat(3), fc.nat(12), fc.nat(60)),
})

t.test('nothing acknowledged is lost, and nothing hangs, whatever happens to a log', async t => {
  const ops = fc.array(op, { minLength: 5, maxLength: 50, size: 'max' })
  const property = fc.asyncProperty(fc.nat(1_000_000), ops, async (seed, ops) => {
    const manager = { directories: DIRECTORIES, tailBudgetBytes: 2000, checkpointMs: 40 }
    const world = await openWorld(CONFIG, { seed, instantDisk: false, manager })
    await new Life(world).run(ops)
  })
  await assertAsyncProperty(property, { numRuns: 30 })
  t.pass()
})

t.test('the same holds for a log that is acknowledged through the shared journal', async t => {
  const busyOp = fc.oneof(
    op,
    fc.record({ kind: fc.constant<Kind>('lead'), n: fc.nat(60), events: fc.nat(9) }),
  )
  const ops = fc.array(busyOp, { minLength: 20, maxLength: 100, size: 'max' })
  let replays = 0
  const property = fc.asyncProperty(fc.nat(1_000_000), ops, async (seed, ops) => {
    const manager = {
      directories: DIRECTORIES,
      tailBudgetBytes: 30_000,
      checkpointMs: 40,
      journalFromLogs: 1,
      mayStayUnsynced: true,
    }
    const config = { ...CONFIG, flushMessages: Number.POSITIVE_INFINITY, segmentBytes: 2500 }
    const world = await openWorld(config, { seed, instantDisk: false, manager })
    await new Life(world).run(ops)
    replays += world.sim.logs.filter(
      ({ message, fields }) => /journal/.test(message) && fields.bytes !== 0,
    ).length
  })
  await assertAsyncProperty(property, { numRuns: 60 })
  t.ok(replays > 0, `${replays} replays`)
})
