// Whether every document that is valid under one JSON Schema is valid under another. Each keyword of
// the reading schema is a demand that the writing schema has to imply; what cannot be told is refused.

import { type Incompatibility, Reasons } from '../errors.ts'
import { PairVerdicts } from '../pair-verdicts.ts'
import type { StepBudget } from '../step-budget.ts'
import { Branches } from './json-branches.ts'
import {
  boundOf,
  elementAt,
  type JsonType,
  listedValues,
  members,
  names,
  numberOf,
  OPAQUE,
  otherElements,
  ownElements,
  propertyOf,
  typesOf,
  weightOf,
} from './json-keywords.ts'
import { follow } from './json-references.ts'
import type { JsonSchemaDocument, Located } from './json-schema.ts'
import { isArray, isObject, type JsonObject, type JsonValue, printJson } from './json-text.ts'

/** With `isLenient` only properties that both schemas name are compared: data may have more all the same. */
export function jsonIncompatibilities(
  reader: JsonSchemaDocument,
  writer: JsonSchemaDocument,
  { isLenient, budget }: { readonly isLenient: boolean; readonly budget: StepBudget },
): Incompatibility[] {
  const verdicts = new PairVerdicts<JsonValue>()
  const comparison = new JsonComparison(verdicts, isLenient, budget)
  const pair = { reader: reader.located, writer: writer.located, path: '' }
  if (verdicts.settle(() => comparison.isCovered(pair))) return []
  const reasons = new Reasons()
  comparison.explain(pair, reasons, new Map())
  return reasons.found
}

/** Whether what `writer` takes is taken by `reader`, which stands at `path`. */
interface Pair {
  readonly reader: Located
  readonly writer: Located
  readonly path: string
}

interface Demand {
  readonly keyword: string
  /** Undefined if the verdict depends on the pairs. */
  readonly isMet?: boolean
  readonly message: string
  /** Demands on parts of the document: more telling than the keyword. */
  readonly pairs?: readonly Pair[]
}

class JsonComparison {
  readonly #verdicts: PairVerdicts<JsonValue>
  readonly #isLenient: boolean
  readonly #budget: StepBudget
  readonly #branches: Branches

  constructor(verdicts: PairVerdicts<JsonValue>, isLenient: boolean, budget: StepBudget) {
    this.#budget = budget
    this.#branches = new Branches(budget)
    this.#verdicts = verdicts
    this.#isLenient = isLenient
  }

  isCovered(pair: Pair): boolean {
    this.#budget.spend(1)
    const reader = follow(pair.reader)
    const writer = follow(pair.writer)
    if (writer.value === false || reader.value === true) return true
    if (!isObject(reader.value)) return false
    const known = { ...pair, reader, writer }
    return this.#verdicts.decide(reader.value, writer.value, () => this.#isImplied(known, writer))
  }

  /** By the schema's own keywords, by one part of its `allOf`, or by each branch of its alternatives. */
  #isImplied(pair: Pair, writer: Located): boolean {
    if (this.#unmet({ ...pair, writer }).length === 0) return true
    const branches = this.#branches.alternatives(writer)
    return (
      this.#branches.of(writer, 'allOf').some(part => this.isCovered({ ...pair, writer: part })) ||
      (branches.length > 0 && branches.every(branch => this.isCovered({ ...pair, writer: branch })))
    )
  }

  /** `seen` has the writers that each reader was compared with: a schema may contain itself. */
  explain(pair: Pair, reasons: Reasons, seen: Map<JsonValue, Set<JsonValue>>): void {
    const reader = follow(pair.reader)
    const writer = follow(pair.writer)
    const writers = seen.get(reader.value) ?? new Set()
    if (this.isCovered(pair) || writers.has(writer.value)) return
    // `false` may stand in several places.
    if (isObject(reader.value)) seen.set(reader.value, writers.add(writer.value))
    if (reader.value === false) {
      const message = "the writer's schema allows a value here, and the reader's schema allows none"
      reasons.add(pair.path, 'additionalProperties', message)
      return
    }
    if (writer.value === true && PROPERTY.test(pair.path)) {
      const message =
        "the writer's schema is open and already allows any value here: properties can be added only to closed objects (additionalProperties: false)"
      reasons.add(pair.path, 'open object', message)
      return
    }
    for (const { keyword, message, pairs = [] } of this.#unmet({ ...pair, reader, writer })) {
      if (pairs.length === 0) reasons.add(`${pair.path}/${keyword}`, keyword, message)
      for (const inner of pairs) this.explain(inner, reasons, seen)
    }
  }

