// The frame of all pages: what cluster this is, where one can go, and who one is.

import type { Me } from '@weir/console-api/types'
import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { call, loadMe, me } from './api.ts'
import { GlobalSearch } from './global-search.tsx'
import { isHelpOpen, KEYS, onKey } from './keys.ts'
import { Login } from './login.tsx'
import { PAGES } from './pages.tsx'
import { Link, usePlace } from './router.tsx'
import { isUtc, notice, tell, theme, useStore } from './store.ts'
import { Dialog, Failure, Tabs } from './ui.tsx'

function usePage(who: Me | null): JSX.Element | null {
  const { parts } = usePlace()
  if (who === null) return null
  const page = PAGES.find(
    ({ name, feature }) => name === (parts[0] ?? '') && who.features.includes(feature),
  )
  const shown = page?.render(parts.slice(1)) ?? null
  document.title = [
    parts.slice(0, 2).reverse().join(' · '),
    who.cluster.label.split(' #')[0] || 'Weir',
  ]
    .filter(each => each !== '')
    .join(' – ')
  return (
    shown ?? (
      <main>
        <h1>There is no such page</h1>
        <p>
          <Link to="/topics">Topics</Link>
        </p>
      </main>
    )
  )
}

export function App() {
  const who = useStore(me)
  const [error, setError] = useState<Error | null>(null)
  const { parts } = usePlace()
  const mode = useStore(theme)
  useEffect(() => {
    loadMe().catch(setError)
    document.addEventListener('keydown', onKey)
  }, [])
  useEffect(() => {
    if (mode === null) delete document.documentElement.dataset['theme']
    else document.documentElement.dataset['theme'] = mode
  }, [mode])
  const page = usePage(who)
  return (
    <>
      <header class="top">
        <Link to="/" class="logo">
          weir
        </Link>
        {who !== null && <Label text={who.cluster.label} />}
        <GlobalSearch />
        <Zone />
        <Mode />
        {who !== null && <User who={who} />}
        <Tabs label="Pages" current={who === null ? '' : `/${parts[0] ?? ''}`}>
          {PAGES.filter(
            ({ feature, title }) => title !== '' && who?.features.includes(feature),
          ).map(({ name, title }) => (
            <Link
              key={name}
              to={`/${name}`}
              aria-current={(parts[0] ?? '') === name ? 'page' : undefined}
            >
              {title}
            </Link>
          ))}
        </Tabs>
      </header>
      {error !== null && (
        <main>
          <Failure error={error} />
        </main>
      )}
      {page}
      <Notice />
      <Help />
    </>
  )
}

/** `production #b3261e`: production has to look like it. */
function Label({ text }: { readonly text: string }) {
  const colour = /#[0-9a-f]{3,8}$/i.exec(text)?.[0]
  const name = text.replace(/\s*#[0-9a-f]{3,8}$/i, '')
  useEffect(() => {
    document.documentElement.style.setProperty('--cluster', colour ?? 'transparent')
  }, [colour])
  return name === '' ? null : <span class="label">{name}</span>
}

function Zone() {
  const isOn = useStore(isUtc)
  return (
    <button type="button" class="quiet" title="Times on all pages" onClick={() => isUtc.set(!isOn)}>
      {isOn ? 'UTC' : 'local time'}
    </button>
  )
}

function Mode() {
  const mode = useStore(theme)
  const isDark =
    mode === null ? matchMedia('(prefers-color-scheme: dark)').matches : mode === 'dark'
  return (
    <button
      type="button"
      class="quiet"
      aria-label={isDark ? 'Light colours' : 'Dark colours'}
      onClick={() => theme.set(isDark ? 'light' : 'dark')}
    >
      ◐
    </button>
  )
}

function User({ who }: { readonly who: Me }) {
  const [isOpen, setOpen] = useState(false)
  if (who.isLoggedIn) {
    const leave = async () => {
      try {
        // Who has logged in again on another page has another token.
        await loadMe()
        await call('DELETE', 'session', {})
        // Nothing that this user has seen stays in the page.
        location.reload()
      } catch (error) {
        tell((error as Error).message)
      }
    }
    const name = who.user === 'ANONYMOUS' ? 'operator' : who.user
    return (
      <button type="button" class="quiet" title="Log out" onClick={leave}>
        {name}
        {who.isReadOnly ? ' (read-only)' : ''}
      </button>
    )
  }
  return (
    <>
      <button type="button" onClick={() => setOpen(true)}>
        Log in
      </button>
      {isOpen && <Login who={who} onClose={() => setOpen(false)} />}
    </>
  )
}

function Notice() {
  const text = useStore(notice)
  return (
    <div class="notice" role="status">
      {text}
    </div>
  )
}

function Help() {
  if (!useStore(isHelpOpen)) return null
  return (
    <Dialog title="Keys" onClose={() => isHelpOpen.set(false)}>
      <dl class="keys">
        {KEYS.map(([keys, what]) => (
          <div key={keys}>
            <dt>
              <kbd>{keys}</kbd>
            </dt>
            <dd>{what}</dd>
          </div>
        ))}
      </dl>
    </Dialog>
  )
}
