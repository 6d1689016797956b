// The branches of `allOf`, `anyOf` and `oneOf`, and the order in which those of a reader are tried for a writer.
// A branch is nearly always read by its own successor: trying that first makes a comparison of two long lists linear.

import type { StepBudget } from '../step-budget.ts'
import { listedValues, members, names } from './json-keywords.ts'
import { follow } from './json-references.ts'
import type { Located } from './json-schema.ts'
import { isArray, isObject, type JsonValue, printJson } from './json-text.ts'

/** Shorter lists are tried in their own order. */
const MIN_INDEXED = 8
const CHARS_PER_STEP = 16
const NONE: readonly Located[] = []

export class Branches {
  readonly #budget: StepBudget
  readonly #parts = new Map<readonly JsonValue[], readonly Located[]>()
  readonly #indexes = new Map<readonly Located[], Map<string, Located[]>>()

  constructor(budget: StepBudget) {
    this.#budget = budget
  }

  of({ value, document }: Located, keyword: string): readonly Located[] {
    const list = isObject(value) ? value.get(keyword) : undefined
    if (!isArray(list)) return NONE
    const parts = this.#parts.get(list) ?? list.map(each => ({ value: each, document }))
    this.#parts.set(list, parts)
    return parts
  }

  alternatives(schema: Located): readonly Located[] {
    const any = this.of(schema, 'anyOf')
    return any.length > 0 ? any : this.of(schema, 'oneOf')
  }

  /** Whether one of the branches, which came from `of`, accepts the writer. */
  some(
    branches: readonly Located[],
    writer: Located,
    accepts: (branch: Located) => boolean,
  ): boolean {
    if (branches.length >= MIN_INDEXED) {
      const index = this.#indexOf(branches)
      const alike = this.#marksOf(writer).map(mark => index.get(mark) ?? NONE)
      // The rarest mark says the most.
      if (alike.sort((a, b) => a.length - b.length).some(each => each.some(accepts))) return true
    }
    return branches.some(accepts)
  }

  #indexOf(branches: readonly Located[]): Map<string, Located[]> {
    const known = this.#indexes.get(branches)
    if (known !== undefined) return known
    const index = new Map<string, Located[]>()
    for (const branch of branches) {
      for (const mark of this.#marksOf(branch)) {
        const alike = index.get(mark) ?? []
        alike.push(branch)
        index.set(mark, alike)
      }
    }
    this.#indexes.set(branches, index)
    return index
  }

  /** What a branch is recognized by in another version: its text, its title, its constants and its properties. */
  #marksOf(branch: Located): string[] {
    const marks = [`text ${printJson(branch.value)}`]
    const { value } = follow(branch)
    if (isObject(value)) {
      const title = value.get('title')
      if (typeof title === 'string') marks.push(`title ${title}`)
      for (const each of listedValues(value) ?? []) marks.push(`value ${printJson(each)}`)
      for (const name of names(value, 'required')) marks.push(`property ${name}`)
      for (const [name, property] of members(value, 'properties')) {
        const constant = isObject(property) ? listedValues(property)?.[0] : undefined
        marks.push(`property ${name}${constant === undefined ? '' : ` ${printJson(constant)}`}`)
      }
    }
    for (const mark of marks) this.#budget.spend(1 + mark.length / CHARS_PER_STEP)
    return marks
  }
}
