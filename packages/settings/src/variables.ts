// Settings from environment variables: WEIR_LOG_RETENTION_HOURS, and KAFKA_LOG_RETENTION_HOURS or
// KAFKA_CFG_LOG_RETENTION_HOURS as in Kafka's container images.

import { nearestName } from '@weir/core'
import { isHarmlessVariable } from './harmless.ts'
import { loginFileOf } from './login-file.ts'

export interface VariableSetting {
  readonly key: string
  readonly value: string
  readonly variable: string
}

export interface Variables {
  /** In increasing precedence: KAFKA_..., KAFKA_CFG_..., WEIR_... */
  readonly settings: readonly VariableSetting[]
  readonly warnings: readonly string[]
  /** Variables for the JVM and its logging. */
  readonly harmless: readonly string[]
}

export type Environment = Readonly<Record<string, string | undefined>>

/** Variables that are ours and are no settings. */
const OTHER_VARIABLES = new Set([
  'WEIR_BOOTSTRAP',
  'WEIR_COMMAND_CONFIG',
  'WEIR_REGISTRY',
  'WEIR_CONFORMANCE_CACHE',
])

/** Variables that Kubernetes sets for each service of a namespace, which may be called kafka or weir. */
const SERVICE_LINK =
  /^(?:KAFKA|WEIR)_(?:\w+_)?(?:SERVICE_(?:HOST|PORT)\w*|PORT(?:_\d+_(?:TCP|UDP)\w*)?)$/
const LINK_VALUE = /^(?:tcp|udp):\/\//

/** `isSetting` returns whether a node has a setting with this key. */
export function settingsOfEnvironment(
  environment: Environment,
  known: Iterable<string>,
  isSetting: (key: string) => boolean,
): Variables {
  const keys = new Map<string, string>()
  for (const key of known) keys.set(variableOf(key), key)
  const plain: VariableSetting[] = []
  const configured: VariableSetting[] = []
  const own: VariableSetting[] = []
  const warnings: string[] = []
  const unknown: string[] = []
  const harmless: string[] = []
  for (const [variable, value] of Object.entries(environment)) {
    if (value === undefined || OTHER_VARIABLES.has(variable)) continue
    if (variable === 'KAFKA_OPTS' && loginFileOf(environment) !== null) continue
    if (variable.startsWith('WEIR_')) {
      const key = keys.get(variable)
      if (key !== undefined) own.push({ key, value, variable })
      else if (!isServiceLink(variable, value)) {
        warnings.push(`the variable ${variable} is not a setting${hint(variable, keys.keys())}`)
      }
    } else if (variable.startsWith('KAFKA_') && !isServiceLink(variable, value)) {
      const isConfigured = variable.startsWith('KAFKA_CFG_')
      const key = keyOfKafka(variable.slice(isConfigured ? 'KAFKA_CFG_'.length : 'KAFKA_'.length))
      if (isSetting(key)) (isConfigured ? configured : plain).push({ key, value, variable })
      else (isHarmlessVariable(variable) ? harmless : unknown).push(variable)
    }
  }
  if (unknown.length > 0) {
    warnings.push(
      `ignoring environment variables that match no setting: ${unknown.join(', ')}. A setting such as num.partitions is written KAFKA_NUM_PARTITIONS or WEIR_NUM_PARTITIONS`,
    )
  }
  return { settings: [...plain, ...configured, ...own], warnings, harmless }
}

/** WEIR_LOG_RETENTION_HOURS; our own settings do not say weir twice. */
export function variableOf(key: string): string {
  const name = key.startsWith('weir.') ? key.slice('weir.'.length) : key
  return `WEIR_${name.toUpperCase().replaceAll('.', '_')}`
}

/** As in Kafka's images, one underscore is a dot, two are an underscore, three a dash. */
function keyOfKafka(name: string): string {
  const signs = ['.', '_', '-']
  return name.toLowerCase().replace(/_{1,3}/g, found => signs[found.length - 1] ?? found)
}

function isServiceLink(variable: string, value: string): boolean {
  const isPlain = variable === 'KAFKA_PORT' || variable === 'WEIR_PORT'
  return SERVICE_LINK.test(variable) && (!isPlain || LINK_VALUE.test(value))
}

function hint(name: string, known: Iterable<string>): string {
  const near = nearestName(name, known)
  return near === null ? '' : `, did you mean ${near}?`
}
