// Counts the memory of the metadata that clients fill with texts of their own: settings, ACLs, quotas, SCRAM users
// and delegation tokens. A node has them in the committed image and, while it is the active controller, in another.

import { MemoryBudget, textBytes } from '@weir/core'
import type { MetadataImage } from './image.ts'
import { CONFIG_RESOURCE, type MetadataRecord } from './records.ts'
import { type ApiError, failure } from './requests.ts'

const SETTING_BYTES = 300
const ENTRY_BYTES = 800
/** Two images and this class hold the texts of a key. */
const COPIES = 3

interface Entry {
  readonly key: string
  /** 0 if the record removes the entry. */
  readonly bytes: number
}

function entry(parts: readonly unknown[], value: string | null, baseBytes = ENTRY_BYTES): Entry {
  const key = parts.join('\0')
  return {
    key,
    bytes: value === null ? 0 : baseBytes + COPIES * textBytes(key) + 2 * textBytes(value),
  }
}

function entryOf(record: MetadataRecord): Entry | null {
  switch (record.kind) {
    case 'config': {
      const { resourceType, resourceName, key, value } = record
      return entry(['config', resourceType, resourceName, key], value, SETTING_BYTES)
    }
    case 'acl':
    case 'removeAcl': {
      const { kind, ...acl } = record
      const fields = Object.entries(acl).map(field => field.join('='))
      return entry(['acl', ...fields.sort()], kind === 'acl' ? '' : null)
    }
    case 'clientQuota': {
      const entity = record.entity.map(({ type, name }) =>
        name === null ? type : `${type}=${name}`,
      )
      return entry(['quota', record.key, ...entity.sort()], record.value === null ? null : '')
    }
    case 'scramUser':
      return entry(['scram', record.mechanism, record.name], record.salt)
    case 'removeScramUser':
      return entry(['scram', record.mechanism, record.name], null)
    case 'delegationToken':
      return entry(
        ['token', record.tokenId],
        [record.owner, ...record.renewers].join(' '.repeat(16)),
      )
    case 'removeDelegationToken':
      return entry(['token', record.tokenId], null)
    default:
      return null
  }
}

export class MetadataMemory {
  readonly #image: MetadataImage
  readonly #budget: MemoryBudget
  readonly #sizes = new Map<string, number>()

  constructor(image: MetadataImage, budget = new MemoryBudget()) {
    this.#image = image
    this.#budget = budget
    for (const record of image.records()) this.replay(record)
  }

  /** Call it before the image replays the record. */
  replay(record: MetadataRecord): void {
    if (record.kind === 'removeTopic') {
      const resourceName = this.#image.topicById(record.topicId)?.name ?? ''
      const resourceType = CONFIG_RESOURCE.topic
      for (const key of this.#image.topicConfigs(resourceName).keys()) {
        this.replay({ kind: 'config', resourceType, resourceName, key, value: null })
      }
    }
    const found = entryOf(record)
    if (found === null) return
    this.#budget.usedBytes += this.#growthOf(found)
    if (found.bytes === 0) this.#sizes.delete(found.key)
    else this.#sizes.set(found.key, found.bytes)
  }

  /** The error for a decision whose records there is no room for; null if there is. */
  problemOf(records: readonly MetadataRecord[]): ApiError | null {
    let growth = 0
    for (const record of records) {
      const found = entryOf(record)
      if (found !== null) growth += this.#growthOf(found)
    }
    if (this.#budget.admits(growth)) return null
    const message = `The controller has no memory left for settings, ACLs, quotas and credentials, which may take up to ${this.#budget.limitBytes} bytes.`
    return failure('POLICY_VIOLATION', message)
  }

  #growthOf({ key, bytes }: Entry): number {
    return bytes - (this.#sizes.get(key) ?? 0)
  }
}
