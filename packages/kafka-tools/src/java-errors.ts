// Formats errors as the Java tools do: the exception's class and message. Scripts match these
// texts.
import { ClientError } from '@weir/client'
import { type ErrorName, KafkaError } from '@weir/protocol'

/** Classes whose name is not the error code in camel case. */
const CLASSES: ReadonlyMap<ErrorName, string> = new Map<ErrorName, string>([
  ['NON_EMPTY_GROUP', 'GroupNotEmptyException'],
  ['TOPIC_ALREADY_EXISTS', 'TopicExistsException'],
  ['INVALID_TOPIC_EXCEPTION', 'InvalidTopicException'],
  ['INVALID_CONFIG', 'InvalidConfigurationException'],
  ['REQUEST_TIMED_OUT', 'TimeoutException'],
  ['MESSAGE_TOO_LARGE', 'RecordTooLargeException'],
  ['CORRUPT_MESSAGE', 'CorruptRecordException'],
  ['COORDINATOR_NOT_AVAILABLE', 'CoordinatorNotAvailableException'],
  ['GROUP_SUBSCRIBED_TO_TOPIC', 'GroupSubscribedToTopicException'],
  ['DELEGATION_TOKEN_AUTH_DISABLED', 'DelegationTokenDisabledException'],
  ['DELEGATION_TOKEN_AUTHORIZATION_FAILED', 'DelegationTokenAuthorizationException'],
  ['DELEGATION_TOKEN_REQUEST_NOT_ALLOWED', 'UnsupportedByAuthenticationException'],
])

export const MISSING_TOPIC = 'This server does not host this topic-partition.'

const MESSAGES: ReadonlyMap<ErrorName, string> = new Map<ErrorName, string>([
  ['GROUP_ID_NOT_FOUND', 'The group id does not exist.'],
  ['NON_EMPTY_GROUP', 'The group is not empty.'],
  [
    'OFFSET_OUT_OF_RANGE',
    'The requested offset is not within the range of offsets maintained by the server.',
  ],
  ['UNKNOWN_TOPIC_OR_PARTITION', MISSING_TOPIC],
  ['POLICY_VIOLATION', 'Request parameters do not satisfy the configured policy.'],
  [
    'GROUP_SUBSCRIBED_TO_TOPIC',
    'Deleting offsets of a topic is forbidden while the consumer group is actively subscribed to it.',
  ],
  ['INVALID_PARTITIONS', 'Number of partitions is below 1.'],
  ['DELEGATION_TOKEN_AUTH_DISABLED', 'Delegation Token feature is not enabled.'],
  ['DELEGATION_TOKEN_NOT_FOUND', 'Delegation Token is not found on server.'],
  ['DELEGATION_TOKEN_OWNER_MISMATCH', 'Specified Principal is not valid Owner/Renewer.'],
  [
    'DELEGATION_TOKEN_REQUEST_NOT_ALLOWED',
    'Delegation Token requests are not allowed on PLAINTEXT/1-way SSL channels and on delegation token authenticated channels.',
  ],
  ['DELEGATION_TOKEN_AUTHORIZATION_FAILED', 'Delegation Token authorization failed.'],
  ['DELEGATION_TOKEN_EXPIRED', 'Delegation Token is expired.'],
  ['INVALID_PRINCIPAL_TYPE', 'Supplied principalType is not supported.'],
])

export function javaClass(name: ErrorName): string {
  const camelCase = name
    .toLowerCase()
    .split('_')
    .map(word => word.charAt(0).toUpperCase() + word.slice(1))
    .join('')
  const suffix = camelCase.endsWith('Exception') ? '' : 'Exception'
  return `org.apache.kafka.common.errors.${CLASSES.get(name) ?? camelCase + suffix}`
}

/** The broker's message without Weir's prefix, such as "topic 'x': ". */
export function javaMessage(error: unknown): string {
  if (error instanceof KafkaError) {
    const at = error.message.indexOf(': ')
    const text = at < 0 ? error.message : error.message.slice(at + 2)
    const isOnlyCode = text === error.errorName
    return isOnlyCode ? (MESSAGES.get(error.errorName) ?? text) : text
  }
  return error instanceof Error ? error.message : String(error)
}

/** Formats an error as `org.apache.kafka.common.errors.XException: message`. */
export function javaException(error: unknown): string {
  if (error instanceof KafkaError) return `${javaClass(error.errorName)}: ${javaMessage(error)}`
  if (error instanceof ClientError && error.kind === 'security') {
    return `org.apache.kafka.common.errors.AuthenticationException: ${error.message}`
  }
  if (error instanceof ClientError) {
    return `org.apache.kafka.common.errors.TimeoutException: ${error.message}`
  }
  return javaMessage(error)
}
