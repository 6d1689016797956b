// Bytes of a file as editors, spreadsheets and shells of all systems save text: UTF-8 with or without a
// byte-order mark, UTF-16, and the older Latin-1 where the format says so.

export type DecodedText =
  | { readonly kind: 'text'; readonly text: string }
  /** `reason` goes behind the name of the file: "it is no text". */
  | { readonly kind: 'refused'; readonly reason: string }

export type TextEncoding = 'utf-8' | 'utf-16le' | 'utf-16be'

const SAMPLE_BYTES = 1_024
/** A UTF-16 text with a few Latin letters has at least this part of zeros in every second byte. */
const ZERO_SHARE = 0.3

/** What a text is in, by its mark or by its zeros; `markBytes` are not part of the text. */
export function detectEncoding(start: Uint8Array): {
  readonly encoding: TextEncoding
  readonly markBytes: number
} {
  if (start[0] === 0xef && start[1] === 0xbb && start[2] === 0xbf) {
    return { encoding: 'utf-8', markBytes: 3 }
  }
  if (start[0] === 0xff && start[1] === 0xfe) return { encoding: 'utf-16le', markBytes: 2 }
  if (start[0] === 0xfe && start[1] === 0xff) return { encoding: 'utf-16be', markBytes: 2 }
  const sample = start.subarray(0, SAMPLE_BYTES)
  let even = 0
  let odd = 0
  for (const [index, byte] of sample.entries()) {
    if (byte !== 0) continue
    if (index % 2 === 0) even++
    else odd++
  }
  const enough = (sample.length / 2) * ZERO_SHARE
  if (odd > enough && even === 0) return { encoding: 'utf-16le', markBytes: 0 }
  if (even > enough && odd === 0) return { encoding: 'utf-16be', markBytes: 0 }
  return { encoding: 'utf-8', markBytes: 0 }
}

/**
 * The text without its mark. `legacy` is what bytes are that are no UTF-8: Latin-1, as Java reads
 * .properties, or refused.
 */
export function decodeText(bytes: Uint8Array, legacy: 'latin1' | 'refused'): DecodedText {
  const { encoding, markBytes } = detectEncoding(bytes)
  const content = bytes.subarray(markBytes)
  let text: string
  try {
    text = new TextDecoder(encoding, { fatal: true, ignoreBOM: true }).decode(content)
  } catch {
    if (encoding !== 'utf-8' || content.includes(0)) return { kind: 'refused', reason: NO_TEXT }
    if (legacy === 'refused') return { kind: 'refused', reason: noUtf8(lineOfFault(content)) }
    text = Buffer.from(content).toString('latin1')
  }
  return text.includes('\0') ? { kind: 'refused', reason: NO_TEXT } : { kind: 'text', text }
}

const NO_TEXT = 'it is not a text file'

export function noUtf8(line: number): string {
  return `line ${line} is not UTF-8, and may be Latin-1 or another code page: convert the file, for example with 'iconv -f LATIN1 -t UTF-8 FILE'`
}

/** Counted from 1. A line feed is never part of another character. */
function lineOfFault(bytes: Uint8Array): number {
  const decoder = new TextDecoder('utf-8', { fatal: true })
  let line = 1
  for (let from = 0; from < bytes.length; line++) {
    const feed = bytes.indexOf(0x0a, from)
    const end = feed < 0 ? bytes.length : feed + 1
    try {
      decoder.decode(bytes.subarray(from, end))
    } catch {
      return line
    }
    from = end
  }
  return line
}
