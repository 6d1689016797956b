// Turns the error of a command into one sentence that says what to do.
import { ClientError } from '@weir/client'
import { DiskError, NetError, OperatorError } from '@weir/core'
import { type ErrorName, KafkaError } from '@weir/protocol'
import { CommandError } from './errors.ts'

const MISSING_ACL = "an administrator can find the missing ACL with 'weir acls suggest USER'"

/** Advice for the error codes that users meet. */
const ADVICE: ReadonlyMap<ErrorName, string> = new Map<ErrorName, string>([
  ['UNKNOWN_TOPIC_OR_PARTITION', "'weir topics list' shows the existing topics"],
  ['TOPIC_AUTHORIZATION_FAILED', MISSING_ACL],
  ['GROUP_AUTHORIZATION_FAILED', MISSING_ACL],
  ['CLUSTER_AUTHORIZATION_FAILED', MISSING_ACL],
  ['TRANSACTIONAL_ID_AUTHORIZATION_FAILED', MISSING_ACL],
  [
    'SECURITY_DISABLED',
    'ACLs are not enforced until the nodes start with authorizer.class.name=weir.authorizer and super.users',
  ],
  ['GROUP_ID_NOT_FOUND', "'weir groups list' shows the existing groups"],
  ['TOPIC_ALREADY_EXISTS', "choose another name, or change it with 'weir topics alter'"],
  ['NON_EMPTY_GROUP', 'stop its members first'],
  ['INVALID_CONFIG', "see 'weir configs explain NAME'"],
  [
    'MESSAGE_TOO_LARGE',
    "raise the limit with 'weir configs set topic/NAME max.message.bytes=BYTES', or send smaller batches",
  ],
  ['NOT_ENOUGH_REPLICAS', "too few replicas are in sync: see 'weir topics describe'"],
  [
    'KAFKA_STORAGE_ERROR',
    "the broker's disk is full or damaged: see its log and 'weir doctor --data-dir DIRECTORY'",
  ],
  [
    'CORRUPT_MESSAGE',
    "the data was damaged on the broker's disk or in transit: check the disk with 'weir doctor --data-dir DIRECTORY'",
  ],
  ['INVALID_REPLICATION_FACTOR', "'weir cluster describe' lists the brokers"],
  [
    'REQUEST_TIMED_OUT',
    "check for an active controller with 'weir quorum status', and for offline or lagging replicas with 'weir topics describe'",
  ],
  ['NOT_CONTROLLER', "there is no active controller: see 'weir quorum status'"],
  ['COORDINATOR_NOT_AVAILABLE', 'the coordinator is starting: try again'],
])

export function describeFailure(error: unknown): string {
  if (error instanceof ClientError) return describeClientError(error)
  if (error instanceof KafkaError) {
    const advice = ADVICE.get(error.errorName)
    const message = error.message.replace(/\.$/, '')
    return advice === undefined ? message : `${message}; ${advice}`
  }
  const isForUsers =
    error instanceof CommandError ||
    error instanceof OperatorError ||
    error instanceof DiskError ||
    error instanceof NetError
  if (isForUsers) return error.message
  // This is a bug in Weir: the full stack helps whoever reports it.
  if (error instanceof Error) return `unexpected ${error.stack ?? error.message}`
  return `unexpected error: ${String(error)}`
}

function describeClientError(error: ClientError): string {
  switch (error.kind) {
    case 'connect':
      return `${error.message}. Start a broker with 'weir start', or name another address with --bootstrap.`
    case 'closed':
      return `${error.message}. Check that this is a Kafka listener. A listener with TLS or SASL needs --command-config. Run 'weir doctor --bootstrap ${error.address}' for details.`
    case 'timeout':
      if (error.isOfController) {
        return `${error.message}. This request needs an active controller: check that a majority of the voters is running.`
      }
      return `${error.message}. Raise --timeout, or run 'weir doctor' for details.`
    case 'security':
    case 'unsupported':
    case 'unknown':
    case 'ended':
      return error.message
    default:
      return error.message
  }
}
