// Keys that work on every page, unless somebody is typing.

import { go } from './router.tsx'
import { Store } from './store.ts'

export const isHelpOpen = new Store(false)

export const KEYS: readonly (readonly [keys: string, what: string])[] = [
  ['/', 'Search topics, groups and records'],
  ['j  k', 'Move to the next or previous row'],
  ['Enter', 'Open the row'],
  ['Esc', 'Close, or go back'],
  ['g o', 'Go to Overview'],
  ['g t', 'Go to Topics'],
  ['g g', 'Go to Consumer groups'],
  ['g q', 'Go to Queues'],
  ['g s', 'Go to Schemas'],
  ['g b', 'Go to Brokers'],
  ['g a', 'Go to Access'],
  ['g c', 'Go to Clients'],
  ['?', 'Show this list'],
]

const PAGES: Readonly<Record<string, string>> = {
  o: '/',
  t: '/topics',
  g: '/groups',
  q: '/queues',
  s: '/schemas',
  b: '/nodes',
  a: '/access',
  c: '/clients',
}
/** The second key of a pair has to follow within this. */
const PAIR_MS = 1_500

let goMs = 0

function step(by: number): void {
  const rows = [...document.querySelectorAll<HTMLElement>('[data-row]')]
  const at = rows.indexOf(document.activeElement as HTMLElement)
  const next = at < 0 ? rows[by > 0 ? 0 : rows.length - 1] : rows[at + by]
  next?.focus()
  next?.scrollIntoView({ block: 'nearest' })
}

/** Closes what is open, a menu or a record, else goes back. */
function leave(): void {
  const open = 'details[open] > summary, button[aria-expanded="true"]'
  const opener = document.querySelector<HTMLElement>(open)
  if (opener === null) history.back()
  opener?.click()
  opener?.focus()
}

export function onKey(event: KeyboardEvent): void {
  const target = event.target as HTMLElement
  if (event.ctrlKey || event.metaKey || event.altKey) return
  if (
    target.matches('input:not([type=checkbox]), textarea, select') ||
    document.querySelector('dialog[open]')
  )
    return
  const isPair = Date.now() - goMs < PAIR_MS
  goMs = 0
  const page = PAGES[event.key]
  if (isPair && page !== undefined) go(page)
  else if (event.key === '/') dispatchEvent(new Event('weir-search'))
  else if (event.key === 'g') goMs = Date.now()
  else if (event.key === 'j') step(1)
  else if (event.key === 'k') step(-1)
  else if (event.key === '?') isHelpOpen.set(true)
  else if (event.key === 'Escape') leave()
  else return
  event.preventDefault()
}
