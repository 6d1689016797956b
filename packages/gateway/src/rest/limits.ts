// The limits of the bodies and records of the REST API.

import { type BodyLimits, type Env, type JsonLimits, scaledToHeap } from '@weir/core'

/** @limit REST Proxy | Body of a produce request, or one record of a v3 stream | bytes | The request or record is refused with 413. */
export const MAX_PRODUCE_BYTES = 8 * 1024 * 1024
/** @limit REST Proxy | JSON in a produce request, or in one record of a v3 stream | values | The request or record is refused with 413 before it is parsed. */
export const MAX_PRODUCE_VALUES = 1_000_000
/** @limit REST Proxy | JSON objects and arrays among those values | values | The request or record is refused with 413 before it is parsed. */
export const MAX_PRODUCE_CONTAINERS = 200_000
/** @limit REST Proxy | Body of any other request | bytes | The request is refused with status 413. */
export const MAX_BODY_BYTES = 1024 * 1024
/** @limit REST Proxy | JSON in the body of any other request | values | The request is refused with status 413 before it is parsed. */
export const MAX_BODY_VALUES = 50_000
/** @limit REST Proxy | Records in a v2 produce request | records | The request is refused with status 400. */
export const MAX_V2_RECORDS = 10_000
/** @limit REST Proxy | Records in a v3 records:batch request | records | The request is refused with status 400. */
export const MAX_V3_BATCH_RECORDS = 1_000

export const PRODUCE_LIMITS: Required<BodyLimits> = {
  maxBytes: MAX_PRODUCE_BYTES,
  json: { maxValues: MAX_PRODUCE_VALUES, maxContainers: MAX_PRODUCE_CONTAINERS },
}
/** @limit REST Proxy | JSON in a consumed record; a fifth of the values may be objects and arrays | values | The request gets status 413, which names the offset. With a heap below 2 GiB the limit is lower, down to 1,000,000. */
export const MAX_CONSUMED_VALUES = 10_000_000

export function consumedJsonLimits(env: Env): JsonLimits {
  const maxValues = scaledToHeap(env, MAX_PRODUCE_VALUES, MAX_CONSUMED_VALUES)
  return { maxValues, maxContainers: Math.floor(maxValues / 5) }
}

export const BODY_LIMITS: BodyLimits = {
  maxBytes: MAX_BODY_BYTES,
  json: { maxValues: MAX_BODY_VALUES },
}
