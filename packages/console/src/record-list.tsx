// A table of records, one line each. A click opens a record below its line.

import type { SearchTerms, ShownRecord } from '@weir/console-api/types'
import { Fragment } from 'preact'
import { useState } from 'preact/hooks'
import { ago, exactTime } from './format.ts'
import { type Column, Heads } from './layout.tsx'
import { RecordView } from './record-view.tsx'
import { isUtc, useStore } from './store.ts'
import { Inline } from './text.tsx'

const COLUMNS: readonly Column[] = [
  { title: 'Timestamp', class: 'r-time' },
  { title: 'Partition', class: 'r-partition', isNumber: true },
  { title: 'Offset', class: 'r-offset', isNumber: true },
  { title: 'Key', class: 'r-key' },
  { title: 'Value' },
]

export function RecordList(props: {
  readonly topic: string
  readonly records: readonly ShownRecord[]
  readonly terms?: SearchTerms
  /** The reason why the user may not produce a record again. */
  readonly lack: string | null
}) {
  const { topic, records, terms, lack } = props
  const [open, setOpen] = useState<string | null>(null)
  useStore(isUtc)
  if (records.length === 0) return null
  const hasDates = records.some(({ timeMs }) => exactTime(timeMs).includes('-'))
  return (
    <div class="scroll">
      <table class={`rows records ${hasDates ? 'dated' : ''}`}>
        <Heads columns={COLUMNS} />
        <tbody>
          {records.map(record => {
            const id = `${record.partition}/${record.offset}`
            const isOpen = open === id
            return (
              <Fragment key={id}>
                <tr
                  class={`line ${isOpen ? 'open' : ''}`}
                  onClick={() => setOpen(isOpen ? null : id)}
                >
                  <td>
                    <button
                      type="button"
                      class="link mono"
                      data-row=""
                      aria-expanded={isOpen}
                      title={ago(record.timeMs)}
                    >
                      {exactTime(record.timeMs)}
                    </button>
                  </td>
                  <td class="number" data-label="Partition">
                    {record.partition}
                  </td>
                  <td class="number" data-label="Offset">
                    {record.offset}
                  </td>
                  <td class="mono" data-label="Key">
                    <Inline bytes={record.key} terms={terms?.key} isOneLine />
                  </td>
                  <td class="mono r-value">
                    <Inline
                      bytes={record.value}
                      none="tombstone (null)"
                      terms={terms?.value}
                      isOneLine
                    />
                  </td>
                </tr>
                {isOpen && (
                  <tr class="opened">
                    <td colSpan={COLUMNS.length}>
                      <RecordView topic={topic} record={record} terms={terms} lack={lack} />
                    </td>
                  </tr>
                )}
              </Fragment>
            )
          })}
        </tbody>
      </table>
    </div>
  )
}
