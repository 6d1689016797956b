// A member's connection to a broker: requests arrive in order, and are served one after the other by the product's
// handlers. It breaks at any moment; the broker hears of that later.

import { ANONYMOUS, DEFERRED, type RequestContext } from '@weir/broker/internals'
import type { SimRandom } from '@weir/core/sim'
import type {
  ShareAcknowledgeRequest,
  ShareAcknowledgeResponseInit,
  ShareFetchRequest,
  ShareFetchResponseInit,
} from '@weir/protocol'
import type { QueueBroker } from './queue-broker.ts'

const VERSION = 2
/** A broker hears late that a connection is gone. */
const MAX_UNNOTICED_MS = 500

export type MemberRequest =
  | { readonly kind: 'fetch'; readonly body: ShareFetchRequest }
  | { readonly kind: 'acknowledge'; readonly body: ShareAcknowledgeRequest }

export type MemberResponse = ShareFetchResponseInit | ShareAcknowledgeResponseInit

export interface ConnectionParts {
  readonly id: number
  readonly random: SimRandom
  readonly after: (delayMs: number, act: () => void) => void
  /** When the connection breaks during a request, after so many ms; null: it does not. */
  readonly breaksAfterMs: () => number | null
  readonly onClose: () => void
}

interface Arrived {
  readonly request: MemberRequest
  readonly answer: (response: MemberResponse) => void
}

export class MemberConnection {
  isOpen = true
  readonly broker: QueueBroker
  readonly #parts: ConnectionParts
  readonly #waiting = new Set<(response: null) => void>()
  readonly #arrived: Arrived[] = []
  #isServing = false
  #onNext: (() => void) | null = null
  /** As the broker sees it. */
  #isKnownOpen = true
  #transitMs = 0
  #inTransitCount = 0

  constructor(broker: QueueBroker, parts: ConnectionParts) {
    this.broker = broker
    this.#parts = parts
  }

  /** Null: the connection broke. */
  ask(request: MemberRequest): Promise<MemberResponse | null> {
    if (!this.isOpen) return Promise.resolve(null)
    const { random, after } = this.#parts
    const breaksAfterMs = this.#parts.breaksAfterMs()
    if (breaksAfterMs !== null) after(breaksAfterMs, () => this.close())
    return new Promise(resolve => {
      this.#waiting.add(resolve)
      const answer = (response: MemberResponse) =>
        after(random.between(0.2, 2), () => {
          if (this.#waiting.delete(resolve)) resolve(response)
        })
      // In the order in which they were sent.
      this.#transitMs = this.#inTransitCount === 0 ? random.between(0.2, 2) : this.#transitMs
      this.#inTransitCount++
      after(this.#transitMs, () => {
        this.#inTransitCount--
        if (!this.broker.isUp || !this.#isKnownOpen) return
        this.#arrived.push({ request, answer })
        this.#onNext?.()
        this.#onNext = null
        this.#serve()
      })
    })
  }

  #serve(): void {
    if (this.#isServing || !this.broker.isUp) return
    const next = this.#arrived.shift()
    if (next === undefined) return
    this.#isServing = true
    const { request, answer } = next
    const respond = (response: unknown) => {
      this.#isServing = false
      this.#onNext = null
      answer(response as MemberResponse)
      // What comes next is served in a turn of its own.
      this.#parts.after(0, () => this.#serve())
    }
    const context = this.#contextOf(respond)
    const served =
      request.kind === 'fetch'
        ? this.broker.fetch(context, request.body)
        : this.broker.acknowledge(context, request.body)
    if (served === DEFERRED) return
    this.broker.env.log.background(Promise.resolve(served).then(respond), `share ${request.kind}`)
  }

  #contextOf(respond: (response: unknown) => void): RequestContext {
    const isKnownOpen = () => this.#isKnownOpen
    const context = {
      connection: {
        id: this.#parts.id,
        get isOpen() {
          return isKnownOpen()
        },
      },
      principal: ANONYMOUS,
      apiVersion: VERSION,
      receivedMs: this.broker.env.clock.monotonicMs(),
      throttle: () => {},
      respond: (response: unknown, onSent?: () => void) => {
        respond(response)
        onSent?.()
      },
      onNextRequest: (listener: () => void) => {
        this.#onNext = listener
        if (this.#arrived.length > 0) listener()
      },
    }
    return context as unknown as RequestContext
  }

  /** The member sees at once that it is gone. */
  close(): void {
    if (!this.isOpen) return
    this.isOpen = false
    this.#parts.onClose()
    for (const resolve of this.#waiting) resolve(null)
    this.#waiting.clear()
    const { random, after } = this.#parts
    after(random.between(0, random.chance(0.5) ? 2 : MAX_UNNOTICED_MS), () => {
      this.#isKnownOpen = false
      if (this.broker.isUp) this.broker.delivery.sessions.onConnectionClosed(this.#parts.id)
    })
  }
}
