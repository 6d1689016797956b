// The ids of a deduplication window, as 128-bit hashes in a ring outside the JavaScript heap. An id
// costs the same memory however long it is, and adding or forgetting one takes constant time.
//
// Invariants: the ring is ordered by the time of adding, so the oldest id is forgotten first; all
// tables of a broker together stay within one `IdMemory`, apart from the smallest size of each.

/** The number of 32-bit words in a hash. */
export const ID_WORDS = 4
/** The hash, the time, the link to the next id of the bucket, and the bucket. */
const ID_BYTES = 4 * ID_WORDS + 8 + 4 + 4
const MIN_IDS = 64
const NONE = -1
const DEFAULT_MEMORY_BYTES = 256 * 1024 * 1024

/** @limit Topics | Ids that a partition remembers for `weir.dedup.by` | ids | The oldest ids are evicted early, and the broker logs a warning. */
export const MAX_PARTITION_IDS = 1_048_576

/** The memory that the tables of one broker share. */
export class IdMemory {
  readonly #limitIds: number
  /** Only tables above the smallest size. */
  readonly #tables = new Set<IdTable>()
  #usedIds = 0
  /** No table has a larger capacity. It saves the search for the largest one. */
  #largestIds = 0

  constructor(limitBytes: number = DEFAULT_MEMORY_BYTES) {
    this.#limitIds = limitBytes / ID_BYTES
  }

  get usedBytes(): number {
    return this.#usedIds * ID_BYTES
  }

