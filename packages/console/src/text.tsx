// People's text: always text, in its own direction, with what is invisible made visible.

import type { ShownBytes } from '@weir/console-api/types'
import type { ComponentChildren } from 'preact'

/** Control characters, and marks that change the direction of what follows. */
const INVISIBLE = /[\p{Cc}\p{Cf}]/gu
/** Line ends and tabs, and what joins emoji and letters. */
const HARMLESS = '\n\t\u200c\u200d'

export function visible(text: string): string {
  return text.replace(INVISIBLE, char => {
    if (HARMLESS.includes(char)) return char
    const code = (char.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')
    return `⟨U+${code}⟩`
  })
}

/** More marks in one text would only slow the page down. */
const MAX_MARKS = 200

/** The text with each occurrence of the terms highlighted. */
export function marked(text: string, terms: readonly string[] = []): ComponentChildren {
  const wanted = terms.filter(term => term !== '').sort((a, b) => b.length - a.length)
  if (wanted.length === 0) return visible(text)
  const pattern = wanted.map(term => term.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')).join('|')
  const parts: ComponentChildren[] = []
  let at = 0
  for (const { index, 0: match } of text.matchAll(new RegExp(pattern, 'g'))) {
    parts.push(visible(text.slice(at, index)), <mark>{visible(match)}</mark>)
    at = index + match.length
    if (parts.length >= 2 * MAX_MARKS) break
  }
  return [...parts, visible(text.slice(at))]
}

export function Text({
  children,
  terms,
}: {
  readonly children: string
  readonly terms?: readonly string[]
}) {
  return <bdi dir="auto">{marked(children, terms)}</bdi>
}

/** The characters before the first match that one line of a list has room for. */
const LEAD_CHARS = 12

/** Starts a long line shortly before its first match, which would otherwise be cut off. */
function fromFirstMatch(text: string, terms: readonly string[]): string {
  const first = Math.min(...terms.map(term => text.indexOf(term)).filter(index => index >= 0))
  return Number.isFinite(first) && first > 2 * LEAD_CHARS
    ? `…${text.slice(first - LEAD_CHARS)}`
    : text
}

/** A key or value as text. A missing one, an empty one and the string `null` look different. */
export function Inline(props: {
  readonly bytes: ShownBytes | null
  readonly none?: string
  readonly terms?: readonly string[]
  readonly isOneLine?: boolean
}) {
  const { bytes, none = 'null', terms = [], isOneLine = false } = props
  if (bytes === null) return <i class="none">{none}</i>
  if (bytes.bytes === 0) return <i class="none">empty</i>
  const text = bytes.decoded?.text ?? bytes.text
  if (text === undefined) {
    return <i class="none">{`${bytes.bytes} B binary ${hexStart(bytes.base64 ?? '')}`}</i>
  }
  return <Text terms={terms}>{isOneLine ? fromFirstMatch(text, terms) : text}</Text>
}

export function bytesOf(bytes: ShownBytes): Uint8Array {
  if (bytes.text !== undefined) return new TextEncoder().encode(bytes.text)
  return Uint8Array.from(atob(bytes.base64 ?? ''), char => char.charCodeAt(0))
}

function hexStart(base64: string): string {
  return hex(bytesOf({ base64: base64.slice(0, 16), bytes: 0 }))
}

export const hex = (bytes: Uint8Array) =>
  [...bytes].map(byte => byte.toString(16).padStart(2, '0')).join(' ')
