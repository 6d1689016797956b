// Which record comes next: by priority, then by tenants in turn, then in the order of the log. With order by
// key, one record of a key at a time; its later ones wait behind it, while other keys go on.
//
// A record is added once, in the order of the log; it is picked, and then returned or done. Lists exist only
// for tenants whose records wait and for keys that are busy, so that a million waiting records cost an entry
// each. `pick` takes the same time however many records wait, `pickOldest` the logarithm of the number of tenants.

import { Chain } from './chain.ts'
import type { ChoiceRules } from './choice-rules.ts'
import { type EntryList, EntryPool, NONE } from './entry-pool.ts'
import { NOT_IN_HEAP, OffsetHeap } from './offset-heap.ts'
import { MAX_PRIORITY, NOBODY, type RecordTraits } from './record-traits.ts'

export interface TenantRecords {
  readonly tenant: number
  /** One of its records. */
  readonly sampleOffset: number
  waiting: number
  held: number
  resting: number
}

/** One pick in so many goes to a lower priority than the highest that waits. */
const LOWER_TURN = 10

/** A busy key, with its records that wait for that. */
interface Lane extends EntryList {
  readonly key: number
  /** Records of the key that were picked, and are neither done nor returned. */
  underWayCount: number
  /** Whether it stands in a line: its first record may be picked. */
  isReady: boolean
  next: Lane | null
  previous: Lane | null
}

/** The waiting records of one tenant with one priority. */
interface Line extends EntryList {
  readonly tenant: number
  readonly level: Level
  readonly lanes: Chain<Lane>
  /** Whether it takes turns. Not while the tenant holds as many records as it may. */
  isListed: boolean
  next: Line | null
  previous: Line | null
  heapIndex: number
}

/** The lines of one priority. */
interface Level {
  readonly lines: Map<number, Line>
  readonly turns: Chain<Line>
}

export class RecordQueue {
  readonly #rules: ChoiceRules
  readonly #pool = new EntryPool()
  readonly #levels: readonly Level[]
  readonly #lanes = new Map<number, Lane>()
  /** Picked records by offset. */
  readonly #underWay = new Map<number, number>()
  /** How many records the members hold of each tenant. */
  readonly #heldCounts = new Map<number, number>()
  /** A key's records may stand in several lines: they have to be put in order when they are added. */
  readonly #hasScatteredKeys: boolean
  readonly #paused: ReadonlySet<number>
  /** The listed lines by their first offset. It is made by the first `pickOldest`, which most queues never need. */
  #byAge: OffsetHeap<Line> | null = null
  #heldCount = 0
  #pickCount = 0
  #lowerPriority = 0
  /** Its first line was refused, and has the next turn. */
  #owedLevel: Level | null = null
  #isTurnKept = false

