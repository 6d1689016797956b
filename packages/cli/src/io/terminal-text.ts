// Text for a terminal: control characters are shown as escapes, so that records and names cannot
// change the terminal. Line feeds, tabs and the command's own control sequences pass.
import { randomUUID } from 'node:crypto'
import { StringDecoder } from 'node:string_decoder'

// biome-ignore lint/suspicious/noControlCharactersInRegex: these are the characters to escape
const CONTROL = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f-\u009f]|\r(?!\n)/g

export class TerminalText {
  /** Precedes each of the command's own control characters. Data cannot guess it. */
  readonly #mark = randomUUID()
  readonly #pattern = new RegExp(`${this.#mark}([^])|${CONTROL.source}`, 'g')
  /** A character may be split between two writes. */
  readonly #decoder = new StringDecoder('utf8')

  /** Marks a control sequence of the command, so that `render` keeps it. */
  own(sequence: string): string {
    return sequence.replaceAll(CONTROL, character => this.#mark + character)
  }

  render(data: string | Uint8Array): string {
    const text = typeof data === 'string' ? data : this.#decoder.write(data)
    return text.replaceAll(
      this.#pattern,
      (found, own: string | undefined) => own ?? escaped(found.charCodeAt(0)),
    )
  }
}

/** JSON leaves the characters from DEL on as they are, so these get an escape that is valid in JSON. */
function escaped(code: number): string {
  return `${code < 0x7f ? '\\x' : '\\u00'}${code.toString(16).padStart(2, '0')}`
}
