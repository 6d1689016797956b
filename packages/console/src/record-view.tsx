// One record, opened: its value as JSON, text or bytes, its headers, and what can be done with it.

import type { SearchTerms, ShownBytes, ShownRecord } from '@weir/console-api/types'
import { useEffect, useMemo, useState } from 'preact/hooks'
import { call } from './api.ts'
import { count, size } from './format.ts'
import { Json, tokensOf } from './json-view.tsx'
import { Switch } from './layout.tsx'
import { Link, path } from './router.tsx'
import { schemaPath, TYPES } from './schemas.tsx'
import { isCut, SendForm } from './send-form.tsx'
import { bytesOf, hex, Inline, marked, visible } from './text.tsx'
import { Button, copy, Failure } from './ui.tsx'

const VIEWS = [
  ['Formatted', 'pretty'],
  ['Raw', 'raw'],
  ['Hex', 'hex'],
] as const
type View = (typeof VIEWS)[number][1]
const HEX_LINE = 16
const HEX_BYTES = 4_096
const MAGIC: readonly (readonly [string, string])[] = [
  ['89 50 4e 47', 'PNG image'],
  ['ff d8 ff', 'JPEG image'],
  ['1f 8b', 'gzip'],
  ['25 50 44 46', 'PDF'],
  ['50 4b 03 04', 'ZIP'],
  ['00 00 00', 'binary, possibly with a schema ID'],
]

export function RecordView(props: {
  readonly topic: string
  readonly record: ShownRecord
  readonly terms?: SearchTerms
  readonly lack: string | null
}) {
  const { topic, terms, lack } = props
  const [record, setRecord] = useState(props.record)
  const [error, setError] = useState<Error | null>(null)
  const [isSending, setSending] = useState(false)
  const { partition, offset, value } = record
  const address = path('topics', topic, partition, offset)
  const ask = (query: string) => call<ShownRecord>('GET', `${address.slice(1)}${query}`)
  const load = (query: string) => void ask(query).then(setRecord, setError)
  const copyValue = async () => {
    try {
      const whole = value?.isCut ? (await ask('?all=1')).value : value
      await copy(whole?.decoded?.text ?? whole?.text ?? whole?.base64 ?? '', 'Value')
    } catch (failure) {
      setError(failure as Error)
    }
  }
  useEffect(() => {
    // Lists have the beginning only.
    if (isCut(record)) load('')
  }, [])
  return (
    <div class="record">
      <div class="parts">
        <div>
          <Value value={value} terms={terms?.value} onAll={() => load('?all=1')} />
        </div>
        <div>
          <div class="bar caption">
            <h2>Key</h2>
          </div>
          <pre>
            <Inline bytes={record.key} terms={terms?.key} />
          </pre>
          <div class="bar caption">
            <h2>Headers</h2>
            {record.headers.length === 0 && <span class="muted">none</span>}
          </div>
          <dl class="headers mono">
            {record.headers.map(([name, each], index) => (
              <div key={index}>
                <dt class="muted">{visible(name)}</dt>
                <dd>
                  <Inline bytes={each} terms={terms?.header} />{' '}
                  {name === 'traceparent' && <Trace value={each?.text ?? ''} />}
                </dd>
              </div>
            ))}
          </dl>
          {record.hasMoreHeaders && (
            <p class="muted">The record has more headers than are shown.</p>
          )}
        </div>
      </div>
      <Failure error={error} />
      <div class="bar">
        <Button lack={lack} onClick={() => setSending(true)}>
          Produce again…
        </Button>
        <Button onClick={() => void copyValue()}>Copy value</Button>
        <Button onClick={() => copy(location.origin + address, 'Link')}>Copy link</Button>
        <a class="button" href={`/api${address}/value`} download>
          Download value
        </a>
        {location.pathname !== address && (
          <Link class="right" to={address}>
            Open record and timeline
          </Link>
        )}
      </div>
      {isSending && <SendForm topic={topic} record={record} onClose={() => setSending(false)} />}
    </div>
  )
}

