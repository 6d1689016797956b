// The frame of all pages: what cluster this is, where one can go, and who one is.

import type { Me } from '@weir/console-api/types'
import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { call, loadMe, me } from './api.ts'
import { GlobalSearch } from './global-search.tsx'
import { Icon } from './icons.tsx'
import { isHelpOpen, KEYS, onKey } from './keys.ts'
import { Empty, PageHead } from './layout.tsx'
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
    [parts[1], page?.title].filter(Boolean).join(' · '),
    who.cluster.label.split(' #')[0] || 'Weir',
  ]
    .filter(each => each !== '')
    .join(' – ')
  return (
    shown ?? (
      <main>
        <PageHead title="Page not found" />
        <Empty title="This address does not lead to a page">
          <Link class="button" to="/">
            Back to Overview
          </Link>
        </Empty>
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
      <aside class="side" aria-label="Menu">
        <div>
          <div class="brand">
            <Link to="/" class="logo" aria-label="Weir">
              <Icon name="logo" />
              <span>Weir</span>
            </Link>
            {who !== null && <Label text={who.cluster.label} />}
          </div>
          <Tabs label="Pages" current={who === null ? '' : `/${parts[0] ?? ''}`}>
            {PAGES.filter(
              ({ feature, title }) => title !== '' && who?.features.includes(feature),
            ).map(({ name, title, feature }) => (
              <Link
                key={name}
                to={`/${name}`}
                aria-current={(parts[0] ?? '') === name ? 'page' : undefined}
              >
                <Icon name={feature} />
                {title}
              </Link>
            ))}
          </Tabs>
        </div>
      </aside>
      <header class="top">
        <GlobalSearch />
        <Zone />
        <Mode />
        {who !== null && <User who={who} />}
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
    <button
      type="button"
      class="quiet"
      title="Switch between local time and UTC"
      onClick={() => isUtc.set(!isOn)}
    >
      {isOn ? 'UTC' : 'Local time'}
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
      aria-label={isDark ? 'Use the light theme' : 'Use the dark theme'}
      onClick={() => theme.set(isDark ? 'light' : 'dark')}
    >
      <Icon name="theme" />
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
    <Dialog title="Keyboard shortcuts" onClose={() => isHelpOpen.set(false)}>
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
