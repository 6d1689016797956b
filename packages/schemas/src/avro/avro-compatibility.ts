// Whether data written with one Avro schema can be read with another: Avro's schema resolution. Names
// count without their namespace, as in Avro's Java library; logical types do not count.

import { type Incompatibility, Reasons } from '../errors.ts'
import { PairVerdicts } from '../pair-verdicts.ts'
import type { StepBudget } from '../step-budget.ts'
import type { AvroField, AvroNamedType, AvroRecord, AvroType, AvroUnion } from './avro-types.ts'
import { describe, fullName } from './avro-types.ts'

/** The other types of data that a reader's type can read. */
const PROMOTIONS: Readonly<Record<string, readonly string[]>> = {
  long: ['int'],
  float: ['int', 'long'],
  double: ['int', 'long', 'float'],
  string: ['bytes'],
  bytes: ['string'],
}

/** What the look at a pair of types costs, and one with a verdict that is kept. */
const PAIR_STEPS = 2
const VERDICT_STEPS = 8

/** What all parts of one comparison share. */
interface Comparison {
  readonly verdicts: PairVerdicts<AvroType>
  readonly budget: StepBudget
}

export function avroIncompatibilities(
  reader: AvroType,
  writer: AvroType,
  budget: StepBudget,
): Incompatibility[] {
  const reasons = new Reasons()
  const comparison = { verdicts: new PairVerdicts<AvroType>(), budget }
  const isFit = comparison.verdicts.settle(() => canRead(comparison, reader, writer))
  if (!isFit) new AvroResolution(reasons, comparison, true).check(reader, writer, '')
  return reasons.found
}

function canRead(comparison: Comparison, reader: AvroType, writer: AvroType): boolean {
  comparison.budget.spend(VERDICT_STEPS)
  return comparison.verdicts.decide(reader, writer, () => {
    const reasons = new Reasons()
    new AvroResolution(reasons, comparison, false).check(reader, writer, '')
    return reasons.found.length === 0
  })
}

/** The indexes of a union's branches by `.` and full name, by name and alias, and under '' those without a name. */
const branchIndexes = new WeakMap<AvroUnion, Map<string, number[]>>()

function branchesCalled(union: AvroUnion, name: string): readonly number[] {
  let byName = branchIndexes.get(union)
  if (byName === undefined) {
    byName = new Map()
    for (const [index, branch] of union.branches.entries()) {
      const names = isNamed(branch)
        ? [`.${fullName(branch)}`, branch.name, ...branch.aliases.map(alias => alias.name)]
        : ['']
      for (const each of names) {
        const indexes = byName.get(each) ?? []
        indexes.push(index)
        byName.set(each, indexes)
      }
    }
    branchIndexes.set(union, byName)
  }
  return byName.get(name) ?? []
}

class AvroResolution {
  readonly #reasons: Reasons
  readonly #comparison: Comparison
  /** Whether the reasons are shown to somebody, or only counted. */
  readonly #explains: boolean
  /** Pairs that were looked at here: a type may contain itself. */
  readonly #seen = new Map<AvroType, Set<AvroType>>()

  constructor(reasons: Reasons, comparison: Comparison, explains: boolean) {
    this.#reasons = reasons
    this.#comparison = comparison
    this.#explains = explains
  }

  check(reader: AvroType, writer: AvroType, path: string): void {
    this.#comparison.budget.spend(PAIR_STEPS)
    const known = this.#seen.get(reader) ?? new Set()
    if (known.has(writer)) return
    this.#seen.set(reader, known.add(writer))
    if (writer.kind === 'union') {
      for (const branch of writer.branches) this.check(reader, branch, path)
    } else if (reader.kind === 'union') {
      this.#checkUnion(reader, writer, path)
    } else this.#checkSingle(reader, writer, path)
  }

