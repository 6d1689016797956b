// Requests to a schema registry: Weir's own, or any other that speaks Confluent's API.
import { type ClientTls, errorMessage, type FetchRequest, type FetchResponse } from '@weir/core'
import type { SchemaReference, SchemaType } from '@weir/schemas'
import { createClientEnv } from '../connection/client-env.ts'
import { timeoutMsOf } from '../connection/connect.ts'
import { CommandError } from '../errors.ts'
import type { CliIo } from '../io/io.ts'
import {
  configuredEndpoint,
  type RegistryEndpoint,
  registryTls,
  reportedEndpoint,
} from './registry-endpoint.ts'
import type { RegistryArguments } from './registry-options.ts'

export interface Reference {
  readonly name: string
  readonly subject: string
  readonly version: number
}

export interface RegisteredSchema {
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly schemaType?: SchemaType
  readonly references?: readonly Reference[]
  readonly schema: string
}

export interface NewSchema {
  readonly schema: string
  readonly schemaType: SchemaType
  readonly references: readonly Reference[]
}

const MAX_RESPONSE_BYTES = 256 * 1024 * 1024
const MAX_REDIRECTS = 5
const MEDIA_TYPE = 'application/vnd.schemaregistry.v1+json'
/** Beyond what a registry accepts in one schema. */
const MAX_REFERENCES = 1_000

/** The registry refused a request. */
export class RegistryRefusal extends CommandError {
  readonly status: number

  constructor(status: number, message: string) {
    super(`the schema registry refused the request: ${message}`)
    this.status = status
  }
}

type Call = Pick<FetchRequest, 'method' | 'body'> & { readonly path: string }

export class RegistryClient {
  readonly #io: CliIo
  readonly #args: RegistryArguments
  readonly #timeoutMs: number
  readonly #net = createClientEnv().net
  #endpoint: RegistryEndpoint
  #tls: Promise<ClientTls | undefined> | undefined

  /** Throws UsageError. */
  constructor(io: CliIo, args: RegistryArguments) {
    this.#io = io
    this.#args = args
    this.#endpoint = configuredEndpoint(io, args)
    this.#timeoutMs = timeoutMsOf(args)
  }

  /** Resolves to the response's JSON. Throws CommandError. */
  async request<T>(method: Call['method'], path: string, body?: unknown): Promise<T> {
    const call = { method, path, ...(body === undefined ? {} : { body: JSON.stringify(body) }) }
    const { status, body: bytes } = await this.#sendOrFind(call)
    const text = bytes.toString('utf8')
    const json = parsed(text)
    if (status < 300 && json !== undefined) return json as T
    const message =
      (json as { message?: unknown } | undefined)?.message ?? text.trim().slice(0, 300)
    const advice = status === 401 ? `. ${authenticationAdvice(this.#endpoint)}` : ''
    throw new RegistryRefusal(status, `${message} (HTTP ${status})${advice}`)
  }

  /** Sends a request. If the default address fails, it tries the address that the broker reports. */
  async #sendOrFind(call: Call): Promise<FetchResponse> {
    const tried = this.#endpoint
    try {
      return await this.#send(tried, call)
    } catch (error) {
      const reported = tried.isGiven ? null : await reportedEndpoint(this.#io, this.#args)
      if (reported === null || reported.url.href === tried.url.href) throw error
      this.#endpoint = reported
      return await this.#send(reported, call)
    }
  }

  async #send(endpoint: RegistryEndpoint, { path, ...call }: Call): Promise<FetchResponse> {
    const { origin, href } = endpoint.url
    let url = new URL(`${href.replace(/\/$/, '')}${path}`)
    try {
      for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
        if (url.protocol === 'https:') this.#tls ??= registryTls(this.#io, this.#args)
        const tls = await this.#tls
        const response = await this.#net.fetch?.({
          ...call,
          url: url.href,
          headers: headersOf(url.origin === origin ? endpoint.credentials : null),
          maxBytes: MAX_RESPONSE_BYTES,
          timeoutMs: this.#timeoutMs,
          ...(tls === undefined ? {} : { tls }),
        })
        if (response === undefined) break
        if (response.redirect === undefined) return response
        url = new URL(response.redirect, url)
      }
      throw new Error('too many redirects')
    } catch (error) {
      const reason = reasonOf(error)
      const advice = /certificate/i.test(reason)
        ? 'use a host name of its certificate, and a client file whose trust store has its authority'
        : 'give its address with --registry http://HOST:PORT'
      throw new CommandError(
        `cannot reach a schema registry at ${origin} (${reason}): ${advice}`,
        error,
      )
    }
  }

  async version(subject: string, version: string | number): Promise<RegisteredSchema> {
    const path = `/subjects/${encodeURIComponent(subject)}/versions/${encodeURIComponent(version)}`
    return await this.request('GET', path)
  }

  /** The texts of all that a schema refers to, each behind those that it needs itself. */
  async referencedTexts(references: readonly Reference[] = []): Promise<SchemaReference[]> {
    const texts = new Map<string, string>()
    const seen = new Set<string>()
    const add = async (reference: Reference): Promise<void> => {
      const key = JSON.stringify([reference.name, reference.subject, reference.version])
      if (seen.has(key)) return
      seen.add(key)
      if (seen.size > MAX_REFERENCES) throw new CommandError('the schema refers to too many others')
      const found = await this.version(reference.subject, reference.version)
      for (const inner of found.references ?? []) await add(inner)
      texts.set(reference.name, found.schema)
    }
    for (const reference of references) await add(reference)
    return [...texts].map(([name, text]) => ({ name, text }))
  }
}

function headersOf(credentials: string | null): Record<string, string> {
  const headers = { accept: MEDIA_TYPE, 'content-type': MEDIA_TYPE }
  if (credentials === null) return headers
  return { ...headers, authorization: `Basic ${Buffer.from(credentials).toString('base64')}` }
}

function authenticationAdvice({ credentials }: RegistryEndpoint): string {
  if (credentials !== null) return `Check the password of user '${credentials.split(':')[0]}'.`
  return (
    'To authenticate, pass a client file with --command-config that contains ' +
    "basic.auth.user.info=USER:PASSWORD. The file's SASL user is used instead if the registry is on a " +
    "broker's host and the password would not leave this machine with less encryption than the file asks for."
  )
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    // A proxy's page, for instance: its text is shown.
    return undefined
  }
}

function reasonOf(error: unknown): string {
  const cause = error instanceof Error ? error.cause : undefined
  return errorMessage(
    cause instanceof Error && cause.message !== '' && cause.name !== 'AbortError' ? cause : error,
  )
}
