// The box at the top: topics (and groups) by a part of their name, at once.

import type { Names } from '@weir/console-api/types'
import { useEffect, useRef, useState } from 'preact/hooks'
import { call, me } from './api.ts'
import { Icon } from './icons.tsx'
import { go, path } from './router.tsx'
import { Text } from './text.tsx'

interface Found {
  readonly kind: string
  readonly name: string
  readonly to: string
}

const MAX_FOUND = 12
/** Names that were loaded so recently are used again. */
const FRESH_MS = 30_000
const NEW_MS = 500

let names: readonly Found[] = []
let loadedMs = 0
let loading: Promise<void> = Promise.resolve()

/** Loads the names once in a while; a search that is typed meanwhile waits for them. Never rejects. */
function load(freshMs = FRESH_MS): Promise<void> {
  if (Date.now() - loadedMs > freshMs) {
    loadedMs = Date.now()
    // Names from before are better than none, and the next search tries again.
    loading = loadNames().catch(() => {
      loadedMs = 0
    })
  }
  return loading
}

async function loadNames(): Promise<void> {
  const topics = await call<Names>('GET', 'topics?names=1')
  const found = topics.name.map(name => ({ kind: 'topic', name, to: path('topics', name) }))
  const groups = me.value?.features.includes('groups')
    ? (await call<Names>('GET', 'groups?names=1')).name
    : []
  names = [...found, ...groups.map(name => ({ kind: 'group', name, to: path('groups', name) }))]
}

/** Exact names first, then those that begin with the text. */
function find(text: string): Found[] {
  const words = text.toLowerCase()
  const rank = ({ name }: Found) => {
    const lower = name.toLowerCase()
    if (lower === words) return 0
    return lower.startsWith(words) ? 1 : lower.includes(words) ? 2 : 3
  }
  const found: Found[][] = [[], [], []]
  for (const each of names) found[rank(each)]?.push(each)
  return found.flat().slice(0, MAX_FOUND)
}

function inRecords(text: string): Found {
  return { kind: 'records', name: text, to: `/search?q=${encodeURIComponent(text.trim())}` }
}

export function GlobalSearch() {
  const [text, setText] = useState('')
  const [isOpen, setOpen] = useState(false)
  const [chosen, setChosen] = useState(0)
  const [, render] = useState(0)
  const input = useRef<HTMLInputElement>(null)
  useEffect(() => {
    const focus = () => input.current?.focus()
    addEventListener('weir-search', focus)
    return () => removeEventListener('weir-search', focus)
  }, [])
  const found = text === '' ? [] : find(text)
  const open = (each: Found | undefined) => {
    if (each === undefined) return
    setText('')
    setOpen(false)
    input.current?.blur()
    go(each.to)
  }
  const onKeyDown = async (event: KeyboardEvent) => {
    if (event.key === 'ArrowDown') setChosen(Math.max(0, Math.min(chosen + 1, found.length - 1)))
    else if (event.key === 'ArrowUp') setChosen(Math.max(chosen - 1, 0))
    else if (event.key === 'Escape') {
      setText('')
      input.current?.blur()
    } else if (event.key === 'Enter') {
      await load()
      // It may have been made a moment ago.
      if (text.trim() !== '' && find(text).length === 0) await load(NEW_MS)
      if (text.trim() !== '') open(find(text)[chosen] ?? inRecords(text))
      return
    } else return
    event.preventDefault()
  }
  return (
    <div class="global">
      <Icon name="search" />
      <input
        ref={input}
        type="text"
        aria-label="Search topics, groups and records"
        placeholder="Search topics, groups and records ( / )"
        autocomplete="off"
        spellcheck={false}
        role="combobox"
        aria-expanded={isOpen && text !== ''}
        aria-controls="found"
        aria-activedescendant={text === '' ? undefined : `found-${chosen}`}
        value={text}
        onFocus={() => {
          setOpen(true)
          void load().then(() => render(Date.now()))
        }}
        onBlur={() => setTimeout(() => setOpen(false), 150)}
        onInput={event => {
          setText(event.currentTarget.value)
          setChosen(0)
        }}
        onKeyDown={onKeyDown}
      />
      {isOpen && text !== '' && (
        <div class="found" id="found" role="listbox" aria-label="Results">
          {found.map((each, index) => (
            <div
              key={each.to}
              id={`found-${index}`}
              role="option"
              tabIndex={-1}
              aria-selected={index === chosen}
              onMouseDown={() => open(each)}
            >
              <Text>{each.name}</Text> <span class="muted">{each.kind}</span>
            </div>
          ))}
          {found.length === 0 && (
            <div
              id="found-0"
              role="option"
              tabIndex={-1}
              aria-selected="true"
              onMouseDown={() => open(inRecords(text))}
            >
              <span>Search for “{text}” in the records of the last hour</span>
            </div>
          )}
        </div>
      )}
    </div>
  )
}
