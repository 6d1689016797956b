// How `weir acls` writes users, operations and resources: `alice`, `read,write`, `topic/orders`, and
// `topic/orders-*` for every name that begins so.
import {
  ACL_OPERATIONS,
  type AclOperation,
  type AclPattern,
  type AclPatternType,
  type AclResourceType,
} from '@weir/client'
import { UsageError } from '../errors.ts'
import { nearest } from './nearest.ts'

const TYPES: ReadonlyMap<string, AclResourceType> = new Map<string, AclResourceType>([
  ['topic', 'TOPIC'],
  ['group', 'GROUP'],
  ['transactional-id', 'TRANSACTIONAL_ID'],
  ['delegation-token', 'DELEGATION_TOKEN'],
  ['user', 'USER'],
])

/**
 * `alice` is User:alice, `*` is everybody; what has a type keeps it. Types begin with a capital: users of
 * Kubernetes are called system:serviceaccount:NAMESPACE:NAME.
 */
export function parsePrincipal(text: string): string {
  return /^[A-Z]\w*:/.test(text) ? text : `User:${text}`
}

export function parseOperations(text: string): AclOperation[] {
  return text.split(',').map(word => {
    const name = word.trim().replaceAll('-', '_').toUpperCase()
    if (name !== 'ANY' && Object.hasOwn(ACL_OPERATIONS, name)) return name as AclOperation
    const words = Object.keys(ACL_OPERATIONS).filter(each => each !== 'ANY')
    const near = nearest(name, words)
    const advice =
      near === null
        ? `one of ${words.map(operationWord).join(', ')}`
        : `did you mean '${operationWord(near)}'?`
    throw new UsageError(`'${word}' is not an operation: ${advice}`)
  })
}

export function operationWord(operation: string): string {
  return operation.toLowerCase().replaceAll('_', '-')
}

/** `cluster`, or TYPE/NAME, where a last `*` stands for any ending and `*` alone for every name. */
export function parsePattern(text: string): AclPattern {
  if (text === 'cluster') {
    return { resourceType: 'CLUSTER', name: 'kafka-cluster', patternType: 'LITERAL' }
  }
  const slash = text.indexOf('/')
  const resourceType = TYPES.get(text.slice(0, slash))
  const name = text.slice(slash + 1)
  if (slash < 0 || resourceType === undefined || name === '') {
    const types = [...TYPES.keys()].map(type => `${type}/NAME`)
    throw new UsageError(`'${text}' is not a resource: use cluster, ${types.join(', ')}`)
  }
  if (name === '*' || !name.endsWith('*')) return { resourceType, name, patternType: 'LITERAL' }
  return { resourceType, name: name.slice(0, -1), patternType: 'PREFIXED' }
}

export function patternWord({
  resourceType,
  name,
  patternType,
}: {
  readonly resourceType: AclResourceType
  readonly name: string
  readonly patternType: AclPatternType
}): string {
  if (resourceType === 'CLUSTER') return 'cluster'
  const type = [...TYPES].find(([, each]) => each === resourceType)?.[0] ?? resourceType
  return `${type}/${name}${patternType === 'PREFIXED' ? '*' : ''}`
}