  /** Whether the table may double. If the memory is used up, a much larger table is halved for it. */
  mayDouble({ capacity }: IdTable): boolean {
    if (this.#usedIds + capacity <= this.#limitIds) return true
    if (this.#largestIds <= 2 * capacity) return false
    let largest: IdTable | null = null
    for (const table of this.#tables) if (table.capacity > (largest?.capacity ?? 0)) largest = table
    this.#largestIds = largest?.capacity ?? 0
    if (largest === null || largest.capacity <= 2 * capacity) return false
    largest.resize(largest.capacity / 2)
    return true
  }

  onResize(table: IdTable, capacityBefore: number): void {
    this.#usedIds += table.capacity - capacityBefore
    this.#largestIds = Math.max(this.#largestIds, table.capacity)
    if (table.capacity > MIN_IDS) this.#tables.add(table)
    else this.#tables.delete(table)
  }
}

export class IdTable {
  /** The number of ids that were forgotten for lack of room. */
  evictedCount = 0
  readonly #memory: IdMemory
  #hashes = new Int32Array(MIN_IDS * ID_WORDS)
  /** -Infinity for an id that was deleted. */
  #times = new Float64Array(MIN_IDS)
  #links = new Int32Array(MIN_IDS)
  #buckets = new Int32Array(MIN_IDS).fill(NONE)
  #first = 0
  #count = 0
  /** Since `beginChanges`: the words of each id that was added or deleted, and the time that it had before. */
  #changes: number[] | null = null

  constructor(memory: IdMemory) {
    this.#memory = memory
  }

  /** A power of two. */
  get capacity(): number {
    return this.#times.length
  }

  /** When the id at `ids[at]` was added; -Infinity if it is unknown. */
  timeOf(ids: Int32Array, at: number): number {
    const slot = this.#find(ids, at)
    return slot === NONE ? Number.NEGATIVE_INFINITY : (this.#times[slot] as number)
  }

  /** Adds the id as the newest one. */
  add(ids: Int32Array, at: number, timeMs: number): void {
    this.delete(ids, at)
    if (this.#count === this.capacity) {
      const mayGrow = this.capacity < MAX_PARTITION_IDS && this.#memory.mayDouble(this)
      if (mayGrow) this.resize(2 * this.capacity)
      else this.#evict()
    }
    this.#push(ids, at, timeMs)
  }

  delete(ids: Int32Array, at: number): void {
    const slot = this.#find(ids, at)
    const timeMs = slot === NONE ? Number.NEGATIVE_INFINITY : (this.#times[slot] as number)
    for (let word = 0; word < ID_WORDS; word++) this.#changes?.push(ids[at + word] as number)
    this.#changes?.push(timeMs)
    if (slot !== NONE) this.#unlink(slot)
  }

  beginChanges(): void {
    this.#changes = []
  }

  /** Keeps or takes back what `add` and `delete` have done since `beginChanges`. Evicted ids stay forgotten. */
  endChanges(isKept: boolean): void {
    const changes = this.#changes ?? []
    this.#changes = null
    if (isKept) return
    const id = new Int32Array(ID_WORDS)
    for (let end = changes.length - 1; end > 0; end -= ID_WORDS + 1) {
      for (let word = 0; word < ID_WORDS; word++)
        id[word] = changes[end - ID_WORDS + word] as number
      const timeMs = changes[end] as number
      if (timeMs === Number.NEGATIVE_INFINITY) this.delete(id, 0)
      else this.add(id, 0, timeMs)
    }
  }

  /** Forgets the oldest ids up to the first one that was added after this time. */
  expire(timeMs: number): void {
    while (this.#count > 0 && (this.#times[this.#first] as number) <= timeMs) this.#shift()
    let { capacity } = this
    while (capacity > MIN_IDS && this.#count < capacity / 4) capacity /= 2
    if (capacity < this.capacity) this.resize(capacity)
  }

  /** Forgets all ids, and returns the memory. */
  clear(): void {
    this.#count = 0
    this.resize(MIN_IDS)
  }

  /** Keeps the newest ids that fit. */
  resize(capacity: number): void {
    while (this.#count > capacity) this.#evict()
    const [hashes, times, first, count] = [this.#hashes, this.#times, this.#first, this.#count]
    this.#hashes = new Int32Array(capacity * ID_WORDS)
    this.#times = new Float64Array(capacity)
    this.#links = new Int32Array(capacity)
    this.#buckets = new Int32Array(capacity).fill(NONE)
    this.#first = 0
    this.#count = 0
    for (let index = 0; index < count; index++) {
      const slot = (first + index) & (times.length - 1)
      const timeMs = times[slot] as number
      if (timeMs !== Number.NEGATIVE_INFINITY) this.#push(hashes, slot * ID_WORDS, timeMs)
    }
    this.#memory.onResize(this, times.length)
  }

  #bucketOf(ids: Int32Array, at: number): number {
    return (ids[at + 1] as number) & (this.capacity - 1)
  }

  #find(ids: Int32Array, at: number): number {
    const hashes = this.#hashes
    let slot = this.#buckets[this.#bucketOf(ids, at)] as number
    for (; slot !== NONE; slot = this.#links[slot] as number) {
      let word = 0
      while (word < ID_WORDS && hashes[slot * ID_WORDS + word] === ids[at + word]) word++
      if (word === ID_WORDS) break
    }
    return slot
  }

  #push(ids: Int32Array, at: number, timeMs: number): void {
    const slot = (this.#first + this.#count++) & (this.capacity - 1)
    for (let word = 0; word < ID_WORDS; word++) {
      this.#hashes[slot * ID_WORDS + word] = ids[at + word] as number
    }
    const bucket = this.#bucketOf(ids, at)
    this.#times[slot] = timeMs
    this.#links[slot] = this.#buckets[bucket] as number
    this.#buckets[bucket] = slot
  }

  #unlink(slot: number): void {
    const links = this.#links
    const bucket = this.#bucketOf(this.#hashes, slot * ID_WORDS)
    let before = this.#buckets[bucket] as number
    if (before === slot) {
      this.#buckets[bucket] = links[slot] as number
    } else {
      while (links[before] !== slot) before = links[before] as number
      links[before] = links[slot] as number
    }
    this.#times[slot] = Number.NEGATIVE_INFINITY
  }

  #evict(): void {
    if (this.#shift()) this.evictedCount++
  }

  /** Removes the oldest slot. False if its id was deleted before. */
  #shift(): boolean {
    const hasId = this.#times[this.#first] !== Number.NEGATIVE_INFINITY
    if (hasId) this.#unlink(this.#first)
    this.#first = (this.#first + 1) & (this.capacity - 1)
    this.#count--
    return hasId
  }
}
