// Bounds the requests that one site serves at a time.

import type { HttpSite } from '../http/http.ts'
import { clearTimeout, setTimeout } from './real-timers.ts'

/** @limit HTTP | Time that a request is queued while the limit of parallel requests is reached | ms | The request is refused with status 503. */
export const MAX_SLOT_WAIT_MS = 10_000
const MAX_WAITING = 2_000

export class HttpSlots {
  readonly #site: HttpSite
  #running = 0
  readonly #waiting = new Set<() => void>()

  constructor(site: HttpSite) {
    this.#site = site
  }

  /** Each true needs a `leave`. */
  enter(): boolean | Promise<boolean> {
    if (this.#running < this.#site.maxParallel) {
      this.#running++
      return true
    }
    if (this.#site.waitsForSlot !== true || this.#waiting.size >= MAX_WAITING) return false
    return new Promise(resolve => {
      const admit = () => {
        clearTimeout(timeout)
        resolve(true)
      }
      const timeout = setTimeout(() => {
        this.#waiting.delete(admit)
        resolve(false)
      }, MAX_SLOT_WAIT_MS)
      this.#waiting.add(admit)
    })
  }

  leave(): void {
    const [next] = this.#waiting
    if (next === undefined) {
      this.#running--
      return
    }
    this.#waiting.delete(next)
    next()
  }
}
