// Loads settings from a file, the environment and the command line (later sources win). Reports all
// problems as sentences for the operator.

import { editDistance, nearestName, OperatorError } from '@weir/core'
import { BrokerSettings, settingProblem } from './broker-settings.ts'
import { brokerRow, brokerRows } from './broker-table.ts'
import { combinationProblems, nodeProblems } from './combinations.ts'
import { effectWarning } from './effect-warning.ts'
import { isHarmlessSetting } from './harmless.ts'
import { settingsOfLogins } from './login-file.ts'
import { parseProperties } from './properties.ts'
import { isRetired, REPLACED, successors } from './retired.ts'
import { topicRow } from './topic-settings.ts'
import { type Environment, settingsOfEnvironment } from './variables.ts'

export interface SettingSources {
  /** The file of loginFileOf. All other sources override it. */
  readonly logins?: { readonly name: string; readonly text: string }
  readonly file?: { readonly name: string; readonly text: string }
  /**
   * Environment variables: WEIR_LOG_RETENTION_HOURS and KAFKA_LOG_RETENTION_HOURS set
   * log.retention.hours.
   */
  readonly environment?: Environment
  /** Assignments of the form KEY=VALUE. */
  readonly assignments?: readonly string[]
  /** Settings given by a program that starts a broker in its own process. */
  readonly given?: ReadonlyMap<string, string>
  /** For tools that only need the data directories: what listeners lack is no problem. */
  readonly isForData?: boolean
  /** Settings that have their own command-line flags. They override all other sources. */
  readonly flags?: ReadonlyMap<string, string>
}

export interface LoadedSettings {
  readonly settings: BrokerSettings
  /** Sentences for the log, such as settings without effect and unknown variables. */
  readonly warnings: readonly string[]
  /** Sentences for the log that need no attention. */
  readonly notes: readonly string[]
}

const MAX_PROBLEMS_SHOWN = 10

/**
 * An unknown name counts as a typing mistake if it has at most one wrong letter per this many
 * letters.
 */
const LETTERS_PER_TYPO = 8

/** Sources whose names were typed for this program, so that an unknown name must be a mistake. */
const TYPED = new Set(['--set', 'settings', 'the command line'])

/** Loads the settings. Throws an OperatorError that names every problem. */
export function loadSettings(sources: SettingSources): LoadedSettings {
  const loading = new Loading()
  const { logins } = sources
  for (const [key, value] of settingsOfLogins(logins?.text ?? '')) {
    loading.add(key, value, logins?.name ?? '')
  }
  if (sources.file !== undefined) loading.addFile(sources.file.name, sources.file.text)
  loading.addEnvironment(sources.environment ?? {})
  for (const assignment of sources.assignments ?? []) loading.addAssignment(assignment)
  for (const [key, value] of sources.given ?? []) loading.add(key, value, 'settings')
  for (const [key, value] of sources.flags ?? []) loading.add(key, value, 'the command line')
  return loading.finish(sources.isForData === true ? nodeProblems : combinationProblems)
}

class Loading {
  readonly #values = new Map<string, string>()
  readonly #problems: string[] = []
  readonly #warnings: string[] = []
  /** Settings and variables without an effect that nobody misses. */
  readonly #harmless = new Set<string>()
  /** Settings of older releases that have a successor. */
  readonly #replaced = new Map<string, string>()
  /** Settings without a meaning, by the source that contains them. */
  readonly #retired = new Map<string, string[]>()

  addFile(name: string, text: string): void {
    for (const { key, value, line } of parseProperties(text))
      this.add(key, value, `${name}:${line}`)
  }

  addEnvironment(environment: Environment): void {
    const keys = [...brokerRows()].map(row => row.key)
    const isSetting = (key: string) =>
      brokerRow(key) !== undefined || REPLACED.has(key) || isRetired(key)
    const { settings, warnings, harmless } = settingsOfEnvironment(environment, keys, isSetting)
    this.#warnings.push(...warnings)
    for (const variable of harmless) this.#harmless.add(variable)
    for (const { key, value, variable } of settings) this.add(key, value, variable)
  }

