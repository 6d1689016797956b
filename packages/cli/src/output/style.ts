// Colours, used only if the output supports and wants them.
import { styleText } from 'node:util'
import type { Output } from '../io/io.ts'

export type Style = 'bold' | 'dim' | 'red' | 'green' | 'yellow' | 'cyan'

export function styled(output: Output, style: Style, text: string): string {
  if (!output.hasColors || text === '') return text
  // `output` has already decided about colours, and it may not be the standard output, which
  // styleText would check.
  const [on = '', off = ''] = styleText(style, ' ', { validateStream: false }).split(' ')
  return control(output, on) + text + control(output, off)
}

/** A control sequence that the terminal is meant to run. */
export function control(output: Output, sequence: string): string {
  return output.control?.(sequence) ?? sequence
}
