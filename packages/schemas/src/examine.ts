// Everything that a registry asks about one text, in one call with plain data in and out, so that it
// can run in another thread.

import { SchemaError } from './errors.ts'
import { parseSchema, type Schema, type SchemaReference, type SchemaType } from './schema.ts'
import { BudgetError, StepBudget } from './step-budget.ts'

export interface SchemaSource {
  readonly type: SchemaType
  readonly text: string
  /** All that it refers to, directly or not, each behind those that it needs itself. */
  readonly references: readonly SchemaReference[]
}

/** A schema that is there already, and which of the two has to read the other's data. */
export interface SchemaRival {
  /** How it is called in messages: 'version 3'. */
  readonly name: string
  readonly source: SchemaSource
  readonly mustBeRead: boolean
  readonly mustRead: boolean
  /** Of JSON objects only the properties that both schemas name are compared. */
  readonly isLenient?: boolean
}

export interface Examination {
  readonly source: SchemaSource
  readonly rivals: readonly SchemaRival[]
  /** The work that all comparisons together may do; no limit if it is left out. */
  readonly maxSteps?: number
}

export type Examined =
  | { readonly kind: 'invalid'; readonly message: string }
  /** It is not known whether the schema fits the others. */
  | { readonly kind: 'too costly' }
  | {
      readonly kind: 'valid'
      readonly text: string
      readonly identity: string
      readonly normalText: string
      /** Why it does not fit the others; none if it does. */
      readonly conflicts: readonly string[]
    }

export function examineSchema({ source, rivals, maxSteps }: Examination): Examined {
  try {
    const schema = parse(source)
    const { text, identity, normalText } = schema
    const budget = new StepBudget(maxSteps)
    const conflicts = rivals.flatMap(rival => conflictsWith(schema, rival, budget))
    return { kind: 'valid', text, identity, normalText, conflicts }
  } catch (error) {
    if (error instanceof SchemaError) return { kind: 'invalid', message: error.message }
    // A RangeError is the end of the stack: types can refer to each other in a chain of any length.
    if (error instanceof BudgetError || error instanceof RangeError) return { kind: 'too costly' }
    throw error
  }
}

function parse({ type, text, references }: SchemaSource): Schema {
  return parseSchema(type, text, references)
}

function conflictsWith(schema: Schema, rival: SchemaRival, budget: StepBudget): string[] {
  const { name, isLenient = false } = rival
  let other: Schema
  try {
    other = parse(rival.source)
  } catch (error) {
    // It was accepted once, by whatever registry wrote it.
    if (!(error instanceof SchemaError)) throw error
    return [`${name} cannot be compared: ${error.message}`]
  }
  const conflicts: string[] = []
  const add = (who: string, reasons: ReturnType<Schema['incompatibilities']>) => {
    for (const { path, rule, message } of reasons) {
      conflicts.push(`${who}: ${message} (${rule} at ${path})`)
    }
  }
  if (rival.mustBeRead) {
    add(
      `the new schema cannot read data of ${name}`,
      schema.incompatibilities(other, { isLenient, budget }),
    )
  }
  if (rival.mustRead) {
    add(
      `${name} cannot read data of the new schema`,
      other.incompatibilities(schema, { isLenient, budget }),
    )
  }
  return conflicts
}
