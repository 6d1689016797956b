// /config and /mode: what holds for a subject, a context, or all; and /contexts.

import { type Endpoint, NOTHING } from './api-call.ts'
import { configFor, modeFor } from './effective-settings.ts'
import { refusal } from './registry-error.ts'
import type { RegistryState } from './registry-state.ts'
import { LEVELS, MODES, POLICIES, type SubjectConfig } from './registry-types.ts'
import { type Body, member, metadataIn, ruleSetIn } from './request-body.ts'
import { contextOf, DEFAULT_CONTEXT, GLOBAL, isContextAlone } from './subject-name.ts'
import { contextKey, subjectKey } from './topic-keys.ts'

const TEXTS = ['alias', 'compatibilityGroup'] as const
const FLAGS = ['normalize', 'validateFields', 'validateNames', 'validateRules'] as const
const METADATA = ['defaultMetadata', 'overrideMetadata'] as const
const RULE_SETS = ['defaultRuleSet', 'overrideRuleSet'] as const

/** Null takes a setting back. */
type ConfigChange = { readonly [name in keyof SubjectConfig]?: SubjectConfig[name] | null }

/** The settings that a request names; throws RegistryError. */
function changeIn(body: Body): ConfigChange {
  const config: Record<string, unknown> = {}
  const given =
    member(body, 'compatibility', 'string') ?? member(body, 'compatibilityLevel', 'string')
  if (given !== undefined) {
    const level = LEVELS.find(each => each === given.toUpperCase())
    if (level === undefined) {
      throw refusal(
        'invalid level',
        `'${given}' is not a compatibility level: use one of ${LEVELS.join(', ')}`,
      )
    }
    config['compatibilityLevel'] = level
  } else if (isNull(body, 'compatibility') || isNull(body, 'compatibilityLevel')) {
    config['compatibilityLevel'] = null
  }
  const set = (name: string, value: unknown) => {
    if (isNull(body, name)) config[name] = null
    else if (value !== undefined && value !== null) config[name] = value
  }
  for (const name of TEXTS) set(name, member(body, name, 'string'))
  for (const name of FLAGS) set(name, member(body, name, 'boolean'))
  for (const name of METADATA) set(name, metadataIn(body, name))
  for (const name of RULE_SETS) set(name, ruleSetIn(body, name))
  const policy = member(body, 'compatibilityPolicy', 'string')?.toUpperCase()
  set('compatibilityPolicy', policy)
  if (policy === undefined || POLICIES.some(each => each === policy)) return config
  const message = `'${policy}' is not a compatibility policy: use one of ${POLICIES.join(' and ')}`
  throw refusal('invalid level', message)
}

function isNull(body: Body, name: string): boolean {
  return Object.hasOwn(body, name) && body[name] === null
}

// The subject of a call is GLOBAL for the settings of all; a context in the path alone means its own.

const getConfig: Endpoint = async ({ topic }, call) => {
  const state = await topic.read()
  const place = call.subject
  if (place === GLOBAL || call.flag('defaultToGlobal')) return configFor(state, place)
  const config = state.configs.get(place)
  if (config !== undefined) return config
  throw refusal(
    'subject without compatibility',
    `'${place}' has no subject-level compatibility setting`,
  )
}

const putConfig: Endpoint = async ({ topic }, call) => {
  const change = changeIn(call.body)
  const place = call.subject
  await topic.change(state => {
    const config = Object.entries({ ...state.configs.get(place), ...change })
    const left = Object.fromEntries(config.filter(([, setting]) => setting !== null))
    const value = JSON.stringify({ ...(place === GLOBAL ? {} : { subject: place }), ...left })
    return { records: [{ key: subjectKey('CONFIG', place), value }], response: null }
  })
  const { compatibilityLevel: compatibility, ...others } = change
  return compatibility === undefined ? others : { compatibility, ...others }
}

const deleteConfig: Endpoint = async ({ topic }, call) =>
  await topic.change(state => {
    const place = call.subject
    const response = place === GLOBAL ? configFor(state, place) : state.configs.get(place)
    if (response === undefined) throw refusal('subject not found', `'${place}' has no settings`)
    const records = state.configs.has(place) ? state.removals(subjectKey('CONFIG', place)) : []
    return { records, response }
  })

