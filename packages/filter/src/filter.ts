// The language of searches: words, `key = x`, `header.x = y`, `value.a.b > 5`, joined by `and`, `or`,
// `not` and parentheses. No code and no regular expressions, so the time for a record is bounded by its
// size.
//
//   failed                      the text occurs in key, value or a header
//   "card declined"             the same, with blanks
//   value.status = "failed"     a field of a JSON value; also key.a, !=, >, >=, <, <=
//   value.name ~ card           the field contains the text

export type Operator = '=' | '!=' | '>' | '>=' | '<' | '<=' | '~'

export type Filter =
  | { readonly kind: 'all' }
  | { readonly kind: 'text'; readonly text: string }
  | {
      readonly kind: 'field'
      readonly of: 'key' | 'value' | 'header'
      /** For a header it has one element, the name. */
      readonly path: readonly string[]
      readonly operator: Operator
      readonly text: string
      /** Whether the text had quotes: then it is no number and not `null`. */
      readonly isQuoted: boolean
    }
  | { readonly kind: 'and' | 'or'; readonly parts: readonly Filter[] }
  | { readonly kind: 'not'; readonly part: Filter }

/** The text is not a filter; the message says where and why. */
export class FilterError extends Error {
  constructor(message: string) {
    super(message)
    this.name = 'FilterError'
  }
}

interface Token {
  readonly kind: 'word' | 'quoted' | 'operator' | '(' | ')'
  readonly text: string
}

const TOKEN = /\s*(?:"((?:[^"\\]|\\.)*)"|([()])|(!=|>=|<=|[=<>~])|([^\s()=<>~!"]+|!))/y
/** @limit Console | Filter of a search | words | The search is refused with status 400. */
export const MAX_TOKENS = 200
/** @limit Console | Length of a filter | characters | The search is refused with status 400. */
export const MAX_CHARS = 4_000

/** Throws FilterError. Empty text is a filter for everything. */
export function parseFilter(text: string): Filter {
  const tokens = tokensOf(text)
  if (tokens.length === 0) return { kind: 'all' }
  const parser = new Parser(tokens)
  const filter = parser.either()
  const rest = parser.peek()
  if (rest !== undefined) throw new FilterError(`unexpected '${rest.text}'`)
  return filter
}

function tokensOf(text: string): Token[] {
  if (text.length > MAX_CHARS) throw new FilterError(`longer than ${MAX_CHARS} characters`)
  const tokens: Token[] = []
  TOKEN.lastIndex = 0
  while (text.slice(TOKEN.lastIndex).trim() !== '') {
    const from = TOKEN.lastIndex
    const match = TOKEN.exec(text)
    if (match === null) throw new FilterError(`a quote is missing: ${text.slice(from).trim()}`)
    const [, quoted, bracket, operator, word] = match
    if (quoted !== undefined) tokens.push({ kind: 'quoted', text: quoted.replace(/\\(.)/g, '$1') })
    else if (bracket !== undefined) tokens.push({ kind: bracket as '(', text: bracket })
    else if (operator !== undefined) tokens.push({ kind: 'operator', text: operator })
    else tokens.push({ kind: 'word', text: word ?? '' })
    if (tokens.length > MAX_TOKENS) throw new FilterError(`more than ${MAX_TOKENS} words`)
  }
  return tokens
}

