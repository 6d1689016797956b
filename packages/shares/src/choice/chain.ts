// A queue of objects that are linked by themselves: no memory of its own for each.

export class Chain<T extends { next: T | null; previous: T | null }> {
  first: T | null = null
  #last: T | null = null

  push(item: T): void {
    this.#link(this.#last, item)
    this.#link(item, null)
  }

  unshift(item: T): void {
    this.#link(item, this.first)
    this.#link(null, item)
  }

  shift(): T | null {
    const item = this.first
    if (item !== null) this.remove(item)
    return item
  }

  /** The item has to be in this chain. */
  remove(item: T): void {
    this.#link(item.previous, item.next)
    item.previous = null
    item.next = null
  }

  #link(before: T | null, after: T | null): void {
    if (before === null) this.first = after
    else before.next = after
    if (after === null) this.#last = before
    else after.previous = before
  }
}
