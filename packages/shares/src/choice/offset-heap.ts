// Objects ordered by an offset that may change. Each object knows its place, so that it can be moved or removed.

export const NOT_IN_HEAP = -1

export class OffsetHeap<T extends { heapIndex: number }> {
  readonly #items: T[] = []
  readonly #offsets: number[] = []

  /** The item with the lowest offset. */
  get first(): T | null {
    return this.#items[0] ?? null
  }

  /** Adds the item, or moves it if it is there. */
  set(item: T, offset: number): void {
    this.#place(item, offset, item.heapIndex === NOT_IN_HEAP ? this.#items.length : item.heapIndex)
  }

  delete(item: T): void {
    const at = item.heapIndex
    if (at === NOT_IN_HEAP) return
    item.heapIndex = NOT_IN_HEAP
    const last = this.#items.pop() as T
    const offset = this.#offsets.pop() as number
    if (last !== item) this.#place(last, offset, at)
  }

  #place(item: T, offset: number, from: number): void {
    let at = from
    while (at > 0 && offset < this.#offsetAt((at - 1) >> 1)) at = this.#move((at - 1) >> 1, at)
    for (;;) {
      const left = 2 * at + 1
      const child = this.#offsetAt(left + 1) < this.#offsetAt(left) ? left + 1 : left
      if (this.#offsetAt(child) >= offset) break
      at = this.#move(child, at)
    }
    this.#write(at, item, offset)
  }

  #offsetAt(at: number): number {
    return this.#offsets[at] ?? Number.POSITIVE_INFINITY
  }

  /** Returns the place that is free now. */
  #move(from: number, to: number): number {
    this.#write(to, this.#items[from] as T, this.#offsetAt(from))
    return from
  }

  #write(at: number, item: T, offset: number): void {
    this.#items[at] = item
    this.#offsets[at] = offset
    item.heapIndex = at
  }
}
