// Data that stays fresh while its page is visible. All parts of the page share one stream of events. Hidden
// pages have none, since a browser opens only six connections to a host.

import type { Difference } from '@weir/console-api/types'
import { useEffect, useRef, useState } from 'preact/hooks'
import { CallError, call, loadMe, me, unreachable } from './api.ts'

export interface Live<T> {
  readonly data: T | null
  readonly error: CallError | null
  /** Since when there is no newer answer; null if there is. */
  readonly staleSince: number | null
  reload(): void
}

interface Answer {
  value: unknown
  error: CallError | null
  readonly listeners: Set<() => void>
  leftMs: number
}

/** The time for which old answers are kept, to show something at once when the user comes back to a page. */
const KEPT_MS = 60_000
/** The time without an event after which the node counts as silent. It sends one every 5 seconds. */
const SILENCE_MS = 12_000
const RETRY_MS = 2_000
const CHECK_MS = 1_000

/** What was there is deleted, or not for this user any more: it is no old answer to go on with. */
const isGone = (status: number) => status === 401 || status === 403 || status === 404

const isWhole = (difference: Difference): difference is readonly [unknown] | readonly [] =>
  Array.isArray(difference)

function applied(before: unknown, difference: Difference): unknown {
  if (isWhole(difference)) return difference[0]
  const after = (Array.isArray(before) ? [...before] : { ...(before as object) }) as Record<
    string,
    unknown
  >
  for (const [key, change] of Object.entries(difference)) {
    if (isWhole(change) && change.length === 0) delete after[key]
    else after[key] = applied(after[key], change)
  }
  return after
}

class Answers {
  readonly #answers = new Map<string, Answer>()
  #events: EventSource | null = null
  /** The paths that `#events` was opened for. */
  #of = ''
  #heardMs = Date.now()
  #openedMs = 0
  #isLost = false
  #opening = 0
  #checking = 0

