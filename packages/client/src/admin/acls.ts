// ACLs in Kafka's words, and what brokers of Weir tell about them besides.

import {
  createAclsApi,
  deleteAclsApi,
  describeAclsApi,
  explainAccessApi,
  recentNeedsApi,
} from '@weir/protocol'
import { OPERATIONS, PATTERN_TYPES, PERMISSIONS, RESOURCE_TYPES } from '@weir/security'
import type { Cluster } from '../cluster.ts'
import { checkCode } from '../errors.ts'
import { liveBrokers } from './cluster-description.ts'
import { askController } from './controller-request.ts'

/** Kafka's numbers. */
export const ACL_RESOURCE_TYPES = { ANY: 1, ...RESOURCE_TYPES } as const
export const ACL_PATTERN_TYPES = { ANY: 1, MATCH: 2, ...PATTERN_TYPES } as const
export const ACL_OPERATIONS = { ANY: 1, ...OPERATIONS } as const
export const ACL_PERMISSIONS = { ANY: 1, ...PERMISSIONS } as const

export type AclResourceType = keyof typeof ACL_RESOURCE_TYPES
export type AclPatternType = keyof typeof ACL_PATTERN_TYPES
export type AclOperation = keyof typeof ACL_OPERATIONS
export type AclPermission = keyof typeof ACL_PERMISSIONS

export interface AclPattern {
  readonly resourceType: AclResourceType
  readonly name: string
  readonly patternType: AclPatternType
}

export interface AclBinding extends AclPattern {
  /** TYPE:NAME */
  readonly principal: string
  readonly host: string
  readonly operation: AclOperation
  readonly permission: AclPermission
}

/** Null names, and ANY, fit everything. */
export type AclBindingFilter = {
  readonly [Key in keyof AclBinding]: Key extends 'name' | 'principal' | 'host'
    ? string | null
    : AclBinding[Key]
}

export const ANY_ACL: AclBindingFilter = {
  resourceType: 'ANY',
  name: null,
  patternType: 'ANY',
  principal: null,
  host: null,
  operation: 'ANY',
  permission: 'ANY',
}

/** Throws KafkaError. */
export async function describeAcls(
  cluster: Cluster,
  filter: AclBindingFilter,
): Promise<AclBinding[]> {
  const { errorCode, errorMessage, resources } = await cluster.retry(() =>
    cluster.request('any', describeAclsApi, codesOfFilter(filter)),
  )
  checkCode(errorCode, 'ACLs', errorMessage)
  return resources.flatMap(({ acls, ...pattern }) =>
    acls.map(acl => bindingOf({ ...pattern, ...acl })),
  )
}

/** Throws KafkaError for the first ACL that was refused; the others are there then. */
export async function createAcls(cluster: Cluster, acls: readonly AclBinding[]): Promise<void> {
  const creations = acls.map(acl => ({
    resourceType: ACL_RESOURCE_TYPES[acl.resourceType],
    resourceName: acl.name,
    resourcePatternType: ACL_PATTERN_TYPES[acl.patternType],
    principal: acl.principal,
    host: acl.host,
    operation: ACL_OPERATIONS[acl.operation],
    permissionType: ACL_PERMISSIONS[acl.permission],
  }))
  const { results } = await askController(
    cluster,
    () => cluster.request('controller', createAclsApi, { creations }),
    answer => answer.results,
  )
  for (const [index, { errorCode, errorMessage }] of results.entries()) {
    checkCode(errorCode, `ACL for ${acls[index]?.principal}`, errorMessage)
  }
}

/** Returns what was removed. Throws KafkaError. */
export async function deleteAcls(
  cluster: Cluster,
  filters: readonly AclBindingFilter[],
): Promise<AclBinding[]> {
  const request = { filters: filters.map(codesOfFilter) }
  const { filterResults } = await askController(
    cluster,
    () => cluster.request('controller', deleteAclsApi, request),
    answer => answer.filterResults,
  )
  return filterResults.flatMap(({ errorCode, errorMessage, matchingAcls }) => {
    checkCode(errorCode, 'filter of ACLs', errorMessage)
    return matchingAcls.map(bindingOf)
  })
}

export interface AccessQuestion {
  readonly principal: string
  readonly host: string
  readonly operation: AclOperation
  readonly resourceType: AclResourceType
  readonly name: string
}

/** Whether somebody may do something, and why. Only brokers of Weir know. */
export async function explainAccess(
  cluster: Cluster,
  { principal, host, operation, resourceType, name }: AccessQuestion,
): Promise<{ readonly isAllowed: boolean; readonly reason: string }> {
  const connection = await cluster.connectionTo('any')
  const { errorCode, isAllowed, reason } = await connection.requestAt(explainAccessApi, 0, {
    principal,
    host,
    operation: ACL_OPERATIONS[operation],
    resourceType: ACL_RESOURCE_TYPES[resourceType],
    resourceName: name,
  })
  checkCode(errorCode, 'access')
  return { isAllowed, reason }
}

export interface RecentNeed {
  readonly operation: AclOperation
  readonly resourceType: AclResourceType
  readonly name: string
  readonly isAllowed: boolean
}

/** What a principal's last requests needed, over all brokers. Only brokers of Weir know. */
export async function recentNeeds(cluster: Cluster, principal: string): Promise<RecentNeed[]> {
  const brokers = await liveBrokers(cluster)
  const answers = await Promise.all(
    brokers.map(async ({ nodeId }) => {
      const connection = await cluster.connectionTo(nodeId)
      return await connection.requestAt(recentNeedsApi, 0, { principal })
    }),
  )
  return answers.flatMap(({ errorCode, needs }) => {
    checkCode(errorCode, `recent requests of ${principal}`)
    return needs.map(need => ({
      operation: wordOf(ACL_OPERATIONS, need.operation),
      resourceType: wordOf(ACL_RESOURCE_TYPES, need.resourceType),
      name: need.resourceName,
      isAllowed: need.isAllowed,
    }))
  })
}

function codesOfFilter(filter: AclBindingFilter) {
  return {
    resourceTypeFilter: ACL_RESOURCE_TYPES[filter.resourceType],
    resourceNameFilter: filter.name,
    patternTypeFilter: ACL_PATTERN_TYPES[filter.patternType],
    principalFilter: filter.principal,
    hostFilter: filter.host,
    operation: ACL_OPERATIONS[filter.operation],
    permissionType: ACL_PERMISSIONS[filter.permission],
  }
}

interface BindingCodes {
  readonly resourceType: number
  readonly resourceName: string
  readonly patternType: number
  readonly principal: string
  readonly host: string
  readonly operation: number
  readonly permissionType: number
}

function bindingOf(codes: BindingCodes): AclBinding {
  return {
    resourceType: wordOf(ACL_RESOURCE_TYPES, codes.resourceType),
    name: codes.resourceName,
    patternType: wordOf(ACL_PATTERN_TYPES, codes.patternType),
    principal: codes.principal,
    host: codes.host,
    operation: wordOf(ACL_OPERATIONS, codes.operation),
    permission: wordOf(ACL_PERMISSIONS, codes.permissionType),
  }
}

/** A number that is newer than this client is shown as itself. */
function wordOf<Word extends string>(table: Readonly<Record<Word, number>>, code: number): Word {
  for (const word in table) if (table[word] === code) return word
  return `UNKNOWN(${code})` as Word
}