/** Leads to the records of the same trace. */
function Trace({ value }: { readonly value: string }) {
  const id = /^\w{2}-(\w{32})-/.exec(value)?.[1]
  return id === undefined ? null : (
    <Link class="nowrap" to={`/search?q=${id}`}>
      Find this trace
    </Link>
  )
}

function Value({
  value,
  terms,
  onAll,
}: {
  readonly terms?: readonly string[]
  readonly value: ShownBytes | null
  readonly onAll: () => void
}) {
  const text = value?.decoded?.text ?? value?.text
  const tokens = useMemo(
    () => (text === undefined || value?.isCut ? null : tokensOf(text)),
    [text, value?.isCut],
  )
  const [asked, setAsked] = useState<View | null>(null)
  if (value === null || value.bytes === 0) {
    return (
      <>
        <div class="bar caption">
          <h2>Value</h2>
        </div>
        <p class="muted">
          {value === null
            ? 'This record is a tombstone: its value is null. On a compacted topic it deletes its key.'
            : 'The value is empty.'}
        </p>
      </>
    )
  }
  const natural: View = tokens !== null ? 'pretty' : text === undefined ? 'hex' : 'raw'
  const view = asked ?? natural
  return (
    <>
      <div class="bar caption">
        <h2>Value</h2>
        <span class="muted">
          {value.decoded !== undefined ? (
            <SchemaLink decoded={value.decoded} />
          ) : tokens !== null ? (
            'JSON'
          ) : text === undefined ? (
            kindOf(value)
          ) : (
            'text'
          )}
          , {size(value.bytes)}
        </span>
        <Switch
          label="View of the value"
          choices={VIEWS.filter(([, each]) => each !== 'pretty' || tokens !== null)}
          value={view}
          onChange={setAsked}
        />
      </div>
      {value.decoded?.problem != null && (
        <p class="note warn">The data does not match its schema: {value.decoded.problem}</p>
      )}
      {view === 'pretty' && tokens !== null ? (
        <Json tokens={tokens} terms={terms} />
      ) : view === 'hex' || text === undefined ? (
        <Hex bytes={bytesOf(value)} />
      ) : (
        <pre dir="auto">{marked(text, terms)}</pre>
      )}
      {value.isCut && (
        <p class="muted">
          Only the beginning of {size(value.bytes)} is shown.{' '}
          <button type="button" class="link" onClick={onAll}>
            Show all
          </button>
        </p>
      )}
    </>
  )
}

function SchemaLink({ decoded }: { readonly decoded: NonNullable<ShownBytes['decoded']> }) {
  const { subject, version, type } = decoded
  return (
    <>
      {TYPES[type] ?? type}, <Link to={schemaPath(subject, version)}>{subject}</Link> version{' '}
      {version}
    </>
  )
}

function kindOf(value: ShownBytes): string {
  const start = hex(bytesOf(value).subarray(0, 4))
  return MAGIC.find(([bytes]) => start.startsWith(bytes))?.[1] ?? 'binary'
}

/** Bytes and text side by side. */
function Hex({ bytes }: { readonly bytes: Uint8Array }) {
  const lines: string[] = []
  for (let at = 0; at < Math.min(bytes.length, HEX_BYTES); at += HEX_LINE) {
    const part = bytes.subarray(at, at + HEX_LINE)
    const text = [...part].map(byte => (byte > 31 && byte < 127 ? String.fromCharCode(byte) : '·'))
    lines.push(
      `${at.toString(16).padStart(6, '0')}  ${hex(part).padEnd(HEX_LINE * 3)} ${text.join('')}`,
    )
  }
  if (bytes.length > HEX_BYTES) lines.push(`… ${count(bytes.length - HEX_BYTES)} more bytes`)
  return <pre>{lines.join('\n')}</pre>
}