  constructor() {
    document.addEventListener('visibilitychange', () => this.#open())
    // The stream goes on as the user who opened it.
    let user: string | null = null
    me.listen(() => {
      const now = JSON.stringify([me.value?.user, me.value?.isLoggedIn])
      if (user !== null && user !== now) this.reload()
      user = now
    })
  }

  get(path: string): Answer {
    let answer = this.#answers.get(path)
    if (answer === undefined) {
      answer = { value: null, error: null, listeners: new Set(), leftMs: 0 }
      this.#answers.set(path, answer)
    }
    return answer
  }

  get staleSince(): number | null {
    return this.#isLost ? this.#heardMs : null
  }

  watch(path: string, listener: () => void): () => void {
    const answer = this.get(path)
    answer.listeners.add(listener)
    this.#openSoon()
    return () => {
      answer.listeners.delete(listener)
      answer.leftMs = Date.now()
      this.#openSoon()
    }
  }

  /** Asks for all answers again, after the user has changed something. */
  reload(): void {
    this.#of = ''
    this.#openSoon()
  }

  /** Opens the stream once for all parts of a page that are shown together. */
  #openSoon(delayMs = 0): void {
    clearTimeout(this.#opening)
    this.#opening = window.setTimeout(() => this.#open(), delayMs)
  }

  #open(): void {
    const wanted: string[] = []
    for (const [path, { listeners, leftMs }] of this.#answers) {
      if (listeners.size > 0) wanted.push(path)
      else if (Date.now() - leftMs > KEPT_MS) this.#answers.delete(path)
    }
    const of = document.hidden ? '' : wanted.join()
    if (of === this.#of && of !== '') return
    this.#events?.close()
    this.#events = null
    clearInterval(this.#checking)
    this.#of = of
    if (of === '') return
    this.#openedMs = Date.now()
    const events = new EventSource(`/api/events?of=${encodeURIComponent(of)}`)
    const onNews = (take: (answer: Answer, news: never) => void) => (event: MessageEvent) => {
      this.#onHeard()
      for (const [path, news] of Object.entries(JSON.parse(event.data))) {
        const answer = this.get(path)
        take(answer, news as never)
        for (const listener of [...answer.listeners]) listener()
      }
    }
    events.onmessage = onNews((answer, news: Difference) => {
      answer.value = applied(answer.value, news)
      answer.error = null
    })
    events.addEventListener(
      'failure',
      onNews((answer, { status, message, fix }: CallError) => {
        answer.error = new CallError(status, message, fix)
        if (isGone(status)) answer.value = null
        // The log-in has ended while nobody saw the page.
        if (status === 401) void loadMe().catch(() => undefined)
      }),
    )
    events.onerror = () => this.#onLost()
    this.#events = events
    this.#checking = window.setInterval(() => {
      if (this.#isLost || this.#isSilent) this.#onLost()
    }, CHECK_MS)
  }

  #onHeard(): void {
    this.#heardMs = Date.now()
    if (!this.#isLost) return
    this.#isLost = false
    this.#tellAll()
    // After a restart of the node the user is no longer logged in.
    void loadMe().catch(() => undefined)
  }

  /** Shows that the data is old. The browser connects again by itself, except after a refusal or a silence. */
  #onLost(): void {
    this.#isLost = true
    this.#tellAll()
    if (!this.#isSilent && this.#events?.readyState !== EventSource.CLOSED) return
    this.#of = ''
    clearInterval(this.#checking)
    this.#openSoon(RETRY_MS)
  }

  get #isSilent(): boolean {
    return Date.now() - Math.max(this.#heardMs, this.#openedMs) > SILENCE_MS
  }

  #tellAll(): void {
    for (const { listeners } of this.#answers.values()) {
      for (const listener of [...listeners]) listener()
    }
  }
}

const answers = new Answers()

/** The answer to a GET, and its changes from then on. */
export function useLive<T>(path: string | null): Live<T> {
  const [, render] = useState({})
  useEffect(() => (path === null ? undefined : answers.watch(path, () => render({}))), [path])
  const answer = path === null ? null : answers.get(path)
  const { staleSince } = answers
  const lost = staleSince === null ? null : unreachable()
  return {
    data: (answer?.value ?? null) as T | null,
    error: answer?.error ?? lost,
    staleSince,
    reload: () => answers.reload(),
  }
}

/** The same by polling, for answers that change seldom or take long. */
export function usePolled<T>(to: string | null, everyMs: number): Live<T> {
  const [state, setState] = useState<{
    to: string | null
    data: T | null
    error: CallError | null
  }>({
    to,
    data: null,
    error: null,
  })
  const goodMs = useRef(Date.now())
  const [round, reload] = useState(0)
  useEffect(() => {
    if (to === null) return
    let isEnded = false
    let timer = 0
    const load = async () => {
      clearTimeout(timer)
      if (isEnded) return
      if (!document.hidden) {
        try {
          const data = await call<T>('GET', to)
          goodMs.current = Date.now()
          if (!isEnded) setState({ to, data, error: null })
        } catch (error) {
          const failure = error as CallError
          const keep = (old: T | null) => (isGone(failure.status) ? null : old)
          if (!isEnded) setState(old => ({ to, data: keep(old.data), error: failure }))
        }
      }
      if (!isEnded) timer = window.setTimeout(load, everyMs)
    }
    const onVisible = () => {
      if (!document.hidden) void load()
    }
    document.addEventListener('visibilitychange', onVisible)
    void load()
    return () => {
      isEnded = true
      clearTimeout(timer)
      document.removeEventListener('visibilitychange', onVisible)
    }
  }, [to, everyMs, round])
  const isSame = state.to === to
  return {
    data: isSame ? state.data : null,
    error: isSame ? state.error : null,
    staleSince: state.error === null ? null : goodMs.current,
    reload: () => reload(round + 1),
  }
}
