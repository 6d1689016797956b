// Records by the time when they are due, in typed arrays: 16 bytes each, up to twice that while it grows.

const FIRST_CAPACITY = 64

export interface DueRecord {
  readonly dueMs: number
  readonly offset: number
}

export class DueHeap {
  size = 0
  #dues = new Float64Array(FIRST_CAPACITY)
  #offsets = new Float64Array(FIRST_CAPACITY)

  /** The record that is due first, the older one of two; null if there is none. */
  get first(): DueRecord | null {
    return this.size === 0 ? null : { dueMs: this.#dueAt(0), offset: this.#offsetAt(0) }
  }

  push(dueMs: number, offset: number): void {
    if (this.size === this.#dues.length) this.#resize(this.#dues.length * 2)
    let at = this.size++
    while (at > 0) {
      const parent = (at - 1) >> 1
      if (!this.#isBefore(dueMs, offset, parent)) break
      this.#move(parent, at)
      at = parent
    }
    this.#write(at, dueMs, offset)
  }

  pop(): DueRecord | null {
    const { first } = this
    if (first === null) return null
    const dueMs = this.#dueAt(--this.size)
    const offset = this.#offsetAt(this.size)
    let at = 0
    for (;;) {
      let child = 2 * at + 1
      if (child >= this.size) break
      const right = child + 1
      if (right < this.size && this.#isBefore(this.#dueAt(right), this.#offsetAt(right), child)) {
        child = right
      }
      if (this.#isBefore(dueMs, offset, child)) break
      this.#move(child, at)
      at = child
    }
    this.#write(at, dueMs, offset)
    if (this.size < this.#dues.length / 4 && this.#dues.length > FIRST_CAPACITY) {
      this.#resize(this.#dues.length / 2)
    }
    return first
  }

  /** Removes the records with these offsets. */
  remove(offsets: ReadonlySet<number>): void {
    const count = this.size
    this.size = 0
    // The new heap grows in the front of the arrays, and never reaches a record that is still to be read.
    for (let at = 0; at < count; at++) {
      if (!offsets.has(this.#offsetAt(at))) this.push(this.#dueAt(at), this.#offsetAt(at))
    }
  }

  /** Infinity if it is empty. */
  get lowestOffset(): number {
    let lowest = Number.POSITIVE_INFINITY
    for (let at = 0; at < this.size; at++) lowest = Math.min(lowest, this.#offsetAt(at))
    return lowest
  }

  #dueAt(at: number): number {
    return this.#dues[at] ?? 0
  }

  #offsetAt(at: number): number {
    return this.#offsets[at] ?? 0
  }

  #isBefore(dueMs: number, offset: number, other: number): boolean {
    const otherMs = this.#dueAt(other)
    return dueMs < otherMs || (dueMs === otherMs && offset < this.#offsetAt(other))
  }

  #move(from: number, to: number): void {
    this.#write(to, this.#dueAt(from), this.#offsetAt(from))
  }

  #write(at: number, dueMs: number, offset: number): void {
    this.#dues[at] = dueMs
    this.#offsets[at] = offset
  }

  #resize(capacity: number): void {
    const dues = new Float64Array(capacity)
    const offsets = new Float64Array(capacity)
    dues.set(this.#dues.subarray(0, this.size))
    offsets.set(this.#offsets.subarray(0, this.size))
    this.#dues = dues
    this.#offsets = offsets
  }
}
