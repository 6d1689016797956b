// Parses options as Kafka's Java tools do: `--name value` or `--name=value`, also with a single dash, and
// without abbreviations; an option is given once unless it is repeatable. Messages and exit codes match
// those of the Java tools.

export interface ToolOption {
  /** 'optional': a value may follow, if it does not begin with a dash; 'many': all that do not. */
  readonly value: 'none' | 'required' | 'optional' | 'many'
  readonly repeats?: boolean
  /** The one-letter form, with a single dash. Only some tools have it. */
  readonly short?: string
  /** The option that this is another name for. */
  readonly means?: string
  readonly doc: string
}

export type ToolOptions = Readonly<Record<string, ToolOption>>

/**
 * An error that ends the script with exit code 1 and a message, with or without the list of
 * options.
 */
export class ToolError extends Error {
  readonly showsUsage: boolean
  /**
   * The stream for the message. Most Java tools print errors of the command itself to standard
   * output.
   */
  readonly stream: 'stdout' | 'stderr'

  constructor(
    message: string,
    options: { showsUsage?: boolean; stream?: 'stdout' | 'stderr'; cause?: unknown } = {},
  ) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause })
    this.name = 'ToolError'
    this.showsUsage = options.showsUsage ?? false
    this.stream = options.stream ?? 'stderr'
  }
}

export function usageError(message: string): ToolError {
  return new ToolError(message, { showsUsage: true })
}

export class ParsedOptions {
  readonly #values: ReadonlyMap<string, readonly string[]>
  readonly #order: readonly string[]

  /** `order` has the name of an option each time that it was given. */
  constructor(values: ReadonlyMap<string, readonly string[]>, order: readonly string[] = []) {
    this.#values = values
    this.#order = order
  }

  has(name: string): boolean {
    return this.#values.has(name)
  }

  /** The last value. Undefined if the option was not given or has no value. */
  value(name: string): string | undefined {
    return this.#values.get(name)?.at(-1)
  }

  values(name: string): readonly string[] {
    return this.#values.get(name) ?? []
  }

  /** Which of the options were given, in their order, and as often. */
  orderOf(...names: readonly string[]): readonly string[] {
    return this.#order.filter(name => names.includes(name))
  }

  /** An integer value. Throws the Java tool's message for anything else. */
  integer(name: string): number | undefined {
    const text = this.value(name)
    if (text === undefined) return undefined
    if (!/^-?\d{1,15}$/.test(text)) {
      throw new ToolError(`Cannot parse argument '${text}' of option ${name}`)
    }
    return Number(text)
  }

  /** The `a=b` values of one or several repeatable options, in order. */
  properties(...names: readonly string[]): Map<string, string> {
    const properties = new Map<string, string>()
    for (const item of names.flatMap(name => this.values(name))) {
      const at = item.indexOf('=')
      if (at < 0) throw new ToolError(`Invalid command line properties: ${item}`)
      properties.set(item.slice(0, at), item.slice(at + 1))
    }
    return properties
  }
}

/** Parses the words. Throws a ToolError with the Java tools' message. */
export function parseOptions(words: readonly string[], table: ToolOptions): ParsedOptions {
  const values = new Map<string, string[]>()
  const order: string[] = []
  for (let at = 0; at < words.length; at++) {
    const word = words[at] ?? ''
    if (word === '--') break
    // The Java tools ignore what belongs to no option.
    if (!word.startsWith('-') || word === '-') continue
    const dashes = word.startsWith('--') ? 2 : 1
    const equals = word.indexOf('=')
    const name = word.slice(dashes, equals < 0 ? undefined : equals)
    const option = Object.hasOwn(table, name) ? table[name] : undefined
    if (option === undefined) {
      // Behind a single dash each letter could be an option.
      throw new ToolError(`${dashes === 1 ? name.slice(0, 1) : name} is not a recognized option`)
    }
    const key = option.means ?? name
    const list = values.get(key) ?? []
    values.set(key, list)
    order.push(key)
    if (equals >= 0) {
      list.push(word.slice(equals + 1))
      continue
    }
    if (option.value === 'none') continue
    if (option.value === 'many') {
      while (words[at + 1]?.startsWith('--') === false) list.push(words[++at] ?? '')
      continue
    }
    const next = words[at + 1]
    if (option.value === 'required') {
      if (next === undefined) throw new ToolError(`Option ${name} requires an argument`)
      list.push(next)
      at++
    } else if (next !== undefined && !next.startsWith('-')) {
      list.push(next)
      at++
    }
  }
  for (const [name, list] of values) {
    if (list.length > 1 && table[name]?.repeats !== true) {
      throw new ToolError(`Found multiple arguments for option ${name}, but you asked for only one`)
    }
  }
  return new ParsedOptions(values, order)
}

/**
 * The value of a client setting that has a few words to choose from. Throws the Java tool's message for any other
 * word, which must not stand for one of them.
 */
export function oneOf<Word extends string>(
  words: readonly Word[],
  text: string,
  key: string,
): Word {
  const found = words.find(word => word === text)
  if (found !== undefined) return found
  throw new ToolError(
    `org.apache.kafka.common.config.ConfigException: Invalid value ${text} for configuration ${key}: String must be one of: ${words.join(', ')}`,
  )
}

const NAME_COLUMN = 42
const LINE = 84

/** The list of options for the help. */
export function renderUsage(table: ToolOptions): string {
  const lines = [
    `${'Option'.padEnd(NAME_COLUMN)}Description`,
    `${'------'.padEnd(NAME_COLUMN)}-----------`,
  ]
  for (const [name, { value, doc }] of Object.entries(table)) {
    const argument = value === 'none' ? '' : value === 'required' ? ' <value>' : ' [value]'
    const words = doc.split(' ')
    let line = `--${name}${argument}`.padEnd(NAME_COLUMN)
    for (const word of words) {
      if (line.length + word.length > LINE) {
        lines.push(line.trimEnd())
        line = ' '.repeat(NAME_COLUMN + 2)
      }
      line += `${word} `
    }
    lines.push(line.trimEnd())
  }
  return `${lines.join('\n')}\n`
}

/** Throws for the first of the options that was not given. */
export function requireOptions(options: ParsedOptions, ...names: readonly string[]): void {
  for (const name of names) {
    if (!options.has(name)) throw usageError(`Missing required argument "[${name}]"`)
  }
}

/** Throws if one of the other options was given together with `name`. */
export function refuseTogether(
  options: ParsedOptions,
  name: string,
  others: readonly string[],
): void {
  if (!options.has(name)) return
  for (const other of others) {
    if (options.has(other)) {
      throw usageError(`Option "[${name}]" can't be used with option "[${other}]"`)
    }
  }
}
