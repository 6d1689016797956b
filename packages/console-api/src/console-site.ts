// The web console on the HTTP listener: its pages for browsers, and its API under /api. Code and pages are
// loaded by the first request and kept in memory; nothing is loaded from elsewhere.
//
// What may take long are sites of their own, searches and events: they never keep a page from being answered.

import { readFile } from 'node:fs/promises'
import { pipeline, Readable } from 'node:stream'
import { promisify } from 'node:util'
import { constants, createGzip, gunzip, gzip } from 'node:zlib'
import {
  type FrontDoor,
  type HttpRequest,
  type HttpResponse,
  type HttpSite,
  type SiteRule,
  textResponse,
} from '@weir/core'
import type { WebConsole } from './web-console.ts'

const zip = promisify(gzip)
const unzip = promisify(gunzip)

/** Written by scripts/build-console.mjs: all files, compressed. */
interface ConsolePages {
  /** The text of the page. */
  readonly html: string
  /** By path: '/console/app-1a2b3c4d.js'. */
  readonly files: Readonly<Record<string, { readonly type: string; readonly gzip: string }>>
}

const ASSETS = '/console/'
const API = /^\/api\//
/** Smaller answers are not worth compressing. */
const MIN_ZIPPED_BYTES = 2_000
const LEVEL = 3
const SEARCHES = /^\/api\/topics\/[^/]+\/records$/
const EVENTS = /^\/api\/events$/
/** @limit Console | Parallel requests that read, search, export or send records | requests | The request is refused with status 503. */
export const MAX_SEARCHES = 16
/** @limit Console | Event streams, of which each visible browser tab opens one | streams | The request is refused with status 503. */
export const MAX_PAGES = 64
/** What the address of a page may begin with. Below /schemas is the schema registry. */
const PAGES =
  /^\/($|(topics|groups|queues|dead-letters|clients|access|nodes|changes|search)(\/|$)|schemas$)/

const PAGE_HEADERS = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; " +
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'referrer-policy': 'no-referrer',
  'x-frame-options': 'DENY',
} as const

const CONSOLE_RULE: SiteRule = {
  hasCookies: true,
  checksPasswords: () => true,
  respond: ({ status, error, message, fix }) => ({
    status,
    contentType: 'application/json',
    body: JSON.stringify({ error, message, ...(fix === null ? {} : { fix }) }),
  }),
}

export interface ConsoleSiteOptions {
  readonly webConsole: WebConsole
  readonly pagesFile: URL
  /** The code that logs in once, as the operator. */
  readonly code: string
}

/** Shared by all sites. */
export class ConsoleSource {
  readonly #options: ConsoleSiteOptions
  #pages: Promise<ConsolePages> | null = null
  /** The API is loaded by the first call, and does not know the code before. */
  #isSetUp = false

  constructor(options: ConsoleSiteOptions) {
    this.#options = options
  }

  get isOff(): boolean {
    return this.#options.webConsole.isOff
  }

  async api(request: HttpRequest): Promise<HttpResponse> {
    const { webConsole, code } = this.#options
    if (!webConsole.isReady) {
      const message = 'this node is still starting, or is a controller without a broker'
      return {
        status: 503,
        contentType: 'application/json',
        body: JSON.stringify({ error: 'NOT_READY', message }),
      }
    }
    const api = await webConsole.api()
    if (!this.#isSetUp) api.addCode(code)
    this.#isSetUp = true
    return await zipped(request, await api.handle(request))
  }

  async pages(): Promise<ConsolePages> {
    this.#pages ??= readFile(this.#options.pagesFile, 'utf8').then(
      text => JSON.parse(text) as ConsolePages,
    )
    try {
      return await this.#pages
    } catch (error) {
      // Perhaps too many files were open: the next request tries again.
      this.#pages = null
      throw error
    }
  }
}

class ConsoleSite implements HttpSite {
  readonly maxParallel = 32
  readonly waitsForSlot = true
  readonly #source: ConsoleSource

  constructor(source: ConsoleSource) {
    this.#source = source
  }

  /** Programs that do not ask for HTML get what they got before there was a console. */
  serves(path: string, accept: string): boolean {
    if (path.startsWith(ASSETS)) return true
    return accept.includes('text/html') && PAGES.test(path) && !this.#source.isOff
  }

  async handle(request: HttpRequest): Promise<HttpResponse> {
    const { method, path } = request
    if (method !== 'GET' && method !== 'HEAD') return textResponse(405, 'GET and HEAD only\n')
    const { html, files } = await this.#source.pages()
    if (!path.startsWith(ASSETS)) {
      return {
        status: 200,
        contentType: 'text/html; charset=utf-8',
        headers: PAGE_HEADERS,
        body: html,
      }
    }
    const file = files[path]
    if (file === undefined) return textResponse(404, `there is no ${path}\n`)
    const body = Buffer.from(file.gzip, 'base64')
    // The name changes with the content.
    const headers = { 'cache-control': 'public, max-age=31536000, immutable' }
    if (!acceptsGzip(request)) {
      return { status: 200, contentType: file.type, headers, body: await unzip(body) }
    }
    const encoded = { ...headers, 'content-encoding': 'gzip' }
    return { status: 200, contentType: file.type, headers: encoded, body }
  }
}

/** The pages themselves contain no data, and tell their user why the front door refuses the API. */
export function consoleSites(options: ConsoleSiteOptions, door: FrontDoor): HttpSite[] {
  const source = new ConsoleSource(options)
  const api = (paths: RegExp, limits: Pick<HttpSite, 'maxParallel' | 'waitsForSlot'>) => {
    const serves = (path: string) => paths.test(path)
    return door.guard({ ...limits, serves, handle: request => source.api(request) }, CONSOLE_RULE)
  }
  return [
    api(SEARCHES, { maxParallel: MAX_SEARCHES }),
    api(EVENTS, { maxParallel: MAX_PAGES }),
    api(API, { maxParallel: 32, waitsForSlot: true }),
    new ConsoleSite(source),
  ]
}

function acceptsGzip({ headers }: HttpRequest): boolean {
  return (headers.get('accept-encoding') ?? '').includes('gzip')
}

async function zipped(request: HttpRequest, response: HttpResponse): Promise<HttpResponse> {
  if (!acceptsGzip(request)) return response
  const { body, contentType } = response
  const headers = { ...response.headers, 'content-encoding': 'gzip', vary: 'accept-encoding' }
  if (typeof body === 'string' || Buffer.isBuffer(body)) {
    if (body.length < MIN_ZIPPED_BYTES) return response
    return { ...response, headers, body: await zip(body, { level: LEVEL }) }
  }
  if (contentType !== 'text/event-stream') return response
  // Each event leaves at once, and is short since it repeats what was said before.
  const zipper = createGzip({ level: LEVEL, flush: constants.Z_SYNC_FLUSH })
  // A client that leaves is no failure.
  pipeline(Readable.from(body), zipper, () => undefined)
  return { ...response, headers, body: zipper }
}
