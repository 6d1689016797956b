// GET schemas: the subjects of the schema registry. GET schemas/SUBJECT: one of its versions, with the one
// before it.

import { type Env, errorMessage, type HttpResponse } from '@weir/core'
import type { Registry } from '@weir/gateway/inspect'
import { type ApiCall, json } from '../call/api-call.ts'
import { ApiError } from '../call/api-error.ts'
import { queryNumber } from '../call/input.ts'
import type { SubjectList, SubjectVersions } from '../types.ts'
import type { SchemaBook } from './schema-book.ts'

export type OpenBook = () => Promise<SchemaBook>

/** The registry and the codecs of schemas are loaded by the first call that needs them. */
export function lazySchemaBook(env: Env, openRegistry: () => Promise<Registry>): OpenBook {
  let book: SchemaBook | undefined
  return async () => {
    book ??= new (await import('./schema-book.ts')).SchemaBook(env, await openRegistry())
    return book
  }
}

async function ask<T>(openBook: OpenBook, run: (book: SchemaBook) => Promise<T>): Promise<T> {
  try {
    return await run(await openBook())
  } catch (error) {
    throw new ApiError(503, 'REGISTRY_FAILED', errorMessage(error))
  }
}

export async function listSchemas(call: ApiCall, openBook: OpenBook): Promise<HttpResponse> {
  return json<SubjectList>({ subjects: await ask(openBook, book => book.subjects(call.viewer)) })
}

export async function describeSchema(call: ApiCall, openBook: OpenBook): Promise<HttpResponse> {
  const name = call.param('subject')
  const version = queryNumber(call, 'version')
  const found = await ask(openBook, book => book.subject(call.viewer, name, version))
  if (found !== null) return json<SubjectVersions>(found)
  const what = version === null ? `subject ${name}` : `version ${version} of subject ${name}`
  throw new ApiError(
    404,
    'UNKNOWN_SCHEMA',
    `${what} does not exist, or you lack permission to read it`,
  )
}
