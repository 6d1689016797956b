// The limits of what a change may add to the registry. They are checked before it is written: whatever is in the topic
// is always replayed, and a deletion is never refused for lack of room.

import { refusal } from './registry-error.ts'
import type { RegistryState } from './registry-state.ts'
import type { RegistryRecord } from './registry-types.ts'
import { memoryOf } from './stored-schema.ts'

/** @limit Schema registry | Memory of all versions and settings together: their schema strings, and about 2 KB for each | bytes | New versions and settings are refused with status 422 until others are deleted permanently. */
export const MAX_REGISTRY_BYTES = 256 * 1024 * 1024
/** @limit Schema registry | Metadata, rules and references of one version, or the settings of one subject, as JSON | bytes | The request is refused with status 422. */
export const MAX_BESIDE_BYTES = 1024 * 1024
/** @limit Schema registry | One change in the topic `_schemas`, such as a version in its canonical form | bytes | The request is refused with status 422. */
export const MAX_CHANGE_BYTES = 8 * 1024 * 1024
/** The most that a record takes in a batch beside its key and value. */
const RECORD_OVERHEAD_BYTES = 32

/** Throws RegistryError. */
export function checkRoom(
  state: RegistryState,
  records: readonly RegistryRecord[],
  maxBytes: number = MAX_REGISTRY_BYTES,
): void {
  let changeBytes = 0
  let addedBytes = 0
  for (const { key, value } of records) {
    changeBytes += RECORD_OVERHEAD_BYTES + Buffer.byteLength(key) + Buffer.byteLength(value ?? '')
    addedBytes -= state.bytesOf(key)
    if (value === null) continue
    const parsed = JSON.parse(value) as Record<string, unknown>
    // These records belong to deletions.
    if (parsed['deleted'] === true || /"keytype":"(DELETE_SUBJECT|NOOP)"/.test(key)) continue
    checkBeside({ ...parsed, schema: undefined })
    addedBytes += memoryOf(key, parsed)
  }
  if (changeBytes > MAX_CHANGE_BYTES) {
    const message = `the change needs ${changeBytes} bytes in the schemas topic, and the limit is ${MAX_CHANGE_BYTES}`
    throw refusal('schema too large', message)
  }
  if (addedBytes > 0 && state.bytes + addedBytes > maxBytes) {
    const message = `the registry holds ${state.bytes} bytes, and the limit is ${maxBytes}: delete unused versions with permanent=true`
    throw refusal('schema too large', message)
  }
}

/** Throws RegistryError if what stands beside the text of a schema is too large. */
export function checkBeside(beside: object): void {
  const bytes = Buffer.byteLength(JSON.stringify(beside))
  if (bytes <= MAX_BESIDE_BYTES) return
  const message = `metadata, rules and references have ${bytes} bytes, and the limit is ${MAX_BESIDE_BYTES}`
  throw refusal('schema too large', message)
}
