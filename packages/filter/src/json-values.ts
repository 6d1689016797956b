// Finds values in JSON text by their path, without parsing the text into objects: numbers beyond 2^53
// and duplicate keys stay as they were written.
//
// Arrays on the way are looked through: `items.sku` is the sku of every item, `items.0.sku` of the
// first one; `*.sku` is each sku, however deep. Text that is not JSON has no values.

interface Container {
  readonly isArray: boolean
  /** How much of the path leads here; -1 if this is beside it. */
  readonly depth: number
  index: number
}

const ANYWHERE = '*'
const MAX_NESTING = 1_000
const SCALAR_END = /[\s,\]}]/g

/** A value with its place in the text, as written: strings with their quotes. */
export interface FoundValue {
  readonly from: number
  readonly to: number
}

/** All values at the path, in the order of the text; an empty path is the whole text. */
export function* valuesAt(text: string, path: readonly string[]): Generator<FoundValue> {
  const open: Container[] = []
  /** Containers that are themselves wanted and still open. */
  const wanted: { readonly nesting: number; readonly from: number }[] = []
  let key: string | null = null
  let at = 0
  while (at < text.length) {
    const char = text[at] as string
    if (char === ' ' || char === '\n' || char === '\r' || char === '\t' || char === ':') {
      at++
      continue
    }
    const inside = open.at(-1)
    if (char === ',') {
      if (inside !== undefined) inside.index++
      key = null
      at++
      continue
    }
    if (char === '}' || char === ']') {
      open.pop()
      at++
      const last = wanted.at(-1)
      if (last?.nesting === open.length) {
        wanted.pop()
        yield { from: last.from, to: at }
      }
      continue
    }
    if (inside !== undefined && !inside.isArray && key === null) {
      if (char !== '"') return
      const end = endOfString(text, at)
      if (end < 0) return
      key = plainString(text.slice(at, end))
      at = end
      continue
    }
    const depth = depthOf(inside, key, path)
    if (char === '{' || char === '[') {
      if (open.length >= MAX_NESTING) return
      if (depth === path.length) wanted.push({ nesting: open.length, from: at })
      open.push({ isArray: char === '[', depth: depth === path.length ? -1 : depth, index: 0 })
      key = null
      at++
      continue
    }
    const end = char === '"' ? endOfString(text, at) : endOfScalar(text, at)
    if (end < 0) return
    if (depth === path.length) yield { from: at, to: end }
    at = end
  }
}

/** How much of the path leads to a value in this container. */
function depthOf(
  inside: Container | undefined,
  key: string | null,
  path: readonly string[],
): number {
  if (path[0] === ANYWHERE) return key === path[1] && inside?.isArray === false ? path.length : 0
  if (inside === undefined) return 0
  if (inside.depth < 0) return -1
  const next = path[inside.depth]
  if (inside.isArray) return next === String(inside.index) ? inside.depth + 1 : inside.depth
  return key === next ? inside.depth + 1 : -1
}

function endOfString(text: string, from: number): number {
  for (let at = from + 1; at < text.length; at++) {
    const char = text.charCodeAt(at)
    if (char === 0x5c) at++
    else if (char === 0x22) return at + 1
  }
  return -1
}

function endOfScalar(text: string, from: number): number {
  SCALAR_END.lastIndex = from + 1
  return SCALAR_END.exec(text)?.index ?? text.length
}

/** The text of a JSON string with its quotes; itself if it is none. */
export function plainString(raw: string): string {
  if (!raw.includes('\\')) return raw.slice(1, -1)
  try {
    return JSON.parse(raw) as string
  } catch {
    return raw
  }
}
