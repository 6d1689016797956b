// kafka-configs for SCRAM credentials: --entity-type users with SCRAM-SHA-256=[iterations=8192,password=...].
import {
  listScramUsers,
  removeScramUser,
  type ScramPassword,
  setScramPasswords,
} from '@weir/client'
import { ToolError } from '../parsing/option-parser.ts'
import type { ToolContext } from '../tool.ts'

const MECHANISMS = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const
type Mechanism = (typeof MECHANISMS)[number]

const DEFAULT_ITERATIONS = 4_096

export function isScramKey(key: string): key is Mechanism {
  return MECHANISMS.some(known => known === key)
}

/** Throws ToolError for a value that is no credential; its text has a password and is not repeated. */
export async function alterScramUser(
  { cluster }: ToolContext,
  name: string,
  change: { readonly added: ReadonlyMap<string, string>; readonly deleted: readonly string[] },
): Promise<void> {
  const passwords = [...change.added].map(([key, value]) => credentialOf(name, key, value))
  // A request may change only one credential per user.
  for (const password of passwords) await setScramPasswords(cluster, [password])
  for (const key of change.deleted) {
    if (isScramKey(key)) await removeScramUser(cluster, name, key)
  }
}

/** Null: all users. */
export async function describeScramUsers(context: ToolContext, name: string | null): Promise<void> {
  const users = await listScramUsers(context.cluster, name === null ? null : [name])
  for (const user of users) {
    const credentials = user.mechanisms.map(
      each => `${each.mechanism}=iterations=${each.iterations}`,
    )
    context.print(
      `SCRAM credential configs for user-principal '${user.name}' are ${credentials.join(', ')}\n`,
    )
  }
}

/** The password comes last, since it may have commas. */
const CREDENTIAL = /^\s*(?:iterations\s*=\s*(-?\d+)\s*,\s*)?password\s*=\s*(.*)$/s

function credentialOf(name: string, key: string, value: string): ScramPassword {
  const [, count = '-1', password = ''] = CREDENTIAL.exec(value) ?? []
  const iterations = count === '-1' ? DEFAULT_ITERATIONS : Number(count)
  if (!isScramKey(key) || password === '') {
    throw new ToolError(`Invalid credential: ${key} takes [iterations=8192,password=...]`)
  }
  return { name, mechanism: key, password, iterations }
}
