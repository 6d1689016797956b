// GET access: who can log in, the ACLs and the quotas, as far as the user may see them. GET access/why:
// whether somebody may do something, and which rule says so. Users may always ask about themselves.

import { decisionOf, plainUsersOf } from '@weir/broker/inspect'
import type { HttpResponse } from '@weir/core'
import {
  describeAclsApi,
  describeClientQuotasApi,
  describeUserScramCredentialsApi,
  explainAccessApi,
} from '@weir/protocol'
import {
  type AclOperation,
  ANY_ACL,
  CLUSTER_NAME,
  codesOfFilter,
  nameOfCode,
  OPERATIONS,
  OPERATIONS_BY_TYPE,
  PATTERN_TYPES,
  PERMISSIONS,
  RESOURCE_TYPES,
  type ResourceType,
  SCRAM_MECHANISM_CODES,
  Subject,
} from '@weir/security'
import { hasLogin, securityProtocolOf } from '@weir/settings'
import { type ApiCall, json, missingRight, throwKafkaError } from '../call/api-call.ts'
import { invalid } from '../call/input.ts'
import type { Access, AccessDecision, Quota } from '../types.ts'

const LOOPBACK = '127.0.0.1'

export async function listAccess(call: ApiCall): Promise<HttpResponse> {
  const { authorizer, settings } = call.services
  const lackOf = (operation: AclOperation) =>
    call.sees(operation, 'CLUSTER', CLUSTER_NAME)
      ? null
      : missingRight(operation, 'CLUSTER', CLUSTER_NAME)
  const describe = lackOf('DESCRIBE')
  const configs = lackOf('DESCRIBE_CONFIGS')
  const isOn = authorizer.parts !== null
  return json<Access>({
    hasAuthorizer: isOn,
    user: call.viewer.principal,
    superUsers: configs === null ? listed(settings.get('super.users')) : [],
    users: describe === null ? await usersOf(call, configs === null) : [],
    acls: describe === null && isOn ? await aclsOf(call) : [],
    quotas: configs === null ? await quotasOf(call) : [],
    lacks: { users: describe, acls: describe, quotas: configs },
  })
}

const listed = (text: string) =>
  text
    .split(';')
    .map(each => each.trim())
    .filter(each => each !== '')

/** By name, with the ways in which they log in. Users of PLAIN are those in the settings of this node. */
async function usersOf(call: ApiCall, withSettings: boolean) {
  const { results } = await call.run(describeUserScramCredentialsApi, { users: null })
  const users = new Map<string, Set<string>>()
  const add = (name: string, mechanism: string) => {
    users.set(name, (users.get(name) ?? new Set()).add(mechanism))
  }
  for (const { user, credentialInfos } of results) {
    for (const { mechanism } of credentialInfos) {
      add(user, nameOfCode(SCRAM_MECHANISM_CODES, mechanism) ?? 'SCRAM')
    }
  }
  if (withSettings) for (const name of plainNames(call)) add(name, 'PLAIN')
  return [...users]
    .map(([name, mechanisms]) => ({ name, mechanisms: [...mechanisms].sort() }))
    .sort((a, b) => (a.name < b.name ? -1 : 1))
}

function plainNames({ services }: ApiCall): string[] {
  const { servers, settings, env } = services
  return servers.all.flatMap(({ listener: { name, kind } }) => {
    const { current } = settings
    if (kind !== 'broker' || !hasLogin(securityProtocolOf(current, name))) return []
    const mechanisms: readonly string[] = current.forListener(name, 'sasl.enabled.mechanisms')
    if (!mechanisms.includes('PLAIN')) return []
    try {
      return [...plainUsersOf(current, name).keys()]
    } catch (error) {
      env.log.debug('the users of a listener cannot be read', { listener: name, error })
      return []
    }
  })
}

async function aclsOf(call: ApiCall) {
  const response = await call.run(describeAclsApi, codesOfFilter(ANY_ACL))
  throwKafkaError(response.errorCode, response.errorMessage)
  return response.resources.flatMap(({ resourceType, resourceName, patternType, acls }) =>
    acls.map(({ principal, host, operation, permissionType }) => ({
      principal,
      host,
      operation: nameOfCode(OPERATIONS, operation) ?? 'UNKNOWN',
      isAllowed: permissionType === PERMISSIONS.ALLOW,
      type: nameOfCode(RESOURCE_TYPES, resourceType) ?? 'UNKNOWN',
      name: resourceName,
      isPrefix: patternType === PATTERN_TYPES.PREFIXED,
    })),
  )
}

async function quotasOf(call: ApiCall): Promise<Quota[]> {
  const response = await call.run(describeClientQuotasApi, { components: [], strict: false })
  throwKafkaError(response.errorCode, response.errorMessage)
  return (response.entries ?? []).map(({ entity, values }) => ({
    entity: entity.map(({ entityType, entityName }) => [entityType, entityName]),
    values: values.map(({ key, value }) => [key, value]),
  }))
}

export async function explainAccess(call: ApiCall): Promise<HttpResponse> {
  const { query } = call
  const asked = query.get('user') || call.viewer.principal
  const principal = asked.includes(':') ? asked : `User:${asked}`
  const host = query.get('from') || LOOPBACK
  const type = wordIn(RESOURCE_TYPES, query.get('type') || 'topic', 'type')
  const name = type === 'CLUSTER' ? CLUSTER_NAME : (query.get('name') ?? '')
  if (name === '') throw invalid(`'name' must be the name of a ${type.toLowerCase()}`)
  const operation = operationOf(type, query.get('operation') ?? '')
  const question = { principal, host, operation, type, name }
  const isOwn = principal === call.viewer.principal
  if (isOwn && !call.sees('DESCRIBE', 'CLUSTER', CLUSTER_NAME)) {
    const reason = 'seeing the rule requires the DESCRIBE permission on the cluster'
    const { parts } = call.services.authorizer
    const subject = new Subject(principal, call.user.host)
    const own = { operation, resourceType: type, resourceName: name }
    const isAllowed = parts === null || decisionOf(parts, subject, own).isAllowed
    return json<AccessDecision>({ ...question, host: call.user.host, isAllowed, reason })
  }
  call.need('DESCRIBE', 'CLUSTER', CLUSTER_NAME)
  const { errorCode, isAllowed, reason } = await call.run(explainAccessApi, {
    principal,
    host,
    operation: OPERATIONS[operation],
    resourceType: RESOURCE_TYPES[type],
    resourceName: name,
  })
  throwKafkaError(errorCode)
  return json<AccessDecision>({ ...question, isAllowed, reason })
}

function operationOf(type: ResourceType, text: string): AclOperation {
  const operation = wordIn(OPERATIONS, text, 'operation')
  const possible = OPERATIONS_BY_TYPE[type]
  if (possible.includes(operation)) return operation
  const words = possible.map(each => each.toLowerCase().replaceAll('_', '-')).join(', ')
  throw invalid(`the operations on a ${type.toLowerCase()} are ${words}`)
}

/** `describe-configs` is DESCRIBE_CONFIGS. */
function wordIn<Name extends string>(
  table: Readonly<Record<Name, number>>,
  text: string,
  what: string,
): Name {
  const name = text.toUpperCase().replaceAll('-', '_')
  if (Object.hasOwn(table, name)) return name as Name
  const words = Object.keys(table).map(each => each.toLowerCase().replaceAll('_', '-'))
  throw invalid(`'${what}' must be one of ${words.join(', ')}`)
}
