// The subjects of the schema registry. One of them shows its schema as text, and what it changed.

import type { SchemaText, SubjectList, SubjectVersions } from '@weir/console-api/types'
import { count, plural } from './format.ts'
import { linesOf } from './json-view.tsx'
import { Badge, Empty, Missing, number, PageHead, Table } from './layout.tsx'
import { differenceOf } from './line-difference.ts'
import { usePolled } from './live.ts'
import { Link, setQuery, usePlace, useTyped } from './router.tsx'
import { Text, visible } from './text.tsx'
import { Filter, Freshness } from './ui.tsx'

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
  NONE: 'New versions are not checked',
  BACKWARD: 'Consumers with a new version can read data written with the previous version',
  FORWARD: 'Consumers with the previous version can read data written with a new version',
  FULL: "A new version and the previous version can read each other's data",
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
      <PageHead
        title="Schemas"
        about="The subjects of the schema registry. A subject holds the versions of one schema."
      />
      <div class="bar">
        <Filter label="Filter by subject" typed={typed} />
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
        <Empty title={words === '' ? 'No schemas yet' : `No subject matches “${words}”`}>
          {words === '' && (
            <>
              <p>
                Serializers register their schemas automatically. You can also register one from a
                file:
              </p>
              <pre>weir schemas register {topic ?? 'orders'}-value order.avsc</pre>
            </>
          )}
        </Empty>
      )}
      {shown.length > 0 && (
        <Table
          columns={[
            { title: 'Subject' },
            { title: 'Type' },
            number('Versions'),
            number('Latest ID'),
            { title: 'Compatibility' },
          ]}
          rows={shown.slice(0, MAX_ROWS)}
          keyOf={({ subject }) => subject}
          cells={each => [
            <Link isRow to={schemaPath(each.subject)}>
              <Text>{each.subject}</Text>
            </Link>,
            TYPES[each.type] ?? each.type,
            count(each.versions),
            each.id,
            <Badge tone="muted">{each.compatibility}</Badge>,
          ]}
        />
      )}
      {shown.length > MAX_ROWS && (
        <p class="muted">
          {plural(shown.length - MAX_ROWS, 'more subject')} can be found with the filter.
        </p>
      )}
    </>
  )
}

const SCHEMAS = ['Schemas', '/schemas'] as const

function SubjectPage({ subject }: { readonly subject: string }) {
  const { query } = usePlace()
  const version = query.get('version')
  const live = usePolled<SubjectVersions>(
    `schemas/${encodeURIComponent(subject)}${version === null ? '' : `?version=${encodeURIComponent(version)}`}`,
    EVERY_MS,
  )
  const { data } = live
  const isWhole = query.get('whole') === '1'
  if (live.error?.status === 404)
    return <Missing what="Schema" name={subject} error={live.error} list={SCHEMAS} />
  return (
    <main>
      <PageHead
        title={subject}
        crumbs={[SCHEMAS]}
        about={
          data === null
            ? undefined
            : `${TYPES[data.shown.type] ?? data.shown.type}, schema ID ${data.shown.id}`
        }
      >
        {data !== null && (
          <select
            aria-label="Version"
            data-row=""
            value={data.shown.version}
            onChange={event => setQuery({ version: event.currentTarget.value })}
          >
            {data.versions.toReversed().map(each => (
              <option key={each.version} value={each.version}>
                Version {each.version}
              </option>
            ))}
          </select>
        )}
        {data !== null && data.before !== null && (
          <button
            type="button"
            aria-pressed={!isWhole}
            onClick={() => setQuery({ whole: isWhole ? null : '1' })}
          >
            Compare with version {data.before.version}
          </button>
        )}
      </PageHead>
      <Freshness live={live} />
      {data !== null && (
        <>
          <p class="note">
            <b>Compatibility: {data.compatibility}.</b> {meaningOf(data.compatibility)}
          </p>
          <SchemaLines shown={data.shown} before={isWhole ? null : data.before} />
          {data.shown.references.map(({ name, subject: other, version: used }) => (
            <p key={name}>
              This schema references {name} from <Link to={schemaPath(other, used)}>{other}</Link>{' '}
              version {used}.
            </p>
          ))}
        </>
      )}
    </main>
  )
}

function meaningOf(compatibility: string): string {
  const text = LEVELS[compatibility.replace('_TRANSITIVE', '')] ?? ''
  const scope = compatibility.endsWith('_TRANSITIVE')
    ? ' This also holds for all earlier versions.'
    : ''
  return text === '' ? '' : `${text}.${scope}`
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