const getMode: Endpoint = async ({ topic }, call) => {
  const state = await topic.read()
  const place = call.subject
  if (place === GLOBAL || call.flag('defaultToGlobal')) return { mode: modeFor(state, place) }
  const mode = state.modes.get(place)
  if (mode !== undefined) return { mode }
  throw refusal('subject without mode', `'${place}' has no subject-level mode`)
}

function hasSchemas(state: RegistryState, place: string): boolean {
  if (place === GLOBAL) return state.subjects(':*:', true).length > 0
  if (isContextAlone(place)) return state.subjects(place, true).length > 0
  return state.versions(place).length > 0
}

const putMode: Endpoint = async ({ topic }, call) => {
  const given = member(call.body, 'mode', 'string') ?? ''
  const mode = MODES.find(each => each === given.toUpperCase())
  if (mode === undefined)
    throw refusal('invalid mode', `'${given}' is not a mode: use one of ${MODES.join(', ')}`)
  const place = call.subject
  return await topic.change(state => {
    if (mode === 'IMPORT' && !call.flag('force') && hasSchemas(state, place)) {
      throw refusal(
        'not permitted',
        'IMPORT mode requires that no schemas exist yet, or force=true',
      )
    }
    const value = JSON.stringify({ ...(place === GLOBAL ? {} : { subject: place }), mode })
    return { records: [{ key: subjectKey('MODE', place), value }], response: { mode } }
  })
}

const deleteMode: Endpoint = async ({ topic }, call) =>
  await topic.change(state => {
    const place = call.subject
    const mode = place === GLOBAL ? modeFor(state, place) : state.modes.get(place)
    if (mode === undefined) throw refusal('subject not found', `'${place}' has no mode`)
    const below = [...state.modes.keys()].filter(
      each => isContextAlone(place) && contextOf(each) === contextOf(place),
    )
    const places = new Set([place, ...(call.flag('recursive') ? below : [])])
    const records = [...places]
      .filter(each => state.modes.has(each))
      .flatMap(each => state.removals(subjectKey('MODE', each)))
    return { records, response: { mode } }
  })

/** Without those of which the user may see no subject. */
const listContexts: Endpoint = async ({ topic }, call) => {
  const state = await topic.read()
  const isShown = (context: string) =>
    context === DEFAULT_CONTEXT ||
    call.rights.sees(`:${context}:`) ||
    state.subjects(`:${context}:`, true).some(subject => call.rights.sees(subject))
  return call.page(state.contexts().filter(isShown))
}

const deleteContext: Endpoint = async ({ topic }, call) =>
  await topic.change(state => {
    const context = call.path('context')
    if (state.subjects(`:${context}:`, true).length > 0) {
      throw refusal('context not empty', `the context '${context}' has subjects`)
    }
    // One that is made again under this name begins without settings.
    const isWithin = (place: string) => context !== DEFAULT_CONTEXT && contextOf(place) === context
    const removals = (kind: string, settings: ReadonlyMap<string, unknown>) =>
      [...settings.keys()]
        .filter(isWithin)
        .flatMap(place => state.removals(subjectKey(kind, place)))
    const records = [
      ...state.removals(contextKey(context)),
      ...removals('CONFIG', state.configs),
      ...removals('MODE', state.modes),
    ]
    return { records, response: NOTHING }
  })

export const SETTING_ENDPOINTS: Readonly<Record<string, Endpoint>> = {
  'GET /config': getConfig,
  'PUT /config': putConfig,
  'DELETE /config': deleteConfig,
  'GET /config/{subject}': getConfig,
  'PUT /config/{subject}': putConfig,
  'DELETE /config/{subject}': deleteConfig,
  'GET /mode': getMode,
  'PUT /mode': putMode,
  'DELETE /mode': deleteMode,
  'GET /mode/{subject}': getMode,
  'PUT /mode/{subject}': putMode,
  'DELETE /mode/{subject}': deleteMode,
  'GET /contexts': listContexts,
  'DELETE /contexts/{context}': deleteContext,
}
