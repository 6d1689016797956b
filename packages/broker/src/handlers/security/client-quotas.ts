// DescribeClientQuotas, versions 0-1, and AlterClientQuotas, versions 0-1.
// v1 flexible.
// Difference from Kafka: none known.

import {
  type AlterClientQuotasRequest,
  type AlterClientQuotasResponseInit,
  type DescribeClientQuotasRequest,
  type DescribeClientQuotasResponseInit,
  errorCode,
  errorText,
  KafkaError,
} from '@weir/protocol'
import { canonicalAddress, ENTITY_TYPES, type QuotaEntity } from '@weir/security'
import type { KafkaFailure } from '../../server/api-row.ts'
import type { HandlerResult, RequestContext } from '../../server/request-context.ts'
import type { ControllerServices, ControlServices } from '../services.ts'
import { fromFreshMetadata } from '../topics/fresh-metadata.ts'

type Components = DescribeClientQuotasRequest['components']
type Component = Components[number]

const EXACT = 0
const DEFAULT = 1
const ANY_NAME = 2

export function handleDescribeClientQuotas(
  services: ControlServices,
  _context: RequestContext,
  { components, strict }: DescribeClientQuotasRequest,
): HandlerResult<DescribeClientQuotasResponseInit> {
  checkComponents(components)
  const isAsked = (entity: QuotaEntity) =>
    (!strict || entity.size === components.length) &&
    components.every(component => matches(component, entity))
  return fromFreshMetadata(services, () => ({
    errorCode: 0,
    errorMessage: null,
    entries: [...services.metadata.quotas.entries]
      .filter(({ entity }) => isAsked(entity))
      .map(({ entity, values }) => ({
        entity: [...entity].map(([entityType, entityName]) => ({ entityType, entityName })),
        values: [...values].map(([key, value]) => ({ key, value })),
      })),
  }))
}

function matches({ entityType, matchType, match }: Component, entity: QuotaEntity): boolean {
  const name = entity.get(entityType as 'user')
  if (name === undefined) return false
  if (matchType === ANY_NAME) return true
  if (matchType === DEFAULT || name === null || match === null) return name === match
  return entityType === 'ip' ? canonicalAddress(name) === canonicalAddress(match) : name === match
}

function checkComponents(components: Components): void {
  const types = new Set<string>()
  const invalid = (message: string) => new KafkaError('INVALID_REQUEST', message)
  for (const { entityType, matchType, match } of components) {
    if (entityType === '') throw invalid('Invalid empty entity type.')
    if (types.has(entityType)) {
      throw invalid(`Entity type ${entityType} cannot appear more than once in the filter.`)
    }
    types.add(entityType)
    if (!ENTITY_TYPES.some(known => known === entityType)) {
      throw new KafkaError('UNSUPPORTED_VERSION', `Unsupported entity type ${entityType}`)
    }
    if (matchType < EXACT || matchType > ANY_NAME) throw invalid(`Unknown match type ${matchType}`)
    if ((matchType === EXACT) !== (match !== null)) {
      throw invalid(
        'A match string is required for an exact match, and not allowed for other match types.',
      )
    }
  }
  if (types.has('ip') && types.size > 1) {
    throw invalid(
      'Invalid entity filter component combination, IP filter component should not be used with ' +
        'user or clientId filter component.',
    )
  }
}

export async function handleAlterClientQuotas(
  services: ControllerServices,
  _context: RequestContext,
  { entries, validateOnly }: AlterClientQuotasRequest,
): Promise<AlterClientQuotasResponseInit> {
  const alterations = entries.map(({ entity, ops }) => ({
    entity: entity.map(({ entityType, entityName }) => ({ type: entityType, name: entityName })),
    changes: ops.map(({ key, value, remove }) => ({ key, value: remove ? null : value })),
  }))
  const results = await services.controller.submit(active =>
    active.quotas.alter(alterations, validateOnly),
  )
  return {
    entries: entries.map(({ entity }, index) => {
      const { error = 'UNKNOWN_SERVER_ERROR', message = null } = results[index] ?? {}
      const errorMessage = error === 'NONE' ? null : (message ?? errorText(error))
      return { errorCode: errorCode(error), errorMessage, entity }
    }),
  }
}

export function failDescribeClientQuotas(
  _request: DescribeClientQuotasRequest,
  { errorCode, message }: KafkaFailure,
): DescribeClientQuotasResponseInit {
  return { errorCode, errorMessage: message, entries: null }
}

export function failAlterClientQuotas(
  { entries }: AlterClientQuotasRequest,
  { errorCode, message }: KafkaFailure,
): AlterClientQuotasResponseInit {
  return { entries: entries.map(({ entity }) => ({ errorCode, errorMessage: message, entity })) }
}
