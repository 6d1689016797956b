// Shows JSON indented and coloured, token by token: it is never parsed and printed again, so long numbers,
// order and duplicate keys stay as they are.

import { marked } from './text.tsx'

type Kind = 'key' | 'string' | 'number' | 'word' | 'mark'

interface Token {
  readonly kind: Kind
  readonly text: string
}

const TOKEN =
  /\s*(?:("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|(-?\d[\d.eE+-]*)|(true|false|null)|([{}[\],:]))/y
const MAX_TOKENS = 20_000

/** Null if the text is not JSON, or not to the end. */
export function tokensOf(text: string): Token[] | null {
  if (!/^\s*[{["\d-]/.test(text)) return null
  const tokens: Token[] = []
  TOKEN.lastIndex = 0
  for (let at = 0; at < text.trimEnd().length; at = TOKEN.lastIndex) {
    const match = TOKEN.exec(text)
    if (match === null || tokens.length > MAX_TOKENS) return null
    const [, string, colon, number, word, mark] = match
    if (string !== undefined) tokens.push({ kind: colon ? 'key' : 'string', text: string })
    if (colon !== undefined) tokens.push({ kind: 'mark', text: ': ' })
    if (number !== undefined) tokens.push({ kind: 'number', text: number })
    if (word !== undefined) tokens.push({ kind: 'word', text: word })
    if (mark !== undefined) tokens.push({ kind: 'mark', text: mark })
  }
  return isJson(text) ? tokens : null
}

/** `2026-01-02 10:00` has the same tokens as a list of numbers. */
function isJson(text: string): boolean {
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}

/** The tokens with the line ends and spaces that indent them. */
function indented(tokens: readonly Token[]): string[] {
  let depth = 0
  const line = () => `\n${'  '.repeat(depth)}`
  return tokens.map(({ kind, text }, index) => {
    if (kind !== 'mark') return text
    const next = tokens[index + 1]?.text
    const before = tokens[index - 1]?.text
    if (text === '{' || text === '[') {
      depth++
      return next === '}' || next === ']' ? text : text + line()
    }
    if (text === '}' || text === ']') {
      depth = Math.max(0, depth - 1)
      return before === '{' || before === '[' ? text : line() + text
    }
    return text === ',' ? text + line() : text
  })
}

/** JSON on many lines; other text as it is. */
export function linesOf(text: string): string[] {
  const tokens = tokensOf(text)
  return (tokens === null ? text : indented(tokens).join('')).split('\n')
}

export function Json({
  tokens,
  terms,
}: {
  readonly tokens: readonly Token[]
  readonly terms?: readonly string[]
}) {
  const shown = indented(tokens).map((text, index) => {
    const kind = tokens[index]?.kind
    return kind === 'mark' ? (
      text
    ) : (
      <span key={index} class={`json-${kind}`}>
        {marked(text, terms)}
      </span>
    )
  })
  return <pre dir="auto">{shown}</pre>
}
