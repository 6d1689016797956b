// PLAIN: one message with user and password in plain text.

import { isSameSecret } from './hashes.ts'
import { type LoginStep, refused } from './login-step.ts'

/** Checks the message. `passwordOf` returns null for an unknown user. */
export function plainStep(message: Buffer, passwordOf: (user: string) => string | null): LoginStep {
  const parts = message.toString().split('\0')
  const [authzid = '', user = '', password = ''] = parts
  if (parts.length !== 3) {
    return refused('Authentication failed: a PLAIN message must have three parts')
  }
  if (user === '') return refused('Authentication failed: username not specified')
  if (password === '') return refused('Authentication failed: password not specified')
  const expected = passwordOf(user)
  // The comparison also runs for an unknown user, so that it takes the same time.
  const isRight = isSameSecret(Buffer.from(password), Buffer.from(expected ?? ''))
  if (!isRight || expected === null || expected === '') {
    return refused('Authentication failed: Invalid username or password')
  }
  if (authzid !== '' && authzid !== user) {
    return refused(
      'Authentication failed: Client requested an authorization id that is different from username',
    )
  }
  return { kind: 'done', response: Buffer.alloc(0), user, expiresMs: null, isByToken: false }
}

export function plainMessage(user: string, password: string): Buffer {
  return Buffer.from(`\0${user}\0${password}`)
}
