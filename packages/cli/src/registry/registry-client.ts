// Requests to a schema registry: Weir's own, or any other that speaks Confluent's API.
import { parseAddresses } from '@weir/client'
import { errorMessage, hostBeforePort, isLoopback } from '@weir/core'
import type { SchemaReference, SchemaType } from '@weir/schemas'
import { bootstrapText, clientSetting, timeoutMsOf } from '../connection/connect.ts'
import { CommandError, UsageError } from '../errors.ts'
import type { CliIo } from '../io/io.ts'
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

const DEFAULT_PORT = 8080
const MEDIA_TYPE = 'application/vnd.schemaregistry.v1+json'
/** Beyond what a registry accepts in one schema. */
const MAX_REFERENCES = 1_000

/** The registry refused a request. */
export class RegistryRefusal extends CommandError {
  readonly status: number

  constructor(status: number, message: string) {
    super(`the schema registry refuses: ${message}`)
    this.status = status
  }
}

export class RegistryClient {
  readonly #url: URL
  readonly #headers: Readonly<Record<string, string>>
  readonly #timeoutMs: number

  /** Throws UsageError. */
  constructor(io: CliIo, args: RegistryArguments) {
    const ownUser = clientSetting(io, args, 'basic.auth.user.info')
    this.#url = addressOf(io, args, ownUser !== undefined)
    const { username, password } = this.#url
    const user =
      username === '' ? ownUser : `${decodeURIComponent(username)}:${decodeURIComponent(password)}`
    this.#headers = {
      accept: MEDIA_TYPE,
      'content-type': MEDIA_TYPE,
      ...(user === undefined
        ? {}
        : { authorization: `Basic ${Buffer.from(user).toString('base64')}` }),
    }
    // `fetch` takes no address with a name and a password.
    this.#url.username = ''
    this.#url.password = ''
    this.#timeoutMs = timeoutMsOf(args)
  }

  /** Resolves to the response's JSON. Throws CommandError. */
  async request<T>(method: string, path: string, body?: unknown): Promise<T> {
    const url = `${this.#url.href.replace(/\/$/, '')}${path}`
    let status: number
    let text: string
    try {
      const response = await fetch(url, {
        method,
        headers: this.#headers,
        signal: AbortSignal.timeout(this.#timeoutMs),
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      })
      status = response.status
      text = await response.text()
    } catch (error) {
      throw new CommandError(
        `no schema registry responds at ${this.#url.origin} (${reasonOf(error)}): name it with --registry http://HOST:PORT`,
        error,
      )
    }
    const json = parsed(text)
    if (status < 400 && json !== undefined) return json as T
    const message =
      (json as { message?: unknown } | undefined)?.message ?? text.trim().slice(0, 300)
    throw new RegistryRefusal(status, `${message} (HTTP ${status})`)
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

/** Where encryption was asked for, a password goes to another machine only encrypted, unless an address says so. */
function addressOf(io: CliIo, args: RegistryArguments, hasPassword: boolean): URL {
  const given =
    args.registry ??
    (io.env['WEIR_REGISTRY'] || undefined) ??
    clientSetting(io, args, 'schema.registry.url')?.split(',')[0]
  if (given === undefined) {
    const host = parseAddresses(bootstrapText(io, args))?.[0]?.host ?? '127.0.0.1'
    const isSecured = clientSetting(io, args, 'security.protocol')?.toUpperCase().endsWith('SSL')
    const scheme = hasPassword && isSecured && !isLoopback(host) ? 'https' : 'http'
    return new URL(`${scheme}://${hostBeforePort(host)}:${DEFAULT_PORT}`)
  }
  const url = URL.canParse(given) ? new URL(given) : null
  if (url !== null && (url.protocol === 'http:' || url.protocol === 'https:')) return url
  throw new UsageError(`--registry takes http://HOST:PORT, not '${given}'`)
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
  return errorMessage(cause instanceof Error && cause.message !== '' ? cause : error)
}
