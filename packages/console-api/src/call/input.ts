// Reads what callers send: fields of JSON bodies and of the query. Each refusal names the field.

import type { ApiCall } from './api-call.ts'
import { ApiError } from './api-error.ts'

export type Fields = Readonly<Record<string, unknown>>

export async function bodyOf(call: ApiCall): Promise<Fields> {
  return fieldsOf(await call.body(), 'the body')
}

export function fieldsOf(value: unknown, what: string): Fields {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Fields
  throw invalid(`${what} has to be a JSON object`)
}

export function text(fields: Fields, name: string): string {
  const value = fields[name]
  if (typeof value === 'string') return value
  throw invalid(`'${name}' has to be a text`)
}

export function optionalText(fields: Fields, name: string): string | null {
  return fields[name] === undefined || fields[name] === null ? null : text(fields, name)
}

/** An offset or time may be a number or its text. */
export function wholeNumber(value: unknown, name: string): number {
  const number = typeof value === 'string' && value.trim() !== '' ? Number(value) : value
  if (typeof number === 'number' && Number.isSafeInteger(number)) return number
  throw invalid(`'${name}' has to be a whole number`)
}

export function queryNumber(call: ApiCall, name: string): number | null {
  const value = call.query.get(name)
  return value === undefined || value === '' ? null : wholeNumber(value, name)
}

export function list(fields: Fields, name: string): readonly unknown[] {
  const value = fields[name]
  if (Array.isArray(value)) return value
  throw invalid(`'${name}' has to be a list`)
}

export function invalid(message: string): ApiError {
  return new ApiError(400, 'INVALID_REQUEST', message)
}
