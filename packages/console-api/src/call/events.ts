// GET events?of=topics,groups/G: the answers to these calls as server-sent events: each answer as a whole, then
// its differences (differences.ts). Each visible page has one such stream. After a lost connection a new stream
// starts with whole answers, so no difference can be missed.
//
//   data: {"topics":[{"name":["orders"],"records":[7]}]}
//   data: {"topics":{"records":{"0":[8]}}}
//   data: {}                                                       a sign of life
//   event: failure    data: {"groups/G":{"status":404,"error":"UNKNOWN_GROUP","message":"…"}}
//
// Without a stream, nothing runs. All streams together take about half a percent of the processor time: the
// longer a call takes, the less often it is repeated.

import { type Clock, type HttpResponse, ownTurn, scaledToHeap } from '@weir/core'
import type { ApiCall } from './api-call.ts'
import { ApiError, apiErrorOf } from './api-error.ts'
import { differenceBetween } from './differences.ts'
import { invalid } from './input.ts'

export type Route = (call: ApiCall) => Promise<HttpResponse>

const MAX_CALLS = 12
/** @limit Console | Responses that all event streams watch, as JSON | bytes | The stream reports status 503 for a response without room, and tries again. Responses below 16 KiB always have room. With a heap below 2 GiB the limit is lower, down to 16 MiB. */
export const MAX_WATCHED_BYTES = 256 * 1024 * 1024
const LEAST_WATCHED_BYTES = 16 * 1024 * 1024
const SMALL_BYTES = 16 * 1024
const MIN_PAUSE_MS = 1_000
const MAX_PAUSE_MS = 15_000
/** The pause before the second call, which rates need to be known. */
const FIRST_PAUSE_MS = 2_100
/** The pause after a call, as a multiple of the time that it took. */
const PAUSE_FACTOR = 400
const BEAT_MS = 5_000
/** The length of a stream. After it the browser connects again, and its session is checked again. */
const MAX_STREAM_MS = 30 * 60_000
/** The time after which a browser connects again. */
const RETRY_MS = 1_000

/** Resolves to an event, or to an empty text if nothing has changed. */
type Look = () => Promise<string>

/** What all event streams of a node watch together. */
export interface WatchTotals {
  calls: number
  /** The JSON of the responses that the streams keep to compare with. */
  bytes: number
}

export async function streamEvents(
  call: ApiCall,
  route: Route,
  totals: WatchTotals,
): Promise<HttpResponse> {
  const paths = (call.query.get('of') ?? '').split(',').filter(path => path !== '')
  if (paths.length === 0 || paths.length > MAX_CALLS) {
    throw invalid(`'of' must list 1 to ${MAX_CALLS} paths, separated by commas`)
  }
  return {
    status: 200,
    contentType: 'text/event-stream',
    // nginx would hold events back to send many at once.
    headers: { 'x-accel-buffering': 'no' },
    body: events(call, paths, route, totals),
  }
}

async function* events(
  call: ApiCall,
  paths: readonly string[],
  route: Route,
  totals: WatchTotals,
): AsyncGenerator<string> {
  const { signal, services } = call
  const { clock } = services.env
  const endMs = clock.monotonicMs() + MAX_STREAM_MS
  const pauses = new Pauses(clock)
  signal.addEventListener('abort', () => pauses.end())
  totals.calls += paths.length
  const sizes = paths.map(() => ({ bytes: 0 }))
  try {
    yield `retry: ${RETRY_MS}\n\n`
    const beat: Look = () => pauses.take(BEAT_MS).then(() => 'data: {}\n\n')
    const looks = [
      beat,
      ...paths.map((path, index) =>
        lookAt(call.asking(path), { path, pauses, route, totals, size: sizes[index] as Size }),
      ),
    ]
    const next = (look: Look) => look().then(event => ({ look, event }))
    const running = new Map(looks.map(look => [look, next(look)]))
    while (clock.monotonicMs() < endMs) {
      const { look, event } = await Promise.race(running.values())
      if (pauses.isEnded || !call.user.isCurrent()) return
      running.set(look, next(look))
      if (event !== '') yield event
    }
  } finally {
    pauses.end()
    totals.calls -= paths.length
    for (const size of sizes) resize(call, totals, size, 0)
  }
}

interface Size {
  bytes: number
}

/** Counts a watched response. Throws an ApiError if there is no room for it. */
function resize({ services }: ApiCall, totals: WatchTotals, size: Size, bytes: number): void {
  const limit = scaledToHeap(services.env, LEAST_WATCHED_BYTES, MAX_WATCHED_BYTES)
  const total = totals.bytes - size.bytes + bytes
  if (bytes > SMALL_BYTES && total > limit) {
    const message = `the open console pages watch more than ${limit} bytes`
    throw new ApiError(503, 'BUSY', message, 'close some browser tabs')
  }
  totals.bytes = total
  size.bytes = bytes
}

interface Watched {
  readonly size: Size
  readonly path: string
  readonly pauses: Pauses
  readonly route: Route
  readonly totals: WatchTotals
}

function lookAt(call: ApiCall, { path, pauses, route, totals, size }: Watched): Look {
  const { clock, log } = call.services.env
  let before: unknown
  let failure = ''
  let pauseMs = 0
  return async () => {
    if (pauseMs > 0) await pauses.take(pauseMs)
    await ownTurn(clock)
    if (pauses.isEnded) return ''
    const startMs = clock.monotonicMs()
    try {
      const response = await route(call)
      if (!('value' in response))
        throw invalid(`${path} does not respond with JSON, so it cannot be watched`)
      const difference = differenceBetween(before, response.value)
      const event = difference === null ? '' : `data: ${JSON.stringify({ [path]: difference })}\n\n`
      // The first event has the whole response, and a later one may replace all of it.
      if (!pauses.isEnded) resize(call, totals, size, Math.max(size.bytes, event.length))
      before = response.value
      failure = ''
      return event
    } catch (thrown) {
      const { status, error, message, fix } = apiErrorOf(thrown, log)
      const told = JSON.stringify({ [path]: { status, error, message, fix } })
      const isNew = told !== failure
      failure = told
      // The next answer is sent as a whole.
      before = undefined
      resize(call, totals, size, 0)
      return isNew ? `event: failure\ndata: ${told}\n\n` : ''
    } finally {
      await call.holdMemory(0)
      const tookMs = clock.monotonicMs() - startMs
      const fairMs = tookMs * PAUSE_FACTOR * totals.calls
      pauseMs =
        pauseMs === 0 ? FIRST_PAUSE_MS : Math.min(MAX_PAUSE_MS, Math.max(MIN_PAUSE_MS, fairMs))
    }
  }
}

/** The timers of a stream. They are cancelled when it ends. */
class Pauses {
  readonly #clock: Clock
  readonly #running = new Set<() => void>()
  isEnded = false

  constructor(clock: Clock) {
    this.#clock = clock
  }

  take(delayMs: number): Promise<void> {
    if (this.isEnded) return Promise.resolve()
    return new Promise(resolve => {
      const end = () => {
        timer.cancel()
        this.#running.delete(end)
        resolve()
      }
      const timer = this.#clock.after(delayMs, end)
      this.#running.add(end)
    })
  }

  end(): void {
    this.isEnded = true
    for (const end of [...this.#running]) end()
  }
}
