// Client quotas: checks and applies changes.

import {
  type EntityType,
  entityProblem,
  type QuotaEntity,
  quotaKeyProblem,
  quotaProblem,
} from '@weir/security'
import type { MetadataImage } from './image.ts'
import type { MetadataMemory } from './metadata-memory.ts'
import type { ClientQuotaRecord } from './records.ts'
import { type ApiError, type Decision, failure, NO_ERROR } from './requests.ts'

export interface QuotaAlteration {
  /** A null name means the default of the type. */
  readonly entity: readonly { readonly type: string; readonly name: string | null }[]
  /** A null value removes the quota. */
  readonly changes: readonly { readonly key: string; readonly value: number | null }[]
}

export class QuotaControl {
  readonly #image: MetadataImage
  readonly #memory: MetadataMemory

  constructor(image: MetadataImage, memory: MetadataMemory) {
    this.#memory = memory
    this.#image = image
  }

  /** Returns one result per alteration, in order. Each is applied as a whole or not at all. */
  alter(alterations: readonly QuotaAlteration[], validateOnly: boolean): Decision<ApiError[]> {
    const records: ClientQuotaRecord[] = []
    const response = alterations.map(alteration => {
      const problem = alterationProblem(alteration)
      if (problem !== null) return failure('INVALID_REQUEST', problem)
      for (const record of this.#changes(alteration)) records.push(record)
      return NO_ERROR
    })
    const lack = this.#memory.problemOf(records)
    if (lack !== null) return { records: [], response: response.map(() => lack) }
    return { records: validateOnly ? [] : records, response }
  }

  *#changes({ entity, changes }: QuotaAlteration): Generator<ClientQuotaRecord> {
    const present = this.#image.quotas.valuesOf(entityOf(entity))
    for (const { key, value } of changes) {
      if ((present?.get(key) ?? null) === value) continue
      yield { kind: 'clientQuota', entity, key, value: value === null ? null : String(value) }
    }
  }
}

function alterationProblem({ entity, changes }: QuotaAlteration): string | null {
  const wrong = entityProblem(entity.map(({ type, name }) => [type, name] as const))
  if (wrong !== null) return wrong
  const checked = entityOf(entity)
  for (const { key, value } of changes) {
    const problem =
      value === null ? quotaKeyProblem(checked, key) : quotaProblem(checked, key, value)
    if (problem !== null) return problem
  }
  return null
}

function entityOf(entity: QuotaAlteration['entity']): QuotaEntity {
  return new Map(entity.map(({ type, name }) => [type as EntityType, name] as const))
}
