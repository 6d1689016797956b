// IncrementalAlterConfigs, versions 0-1, and AlterConfigs, versions 0-2 (which replaces all overrides of
// a resource). Topics, brokers ('' is all of them), groups and client metrics.
// Difference from Kafka: The only logger is the root logger, and its level is stored as the
// broker's weir.log.level. Any broker accepts changes to the settings of any other broker.

import { CONFIG_RESOURCE, type ConfigChange, type ConfigOperation } from '@weir/controller'
import {
  type AlterConfigsRequest,
  type AlterConfigsResponseInit,
  type ErrorName,
  errorCode,
  errorText,
  type IncrementalAlterConfigsRequest,
  type IncrementalAlterConfigsResponseInit,
} from '@weir/protocol'
import { effectWarning } from '@weir/settings'
import type { KafkaFailure } from '../../server/api-row.ts'
import type { RequestContext } from '../../server/request-context.ts'
import type { ControlServices } from '../services.ts'
import { configRefusal } from './topic-access.ts'

type Responses = IncrementalAlterConfigsResponseInit['responses'][number][]
type Problem = { readonly error: ErrorName; readonly message: string }

interface WantedChange {
  readonly resourceType: number
  readonly resourceName: string
  readonly replaceAll: boolean
  readonly operations: readonly (ConfigOperation | null)[]
}

/** Indexed by the wire's code. */
const OPERATIONS = ['set', 'delete', 'append', 'subtract'] as const
const BROKER_LOGGER = 8
const ROOT_LOGGER = /^root$/i
/** Levels of Log4j, mapped to those of weir.log.level. */
const LEVELS: ReadonlyMap<string, string> = new Map([
  ['TRACE', 'debug'],
  ['DEBUG', 'debug'],
  ['INFO', 'info'],
  ['WARN', 'warn'],
  ['ERROR', 'error'],
  ['FATAL', 'error'],
  ['OFF', 'silent'],
])
const CHANGEABLE: ReadonlySet<number> = new Set(Object.values(CONFIG_RESOURCE))

export async function handleIncrementalAlterConfigs(
  services: ControlServices,
  context: RequestContext,
  request: IncrementalAlterConfigsRequest,
): Promise<IncrementalAlterConfigsResponseInit> {
  const wanted = request.resources.map(({ resourceType, resourceName, configs }) => ({
    resourceType,
    resourceName,
    replaceAll: false,
    operations: configs.map(({ name, configOperation, value }) => {
      const operation = OPERATIONS[configOperation]
      return operation === undefined ? null : { name, operation, value }
    }),
  }))
  return { responses: await alter(services, context, wanted, request.validateOnly) }
}

export async function handleAlterConfigs(
  services: ControlServices,
  context: RequestContext,
  request: AlterConfigsRequest,
): Promise<AlterConfigsResponseInit> {
  const wanted = request.resources.map(({ resourceType, resourceName, configs }) => ({
    resourceType,
    resourceName,
    replaceAll: true,
    operations: configs.map(({ name, value }) => ({ name, operation: 'set' as const, value })),
  }))
  return { responses: await alter(services, context, wanted, request.validateOnly) }
}

export function failAlterConfigs(
  request: AlterConfigsRequest | IncrementalAlterConfigsRequest,
  error: KafkaFailure,
): AlterConfigsResponseInit {
  return {
    responses: request.resources.map(({ resourceType, resourceName }) => ({
      errorCode: error.errorCode,
      errorMessage: error.message,
      resourceType,
      resourceName,
    })),
  }
}

async function alter(
  services: ControlServices,
  context: RequestContext,
  wanted: readonly WantedChange[],
  validateOnly: boolean,
): Promise<Responses> {
  const counts = new Map<string, number>()
  for (const change of wanted) counts.set(keyOf(change), (counts.get(keyOf(change)) ?? 0) + 1)
  const responses = new Map<string, Responses[number]>()
  const changes: ConfigChange[] = []
  /** The accepted changes, as requested. */
  const accepted: WantedChange[] = []
  for (const change of wanted) {
    const { resourceType, resourceName } = change
    const isRepeated = (counts.get(keyOf(change)) ?? 0) > 1
    // A user without the right to change a resource must not learn from a validation.
    const refusal = configRefusal(services, context, 'ALTER_CONFIGS', change)
    const problem =
      refusal !== null
        ? { error: refusal, message: errorText(refusal) }
        : isRepeated
          ? invalid('Each resource must appear at most once.')
          : problemOf(services, change)
    if (problem === null) {
      const operations = change.operations.filter(operation => operation !== null)
      accepted.push(change)
      changes.push(
        resourceType === BROKER_LOGGER
          ? levelChange(resourceName, operations)
          : { ...change, operations },
      )
    } else {
      const { error, message: errorMessage } = problem
      const failure = { errorCode: errorCode(error), errorMessage, resourceType, resourceName }
      responses.set(keyOf(change), failure)
    }
  }
  const results = await services.controller.submit(active =>
    active.configs.alterConfigs(changes, validateOnly),
  )
  for (const [index, { error, message }] of results.entries()) {
    const change = changes[index]
    const { resourceType, resourceName } = accepted[index] ?? {}
    if (change === undefined || resourceType === undefined || resourceName === undefined) continue
    if (error === 'NONE' && !validateOnly) warnOf(services, change)
    const errorMessage = error === 'NONE' ? null : (message ?? errorText(error))
    const result = { errorCode: errorCode(error), errorMessage, resourceType, resourceName }
    responses.set(`${resourceType}:${resourceName}`, result)
  }
  return [...responses.values()]
}

