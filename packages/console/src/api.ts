// Calls of the API.

import type { Me } from '@weir/console-api/types'
import { Store } from './store.ts'

export const me = new Store<Me | null>(null)

const LOG_IN_ERRORS: ReadonlySet<string> = new Set(['NOT_LOGGED_IN', 'READ_ONLY', 'CSRF'])

export class CallError extends Error {
  readonly fix: string | null
  readonly status: number
  /** The name of the error, such as INVALID_CONFIG. */
  readonly code: string

  constructor(status: number, message: string, fix: string | null, code = '') {
    super(message)
    this.code = code
    this.status = status
    this.fix = fix
  }
}

export const unreachable = () =>
  new CallError(0, `the broker at ${location.host} does not respond`, 'check that it is running')

export async function call<T>(method: string, to: string, body?: unknown): Promise<T> {
  const response = await ask(method, to, body === undefined ? {} : { body: JSON.stringify(body) })
  return (await response.json()) as T
}

async function ask(method: string, to: string, options: RequestInit): Promise<Response> {
  const headers: Record<string, string> = {}
  if (method !== 'GET') {
    headers['content-type'] = 'application/json'
    headers['x-weir-csrf'] = me.value?.csrfToken ?? ''
  }
  let response: Response
  try {
    response = await fetch(`/api/${to}`, { method, headers, ...options })
  } catch (error) {
    if (options.signal?.aborted) throw error
    throw unreachable()
  }
  if (response.ok) return response
  const refusal = await response.json().catch(() => ({}))
  const { error, message = response.statusText, fix = null } = refusal
  // The log-in has ended, or is another one now: the page has to show that.
  if (LOG_IN_ERRORS.has(error)) void loadMe().catch(() => undefined)
  throw new CallError(response.status, message, fix, error)
}

/** Calls `onLine` for each line of JSON, until the end or the signal. */
export async function readLines(
  to: string,
  signal: AbortSignal,
  onLine: (line: unknown) => void,
): Promise<void> {
  const response = await ask('GET', to, { signal })
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader()
  let rest = ''
  for (;;) {
    const { done, value = '' } = (await reader?.read()) ?? { done: true }
    const lines = (rest + value).split('\n')
    rest = lines.pop() ?? ''
    for (const line of lines) onLine(JSON.parse(line))
    if (done) return
  }
}

export async function loadMe(): Promise<void> {
  const code = new URLSearchParams(location.search).get('code')
  if (code !== null) {
    // Not in the history, and not in what people copy.
    history.replaceState(null, '', location.pathname)
    await call('POST', 'session', { code }).catch(() => undefined)
  }
  me.set(await call<Me>('GET', 'me'))
}
