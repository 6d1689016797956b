// A search in a topic: its records as they arrive, how far it is, and what follows it. It ends with its page.

import type {
  SearchEnd,
  SearchLine,
  SearchPlace,
  SearchProgress,
  SearchTerms,
  ShownRecord,
} from '@weir/console-api/types'
import { useEffect, useRef, useState } from 'preact/hooks'
import { type CallError, readLines } from './api.ts'

export interface Search {
  readonly records: readonly ShownRecord[]
  readonly terms?: SearchTerms
  readonly progress: SearchProgress | null
  readonly end: SearchEnd | null
  readonly error: CallError | null
  readonly isRunning: boolean
  stop(): void
  /** Continues with the next page. */
  more(): void
}

const FOLLOW_MS = 1_000
const MAX_SHOWN = 2_000

interface State {
  readonly records: readonly ShownRecord[]
  readonly terms?: SearchTerms
  readonly progress: SearchProgress | null
  readonly end: SearchEnd | null
  readonly error: CallError | null
  readonly isRunning: boolean
}

const START: SearchPlace = { cursor: '', heads: '' }
const NOTHING: SearchProgress = { searchedBytes: 0, leftBytes: 0, backToMs: -1 }
const FIRST: State = { records: [], progress: null, end: null, error: null, isRunning: true }

/** The records that arrived after `heads`, and the heads for the next call. */
async function readNewer(base: string, heads: string, signal: AbortSignal) {
  let newest: readonly ShownRecord[] = []
  let next = heads
  let found: SearchTerms | undefined
  const onLine = (line: unknown) => {
    const { hits = [], terms, end } = line as SearchLine
    found ??= terms
    newest = [...newest, ...hits]
    if (end !== undefined) next = end.heads
  }
  // A page that nobody sees asks for nothing, and catches up when it is seen again.
  if (!document.hidden) {
    await readLines(`${base}&after=${heads}`, signal, onLine).catch(() => undefined)
  }
  return { newest, next, found }
}

export function useSearch(topic: string, query: string, isFollowing: boolean): Search {
  const [state, setState] = useState<State>(FIRST)
  const running = useRef(new AbortController())
  /** Where the search that runs is, for who stops it and goes on later. */
  const place = useRef(START)
  /** Counts the looks for new records. */
  const [round, setRound] = useState(0)
  const base = `topics/${encodeURIComponent(topic)}/records?${query}`
  const isForward = new URLSearchParams(query).get('order') === 'oldest'

  const run = (cursor: string) => {
    running.current.abort()
    place.current = { ...START, cursor }
    const aborter = new AbortController()
    running.current = aborter
    const update = (change: (old: State) => Partial<State>) => {
      if (!aborter.signal.aborted) setState(old => ({ ...old, ...change(old) }))
    }
    const onLine = (line: unknown) => {
      const { hits, terms, progress, end, place: passed } = line as SearchLine
      if (passed !== undefined && !aborter.signal.aborted) place.current = passed
      if (hits !== undefined) update(old => ({ records: [...old.records, ...hits], terms }))
      if (progress !== undefined) update(() => ({ progress }))
      if (end !== undefined) {
        update(old => ({ end: { ...end, heads: old.end?.heads ?? end.heads }, progress: end }))
      }
    }
    setState(old => ({ ...old, isRunning: true, error: null }))
    readLines(`${base}&${isForward ? 'after' : 'before'}=${cursor}`, aborter.signal, onLine).then(
      () => update(() => ({ isRunning: false })),
      error => update(() => ({ isRunning: false, error: error as CallError })),
    )
  }

  useEffect(() => {
    setState(FIRST)
    run('')
    return () => running.current.abort()
  }, [base])

  const heads = state.end?.heads ?? ''
  useEffect(() => {
    if (!isFollowing || heads === '') return
    const aborter = new AbortController()
    const timer = setTimeout(async () => {
      const { newest, next, found } = await readNewer(base, heads, aborter.signal)
      if (aborter.signal.aborted) return
      setState(old => ({
        ...old,
        records:
          newest.length === 0 ? old.records : [...newest, ...old.records].slice(0, MAX_SHOWN),
        terms: old.terms ?? found,
        end: old.end === null ? null : { ...old.end, heads: next },
      }))
      setRound(round + 1)
    }, FOLLOW_MS)
    return () => {
      clearTimeout(timer)
      aborter.abort()
    }
  }, [isFollowing, heads === '', round, base])

  return {
    ...state,
    stop: () => {
      running.current.abort()
      const { cursor, heads } = place.current
      setState(old => {
        const { progress, end } = old
        const known = { ...NOTHING, skipped: [], ...end, ...progress }
        const stopped = { ...known, isComplete: false, cursor, heads: end?.heads || heads }
        return { ...old, isRunning: false, end: stopped }
      })
    },
    more: () => run(state.end?.cursor ?? ''),
  }
}
