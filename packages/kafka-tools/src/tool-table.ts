// Tables in the format of the Java tools: cells padded to the column width, and a line break before
// each line.
import { left } from './tool.ts'

/**
 * The width of a column: that of the widest cell but at least `atLeast`, or a fixed number. The
 * title is not counted.
 */
export type ColumnWidth = { readonly atLeast: number } | number

export interface ToolColumn<Row> {
  readonly title: string
  readonly width: ColumnWidth
  readonly cell: (row: Row) => string | number
}

export function renderToolTable<Row>(
  columns: readonly ToolColumn<Row>[],
  rows: readonly Row[],
  lineEnd = '',
): string {
  const widths = columns.map(({ width, cell }) =>
    typeof width === 'number'
      ? width
      : Math.max(width.atLeast, ...rows.map(row => String(cell(row)).length)),
  )
  const lines = [
    columns.map(column => column.title),
    ...rows.map(row => columns.map(column => column.cell(row))),
  ]
  return lines
    .map(cells => `\n${cells.map((cell, i) => left(cell, widths[i] ?? 0)).join(' ')}${lineEnd}`)
    .join('')
}

/**
 * Renders a table as the newer tools do: each column as wide as its longest cell or title, followed
 * by a tab.
 */
export function renderTabbedTable(
  titles: readonly string[],
  rows: readonly (readonly (string | number)[])[],
): string {
  const lines = [titles, ...rows.map(row => row.map(String))]
  const widths = titles.map((_title, column) =>
    Math.max(...lines.map(line => line[column]?.length ?? 0)),
  )
  return lines
    .map(line => line.map((cell, column) => `${cell.padEnd(widths[column] ?? 0)}\t`).join(''))
    .map(line => `${line}\n`)
    .join('')
}
