// Adds and removes ACLs. Whether the caller may do that was checked before.

import { type Acl, type AclFilter, aclProblem, matchesFilter } from '@weir/security'
import type { MetadataImage } from './image.ts'
import type { MetadataMemory } from './metadata-memory.ts'
import type { MetadataRecord } from './records.ts'
import { type ApiError, type Decision, failure, NO_ERROR } from './requests.ts'

/**
 * Kafka's limit per request.
 * @limit Kafka protocol | ACLs that one request creates or deletes | ACLs | The request fails with INVALID_REQUEST.
 */
const MAX_CHANGES = 10_000

export interface AclDeletion extends ApiError {
  readonly deleted: readonly Acl[]
}

export class AclControl {
  readonly #image: MetadataImage
  readonly #memory: MetadataMemory

  constructor(image: MetadataImage, memory: MetadataMemory) {
    this.#memory = memory
    this.#image = image
  }

  /**
   * Returns one result per ACL, in order. An ACL that exists already is no error, and is not added
   * twice.
   */
  create(acls: readonly Acl[]): Decision<ApiError[]> {
    const records: MetadataRecord[] = []
    const response = acls.map(acl => {
      const problem = aclProblem(acl)
      if (problem !== null) return failure('INVALID_REQUEST', problem)
      if (!this.#image.acls.has(acl)) records.push({ kind: 'acl', ...acl })
      return NO_ERROR
    })
    const error =
      records.length > MAX_CHANGES
        ? failure('INVALID_REQUEST', `Cannot add more than ${MAX_CHANGES} ACLs at once.`)
        : this.#memory.problemOf(records)
    if (error === null) return { records, response }
    return { records: [], response: response.map(() => error) }
  }

  /**
   * Returns one result per filter, in order. Deletes everything that matches, or nothing at all.
   */
  delete(filters: readonly AclFilter[]): Decision<AclDeletion[]> {
    const removed = new Set<Acl>()
    const response: AclDeletion[] = []
    for (const filter of filters) {
      const deleted: Acl[] = []
      for (const acl of this.#image.acls) {
        if (!matchesFilter(acl, filter)) continue
        deleted.push(acl)
        removed.add(acl)
      }
      response.push({ ...NO_ERROR, deleted })
    }
    if (removed.size > MAX_CHANGES) {
      const message = `Cannot remove more than ${MAX_CHANGES} ACLs at once.`
      const refused = { ...failure('INVALID_REQUEST', message), deleted: [] }
      return { records: [], response: response.map(() => refused) }
    }
    const records = [...removed].map(acl => ({ kind: 'removeAcl', ...acl }) as const)
    return { records, response }
  }
}