/** The change of the broker's setting that the level of the root logger stands for. */
function levelChange(brokerId: string, operations: readonly ConfigOperation[]): ConfigChange {
  return {
    resourceType: CONFIG_RESOURCE.broker,
    resourceName: brokerId,
    replaceAll: false,
    operations: operations.map(({ operation, value }) => ({
      name: 'weir.log.level',
      operation,
      value: value === null ? null : (LEVELS.get(value.toUpperCase()) ?? value),
    })),
  }
}

function loggerProblem(operations: WantedChange['operations']): Problem | null {
  for (const operation of operations) {
    if (operation === null) continue
    const { name, value } = operation
    if (!ROOT_LOGGER.test(name)) {
      return invalid(`Logger ${name} does not exist: the only logger is root.`)
    }
    if (operation.operation === 'append' || operation.operation === 'subtract') {
      return invalid(
        `${operation.operation.toUpperCase()} operation is not allowed for the BROKER_LOGGER resource`,
      )
    }
    if (operation.operation === 'set' && !LEVELS.has((value ?? '').toUpperCase())) {
      return invalid(
        `Cannot set the log level of ${name} to ${value} as it is not a supported log level. ` +
          `Valid log levels are ${[...LEVELS.keys()].join(', ')}`,
      )
    }
  }
  return null
}

const SCOPES: ReadonlyMap<number, 'broker' | 'topic' | 'group'> = new Map([
  [CONFIG_RESOURCE.broker, 'broker'],
  [CONFIG_RESOURCE.topic, 'topic'],
  [CONFIG_RESOURCE.group, 'group'],
])

/**
 * Logs a warning if an accepted setting has no effect or another one than its name says, as at the
 * start.
 */
function warnOf({ env }: ControlServices, change: ConfigChange): void {
  const { resourceType, resourceName, operations } = change
  if (resourceType === CONFIG_RESOURCE.clientMetrics) {
    env.log.warn(
      'a client metrics subscription has no effect: Weir does not support client telemetry',
      {
        name: resourceName,
      },
    )
  }
  const scope = SCOPES.get(resourceType)
  if (scope === undefined) return
  for (const { name, operation, value } of operations) {
    const warning = operation === 'set' ? effectWarning(scope, name, value ?? '') : null
    if (warning !== null) env.log.warn(warning, { [scope]: resourceName })
  }
}

/** What is wrong with the request itself; the controller checks names and values. */
function problemOf(services: ControlServices, change: WantedChange): Problem | null {
  const { resourceType, resourceName, operations } = change
  const isLogger = resourceType === BROKER_LOGGER
  if (!isLogger && !CHANGEABLE.has(resourceType))
    return invalid(`Unknown resource type ${resourceType}`)
  const names = new Set<string>()
  const nulls: string[] = []
  for (const operation of operations) {
    if (operation === null) return invalid('Unknown config operation type')
    if (names.has(operation.name)) return invalid('Error due to duplicate config keys')
    names.add(operation.name)
    if (operation.operation !== 'delete' && operation.value === null) nulls.push(operation.name)
  }
  if (nulls.length > 0) return invalid(`Null value not supported for : ${nulls.join(', ')}`)
  if (isLogger) {
    const problem = loggerProblem(operations)
    if (problem !== null) return problem
  } else if (resourceType !== CONFIG_RESOURCE.broker || resourceName === '') return null
  // The request may have come through another broker: any that is registered has settings.
  const isNumber = String(Number(resourceName)) === resourceName
  if (isNumber && services.metadata.brokers.has(Number(resourceName))) return null
  return invalid(`Unexpected broker id, expected ${services.nodeId}, but received ${resourceName}`)
}

function invalid(message: string): Problem {
  return { error: 'INVALID_REQUEST', message }
}

function keyOf(change: { readonly resourceType: number; readonly resourceName: string }): string {
  return `${change.resourceType}:${change.resourceName}`
}
