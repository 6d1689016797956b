// One call of the registry's API: its parameters, checked, and what its endpoint may use.

import type { HttpRequest } from '@weir/core'
import type { SubjectOperation } from '../access/subject-rights.ts'
import type { Examiner } from './examiner.ts'
import { refusal } from './registry-error.ts'
import type { Body } from './request-body.ts'
import type { SchemaTopic } from './schema-topic.ts'
import { DEFAULT_CONTEXT, inContext } from './subject-name.ts'

export interface RegistryServices {
  readonly topic: SchemaTopic
  readonly examiner: Examiner
  readonly clusterId: () => Promise<string>
  readonly version: string
}

/** A text that is sent as it is; anything else becomes JSON. */
export class PlainText {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

/** A JSON list whose items are made one by one while it is sent. */
export class LongList {
  readonly #items: Iterable<unknown>

  constructor(items: Iterable<unknown>) {
    this.#items = items
  }

  async *pieces(): AsyncGenerator<string> {
    let piece = '['
    let separator = ''
    for (const item of this.#items) {
      piece += separator + JSON.stringify(item)
      separator = ','
      if (piece.length < PIECE_CHARS) continue
      yield piece
      piece = ''
    }
    yield `${piece}]`
  }
}

const PIECE_CHARS = 64 * 1024

/** Sent with status 204. */
export const NOTHING: unique symbol = Symbol('nothing')

/** The rights of the user who sent the request. */
export interface CallRights {
  sees(subject: string): boolean
  /** Throws AccessError. */
  check(operation: SubjectOperation, subject: string): void
}

export type Endpoint = (services: RegistryServices, call: ApiCall) => Promise<unknown>

export interface CallPlace {
  /** The context that the path begins with. */
  readonly context: string
  /** The subject that a name stands for. */
  readonly meant: (subject: string) => string
  readonly body: Body
  readonly rights: CallRights
}

export class ApiCall {
  readonly #path: ReadonlyMap<string, string>
  readonly #query: ReadonlyMap<string, string>
  readonly #search: string
  /** The context that the path begins with. */
  readonly #context: string
  readonly #meant: (subject: string) => string
  /** That of the path, or the one that it is an alias of; empty if the path names none. */
  readonly subject: string
  readonly body: Body
  readonly rights: CallRights

  constructor(
    path: ReadonlyMap<string, string>,
    { query, search }: Pick<HttpRequest, 'query' | 'search'>,
    { context, meant, body, rights }: CallPlace,
  ) {
    this.#path = path
    this.#query = query
    this.#search = search
    this.#context = context
    this.#meant = meant
    this.subject = meant(inContext(context, this.path('subject')))
    this.body = body
    this.rights = rights
  }

  path(name: string): string {
    return this.#path.get(name) ?? ''
  }

  /** The prefix of the subjects to list. `preset` applies if the request names none. */
  prefix(preset: string): string {
    const given = this.#query.get('subjectPrefix')
    if (this.#context === DEFAULT_CONTEXT) return given ?? preset
    return inContext(this.#context, given ?? '')
  }

  /** The context in which ids are looked for. */
  get subjectInQuery(): string {
    return this.#meant(inContext(this.#context, this.#query.get('subject') ?? ''))
  }

  text(name: string): string | undefined {
    return this.#query.get(name)
  }

  /** All values of a parameter that may be repeated. */
  texts(name: string): string[] {
    return new URLSearchParams(this.#search).getAll(name)
  }

  /** Python's clients write `True`. */
  flag(name: string): boolean {
    return this.#query.get(name)?.toLowerCase() === 'true'
  }

  /** A whole number from the path. Throws RegistryError. */
  number(name: string): number {
    const text = this.path(name)
    if (!/^\d{1,10}$/.test(text)) throw refusal('not found', `'${text}' is not a number`)
    return Number(text)
  }

  /** The part of a list that `offset` and `limit` ask for. */
  page<T>(items: readonly T[]): T[] {
    const numberOf = (name: string, preset: number) => {
      const text = this.#query.get(name)
      if (text === undefined) return preset
      if (!/^-?\d{1,10}$/.test(text))
        throw refusal('not found', `${name} is '${text}', not a number`)
      return Number(text)
    }
    const offset = Math.max(0, numberOf('offset', 0))
    const limit = numberOf('limit', -1)
    return items.slice(offset, limit < 0 ? undefined : offset + limit)
  }
}
