// Records that wait, in typed arrays: 21 bytes each, linked to lists.

export const NONE = -1

const CHUNK_BITS = 12
const CHUNK_SIZE = 1 << CHUNK_BITS
const IN_CHUNK = CHUNK_SIZE - 1
const PRIORITY_MASK = 0x0f
const HELD_BIT = 0x10

/** A queue that is empty time and again has few records: its memory is made anew each time. */
const FIRST_CAPACITY = 32

class Chunk {
  offsets: Float64Array
  next: Int32Array
  keys: Int32Array
  tenants: Int32Array
  marks: Uint8Array

  constructor(capacity: number) {
    this.offsets = new Float64Array(capacity)
    this.next = new Int32Array(capacity)
    this.keys = new Int32Array(capacity)
    this.tenants = new Int32Array(capacity)
    this.marks = new Uint8Array(capacity)
  }

  get capacity(): number {
    return this.marks.length
  }

  grow(): void {
    const { offsets, next, keys, tenants, marks } = this
    const larger = new Chunk(Math.min(8 * this.capacity, CHUNK_SIZE))
    larger.offsets.set(offsets)
    larger.next.set(next)
    larger.keys.set(keys)
    larger.tenants.set(tenants)
    larger.marks.set(marks)
    Object.assign(this, larger)
  }
}

/** A list of entries; both ends are `NONE` if it is empty. */
export interface EntryList {
  head: number
  tail: number
}

export class EntryPool {
  #chunks: Chunk[] = []
  /** Entries that were freed, as a list. */
  #free = NONE
  #usedCount = 0
  size = 0

  add(
    offset: number,
    traits: { readonly key: number; readonly tenant: number; readonly priority: number },
  ): number {
    let entry = this.#free
    if (entry === NONE) {
      entry = this.#usedCount++
      this.#makeRoom(entry)
    } else {
      this.#free = this.nextOf(entry)
    }
    const chunk = this.#chunkOf(entry)
    const index = entry & IN_CHUNK
    chunk.offsets[index] = offset
    chunk.next[index] = NONE
    chunk.keys[index] = traits.key
    chunk.tenants[index] = traits.tenant
    chunk.marks[index] = traits.priority
    this.size++
    return entry
  }

  #makeRoom(entry: number): void {
    const chunk = this.#chunks[entry >> CHUNK_BITS]
    if (chunk === undefined) {
      this.#chunks.push(new Chunk(this.#chunks.length === 0 ? FIRST_CAPACITY : CHUNK_SIZE))
    } else if ((entry & IN_CHUNK) === chunk.capacity) {
      chunk.grow()
    }
  }

  free(entry: number): void {
    this.size--
    if (this.size === 0) {
      this.#chunks = []
      this.#free = NONE
      this.#usedCount = 0
      return
    }
    this.#chunkOf(entry).next[entry & IN_CHUNK] = this.#free
    this.#free = entry
  }

  #chunkOf(entry: number): Chunk {
    return this.#chunks[entry >> CHUNK_BITS] as Chunk
  }

  nextOf(entry: number): number {
    return this.#chunkOf(entry).next[entry & IN_CHUNK] ?? NONE
  }

  offsetOf(entry: number): number {
    return this.#chunkOf(entry).offsets[entry & IN_CHUNK] ?? NONE
  }

  keyOf(entry: number): number {
    return this.#chunkOf(entry).keys[entry & IN_CHUNK] ?? 0
  }

  tenantOf(entry: number): number {
    return this.#chunkOf(entry).tenants[entry & IN_CHUNK] ?? 0
  }

  priorityOf(entry: number): number {
    return (this.#chunkOf(entry).marks[entry & IN_CHUNK] ?? 0) & PRIORITY_MASK
  }

  traitsOf(entry: number): { key: number; tenant: number; priority: number } {
    return {
      key: this.keyOf(entry),
      tenant: this.tenantOf(entry),
      priority: this.priorityOf(entry),
    }
  }

  /** Whether a member holds the record. */
  isHeld(entry: number): boolean {
    return ((this.#chunkOf(entry).marks[entry & IN_CHUNK] ?? 0) & HELD_BIT) !== 0
  }

  setHeld(entry: number, isHeld: boolean): void {
    const { marks } = this.#chunkOf(entry)
    const index = entry & IN_CHUNK
    marks[index] = ((marks[index] ?? 0) & PRIORITY_MASK) | (isHeld ? HELD_BIT : 0)
  }

  push(list: EntryList, entry: number): void {
    this.#link(entry, NONE)
    if (list.tail === NONE) list.head = entry
    else this.#link(list.tail, entry)
    list.tail = entry
  }

  shift(list: EntryList): number {
    const entry = list.head
    if (entry === NONE) return NONE
    list.head = this.nextOf(entry)
    if (list.head === NONE) list.tail = NONE
    return entry
  }

  /** Puts an entry back where its offset belongs, which is near the front. */
  insert(list: EntryList, entry: number): void {
    const offset = this.offsetOf(entry)
    let before = NONE
    let next = list.head
    while (next !== NONE && this.offsetOf(next) < offset) {
      before = next
      next = this.nextOf(next)
    }
    this.#link(entry, next)
    if (before === NONE) list.head = entry
    else this.#link(before, entry)
    if (next === NONE) list.tail = entry
  }

  #link(entry: number, next: number): void {
    this.#chunkOf(entry).next[entry & IN_CHUNK] = next
  }
}