/** Its depth is bounded by the number of tokens. */
class Parser {
  readonly #tokens: readonly Token[]
  #at = 0

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens
  }

  peek(): Token | undefined {
    return this.#tokens[this.#at]
  }

  either(): Filter {
    const parts = [this.#both()]
    while (this.#takeWord('or')) parts.push(this.#both())
    return parts.length === 1 ? (parts[0] as Filter) : { kind: 'or', parts }
  }

  #both(): Filter {
    const parts = [this.#one()]
    for (;;) {
      this.#takeWord('and')
      const next = this.peek()
      if (next === undefined || next.kind === ')' || isWord(next, 'or')) break
      parts.push(this.#one())
    }
    return parts.length === 1 ? (parts[0] as Filter) : { kind: 'and', parts }
  }

  #one(): Filter {
    if (this.#takeWord('not')) return { kind: 'not', part: this.#one() }
    const token = this.#next()
    if (token.kind === '(') {
      const inner = this.either()
      if (this.#next().kind !== ')') throw new FilterError("a ')' is missing")
      return inner
    }
    if (token.kind === ')') throw new FilterError("a ')' has no matching '('")
    if (token.kind === 'operator')
      throw new FilterError(`a field is missing before '${token.text}'`)
    if (this.peek()?.kind !== 'operator' || token.kind === 'quoted') {
      return { kind: 'text', text: token.text }
    }
    const operator = this.#next().text as Operator
    const value = this.#next()
    if (value.kind !== 'word' && value.kind !== 'quoted') {
      throw new FilterError(`a value is missing after '${token.text} ${operator}'`)
    }
    const { text } = value
    return {
      kind: 'field',
      ...fieldOf(token.text),
      operator,
      text,
      isQuoted: value.kind === 'quoted',
    }
  }

  #next(): Token {
    const token = this.#tokens[this.#at++]
    if (token === undefined) throw new FilterError('the filter is incomplete')
    return token
  }

  #takeWord(word: string): boolean {
    const next = this.peek()
    if (next === undefined || !isWord(next, word)) return false
    this.#at++
    return true
  }
}

function isWord(token: Token, word: string): boolean {
  return token.kind === 'word' && token.text.toLowerCase() === word
}

function fieldOf(name: string): { of: 'key' | 'value' | 'header'; path: readonly string[] } {
  if (name.startsWith('header.')) return { of: 'header', path: [name.slice('header.'.length)] }
  const [of, ...path] = name.split('.')
  if (of === 'key' || of === 'value') return { of, path }
  throw new FilterError(`'${name}' is not a field: use key, value.${name} or header.${name}`)
}

/**
 * Texts of which one has to occur in the bytes of every record that matches; null if there is none to be
 * sure of. Batches without them need not be decoded.
 */
export function literalsOf(filter: Filter): readonly string[] | null {
  switch (filter.kind) {
    case 'all':
    case 'not':
      return null
    case 'text':
      return filter.text === '' ? null : [filter.text]
    case 'field':
      return fieldLiterals(filter)
    case 'or': {
      const all: string[] = []
      for (const part of filter.parts) {
        const literals = literalsOf(part)
        if (literals === null) return null
        all.push(...literals)
      }
      return all
    }
    case 'and': {
      let best: readonly string[] | null = null
      for (const part of filter.parts) {
        const literals = literalsOf(part)
        if (literals !== null && (best === null || weight(literals) > weight(best))) best = literals
      }
      return best
    }
  }
}

/** The shortest of them decides how often it occurs by chance. */
function weight(literals: readonly string[]): number {
  return Math.min(...literals.map(each => each.length)) / literals.length
}

/** JSON may write these characters in two ways. */
const PLAIN = /^[\w .,:;!?@#$%&()*+\-=[\]{}|~^]+$/
const WORD = /^\w+$/

function fieldLiterals(field: Extract<Filter, { kind: 'field' }>): readonly string[] | null {
  const { of, path, operator, text } = field
  if (operator === '!=' || text === '') return null
  const isExact = operator === '=' || operator === '~'
  const isText = field.isQuoted || !isNumber(text)
  const isNull = !field.isQuoted && text === 'null'
  // A number has many spellings, and a missing value has none: there the name of the field has to do.
  if (isExact && isText && !isNull && (of === 'header' || path.length === 0 || PLAIN.test(text))) {
    return [text]
  }
  const name = path.at(-1)
  if (name === undefined || (of !== 'header' && !WORD.test(name))) return null
  return /^\d+$/.test(name) ? null : [name]
}

export function isNumber(text: string): boolean {
  return text.trim() !== '' && Number.isFinite(Number(text))
}

/** Returns the text as a string literal of the filter language. */
export function quoted(text: string): string {
  return `"${text.replace(/["\\]/g, '\\$&')}"`
}
