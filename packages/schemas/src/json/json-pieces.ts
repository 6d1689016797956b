// Prints JSON piece by piece, for values whose text may be too long to make at once.

import { isArray, isObject, JsonNumber, type JsonValue } from './json-text.ts'

const PIECE_CHARS = 64 * 1024

/** Joined, the pieces are the text of `printJson`. No piece ends inside a surrogate pair. */
export function* jsonPieces(root: JsonValue): Generator<string, void> {
  const open: { entries: Iterator<[string | number, JsonValue]>; end: string; comma: string }[] = []
  let text = ''
  let value: JsonValue | undefined = root
  while (value !== undefined || open.length > 0) {
    if (value instanceof JsonNumber) text += value.text
    else if (isArray(value) || isObject(value)) {
      text += isArray(value) ? '[' : '{'
      open.push({ entries: value.entries(), end: isArray(value) ? ']' : '}', comma: '' })
    } else if (typeof value === 'string' && value.length > PIECE_CHARS) {
      yield `${text}"`
      yield* stringPieces(value)
      text = '"'
    } else if (value !== undefined) text += JSON.stringify(value)
    value = undefined
    const top = open.at(-1)
    if (top === undefined) break
    const next = top.entries.next()
    if (next.done === true) text += open.pop()?.end
    else {
      const [name, member] = next.value
      text += typeof name === 'string' ? `${top.comma}${JSON.stringify(name)}:` : top.comma
      top.comma = ','
      value = member
    }
    if (text.length < PIECE_CHARS) continue
    yield text
    text = ''
  }
  yield text
}

function* stringPieces(value: string): Generator<string, void> {
  for (let at = 0; at < value.length; ) {
    const isInPair = (value.codePointAt(at + PIECE_CHARS - 1) ?? 0) > 0xffff
    const end = at + PIECE_CHARS + (isInPair ? 1 : 0)
    yield JSON.stringify(value.slice(at, end)).slice(1, -1)
    at = end
  }
}
