// Reads the headers of dead-letter records and redrive notes from records as the console shows them.

import { type DeadLetterOrigin, deadLetterOrigin, redriveNoteOf } from '@weir/client'
import type { ShownRecord } from '../types.ts'

type WithHeaders = Pick<ShownRecord, 'headers'>

const NO_REASON = 'no reason given'
const MAX_REASON = 120

/** Returns null if the record is no dead-letter record. */
export function letterOf(record: WithHeaders): DeadLetterOrigin | null {
  const origin = deadLetterOrigin(rawHeaders(record))
  return origin === null ? null : { ...origin, reason: origin.reason || NO_REASON }
}

/** The offsets that a note confirms as sent back, in its own partition. Null for other records. */
export function redrivenIn(record: WithHeaders): readonly number[] | null {
  const note = redriveNoteOf(rawHeaders(record))
  if (note === null) return null
  return note.isDone ? note.offsets : []
}

function rawHeaders({ headers }: WithHeaders): { key: string; value: Buffer | null }[] {
  return headers.map(([key, shown]) => {
    if (shown === null) return { key, value: null }
    const { text, base64 = '' } = shown
    return { key, value: text === undefined ? Buffer.from(base64, 'base64') : Buffer.from(text) }
  })
}

/** Long reasons end in what differs each time. */
export function shortReason(reason: string): string {
  const line = (reason || NO_REASON).split('\n', 1)[0] ?? ''
  return line.length > MAX_REASON ? `${line.slice(0, MAX_REASON)}…` : line
}
