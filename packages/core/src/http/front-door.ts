// The Host and Origin check of every site. It keeps a web page from using its visitor's browser to reach the node,
// either directly (a foreign Origin) or through a name that its owner points at the node (DNS rebinding).
//
// A browser sends no Origin with a GET of the page's own name, so Host is checked without it, too. Programs reach
// nodes by names that nobody configures, such as those of Docker and Kubernetes services, and are let through.

import type { Clock, Logger } from '../env.ts'
import { isLoopback } from '../host.ts'
import { basicCredentials } from './basic.ts'
import type { HttpRequest, HttpResponse, HttpSite } from './http.ts'

export interface Refusal {
  readonly status: number
  readonly error: 'UNKNOWN_HOST' | 'FOREIGN_ORIGIN'
  readonly message: string
  readonly fix: string | null
}

export interface SiteRule {
  /** A site with cookies checks the Host of every request, and refuses links from other sites as well. */
  readonly hasCookies: boolean
  /** Whether the site refuses a request with wrong Basic credentials. */
  readonly checksPasswords: () => boolean
  /** The refusal in the error format of the site. */
  readonly respond: (refusal: Refusal) => HttpResponse
}

export interface FrontDoorOptions {
  /** The host names of this node, besides addresses and localhost. */
  readonly ownNames: () => readonly string[]
  /** Called for each refusal that is logged. */
  readonly onAudit: (request: HttpRequest, refusal: Refusal) => void
}

/** @limit HTTP | Audit lines per minute for each of foreign origins and unknown host names | lines | Further refusals are counted in the next line. */
export const MAX_AUDITS_PER_MINUTE = 10
const MINUTE_MS = 60_000
const SHOWN_CHARS = 200
const ADDRESS = /^(\d+\.\d+\.\d+\.\d+|\[[\da-f:.]+(%[\w.%-]+)?\])$/
/** Nobody can register these in the public DNS: names without a dot, and reserved suffixes. */
const PRIVATE_NAME = /^[^.]+$|\.(local|localdomain|internal|svc)$/

export class FrontDoor {
  readonly #clock: Clock
  readonly #log: Logger
  readonly #options: FrontDoorOptions
  readonly #audits = new Map<string, { startMs: number; count: number }>()

  constructor(env: { readonly clock: Clock; readonly log: Logger }, options: FrontDoorOptions) {
    this.#clock = env.clock
    this.#log = env.log
    this.#options = options
  }

  /** The same site behind the check. */
  guard(site: HttpSite, rule: SiteRule): HttpSite {
    return {
      serves: (path, accept) => site.serves(path, accept),
      maxParallel: site.maxParallel,
      waitsForSlot: site.waitsForSlot ?? false,
      handle: async request => {
        const refusal = this.#checkHost(request, rule) ?? checkOrigin(request, rule)
        if (refusal === null) return await site.handle(request)
        this.#audit(request, refusal)
        return rule.respond(refusal)
      },
    }
  }

  #checkHost(request: HttpRequest, rule: SiteRule): Refusal | null {
    const name = (request.headers.get('host') ?? '').toLowerCase().replace(/\.?(:\d*)?$/, '')
    if (name === '' || ADDRESS.test(name) || /(^|\.)localhost$/.test(name)) return null
    if (!rule.hasCookies && !isFromBrowser(request)) {
      if (!isLoopback(request.remoteAddress) || PRIVATE_NAME.test(name)) return null
      if (basicCredentials(request) !== null && rule.checksPasswords()) return null
    }
    if (this.#options.ownNames().some(own => own.toLowerCase() === name)) return null
    const message = `${name.slice(0, SHOWN_CHARS)} is not a known host name of this node`
    // The sites for programs respond with 403 to everything that has an Origin.
    const status = !rule.hasCookies && request.headers.has('origin') ? 403 : 421
    return { status, error: 'UNKNOWN_HOST', message, fix: 'add it to weir.console.hosts' }
  }

  #audit(request: HttpRequest, refusal: Refusal): void {
    const nowMs = this.#clock.monotonicMs()
    let minute = this.#audits.get(refusal.error)
    let leftOut = 0
    if (minute === undefined || nowMs - minute.startMs >= MINUTE_MS) {
      leftOut = Math.max(0, (minute?.count ?? 0) - MAX_AUDITS_PER_MINUTE)
      minute = { startMs: nowMs, count: 0 }
      this.#audits.set(refusal.error, minute)
    }
    if (++minute.count > MAX_AUDITS_PER_MINUTE) return
    this.#log.warn('an HTTP request was refused', {
      reason: refusalText(refusal),
      method: request.method,
      path: request.path.slice(0, SHOWN_CHARS),
      client: request.remoteAddress,
      ...(leftOut === 0 ? {} : { similarLinesLeftOut: leftOut }),
    })
    this.#options.onAudit(request, refusal)
  }
}

export function refusalText({ message, fix }: Refusal): string {
  return fix === null ? message : `${message}: ${fix}`
}

function checkOrigin({ headers }: HttpRequest, { hasCookies }: SiteRule): Refusal | null {
  const origin = headers.get('origin')
  const host = headers.get('host')?.toLowerCase()
  const isOwn = origin === undefined || origin.toLowerCase().replace(/^https?:\/\//, '') === host
  const site = hasCookies ? (headers.get('sec-fetch-site') ?? 'none') : 'none'
  if (isOwn && (site === 'none' || site === 'same-origin')) return null
  const sender = origin === undefined ? 'another site' : origin.slice(0, SHOWN_CHARS)
  const message = `cross-origin requests from ${sender} are not allowed`
  return { status: 403, error: 'FOREIGN_ORIGIN', message, fix: null }
}

/** Browsers send Sec-Fetch-Site only over HTTPS and to localhost, so their other headers count, too. */
function isFromBrowser({ headers }: HttpRequest): boolean {
  if (headers.has('origin') || headers.has('sec-fetch-site') || headers.has('priority')) return true
  // Node's fetch sends a star, and PowerShell calls itself Mozilla.
  if ((headers.get('accept-language') ?? '*') !== '*') return true
  const agent = headers.get('user-agent') ?? ''
  return agent.startsWith('Mozilla/') && !agent.includes('PowerShell')
}
