// ACLs and their terms, with Kafka's codes.

export const RESOURCE_TYPES = {
  TOPIC: 2,
  GROUP: 3,
  CLUSTER: 4,
  TRANSACTIONAL_ID: 5,
  DELEGATION_TOKEN: 6,
  USER: 7,
} as const

export const OPERATIONS = {
  ALL: 2,
  READ: 3,
  WRITE: 4,
  CREATE: 5,
  DELETE: 6,
  ALTER: 7,
  DESCRIBE: 8,
  CLUSTER_ACTION: 9,
  DESCRIBE_CONFIGS: 10,
  ALTER_CONFIGS: 11,
  IDEMPOTENT_WRITE: 12,
  CREATE_TOKENS: 13,
  DESCRIBE_TOKENS: 14,
  TWO_PHASE_COMMIT: 15,
} as const

export const PATTERN_TYPES = { LITERAL: 3, PREFIXED: 4 } as const
export const PERMISSIONS = { DENY: 2, ALLOW: 3 } as const

export type ResourceType = keyof typeof RESOURCE_TYPES
export type AclOperation = keyof typeof OPERATIONS
export type PatternType = keyof typeof PATTERN_TYPES
export type Permission = keyof typeof PERMISSIONS

/** The name of the only resource of type CLUSTER. */
export const CLUSTER_NAME = 'kafka-cluster'
/** As a literal name it means all resources of the type; as a host, all addresses. */
export const WILDCARD = '*'
export const ANYBODY = 'User:*'

export interface Acl {
  readonly resourceType: ResourceType
  readonly resourceName: string
  readonly patternType: PatternType
  /** TYPE:NAME, such as 'User:alice'. */
  readonly principal: string
  /** An IP address, or '*'. */
  readonly host: string
  readonly operation: AclOperation
  readonly permission: Permission
}

/** The operations that exist for each type of resource, in the order in which kafka-acls names them. */
export const OPERATIONS_BY_TYPE: Readonly<Record<ResourceType, readonly AclOperation[]>> = {
  TOPIC: [
    'READ',
    'WRITE',
    'CREATE',
    'DESCRIBE',
    'DELETE',
    'ALTER',
    'DESCRIBE_CONFIGS',
    'ALTER_CONFIGS',
  ],
  GROUP: ['READ', 'DESCRIBE', 'DELETE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  CLUSTER: [
    'CREATE',
    'CLUSTER_ACTION',
    'DESCRIBE_CONFIGS',
    'ALTER_CONFIGS',
    'IDEMPOTENT_WRITE',
    'ALTER',
    'DESCRIBE',
  ],
  TRANSACTIONAL_ID: ['DESCRIBE', 'WRITE', 'TWO_PHASE_COMMIT'],
  DELEGATION_TOKEN: ['DESCRIBE'],
  USER: ['CREATE_TOKENS', 'DESCRIBE_TOKENS'],
}

/** Returns why this is not a valid ACL, in Kafka's words, or null if it is valid. */
export function aclProblem({ resourceType, resourceName, principal }: Acl): string | null {
  if (resourceType === 'CLUSTER' && resourceName !== CLUSTER_NAME) {
    return `The only valid name for the CLUSTER resource is ${CLUSTER_NAME}`
  }
  if (resourceName === '') return 'Invalid empty resource name'
  if (principal.includes(':')) return null
  return (
    `Could not parse principal from \`${principal}\` ` +
    '(no colon is present separating the principal type from the principal name)'
  )
}

/** The name of a code in the table. Null for an unknown code. */
export function nameOfCode<Name extends string>(
  table: Readonly<Record<Name, number>>,
  code: number,
): Name | null {
  for (const name in table) if (table[name] === code) return name
  return null
}

/** Formats an ACL for messages: `User:alice allows READ on TOPIC 'orders'`. */
export function describeAcl(acl: Acl): string {
  const verb = acl.permission === 'ALLOW' ? 'allows' : 'denies'
  const where = acl.host === WILDCARD ? '' : ` from ${acl.host}`
  return `${acl.principal} ${verb} ${acl.operation}${where} on ${describeResource(acl)}`
}

function describeResource({ resourceType, resourceName, patternType }: Acl): string {
  return patternType === 'PREFIXED'
    ? `${resourceType} names that begin with '${resourceName}'`
    : `${resourceType} '${resourceName}'`
}