  #unmet(pair: Pair): Demand[] {
    return this.#demands(pair).filter(
      ({ isMet, pairs = [] }) => !(isMet ?? pairs.every(inner => this.isCovered(inner))),
    )
  }

  #demands(pair: Pair): Demand[] {
    const { reader, writer } = pair
    if (!isObject(reader.value)) return []
    const written = isObject(writer.value) ? writer.value : NOTHING_SAID
    this.#budget.spend(weightOf(reader.value) + weightOf(written))
    const types = typesOf(written)
    const may = (...kinds: JsonType[]) => types.some(type => kinds.includes(type))
    const demands = [...valueDemands(reader.value, written), ...this.#combined(pair)]
    if (may('string')) demands.push(...textDemands(reader.value, written))
    if (may('number', 'integer')) demands.push(...numberDemands(reader.value, written))
    if (may('array')) demands.push(...arrayDemands(pair, reader.value, written))
    if (may('object')) {
      demands.push(...objectDemands(pair, reader.value, written, this.#isLenient))
    }
    return demands
  }

  #combined(pair: Pair): Demand[] {
    const { reader, writer, path } = pair
    const demands: Demand[] = []
    const all = this.#branches.of(reader, 'allOf')
    if (all.length > 0) {
      const pairs = all.map((part, index) => ({
        reader: part,
        writer,
        path: `${path}/allOf/${index}`,
      }))
      demands.push({ keyword: 'allOf', message: 'a part of allOf is not met', pairs })
    }
    for (const keyword of ['anyOf', 'oneOf']) {
      const branches = this.#branches.of(reader, keyword)
      if (branches.length === 0) continue
      const isMet = this.#hasBranchFor(branches, writer, path)
      demands.push({ keyword, isMet, message: `no branch of ${keyword} accepts all of the data` })
    }
    const refused = isObject(reader.value) ? reader.value.get('not') : undefined
    if (refused !== undefined) {
      const known = isObject(writer.value) ? writer.value.get('not') : undefined
      const isMet =
        known !== undefined &&
        this.isCovered({
          reader: { ...writer, value: known },
          writer: { ...reader, value: refused },
          path,
        })
      demands.push({ keyword: 'not', isMet, message: "'not' excludes more than before" })
    }
    return demands
  }

  #hasBranchFor(branches: readonly Located[], writer: Located, path: string): boolean {
    const accepts = (branch: Located) => this.isCovered({ reader: branch, writer, path })
    if (this.#branches.some(branches, writer, accepts)) return true
    const written = [...this.#branches.alternatives(writer), ...byType(writer)]
    return written.length > 0 && written.every(each => this.#hasBranchFor(branches, each, path))
  }
}

const PROPERTY = /\/properties\/[^/]*$/
const NOTHING_SAID: JsonObject = new Map()

/** A schema of several types as one for each. */
function byType({ value, document }: Located): Located[] {
  const types = isObject(value) ? value.get('type') : undefined
  if (!isObject(value) || !isArray(types) || types.length < 2) return []
  return types.map(type => ({ value: new Map([...value, ['type', type]]), document }))
}

function valueDemands(reader: JsonObject, writer: JsonObject): Demand[] {
  const demands: Demand[] = []
  if (reader.has('type')) {
    const taken = typesOf(reader)
    const lost = typesOf(writer).filter(
      type => !taken.includes(type) && !(type === 'integer' && taken.includes('number')),
    )
    const message = `data of type ${lost.join(', ')} is not accepted any more, only ${taken.join(', ')}`
    demands.push({ keyword: 'type', isMet: lost.length === 0, message })
  }
  const taken = listedValues(reader)
  if (taken !== undefined) {
    const texts = new Set(taken.map(value => printJson(value, { isSorted: true })))
    const written = listedValues(writer)
    const isMet = written?.every(value => texts.has(printJson(value, { isSorted: true }))) ?? false
    const keyword = reader.has('const') ? 'const' : 'enum'
    demands.push({ keyword, isMet, message: 'the data may have values that are not listed' })
  }
  for (const keyword of OPAQUE) {
    const value = reader.get(keyword)
    if (value === undefined) continue
    const known = writer.get(keyword)
    const isMet = known !== undefined && printJson(known) === printJson(value)
    demands.push({ keyword, isMet, message: `'${keyword}' was added or changed` })
  }
  return demands
}

/** A limit that the data has to keep already: as tight as the reader's, or tighter. */
function limit(
  keyword: string,
  reader: JsonObject,
  writer: JsonObject,
  isTighter: (known: number, wanted: number) => boolean,
): Demand[] {
  const wanted = numberOf(reader, keyword)
  if (wanted === undefined) return []
  const known = numberOf(writer, keyword)
  const isMet = known !== undefined && isTighter(known, wanted)
  return [
    { keyword, isMet, message: `${keyword} changed from ${known ?? 'without limit'} to ${wanted}` },
  ]
}

const atMost = (known: number, wanted: number) => known <= wanted
const atLeast = (known: number, wanted: number) => known >= wanted
const noLess = (keyword: string, reader: JsonObject, writer: JsonObject) =>
  numberOf(reader, keyword) === 0 ? [] : limit(keyword, reader, writer, atLeast)

function textDemands(reader: JsonObject, writer: JsonObject): Demand[] {
  const demands = [
    ...limit('maxLength', reader, writer, atMost),
    ...noLess('minLength', reader, writer),
  ]
  const pattern = reader.get('pattern')
  if (pattern !== undefined) {
    const isMet = writer.get('pattern') === pattern
    demands.push({
      keyword: 'pattern',
      isMet,
      message: `the pattern is new: ${printJson(pattern)}`,
    })
  }
  return demands
}

function numberDemands(reader: JsonObject, writer: JsonObject): Demand[] {
  const demands = limit('multipleOf', reader, writer, (known, wanted) => {
    const ratio = known / wanted
    return Math.abs(ratio - Math.round(ratio)) < 1e-9
  })
  for (const side of ['minimum', 'maximum'] as const) {
    const wanted = boundOf(reader, side)
    if (wanted === undefined) continue
    const known = boundOf(writer, side)
    const isMet =
      known !== undefined &&
      (known.value > wanted.value ||
        (known.value === wanted.value && (known.isExclusive || !wanted.isExclusive)))
    demands.push({ keyword: side, isMet, message: `the ${side} is tighter than before` })
  }
  return demands
}

function arrayDemands(pair: Pair, reader: JsonObject, writer: JsonObject): Demand[] {
  const { path } = pair
  const readerAt = (value: JsonValue) => ({ ...pair.reader, value })
  const writerAt = (value: JsonValue) => ({ ...pair.writer, value })
  const pairs: Pair[] = [
    {
      reader: readerAt(otherElements(reader)),
      writer: writerAt(otherElements(writer)),
      path: `${path}/items`,
    },
  ]
  for (let index = 0; index < Math.max(ownElements(reader), ownElements(writer)); index++) {
    pairs.push({
      reader: readerAt(elementAt(reader, index)),
      writer: writerAt(elementAt(writer, index)),
      path: `${path}/items/${index}`,
    })
  }
  const demands: Demand[] = [
    { keyword: 'items', message: 'elements are no longer accepted', pairs },
    ...limit('maxItems', reader, writer, atMost),
    ...noLess('minItems', reader, writer),
  ]
  if (reader.get('uniqueItems') === true) {
    const isMet = writer.get('uniqueItems') === true
    demands.push({ keyword: 'uniqueItems', isMet, message: 'the data may have an element twice' })
  }
  return demands
}

function objectDemands(
  pair: Pair,
  reader: JsonObject,
  writer: JsonObject,
  isLenient: boolean,
): Demand[] {
  const own = members(reader, 'properties')
  const written = members(writer, 'properties')
  const readerAt = (value: JsonValue) => ({ ...pair.reader, value })
  const writerAt = (value: JsonValue) => ({ ...pair.writer, value })
  const at = (name: string) => `${pair.path}/properties/${name}`
  const additional = (schema: JsonObject) => schema.get('additionalProperties') ?? true
  const counts = (name: string) =>
    !isLenient || (written.has(name) && (own.has(name) || additional(reader) === false))
  const properties = [...new Set([...own.keys(), ...written.keys()])].filter(counts)
  const pairs: Pair[] = properties.map(name => ({
    reader: readerAt(propertyOf(reader, name)),
    writer: writerAt(propertyOf(writer, name)),
    path: at(name),
  }))
  if (!isLenient) {
    pairs.push({
      reader: readerAt(additional(reader)),
      writer: writerAt(additional(writer)),
      path: `${pair.path}/additionalProperties`,
    })
  }
  for (const [pattern, value] of members(reader, 'patternProperties')) {
    const same = members(writer, 'patternProperties').get(pattern)
    if (isLenient && same === undefined) continue
    pairs.push({
      reader: readerAt(value),
      writer: writerAt(same ?? additional(writer)),
      path: `${pair.path}/patternProperties/${pattern}`,
    })
  }
  const propertyNames = reader.get('propertyNames')
  if (propertyNames !== undefined) {
    const known = writer.get('propertyNames') ?? true
    pairs.push({
      reader: readerAt(propertyNames),
      writer: writerAt(known),
      path: `${pair.path}/propertyNames`,
    })
  }
  const known = new Set(names(writer, 'required'))
  const missing = names(reader, 'required').filter(name => {
    const property = own.get(name)
    return !known.has(name) && !(isObject(property) && property.has('default'))
  })
  return [
    { keyword: 'properties', message: 'properties are no longer accepted', pairs },
    {
      keyword: 'required',
      isMet: missing.length === 0,
      message: `${missing.join(', ')} is required and has no default, but may be missing in the data`,
    },
    ...limit('maxProperties', reader, writer, atMost),
    ...noLess('minProperties', reader, writer),
  ]
}
