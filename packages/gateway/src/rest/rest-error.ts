// Errors of the REST API: an HTTP status, Confluent's code, and a sentence.

import { ClientError, isPassing } from '@weir/client'
import { HttpError } from '@weir/core'
import { EncodeError, type ErrorName, KafkaError } from '@weir/protocol'
import { DataError, SchemaError } from '@weir/schemas'
import { AccessError } from '../access/subject-rights.ts'
import { LoginError } from '../access/users.ts'
import { RegistryError } from '../registry/registry-error.ts'

export class RestError extends Error {
  readonly status: number
  readonly code: number

  constructor(status: number, code: number, message: string) {
    super(message)
    this.name = 'RestError'
    this.status = status
    this.code = code
  }
}

const BAD_REQUEST = [400, 400] as const
const REFUSED = [400, 40002] as const
const TOO_BUSY = [503, 50003] as const

/** Errors that the caller can avoid. Others are faults of the cluster. */
const KAFKA_CODES: ReadonlyMap<ErrorName, readonly [number, number]> = new Map<
  ErrorName,
  readonly [number, number]
>([
  ['UNKNOWN_TOPIC_OR_PARTITION', [404, 40403]],
  ['GROUP_ID_NOT_FOUND', [404, 40403]],
  ['SASL_AUTHENTICATION_FAILED', [401, 40101]],
  ['TOPIC_AUTHORIZATION_FAILED', [403, 40301]],
  ['GROUP_AUTHORIZATION_FAILED', [403, 40301]],
  ['CLUSTER_AUTHORIZATION_FAILED', [403, 40301]],
  ['TRANSACTIONAL_ID_AUTHORIZATION_FAILED', [403, 40301]],
  ['TOPIC_DELETION_DISABLED', [403, 40301]],
  ['TOPIC_ALREADY_EXISTS', REFUSED],
  ['INVALID_TOPIC_EXCEPTION', REFUSED],
  ['INVALID_PARTITIONS', REFUSED],
  ['INVALID_REPLICATION_FACTOR', REFUSED],
  ['INVALID_REPLICA_ASSIGNMENT', REFUSED],
  ['INVALID_CONFIG', REFUSED],
  ['INVALID_REQUEST', REFUSED],
  ['INVALID_GROUP_ID', REFUSED],
  ['POLICY_VIOLATION', REFUSED],
  ['INVALID_RECORD', REFUSED],
  ['INVALID_TIMESTAMP', REFUSED],
  ['CORRUPT_MESSAGE', REFUSED],
  ['MESSAGE_TOO_LARGE', [413, 413]],
  ['UNKNOWN_MEMBER_ID', REFUSED],
  ['NON_EMPTY_GROUP', REFUSED],
  ['OFFSET_OUT_OF_RANGE', REFUSED],
  ['THROTTLING_QUOTA_EXCEEDED', [429, 429]],
  ['REBALANCE_IN_PROGRESS', TOO_BUSY],
  ['ILLEGAL_GENERATION', TOO_BUSY],
])

/** Null for what is a fault of ours. `isSecond`: as the second version of the API has it. */
export function restErrorOf(error: unknown, isSecond = false): RestError | null {
  if (error instanceof RestError) return error
  if (error instanceof HttpError) return new RestError(error.status, error.status, error.message)
  if (error instanceof RegistryError) return new RestError(error.status, error.code, error.message)
  // EncodeError: a text or number of the request does not fit into the Kafka protocol.
  if (error instanceof DataError || error instanceof SchemaError || error instanceof EncodeError) {
    return new RestError(...BAD_REQUEST, error.message)
  }
  if (error instanceof AccessError) return new RestError(403, 40301, error.message)
  if (error instanceof LoginError) return new RestError(401, 40101, error.message)
  if (error instanceof KafkaError) {
    const isTopic = error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION'
    if (isSecond && isTopic) return new RestError(404, 40401, error.message)
    const known = KAFKA_CODES.get(error.errorName)
    if (known !== undefined) return new RestError(...known, error.message)
    return isPassing(error) ? new RestError(...TOO_BUSY, error.message) : null
  }
  if (!(error instanceof ClientError)) return null
  if (error.kind === 'security') return new RestError(401, 40101, error.message)
  return new RestError(...TOO_BUSY, error.message)
}

export function badRequest(message: string): RestError {
  return new RestError(...BAD_REQUEST, message)
}

export function notFound(message: string, code = 404): RestError {
  return new RestError(404, code, message)
}
