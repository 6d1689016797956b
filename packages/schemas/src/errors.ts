// The errors of schemas: invalid ones, and pairs that are incompatible.

/** The text is not a valid schema. The message tells its author why. */
export class SchemaError extends Error {
  constructor(message: string) {
    super(message)
    this.name = 'SchemaError'
  }
}

/** One reason why data of one schema cannot be read with another. */
export interface Incompatibility {
  /** Where, as a path through the reading schema: '/fields/2/type'. */
  readonly path: string
  /** A short name for the kind of reason: 'field without default'. */
  readonly rule: string
  readonly message: string
}

/** The maximum number of reported reasons. */
const MAX_REASONS = 20
/** A message may list names, of which a schema can have many thousands. */
const MAX_MESSAGE_CHARS = 1000

export class Reasons {
  readonly found: Incompatibility[] = []

  add(path: string, rule: string, message: string): void {
    if (this.found.length >= MAX_REASONS) return
    const isLong = message.length > MAX_MESSAGE_CHARS
    const half = MAX_MESSAGE_CHARS / 2
    const shown = isLong ? `${message.slice(0, half)} ... ${message.slice(-half)}` : message
    this.found.push({ path: path || '/', rule, message: shown })
  }
}
