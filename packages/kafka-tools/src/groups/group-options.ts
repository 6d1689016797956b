// The options that kafka-consumer-groups, kafka-share-groups and kafka-streams-groups have in common.
import type { ToolOptions } from '../parsing/option-parser.ts'

const COMMON: ToolOptions = {
  'bootstrap-server': { value: 'required', doc: 'REQUIRED: the addresses to connect to.' },
  'command-config': { value: 'required', doc: 'A file of client settings.' },
  delete: { value: 'none', doc: 'Delete groups.' },
  'delete-offsets': { value: 'none', doc: 'Delete offsets of topics of a group.' },
  describe: { value: 'none', doc: 'Describe groups and their lag.' },
  'dry-run': { value: 'none', doc: 'Only show the result of reset-offsets.' },
  execute: { value: 'none', doc: 'Do the reset.' },
  export: { value: 'none', doc: 'Print the result of reset-offsets as CSV.' },
  'from-file': { value: 'required', doc: 'Reset to the offsets in a CSV file.' },
  members: { value: 'none', doc: 'Describe members.' },
  offsets: { value: 'none', doc: 'Describe offsets (the default).' },
  'reset-offsets': { value: 'none', doc: 'Reset the offsets of a group without members.' },
  state: {
    value: 'optional',
    doc: 'Describe the state; with --list show it, or only groups in these states.',
  },
  timeout: { value: 'required', doc: 'Milliseconds that may pass.' },
  'to-current': { value: 'none', doc: 'Reset to the current offset.' },
  'to-datetime': { value: 'required', doc: "Reset to a time, 'YYYY-MM-DDThh:mm:ss.sss'." },
  'to-earliest': { value: 'none', doc: 'Reset to the first offset.' },
  'to-latest': { value: 'none', doc: 'Reset to the end.' },
  'to-offset': { value: 'required', doc: 'Reset to an offset.' },
  verbose: { value: 'none', doc: 'Show more.' },
}

/** The reset scenarios that kafka-share-groups lacks. */
export const RELATIVE_RESETS: ToolOptions = {
  'by-duration': { value: 'required', doc: "Reset to a duration ago, 'PnDTnHnMnS'." },
  'shift-by': { value: 'required', doc: 'Reset by n records, back if negative.' },
}

/** Adds a tool's own options to the common ones, in the alphabetical order of its help. */
export function groupOptions(own: ToolOptions): ToolOptions {
  const options = Object.entries({ ...COMMON, ...own })
  return Object.fromEntries(options.sort(([a], [b]) => (a < b ? -1 : 1)))
}
