// Adds, changes and removes users of SCRAM. Clients send passwords salted and hashed. The stored keys are derived
// here, and the hash itself is not kept.

import {
  credentialOfSaltedPassword,
  MAX_ITERATIONS,
  MIN_ITERATIONS,
  SCRAM_MECHANISM_CODES,
  type ScramMechanism,
} from '@weir/security'
import { scramUserRecord } from './credentials.ts'
import type { MetadataImage } from './image.ts'
import type { MetadataMemory } from './metadata-memory.ts'
import type { MetadataRecord } from './records.ts'
import { type ApiError, type Decision, failure, NO_ERROR } from './requests.ts'

export interface ScramDeletion {
  readonly name: string
  /** Kafka's code. */
  readonly mechanism: number
}

export interface ScramUpsertion extends ScramDeletion {
  readonly iterations: number
  readonly salt: Buffer
  readonly saltedPassword: Buffer
}

export class ScramControl {
  readonly #image: MetadataImage
  readonly #memory: MetadataMemory

  constructor(image: MetadataImage, memory: MetadataMemory) {
    this.#memory = memory
    this.#image = image
  }

  /** One result per user, in the order in which the request has them; of a user all is done or nothing. */
  alter(
    deletions: readonly ScramDeletion[],
    upsertions: readonly ScramUpsertion[],
  ): Decision<Map<string, ApiError>> {
    const response = new Map<string, ApiError>()
    const byUser = new Map<string, MetadataRecord>()
    const add = (name: string, result: ApiError | MetadataRecord) => {
      if (response.has(name)) {
        const twice = 'A user credential cannot be altered twice in the same request'
        response.set(name, failure('DUPLICATE_RESOURCE', twice))
        byUser.delete(name)
      } else if ('kind' in result) {
        response.set(name, NO_ERROR)
        byUser.set(name, result)
      } else response.set(name, result)
    }
    for (const deletion of deletions) add(deletion.name, this.#delete(deletion))
    for (const upsertion of upsertions) add(upsertion.name, upsert(upsertion))
    const records = [...byUser.values()]
    const lack = this.#memory.problemOf(records)
    if (lack === null) return { records, response }
    for (const name of byUser.keys()) response.set(name, lack)
    return { records: [], response }
  }

  #delete({ name, mechanism: code }: ScramDeletion): ApiError | MetadataRecord {
    const mechanism = scramMechanismOf(code)
    if (name === '') return failure('UNACCEPTABLE_CREDENTIAL', 'Username must not be empty')
    if (mechanism === null) return unknownMechanism()
    if (this.#image.credentials.users.get(name)?.has(mechanism) !== true) {
      const missing = 'Attempt to delete a user credential that does not exist'
      return failure('RESOURCE_NOT_FOUND', missing)
    }
    return { kind: 'removeScramUser', name, mechanism }
  }
}

function upsert(upsertion: ScramUpsertion): ApiError | MetadataRecord {
  const { name, mechanism: code, iterations, salt, saltedPassword } = upsertion
  const mechanism = scramMechanismOf(code)
  if (name === '') return failure('UNACCEPTABLE_CREDENTIAL', 'Username must not be empty')
  if (mechanism === null) return unknownMechanism()
  if (iterations < MIN_ITERATIONS) return failure('UNACCEPTABLE_CREDENTIAL', 'Too few iterations')
  if (iterations > MAX_ITERATIONS) return failure('UNACCEPTABLE_CREDENTIAL', 'Too many iterations')
  const how = { salt, iterations }
  return scramUserRecord(
    name,
    mechanism,
    credentialOfSaltedPassword(mechanism, saltedPassword, how),
  )
}

/** Null for a code of Kafka's that means no mechanism. */
function scramMechanismOf(code: number): ScramMechanism | null {
  const known = Object.entries(SCRAM_MECHANISM_CODES).find(([, each]) => each === code)
  return (known?.[0] as ScramMechanism | undefined) ?? null
}

function unknownMechanism(): ApiError {
  return failure('UNSUPPORTED_SASL_MECHANISM', 'Unknown SCRAM mechanism')
}
