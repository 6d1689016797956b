// Plain-text tables: columns as wide as their longest cell and separated by two blanks, a bold
// header on a terminal, numbers aligned right, no trailing blanks. The format is the same in a
// pipe, for use with awk.
import type { Output } from '../io/io.ts'
import { type Style, styled } from './style.ts'

export interface Column<Row> {
  readonly title: string
  readonly cell: (row: Row) => string | number | null | undefined
  readonly align?: 'left' | 'right'
}

/** The text of an empty cell. It is never blank, so that scripts can count fields. */
const ABSENT = '-'

/** Renders the table. Every line ends in a line break. Without rows there is only the header. */
export function renderTable<Row>(
  output: Output,
  columns: readonly Column<Row>[],
  rows: readonly Row[],
): string {
  const cells = rows.map(row => columns.map(column => printable(column.cell(row))))
  // There may be more rows than a function takes arguments.
  const widths = columns.map((column, index) =>
    cells.reduce((widest, line) => Math.max(widest, width(line[index] ?? '')), width(column.title)),
  )
  const format = (line: readonly string[]): string =>
    line
      .map((cell, index) => pad(cell, widths[index] ?? 0, columns[index]?.align ?? 'left'))
      .join('  ')
      .trimEnd()
  const header = styled(output, 'bold', format(columns.map(column => column.title)))
  return `${[header, ...cells.map(format)].join('\n')}\n`
}

export interface Field {
  readonly name: string
  readonly value: string | number | null | undefined
  readonly style?: Style
}

/** Renders names and values below each other, with the values aligned. */
export function renderFields(output: Output, fields: readonly Field[]): string {
  const longest = Math.max(0, ...fields.map(field => width(field.name)))
  return fields
    .map(({ name, value, style }) => {
      const label = styled(output, 'bold', `${name}:`)
      const text = style === undefined ? printable(value) : styled(output, style, printable(value))
      return `${label}${' '.repeat(longest - width(name) + 2)}${text}\n`
    })
    .join('')
}

function printable(value: string | number | null | undefined): string {
  if (value === null || value === undefined || value === '') return ABSENT
  return sanitise(String(value))
}

/** Escapes control characters, which could change the terminal or break a table line. */
export function sanitise(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are what it removes
  return text.replaceAll(/[\u0000-\u001f\u007f-\u009f]/g, '\ufffd')
}

function pad(cell: string, target: number, align: 'left' | 'right'): string {
  const blanks = ' '.repeat(Math.max(0, target - width(cell)))
  return align === 'right' ? blanks + cell : cell + blanks
}

/**
 * The width on a terminal, approximately: wide East Asian characters count two, combining marks
 * none.
 */
function width(text: string): number {
  let columns = 0
  for (const character of text) {
    const code = character.codePointAt(0) ?? 0
    if (code >= 0x300 && code <= 0x36f) continue
    columns += isWide(code) ? 2 : 1
  }
  return columns
}

function isWide(code: number): boolean {
  return (
    (code >= 0x1100 && code <= 0x115f) ||
    (code >= 0x2e80 && code <= 0xa4cf) ||
    (code >= 0xac00 && code <= 0xd7a3) ||
    (code >= 0xf900 && code <= 0xfaff) ||
    (code >= 0xfe30 && code <= 0xfe6f) ||
    (code >= 0xff00 && code <= 0xff60) ||
    (code >= 0x1f300 && code <= 0x1faff)
  )
}
