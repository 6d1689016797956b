// The limits of the bodies and records of the REST API.

import type { BodyLimits } from '@weir/core'

/** @limit REST Proxy | Body of a produce request, or one record of a v3 stream | bytes | The request or record is refused with 413. */
export const MAX_PRODUCE_BYTES = 8 * 1024 * 1024
/** @limit REST Proxy | JSON in a produce request, in one record of a v3 stream, or in a consumed record | values | The request or record is refused with 413 before it is parsed. */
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
export const BODY_LIMITS: BodyLimits = {
  maxBytes: MAX_BODY_BYTES,
  json: { maxValues: MAX_BODY_VALUES },
}
