// The subjects of the schema registry. One of them shows its schema as text, and what it changed.

import type { SchemaText, SubjectList, SubjectVersions } from '@weir/console-api/types'
import { count, plural } from './format.ts'
import { linesOf } from './json-view.tsx'
import { differenceOf } from './line-difference.ts'
import { usePolled } from './live.ts'
import { Link, setQuery, usePlace, useTyped } from './router.tsx'
import { Text, visible } from './text.tsx'
import { Freshness } from './ui.tsx'

export const TYPES: Readonly<Record<string, string>> = {
  AVRO: 'Avro',
  JSON: 'JSON Schema',
  PROTOBUF: 'Protobuf',
}
const EVERY_MS = 30_000
/** More rows would be slow, and nobody reads them. */
const MAX_ROWS = 300

/** What a new version has to be. */
const LEVELS: Readonly<Record<string, string>> = {
  NONE: 'a new version may be anything',
  BACKWARD: 'who knows the new version can read data of the one before',
  FORWARD: 'who knows the version before can read data of the new one',
  FULL: 'the new version and the one before can read data of each other',
}

export function schemaPath(subject: string, version?: number): string {
  const query = new URLSearchParams({ subject })
  if (version !== undefined) query.set('version', String(version))
  return `/schemas?${query}`
}

export function Schemas() {
  const { query } = usePlace()
  const typed = useTyped('q')
  const subject = query.get('subject')
  if (subject !== null) return <SubjectPage key={subject} subject={subject} />
  const words = typed.text
  return (
    <main>
      <div class="bar">
        <h1>Schemas</h1>
        <input
          type="search"
          aria-label="Part of the subject"
          placeholder="part of the subject"
          {...typed.input}
        />
      </div>
      <SubjectTable words={words} />
    </main>
  )
}

/** Subjects are named after the topic, which may be followed by the name of a record. */
function isOf(topic: string, subject: string): boolean {
  const plain = subject.replace(/^:\.[^:]*:/, '')
  if (plain === `${topic}-key` || plain === `${topic}-value`) return true
  return plain.startsWith(`${topic}-`) && !/-(key|value)$/.test(plain)
}

export function SubjectTable(props: { readonly words?: string; readonly topic?: string }) {
  const { words = '', topic } = props
  const live = usePolled<SubjectList>('schemas', EVERY_MS)
  const all = live.data?.subjects ?? []
  const shown = all.filter(({ subject }) =>
    topic === undefined
      ? subject.toLowerCase().includes(words.toLowerCase())
      : isOf(topic, subject),
  )
  return (
    <>
      <Freshness live={live} />
      {live.data !== null && shown.length === 0 && (
        <section class="empty">
          <p>
            {words !== ''
              ? `No subject has “${words}” in its name.`
              : 'No schema is registered here. Serializers do it by themselves, or:'}
          </p>
          {words === '' && <pre>weir schemas register {topic ?? 'orders'}-value order.avsc</pre>}
        </section>
      )}
      {shown.length > 0 && (
        <table class="rows fold">
          <thead>
            <tr>
              <th>Subject</th>
              <th>Type</th>
              <th class="number">Versions</th>
              <th class="number">Newest id</th>
              <th>Compatibility</th>
            </tr>
          </thead>
          <tbody>
            {shown.slice(0, MAX_ROWS).map(each => (
              <tr key={each.subject}>
                <td>
                  <Link isRow to={schemaPath(each.subject)}>
                    <Text>{each.subject}</Text>
                  </Link>
                </td>
                <td>{TYPES[each.type] ?? each.type}</td>
                <td class="number" data-label={each.versions === 1 ? 'version' : 'versions'}>
                  {count(each.versions)}
                </td>
                <td class="number" data-label="newest id">
                  {each.id}
                </td>
                <td class="muted">{levelOf(each.compatibility)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {shown.length > MAX_ROWS && (
        <p class="muted">
          {plural(shown.length - MAX_ROWS, 'more subject')}: type a part of the name.
        </p>
      )}
    </>
  )
}

const levelOf = (compatibility: string) => compatibility.toLowerCase().replace('_', ', ')

function SubjectPage({ subject }: { readonly subject: string }) {
  const { query } = usePlace()
  const version = query.get('version')
  const live = usePolled<SubjectVersions>(
    `schemas/${encodeURIComponent(subject)}${version === null ? '' : `?version=${encodeURIComponent(version)}`}`,
    EVERY_MS,
  )
  const { data } = live
  const isWhole = query.get('whole') === '1'
  return (
    <main>
      <div class="bar">
        <h1>
          <Link to="/schemas" class="muted">
            Schemas
          </Link>
          <span class="muted"> › </span>
          <Text>{subject}</Text>
        </h1>
        {data !== null && (
          <>
            <select
              aria-label="Version"
              data-row=""
              value={data.shown.version}
              onChange={event => setQuery({ version: event.currentTarget.value })}
            >
              {data.versions.toReversed().map(each => (
                <option key={each.version} value={each.version}>
                  version {each.version}
                </option>
              ))}
            </select>
            <span class="muted facts">
              {TYPES[data.shown.type] ?? data.shown.type} · id {data.shown.id}
            </span>
          </>
        )}
        {data !== null && data.before !== null && (
          <button
            type="button"
            class="right"
            aria-pressed={!isWhole}
            onClick={() => setQuery({ whole: isWhole ? null : '1' })}
          >
            Changes since version {data.before.version}
          </button>
        )}
      </div>
      <Freshness live={live} />
      {data !== null && (
        <>
          <p class="note">
            Compatibility: {levelOf(data.compatibility)}.{' '}
            <span class="muted">{meaningOf(data.compatibility)}</span>
          </p>
          <SchemaLines shown={data.shown} before={isWhole ? null : data.before} />
          {data.shown.references.map(({ name, subject: other, version: used }) => (
            <p key={name}>
              Uses {name} of <Link to={schemaPath(other, used)}>{other}</Link> version {used}.
            </p>
          ))}
        </>
      )}
    </main>
  )
}

function meaningOf(compatibility: string): string {
  const text = LEVELS[compatibility.replace('_TRANSITIVE', '')] ?? ''
  const of = compatibility.endsWith('_TRANSITIVE') ? '; that holds for all versions before' : ''
  return text === '' ? '' : `${text.charAt(0).toUpperCase()}${text.slice(1)}${of}.`
}

function SchemaLines(props: { readonly shown: SchemaText; readonly before: SchemaText | null }) {
  const { shown, before } = props
  const lines = linesOf(shown.text)
  const marked = before === null ? null : differenceOf(linesOf(before.text), lines)
  return (
    <pre class="schema">
      {marked === null
        ? visible(lines.join('\n'))
        : marked.map(({ mark, text }, index) => {
            const line = `${mark} ${visible(text)}`
            if (mark === '+') return <ins key={index}>{line}</ins>
            return mark === '-' ? <del key={index}>{line}</del> : `${line}\n`
          })}
    </pre>
  )
}
