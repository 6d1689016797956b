// Reads what callers send: fields of JSON bodies and of the query. Each refusal names the field.

import type { TopicImage } from '@weir/controller'
import type { ApiCall } from './api-call.ts'
import { ApiError } from './api-error.ts'

export type Fields = Readonly<Record<string, unknown>>

export async function bodyOf(call: ApiCall): Promise<Fields> {
  return fieldsOf(await call.body(), 'the request body')
}

export function fieldsOf(value: unknown, what: string): Fields {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Fields
  throw invalid(`${what} must be a JSON object`)
}

export function text(fields: Fields, name: string): string {
  const value = fields[name]
  if (typeof value === 'string') return value
  throw invalid(`'${name}' must be a string`)
}

export function optionalText(fields: Fields, name: string): string | null {
  return fields[name] === undefined || fields[name] === null ? null : text(fields, name)
}

/** An offset or time may be a number or its text. */
export function wholeNumber(value: unknown, name: string): number {
  const number = typeof value === 'string' && value.trim() !== '' ? Number(value) : value
  if (typeof number === 'number' && Number.isSafeInteger(number)) return number
  throw invalid(`'${name}' must be an integer`)
}

export function queryNumber(call: ApiCall, name: string): number | null {
  const value = call.query.get(name)
  return value === undefined || value === '' ? null : wholeNumber(value, name)
}

export function list(fields: Fields, name: string): readonly unknown[] {
  const value = fields[name]
  if (Array.isArray(value)) return value
  throw invalid(`'${name}' must be an array`)
}

export function invalid(message: string): ApiError {
  return new ApiError(400, 'INVALID_REQUEST', message)
}

/** The topic that the path names. Throws an ApiError if there is none that the user may see. */
export function topicOf(call: ApiCall): TopicImage {
  const name = call.param('topic')
  const topic = call.services.metadata.topic(name)
  if (topic !== undefined && call.sees('DESCRIBE', 'TOPIC', name)) return topic
  throw new ApiError(
    404,
    'UNKNOWN_TOPIC',
    `topic ${name} does not exist, or you lack permission to describe it`,
  )
}

/** For a change that was meant for a topic of this name that is gone. */
export function otherTopic(name: string): ApiError {
  return new ApiError(
    409,
    'OTHER_TOPIC',
    `topic ${name} was deleted and created again since this change`,
  )
}
