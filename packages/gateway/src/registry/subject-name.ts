// Subjects and their contexts: `:.ctx:orders` is `orders` in the context `.ctx`, a plain name is in the
// default context, and `:.ctx:` alone stands for the context itself.

import { refusal } from './registry-error.ts'

export const DEFAULT_CONTEXT = '.'
/** The key of the global settings. */
export const GLOBAL = ''

const QUALIFIED = /^:(\.[^:]*):(.*)$/s
const RESERVED: ReadonlySet<string> = new Set(['__GLOBAL', '__EMPTY'])
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what is refused.
const CONTROL = /[\u0000-\u001f\u007f]/

export function contextOf(subject: string): string {
  return QUALIFIED.exec(subject)?.[1] ?? DEFAULT_CONTEXT
}

export function inContext(context: string, subject: string): string {
  if (QUALIFIED.test(subject)) return normalSubject(subject)
  return context === DEFAULT_CONTEXT ? subject : `:${context}:${subject}`
}

/** `:.:orders` is `orders`. */
export function normalSubject(subject: string): string {
  return subject.startsWith(':.:') ? subject.slice(3) : subject
}

/** True for `:.ctx:`. */
export function isContextAlone(subject: string): boolean {
  return QUALIFIED.exec(subject)?.[2] === ''
}

/** Throws RegistryError for a name that is reserved or cannot be a subject. */
export function checkSubject(subject: string): void {
  const name = QUALIFIED.exec(subject)?.[2] ?? subject
  if (name === '' || RESERVED.has(name) || CONTROL.test(subject)) {
    throw refusal('invalid subject', `'${name}' is not a valid subject name`)
  }
}

/** Whether the subject is meant by a prefix: `:*:` is every context, a plain text the default one. */
export function hasPrefix(subject: string, prefix: string): boolean {
  if (prefix.startsWith(':*:')) {
    return (QUALIFIED.exec(subject)?.[2] ?? subject).startsWith(prefix.slice(3))
  }
  const wanted = normalSubject(prefix)
  return contextOf(subject) === contextOf(wanted) && subject.startsWith(wanted)
}