  constructor(rules: ChoiceRules) {
    this.#rules = rules
    this.#paused = new Set(rules.pausedTenants)
    const isScattered = rules.tenant.kind === 'header' || rules.priorityHeader !== null
    this.#hasScatteredKeys = rules.isOrderedByKey && isScattered
    this.#levels = Array.from({ length: MAX_PRIORITY + 1 }, () => ({
      lines: new Map(),
      turns: new Chain(),
    }))
  }

  /** Records that wait, are held, or rest after a failure. */
  get size(): number {
    return this.#pool.size
  }

  /** Records that members hold, or are about to get. */
  get heldCount(): number {
    return this.#heldCount
  }

  get underWayCount(): number {
    return this.#underWay.size
  }

  /** Adds a record that may be picked. Its offset is greater than those before. */
  add(offset: number, traits: RecordTraits): void {
    const entry = this.#pool.add(offset, traits)
    if (!this.#hasScatteredKeys || traits.key === NOBODY) {
      const line = this.#lineOf(entry)
      this.#pool.push(line, entry)
      this.#list(line)
      return
    }
    const lane = this.#laneOf(traits.key)
    this.#pool.push(lane, entry)
    this.#maybeReady(lane)
  }

  /** Adds a record that a member holds, or that rests after a failure. */
  addUnderWay(offset: number, traits: RecordTraits, isHeld: boolean): void {
    const entry = this.#pool.add(offset, traits)
    if (traits.key !== NOBODY) this.#laneOf(traits.key).underWayCount++
    this.#underWay.set(offset, entry)
    if (isHeld) this.#hold(entry)
  }

  /**
   * The offset of the next record; null if none may be picked now. A record that `isWanted` refuses keeps its turn:
   * the next call begins with it.
   */
  pick(isWanted: (offset: number) => boolean = () => true): number | null {
    for (;;) {
      const line = this.#nextLevel()?.turns.first ?? null
      if (line === null) return null
      this.#unlist(line)
      // It is listed again when the tenant holds less.
      if (this.#isFull(line.tenant)) continue
      const entry = this.#take(line)
      if (entry !== NONE && !isWanted(this.#pool.offsetOf(entry))) {
        this.#keepTurn(line, entry)
        return null
      }
      const offset = this.#pickFrom(line, entry)
      if (offset !== null) return offset
    }
  }

  #keepTurn(line: Line, entry: number): void {
    const offset = this.#pool.offsetOf(entry)
    this.#forgetEmpty(line)
    this.#underWay.set(offset, entry)
    this.#hold(entry)
    this.#isTurnKept = true
    this.returned(offset)
    this.#isTurnKept = false
    this.#owedLevel = line.level
  }

  /** Like `pick`, for the record that waits longest. */
  pickOldest(): number | null {
    this.#byAge ??= this.#sortByAge()
    for (let line = this.#byAge.first; line !== null; line = this.#byAge.first) {
      this.#unlist(line)
      if (this.#isFull(line.tenant)) continue
      const offset = this.#pickFrom(line, this.#take(line))
      if (offset !== null) return offset
    }
    return null
  }

  #sortByAge(): OffsetHeap<Line> {
    const heap = new OffsetHeap<Line>()
    for (const { turns } of this.#levels) {
      for (let line = turns.first; line !== null; line = line.next) {
        heap.set(line, this.#firstOffsetOf(line))
      }
    }
    return heap
  }

  #firstOffsetOf({ head, lanes }: Line): number {
    return Math.min(this.#offsetOf(head), this.#offsetOf(lanes.first?.head ?? NONE))
  }

  #offsetOf(entry: number): number {
    return entry === NONE ? Number.POSITIVE_INFINITY : this.#pool.offsetOf(entry)
  }

  /** Null if all records of the line wait for others of their keys. */
  #pickFrom(line: Line, entry: number): number | null {
    if (!this.#forgetEmpty(line)) this.#list(line)
    if (entry === NONE) return null
    const offset = this.#pool.offsetOf(entry)
    this.#underWay.set(offset, entry)
    this.#hold(entry)
    return offset
  }

  #forgetEmpty(line: Line): boolean {
    const isEmpty = line.head === NONE && line.lanes.first === null
    if (isEmpty) line.level.lines.delete(line.tenant)
    return isEmpty
  }

  #take(line: Line): number {
    const ready = line.lanes.shift()
    if (ready !== null) {
      ready.isReady = false
      ready.underWayCount++
      return this.#pool.shift(ready)
    }
    for (;;) {
      const entry = this.#pool.shift(line)
      const key = entry === NONE ? NOBODY : this.#pool.keyOf(entry)
      if (key === NOBODY) return entry
      const busy = this.#lanes.get(key)
      if (busy === undefined) {
        this.#laneOf(key).underWayCount++
        return entry
      }
      this.#pool.push(busy, entry)
    }
  }

  /** The record was picked and may be picked again, before later ones of its key and its tenant. */
  returned(offset: number): void {
    const entry = this.#takeUnderWay(offset)
    if (entry === NONE) return
    const key = this.#pool.keyOf(entry)
    const lane = this.#lanes.get(key)
    if (key === NOBODY || lane === undefined) {
      const line = this.#lineOf(entry)
      this.#pool.insert(line, entry)
      this.#list(line)
      return
    }
    lane.underWayCount--
    this.#pool.insert(lane, entry)
    this.#maybeReady(lane)
  }

  /** The record rests: its key waits, but the tenant may hold another one. */
  rests(offset: number): void {
    const entry = this.#underWay.get(offset)
    if (entry !== undefined) this.#letGo(entry)
  }

  /** The group is done with the record. */
  done(offset: number): void {
    const entry = this.#takeUnderWay(offset)
    if (entry === NONE) return
    const lane = this.#lanes.get(this.#pool.keyOf(entry))
    this.#pool.free(entry)
    if (lane === undefined) return
    lane.underWayCount--
    this.#maybeReady(lane)
  }

  /** The records of each tenant; walks over all of them. */
  tenants(): IterableIterator<TenantRecords> {
    const counts = new Map<number, TenantRecords>()
    const add = (entry: number, kind: 'waiting' | 'held' | 'resting') => {
      const tenant = this.#pool.tenantOf(entry)
      const sampleOffset = this.#pool.offsetOf(entry)
      const known = counts.get(tenant) ?? { tenant, sampleOffset, waiting: 0, held: 0, resting: 0 }
      known[kind]++
      counts.set(tenant, known)
    }
    const addList = ({ head }: EntryList) => {
      for (let entry = head; entry !== NONE; entry = this.#pool.nextOf(entry)) add(entry, 'waiting')
    }
    for (const { lines } of this.#levels) for (const line of lines.values()) addList(line)
    for (const lane of this.#lanes.values()) addList(lane)
    for (const entry of this.#underWay.values()) {
      add(entry, this.#pool.isHeld(entry) ? 'held' : 'resting')
    }
    return counts.values()
  }

  /** The offsets and traits of the records that members hold. */
  *held(): Generator<[number, RecordTraits]> {
    const pool = this.#pool
    for (const [offset, entry] of this.#underWay) {
      if (pool.isHeld(entry)) yield [offset, pool.traitsOf(entry)]
    }
  }

  /** The picked records in [firstOffset, endOffset). */
  underWay(firstOffset: number, endOffset: number): number[] {
    const offsets: number[] = []
    if (endOffset - firstOffset > this.#underWay.size) {
      for (const offset of this.#underWay.keys()) {
        if (offset >= firstOffset && offset < endOffset) offsets.push(offset)
      }
      return offsets
    }
    for (let offset = firstOffset; offset < endOffset; offset++) {
      if (this.#underWay.has(offset)) offsets.push(offset)
    }
    return offsets
  }

  #takeUnderWay(offset: number): number {
    const entry = this.#underWay.get(offset)
    if (entry === undefined) return NONE
    this.#underWay.delete(offset)
    this.#letGo(entry)
    return entry
  }

  #hold(entry: number): void {
    const tenant = this.#pool.tenantOf(entry)
    this.#pool.setHeld(entry, true)
    this.#heldCount++
    this.#heldCounts.set(tenant, (this.#heldCounts.get(tenant) ?? 0) + 1)
  }

  #letGo(entry: number): void {
    if (!this.#pool.isHeld(entry)) return
    this.#pool.setHeld(entry, false)
    this.#heldCount--
    const tenant = this.#pool.tenantOf(entry)
    const wasFull = this.#isFull(tenant)
    const count = (this.#heldCounts.get(tenant) ?? 1) - 1
    if (count === 0) this.#heldCounts.delete(tenant)
    else this.#heldCounts.set(tenant, count)
    if (!wasFull) return
    for (const { lines } of this.#levels) {
      const line = lines.get(tenant)
      if (line !== undefined) this.#list(line)
    }
  }

  #isFull(tenant: number): boolean {
    const heldCount = this.#heldCounts.get(tenant) ?? 0
    return this.#paused.has(tenant) || heldCount >= this.#rules.maxHeldPerTenant
  }

  #laneOf(key: number): Lane {
    const known = this.#lanes.get(key)
    if (known !== undefined) return known
    const lane = {
      key,
      underWayCount: 0,
      isReady: false,
      head: NONE,
      tail: NONE,
      next: null,
      previous: null,
    }
    this.#lanes.set(key, lane)
    return lane
  }

  /** The key is free: its next record may be picked, or nobody has to know of the key any more. */
  #maybeReady(lane: Lane): void {
    if (lane.underWayCount > 0 || lane.isReady) return
    if (lane.head === NONE) {
      this.#lanes.delete(lane.key)
      return
    }
    const line = this.#lineOf(lane.head)
    lane.isReady = true
    line.lanes.push(lane)
    this.#list(line)
  }

  #lineOf(entry: number): Line {
    const tenant = this.#pool.tenantOf(entry)
    const level = this.#levels[this.#pool.priorityOf(entry)] as Level
    const known = level.lines.get(tenant)
    if (known !== undefined) return known
    const lanes = new Chain<Lane>()
    const line = {
      tenant,
      level,
      lanes,
      isListed: false,
      head: NONE,
      tail: NONE,
      next: null,
      previous: null,
      heapIndex: NOT_IN_HEAP,
    }
    level.lines.set(tenant, line)
    return line
  }

  #unlist(line: Line): void {
    line.level.turns.remove(line)
    line.isListed = false
    this.#byAge?.delete(line)
  }

  /** Called after each change of the line's records. */
  #list(line: Line): void {
    this.#byAge?.set(line, this.#firstOffsetOf(line))
    if (line.isListed) return
    line.isListed = true
    if (this.#isTurnKept) line.level.turns.unshift(line)
    else line.level.turns.push(line)
  }

  #nextLevel(): Level | null {
    const owed = this.#owedLevel
    this.#owedLevel = null
    if (owed !== null && owed.turns.first !== null) return owed
    const waits = (priority: number) => (this.#levels[priority]?.turns.first ?? null) !== null
    let highest = MAX_PRIORITY
    while (highest >= 0 && !waits(highest)) highest--
    if (highest < 0) return null
    if (++this.#pickCount % LOWER_TURN === 0) {
      for (let step = 1; step <= highest; step++) {
        const priority = (this.#lowerPriority + highest - step) % highest
        if (!waits(priority)) continue
        this.#lowerPriority = priority
        return this.#levels[priority] ?? null
      }
    }
    return this.#levels[highest] ?? null
  }
}