  /** Only branches with the writer's name can read it; the one with its full name is tried first. */
  #checkUnion(reader: AvroUnion, writer: AvroType, path: string): void {
    const names = isNamed(writer) ? [`.${fullName(writer)}`, writer.name] : ['']
    const branchAt = (index: number) => reader.branches[index] as AvroType
    const lists = names.map(name => branchesCalled(reader, name))
    const reads = (index: number) => canRead(this.#comparison, branchAt(index), writer)
    if (lists.some(indexes => indexes.some(reads))) return
    this.#reasons.add(
      path,
      'type',
      `no branch of the ${describe(reader)} can read ${describe(writer)}`,
    )
    if (!this.#explains || writer.kind === 'primitive') return
    const meant = lists.flat().find(index => branchAt(index).kind === writer.kind)
    if (meant !== undefined) this.check(branchAt(meant), writer, `${path}/${meant}`)
  }

  #checkSingle(reader: AvroType, writer: AvroType, path: string): void {
    if (reader.kind === 'array' && writer.kind === 'array') {
      this.check(reader.items, writer.items, `${path}/items`)
    } else if (reader.kind === 'map' && writer.kind === 'map') {
      this.check(reader.values, writer.values, `${path}/values`)
    } else if (reader.kind === 'primitive' && writer.kind === 'primitive') {
      const isFit =
        reader.name === writer.name || (PROMOTIONS[reader.name] ?? []).includes(writer.name)
      if (!isFit) this.#mismatch(reader, writer, path)
    } else if (isNamed(reader) && isNamed(writer) && reader.kind === writer.kind) {
      this.#checkNamed(reader, writer, path)
    } else {
      this.#mismatch(reader, writer, path)
    }
  }

  #mismatch(reader: AvroType, writer: AvroType, path: string): void {
    this.#reasons.add(path, 'type', `${describe(writer)} cannot be read as ${describe(reader)}`)
  }

  #checkNamed(reader: AvroNamedType, writer: AvroNamedType, path: string): void {
    this.#comparison.budget.spend(reader.aliases.length)
    const isSameName =
      reader.name === writer.name || reader.aliases.some(alias => alias.name === writer.name)
    if (!isSameName) {
      this.#reasons.add(
        `${path}/name`,
        'name',
        `${reader.kind} '${writer.name}' is called '${reader.name}', without an alias`,
      )
    }
    if (reader.kind === 'record' && writer.kind === 'record') {
      this.#checkFields(reader, writer, path)
    } else if (reader.kind === 'fixed' && writer.kind === 'fixed') {
      if (reader.size === writer.size) return
      const message = `fixed '${reader.name}' has ${reader.size} bytes, but the data has ${writer.size}`
      this.#reasons.add(`${path}/size`, 'size', message)
    } else if (reader.kind === 'enum' && writer.kind === 'enum' && reader.default === undefined) {
      this.#comparison.budget.spend(reader.symbols.length + writer.symbols.length)
      const symbols = new Set(reader.symbols)
      const missing = writer.symbols.filter(symbol => !symbols.has(symbol))
      if (missing.length === 0) return
      const message = `enum '${reader.name}' lacks ${missing.join(', ')} and has no default`
      this.#reasons.add(`${path}/symbols`, 'symbols', message)
    }
  }

  #checkFields(reader: AvroRecord, writer: AvroRecord, path: string): void {
    this.#comparison.budget.spend(writer.fields.length)
    const written = new Map<string, AvroField>(writer.fields.map(field => [field.name, field]))
    for (const [index, field] of reader.fields.entries()) {
      this.#comparison.budget.spend(1 + field.aliases.length)
      const name = [field.name, ...field.aliases].find(each => written.has(each))
      const source = name === undefined ? undefined : written.get(name)
      const at = `${path}/fields/${index}`
      if (source !== undefined) this.check(field.type, source.type, `${at}/type`)
      else if (field.default === undefined) {
        this.#reasons.add(
          at,
          'field without default',
          `field '${field.name}' of '${reader.name}' is not in the data and has no default`,
        )
      }
    }
  }
}

function isNamed(type: AvroType): type is AvroNamedType {
  return type.kind === 'record' || type.kind === 'enum' || type.kind === 'fixed'
}
