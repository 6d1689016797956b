// Users of SCRAM that are there from the first start of a cluster: --add-scram of kafka-storage.
import { firstScramUser } from '@weir/client'
import type { Random } from '@weir/core'
import { ToolError } from '../parsing/option-parser.ts'
import { isScramKey } from '../security/scram-configs.ts'

const DEFAULT_ITERATIONS = 4_096
const SALT_BYTES = 24

/**
 * Parses texts of the form SCRAM-SHA-256=[name=alice,password=...]. Returns what the meta file keeps:
 * keys, from which no password can be made. No error contains the text.
 */
export function firstUsersOf(texts: readonly string[], random: Random): string {
  return JSON.stringify(texts.map(text => firstUserOf(text, random)))
}

function firstUserOf(text: string, random: Random): unknown {
  const [, mechanism = '', list = ''] = /^([^=]+)=\[(.*)\]$/s.exec(text) ?? []
  const fields = new Map(
    list.split(',').map(part => {
      const at = part.indexOf('=')
      return [part.slice(0, at).trim(), unquoted(part.slice(at + 1).trim())] as const
    }),
  )
  const name = fields.get('name') ?? ''
  const password = fields.get('password') ?? ''
  const salted = fields.get('saltedpassword') ?? ''
  const iterations = Number(fields.get('iterations') ?? DEFAULT_ITERATIONS)
  const salt = fields.get('salt')
  const hasOne = (password === '') !== (salted === '')
  const isComplete = name !== '' && hasOne && (salted === '' || salt !== undefined)
  if (!isScramKey(mechanism) || !isComplete || !(iterations >= 4_096 && iterations <= 16_384)) {
    throw new ToolError(
      '--add-scram takes SCRAM-SHA-256=[name=alice,iterations=8192,password=...] or SCRAM-SHA-512, with 4096 to 16384 iterations',
    )
  }
  return firstScramUser({
    name,
    mechanism,
    iterations,
    salt: salt === undefined ? random.bytes(SALT_BYTES) : Buffer.from(salt, 'base64'),
    password: salted === '' ? password : Buffer.from(salted, 'base64'),
  })
}

function unquoted(text: string): string {
  return text.replace(/^"(.*)"$/, '$1')
}
