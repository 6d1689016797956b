// Sends a record: a new one, or one that is there already, changed. Bytes that were not touched stay as
// they were.

import type { SentRecords, ShownBytes, ShownRecord } from '@weir/console-api/types'
import { useState } from 'preact/hooks'
import { call } from './api.ts'
import { Field } from './layout.tsx'
import { go, path } from './router.tsx'
import { tell } from './store.ts'
import { Dialog, Failure } from './ui.tsx'

const shown = (bytes: ShownBytes | null | undefined) => bytes?.text ?? ''

/** What browsers make of a text in a text area, and in an input, which has one line. */
const inArea = (text: string) => text.replaceAll(/\r\n?/g, '\n')
const inInput = (text: string) => text.replaceAll(/[\r\n]/g, '')

/** The text as typed, or the old bytes where nobody typed. */
function content(
  typed: string,
  old: ShownBytes | null | undefined,
  inForm: (text: string) => string = inArea,
): unknown {
  if (typed !== inForm(shown(old))) return typed
  if (old === undefined) return typed === '' ? null : typed
  return asSent(old)
}

const asSent = (bytes: ShownBytes | null) =>
  bytes === null ? null : (bytes.text ?? { base64: bytes.base64 })

const headerLines = (headers: ShownRecord['headers']) =>
  headers.map(([name, value]) => `${name}: ${shown(value)}`).join('\n')

/** Lines cannot tell all headers: those that nobody touched are sent as they were. */
function headersOf(typed: string, old: ShownRecord['headers']): readonly unknown[] {
  if (typed === inArea(headerLines(old))) {
    return old.map(([name, value]) => [name, asSent(value)])
  }
  return typed
    .split('\n')
    .filter(line => line.trim() !== '')
    .map(line => {
      const colon = line.indexOf(':')
      const name = (colon < 0 ? line : line.slice(0, colon)).trim()
      const value = old.find(([each]) => each === name)?.[1]
      return [name, content(colon < 0 ? '' : line.slice(colon + 1).trim(), value)]
    })
}

/** Whether only the beginning of some part is here. */
export function isCut({ key, value, headers }: ShownRecord): boolean {
  return [key, value, ...headers.map(([, each]) => each)].some(each => each?.isCut)
}

/** The parser's complaint about a text that starts like JSON; null for valid JSON and for other text. */
function jsonProblemOf(text: string): string | null {
  if (!/^\s*[{[]/.test(text)) return null
  try {
    JSON.parse(text)
    return null
  } catch (error) {
    return (error as Error).message
  }
}

export function SendForm(props: {
  readonly topic: string
  readonly record?: ShownRecord
  readonly onClose: () => void
}) {
  const { topic, record, onClose } = props
  const [error, setError] = useState<Error | null>(null)
  const [isTombstone, setTombstone] = useState(record?.value === null)
  const [jsonProblem, setJsonProblem] = useState(() => jsonProblemOf(shown(record?.value)))
  const hasWarning = jsonProblem !== null && !isTombstone
  const isTooLong = record !== undefined && isCut(record)
  const send = async (event: SubmitEvent) => {
    event.preventDefault()
    const form = new FormData(event.target as HTMLFormElement)
    const typed = (name: string) => String(form.get(name) ?? '')
    const headers = headersOf(typed('headers'), record?.headers ?? [])
    const key = content(typed('key'), record?.key, inInput)
    const given = record?.value ? content(typed('value'), record.value) : typed('value')
    const value = isTombstone ? null : given
    try {
      const { sent } = await call<SentRecords>(
        'POST',
        `topics/${encodeURIComponent(topic)}/records`,
        {
          records: [{ key, value, headers }],
        },
      )
      const [first] = sent
      if (first === undefined) return
      tell(`Produced to ${topic}/${first.partition} at offset ${first.offset}.`)
      onClose()
      go(path('topics', topic, first.partition, first.offset))
    } catch (failure) {
      setError(failure as Error)
    }
  }
  const binary = (bytes: ShownBytes | null | undefined) =>
    bytes?.base64 === undefined
      ? undefined
      : `The ${bytes.bytes} binary bytes are kept unless you type here.`
  return (
    <Dialog
      title={record === undefined ? `Produce a record to ${topic}` : `Produce again to ${topic}`}
      onClose={onClose}
    >
      <form onSubmit={send}>
        <Field
          label="Key"
          hint={binary(record?.key) ?? 'Records with the same key go to the same partition.'}
        >
          <input
            name="key"
            class="mono"
            autocomplete="off"
            spellcheck={false}
            defaultValue={shown(record?.key)}
          />
        </Field>
        <Field label="Value" hint={binary(record?.value)}>
          <textarea
            name="value"
            rows={8}
            autofocus
            spellcheck={false}
            disabled={isTombstone}
            defaultValue={shown(record?.value)}
            onInput={event => setJsonProblem(jsonProblemOf(event.currentTarget.value))}
          />
        </Field>
        <div role="status">
          {hasWarning && (
            <p class="note warn">The value looks like JSON but is not valid: {jsonProblem}</p>
          )}
        </div>
        <p>
          <label>
            <input
              type="checkbox"
              checked={isTombstone}
              onChange={() => setTombstone(!isTombstone)}
            />
            Tombstone{' '}
            <span class="muted">(a null value, which deletes the key on a compacted topic)</span>
          </label>
        </p>
        <Field
          label="Headers"
          hint={
            <>
              One header per line, as <code>name: value</code>.
            </>
          }
        >
          <textarea
            name="headers"
            rows={2}
            spellcheck={false}
            defaultValue={headerLines(record?.headers ?? [])}
          />
        </Field>
        {isTooLong && (
          <p class="note warn">The record is too large to be produced from the console.</p>
        )}
        <Failure error={error} />
        <div class="actions">
          <button type="submit" class="primary" disabled={isTooLong}>
            {hasWarning ? 'Produce anyway' : 'Produce'}
          </button>
        </div>
      </form>
    </Dialog>
  )
}