  addAssignment(assignment: string): void {
    const at = assignment.indexOf('=')
    if (at <= 0) this.#problems.push(`--set takes KEY=VALUE, not '${assignment}'`)
    else this.add(assignment.slice(0, at).trim(), assignment.slice(at + 1), '--set')
  }

  add(key: string, value: string, where: string): void {
    const row = brokerRow(key)
    if (row === undefined) {
      this.#addUnknown(key, value, where)
      return
    }
    const problem = settingProblem(row, value)
    if (problem !== null) {
      this.#problems.push(`${problem} (${where})`)
      return
    }
    // As in Kafka, an empty value means "not set" for a setting without a default.
    if (row.defaultText === null && value.trim() === '') this.#values.delete(key)
    else this.#values.set(key, value.trim())
    const warning = effectWarning('broker', key, value)
    if (warning === null) return
    if (isHarmlessSetting(key)) this.#harmless.add(key)
    else this.#warnings.push(`${warning} (${where})`)
  }

  finish(problemsOf: (settings: BrokerSettings) => string[]): LoadedSettings {
    this.#addSuccessors()
    this.#warnOfRetired()
    const brokerId = this.#values.get('broker.id')
    if (brokerId !== undefined && !this.#values.has('node.id')) {
      this.#values.set('node.id', brokerId)
    }
    // Clients look for the one or the other.
    const nodeId = this.#values.get('node.id')
    if (nodeId !== undefined && brokerId === undefined) this.#values.set('broker.id', nodeId)
    const settings = new BrokerSettings({ fixed: this.#values })
    if (this.#problems.length === 0) this.#problems.push(...problemsOf(settings))
    if (this.#problems.length > 0) {
      throw new OperatorError(this.#problems.slice(0, MAX_PROBLEMS_SHOWN).join('\n'))
    }
    const names = [...this.#harmless].join(', ')
    const notes =
      names === '' ? [] : [`these settings have no effect in Weir and can be ignored: ${names}`]
    return { settings, warnings: this.#warnings, notes }
  }

  #addSuccessors(): void {
    const old = [...this.#replaced.keys()].join(', ')
    for (const [key, value] of successors(this.#replaced)) {
      const isSet = this.#values.has(key)
      if (!isSet) this.add(key, value, old)
      const outcome = isSet
        ? `ignored because ${key} is set`
        : `treated as ${key}=${shown(key, value)}`
      this.#warnings.push(`${old}: from an older Kafka release, ${outcome}`)
    }
  }

  #warnOfRetired(): void {
    for (const [where, keys] of this.#retired) {
      this.#warnings.push(`ignoring obsolete settings: ${keys.join(', ')} (${where})`)
    }
  }

  #addUnknown(key: string, value: string, where: string): void {
    if (REPLACED.has(key)) {
      this.#replaced.set(key, value.trim())
      return
    }
    const place = where.replace(/:\d+$/, '')
    if (isRetired(key)) {
      this.#retired.set(place, [...(this.#retired.get(place) ?? []), key])
      return
    }
    if (key.startsWith('listener.name.')) {
      this.#problems.push(
        `${key} is not a listener setting: only ssl.* and sasl.* settings can follow listener.name.NAME. (${where})`,
      )
      return
    }
    const [brokerKey] = topicRow(key)?.brokerKeys ?? []
    if (brokerKey !== undefined) {
      this.#problems.push(`${key} is a topic setting; set its default with ${brokerKey} (${where})`)
      return
    }
    const known = [...brokerRows()].map(row => row.key)
    const near = nearestName(key, known)
    const hint = near === null ? '' : `, did you mean ${near}?`
    if (TYPED.has(where) || (near !== null && isTypo(key, near))) {
      this.#problems.push(`unknown setting ${key}${hint} (${where})`)
    } else
      this.#warnings.push(
        `${key} is not a setting of Kafka or Weir and is ignored${hint} (${where})`,
      )
  }
}

/**
 * As in Kafka, files may contain settings of plug-ins, so only a name that is nearly right counts
 * as a mistake.
 */
function isTypo(name: string, near: string): boolean {
  const limit = Math.max(1, Math.floor(near.length / LETTERS_PER_TYPO))
  return editDistance(name, near, limit + 1) <= limit
}

function shown(key: string, value: string): string {
  return brokerRow(key)?.type === 'password' ? '[hidden]' : value
}
