// People's text: always text, in its own direction, with what is invisible made visible.

import type { ShownBytes } from '@weir/console-api/types'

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

export function Text({ children }: { readonly children: string }) {
  return <bdi dir="auto">{visible(children)}</bdi>
}

/** A key or value on one line: no value, an empty one and the text `null` look different. */
export function Inline({ bytes, none = 'no value' }: { bytes: ShownBytes | null; none?: string }) {
  if (bytes === null) return <i class="none">{none}</i>
  if (bytes.bytes === 0) return <i class="none">empty</i>
  const { decoded } = bytes
  if (decoded?.text != null) return <Text>{decoded.text}</Text>
  if (bytes.text === undefined) {
    return <i class="none">{`${bytes.bytes} B binary ${hexStart(bytes.base64 ?? '')}`}</i>
  }
  return <Text>{bytes.text}</Text>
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
