// ACLs as the Java tools print them, and the words that they take for operations and patterns.
import {
  ACL_OPERATIONS,
  ACL_PATTERN_TYPES,
  type AclBinding,
  type AclOperation,
  type AclPattern,
  type AclPatternType,
} from '@weir/client'
import { ToolError } from '../parsing/option-parser.ts'

export type AclEntry = Pick<AclBinding, 'principal' | 'host' | 'operation' | 'permission'>

export function patternText(
  { resourceType, name, patternType }: AclPattern,
  className: 'ResourcePattern' | 'ResourcePatternFilter',
): string {
  return `${className}(resourceType=${resourceType}, name=${name}, patternType=${patternType})`
}

export function entryText({ principal, host, operation, permission }: AclEntry): string {
  return `(principal=${principal}, host=${host}, operation=${operation}, permissionType=${permission})`
}

/** `Read`, `DescribeConfigs`, `DESCRIBE_CONFIGS`. */
export function parseOperation(text: string): AclOperation {
  const wanted = text.trim().replaceAll('_', '').toUpperCase()
  for (const name of Object.keys(ACL_OPERATIONS) as AclOperation[]) {
    if (name !== 'ANY' && name.replaceAll('_', '') === wanted) return name
  }
  // As in Kafka an unknown word is found out when it is compared with what the resource knows.
  return 'UNKNOWN' as AclOperation
}

export function parsePatternType(text: string): AclPatternType {
  const name = text.toUpperCase()
  if (Object.hasOwn(ACL_PATTERN_TYPES, name)) return name as AclPatternType
  throw new ToolError(
    `Cannot parse argument '${text}' of option resource-pattern-type
Unknown resource-pattern-type: ${text}`,
    { showsUsage: true },
  )
}
