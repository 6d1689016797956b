// The blocks that pages are made of: the head, figures, cards, tables, empty states and form fields.

import { type ComponentChildren, cloneElement, type JSX } from 'preact'
import { useId } from 'preact/hooks'
import type { CallError } from './api.ts'
import { sentence } from './format.ts'
import { Link } from './router.tsx'
import { Text } from './text.tsx'

interface Parent {
  readonly children?: ComponentChildren
}

export type Tone = 'good' | 'warn' | 'bad' | 'muted'
type Crumb = readonly [title: string, to: string]

interface HeadProps extends Parent {
  readonly title: string
  readonly crumbs?: readonly Crumb[]
  readonly badge?: ComponentChildren
  readonly about?: ComponentChildren
}

/** The children are the actions of the page. */
export function PageHead({ title, crumbs = [], badge, about, children }: HeadProps) {
  return (
    <div class="head">
      <div>
        <div class="crumbs">
          {crumbs.map(([name, to]) => (
            <Link key={to} to={to}>
              {name}
            </Link>
          ))}
        </div>
        <div class="title">
          <h1>
            <Text>{title}</Text>
          </h1>
          {badge}
        </div>
        {about !== undefined && <p>{about}</p>}
      </div>
      {children}
    </div>
  )
}

export function Badge({ tone, children }: Parent & { readonly tone: Tone }) {
  return <span class={`badge ${tone}`}>{children}</span>
}

/** One figure in a `<dl class="stats">`, with its explanation. */
export function Stat(
  props: Parent & { readonly label: string; readonly hint?: ComponentChildren },
) {
  return (
    <div>
      <dt>{props.label}</dt>
      <dd>
        {props.children}
        <small>{props.hint}</small>
      </dd>
    </div>
  )
}

interface CardProps extends Parent {
  readonly title: string
  readonly hint?: string
  readonly action?: ComponentChildren
}

export function Card({ title, hint, action, children }: CardProps) {
  return (
    <section class="card">
      <header>
        <h2>{title}</h2>
        {hint !== undefined && <span class="muted">{hint}</span>}
        {action}
      </header>
      {children}
    </section>
  )
}

/** The head of a column: Kafka's term, and a plain explanation below it. */
export interface Column {
  readonly title: string
  readonly hint?: string
  readonly isNumber?: boolean
  readonly class?: string
}

export const text = (title: string, hint?: string): Column => ({ title, hint })
export const number = (title: string, hint?: string): Column => ({ title, hint, isNumber: true })

export function Heads({ columns }: { readonly columns: readonly Column[] }) {
  return (
    <thead>
      <tr>
        {columns.map(({ title, hint, isNumber, class: name = '' }) => (
          <th key={title} class={`${name} ${isNumber ? 'number' : ''}`}>
            {title}
            {hint !== undefined && <small>{hint}</small>}
          </th>
        ))}
      </tr>
    </thead>
  )
}

/** The cells of these columns explain themselves. */
const isPlain = (column: Column | undefined) =>
  ['Action', 'Description', 'State'].includes(column?.title ?? '')

/** On a narrow screen each row becomes a card, in which each cell but the first has its column's title. */
export function Table<Row>(props: {
  readonly columns: readonly Column[]
  readonly rows: readonly Row[]
  readonly keyOf: (row: Row) => string | number
  readonly cells: (row: Row) => readonly ComponentChildren[]
  readonly class?: string
}) {
  const { columns, rows, keyOf, cells, class: name = '' } = props
  return (
    <div class="scroll">
      <table class={`rows fold ${name}`}>
        <Heads columns={columns} />
        <tbody>
          {rows.map(row => (
            <tr key={keyOf(row)}>
              {cells(row).map((cell, index) => (
                <td
                  key={index}
                  class={columns[index]?.isNumber ? 'number' : columns[index]?.class}
                  data-label={
                    index === 0 || isPlain(columns[index]) ? undefined : columns[index]?.title
                  }
                >
                  {cell}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  )
}

export function Empty({ title, children }: Parent & { readonly title: string }) {
  return (
    <section class="empty">
      <h2>
        <Text>{title}</Text>
      </h2>
      {children}
    </section>
  )
}

/** The whole page for something that does not exist: the reason, and a link to its list. */
export function Missing(props: {
  readonly what: string
  readonly name: string
  readonly error: CallError
  readonly list: Crumb
}) {
  const { what, name, error, list } = props
  return (
    <main>
      <PageHead title={name} crumbs={[list]} />
      <Empty title={`${what} not found`}>
        <p role="alert">
          <Text>{sentence(error.message)}</Text>
        </p>
        <Link class="button" to={list[1]}>
          Back to {list[0]}
        </Link>
      </Empty>
    </main>
  )
}

/** A label, one input, and below it the explanation or the input's error. */
export function Field(props: {
  readonly label: string
  readonly hint?: ComponentChildren
  readonly error?: string | null
  readonly class?: string
  readonly children: JSX.Element
}) {
  const { label, hint, error = null, class: name = '', children } = props
  const id = useId()
  const hasNote = error !== null || hint !== undefined
  return (
    <div class={`field ${name}`}>
      <label for={id}>{label}</label>
      {cloneElement(children, {
        id,
        'aria-invalid': error !== null,
        'aria-describedby': hasNote ? `${id}-note` : undefined,
      })}
      {hasNote && (
        <small id={`${id}-note`} class={error === null ? 'muted' : 'bad'} aria-live="polite">
          {error ?? hint}
        </small>
      )}
    </div>
  )
}

/** A row of buttons of which one is chosen. */
export function Switch<Value>(props: {
  readonly label: string
  readonly choices: readonly (readonly [title: string, value: Value])[]
  readonly value: Value
  readonly onChange: (value: Value) => void
}) {
  return (
    <fieldset class="switch" aria-label={props.label}>
      {props.choices.map(([title, value]) => (
        <button
          type="button"
          key={title}
          aria-pressed={value === props.value}
          onClick={() => props.onChange(value)}
        >
          {title}
        </button>
      ))}
    </fieldset>
  )
}
