// Small parts that all pages use.

import type { SilentNode } from '@weir/console-api/types'
import type { ButtonHTMLAttributes, ComponentChildren } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import type { CallError } from './api.ts'
import { ago, exactTime, sentence } from './format.ts'
import type { Live } from './live.ts'
import type { useTyped } from './router.tsx'
import { isUtc, tell, useStore } from './store.ts'

type ButtonProps = ButtonHTMLAttributes & {
  /** Why the user may not: the button stays there, and says so. */
  readonly lack?: string | null | undefined
  readonly children?: ComponentChildren
}

export function Button({ lack, children, onClick, class: className, ...rest }: ButtonProps) {
  const isOff = lack !== undefined && lack !== null
  const explain = () => tell(sentence(lack ?? ''))
  return (
    <button
      type="button"
      class={className as string}
      aria-disabled={isOff}
      title={isOff ? sentence(lack) : undefined}
      onClick={isOff ? explain : onClick}
      {...rest}
    >
      {children}
    </button>
  )
}

/** Links beside each other. A phone has no room for all: the current one is in sight. */
export function Tabs(props: {
  readonly label: string
  readonly current: string
  readonly class?: string
  readonly children: ComponentChildren
}) {
  const { label, current, class: className, children } = props
  const ref = useRef<HTMLElement>(null)
  useEffect(() => {
    const nav = ref.current
    const link = nav?.querySelector<HTMLElement>('[aria-current]') ?? null
    if (nav === null || link === null) return
    const middle = link.offsetLeft - nav.offsetLeft + link.offsetWidth / 2
    nav.scrollLeft = middle - nav.clientWidth / 2
  }, [current])
  return (
    <nav ref={ref} class={className ?? ''} aria-label={label}>
      {children}
    </nav>
  )
}

/** A form in a dialog. Esc closes it, and the focus goes back to where it was. */
export function Dialog(props: {
  readonly title: string
  readonly onClose: () => void
  readonly children: ComponentChildren
}) {
  const { title, onClose, children } = props
  const dialog = useRef<HTMLDialogElement>(null)
  useEffect(() => {
    const before = document.activeElement
    dialog.current?.showModal()
    return () => (before as HTMLElement | null)?.focus()
  }, [])
  return (
    <dialog ref={dialog} onClose={onClose} aria-label={title}>
      <div class="title">
        <h2>{title}</h2>
        <button type="button" class="quiet" aria-label="Close" onClick={onClose}>
          ✕
        </button>
      </div>
      {children}
    </dialog>
  )
}

export function Failure({ error }: { readonly error: CallError | Error | null }) {
  if (error === null) return null
  const { fix } = error as CallError
  return (
    <p class="note bad" role="alert">
      <b>{sentence(error.message)}</b> {fix ? sentence(fix) : ''}
    </p>
  )
}

/** What a page shows while it has nothing, or nothing new. */
export function Freshness({ live }: { readonly live: Live<unknown> }) {
  const { data, error, staleSince } = live
  if (error === null) return data === null ? <p class="muted">Loading…</p> : null
  if (data === null || error.status >= 400) return <Failure error={error} />
  return (
    <p class="note warn" role="status">
      {sentence(error.message)}
      {staleSince === null || Date.now() - staleSince < 1_000
        ? ''
        : ` This data is from ${ago(staleSince)}.`}{' '}
      The console keeps trying.
    </p>
  )
}

export function Silent({ nodes }: { readonly nodes: readonly SilentNode[] | undefined }) {
  if (nodes === undefined || nodes.length === 0) return null
  const names = nodes.map(({ nodeId, reason }) => `broker ${nodeId} (${reason})`).join(', ')
  return <p class="note warn">These figures may be incomplete. They lack the data of {names}.</p>
}

/** Exact and relative together. */
export function Time({ ms, isShort }: { readonly ms: number; readonly isShort?: boolean }) {
  useStore(isUtc)
  if (ms < 0) return <span class="muted">–</span>
  if (isShort) return <time title={exactTime(ms)}>{ago(ms)}</time>
  return (
    <time>
      {exactTime(ms, { withMs: false })} <span class="muted">({ago(ms)})</span>
    </time>
  )
}

/** The filter of a list, whose text is kept in the address. */
export function Filter(props: {
  readonly label: string
  readonly typed: ReturnType<typeof useTyped>
  readonly onEnter?: () => void
}) {
  const { label, typed, onEnter } = props
  return (
    <input
      type="search"
      aria-label={label}
      placeholder={label}
      {...typed.input}
      onKeyDown={event => event.key === 'Enter' && onEnter?.()}
    />
  )
}

export async function copy(text: string, what: string): Promise<void> {
  try {
    await navigator.clipboard.writeText(text)
  } catch {
    // Browsers have no clipboard over plain HTTP on a network.
    const area = document.createElement('textarea')
    area.value = text
    document.body.append(area)
    area.select()
    document.execCommand('copy')
    area.remove()
  }
  tell(`${what} copied`)
}
