// Checks of single settings beyond type, range and choice. Each returns null, or the problem in
// Kafka's words.

import { splitList } from '@weir/core'

export function gzipLevelProblem(text: string): string | null {
  return text === '0' ? 'Value must be between 1 and 9 or equal to -1' : null
}

/**
 * Refuses a retention time of 0 in any unit: it would delete records that were just acknowledged.
 */
export function retentionProblem(text: string): string | null {
  const number = Number(text)
  return number === -1 || number >= 1 ? null : 'must be unlimited (-1) or, equal or greater than 1'
}

/** Checks a list of [partitionId]:[brokerId] elements, or `*` alone. */
export function throttledReplicasProblem(text: string): string | null {
  const elements = splitList(text)
  if (elements.length === 1 && elements[0] === '*') return null
  if (elements.every(element => /^\d+:\d+$/.test(element))) return null
  return `'${text}' is not in the form [partitionId]:[brokerId],[partitionId]:[brokerId],... or *`
}

export function httpListenProblem(text: string): string | null {
  if (text === 'off' || parseHttpListen(text) !== null) return null
  return `'${text}' is neither HOST:PORT nor off`
}

/**
 * Parses HOST:PORT. An empty host means all addresses. Returns null if the text has another form.
 */
export function parseHttpListen(text: string): { host: string; port: number } | null {
  const match = /^(\[[0-9a-fA-F:.]*\]|[^:/[\]]*):(\d{1,5})$/.exec(text.trim())
  const [, host = '', port = ''] = match ?? []
  if (match === null || Number(port) > 65_535) return null
  return { host: host.replace(/^\[|\]$/g, ''), port: Number(port) }
}

/** Accepts Kafka's two replica selectors, recognised by the last part of their class names. */
export function replicaSelectorProblem(text: string): string | null {
  if (/(^|\.)(RackAware|Leader)ReplicaSelector$/.test(text)) return null
  return `'${text}' is neither RackAwareReplicaSelector nor LeaderReplicaSelector`
}

/** Accepted names, including those of Kafka's classes. */
const CONSUMER_ASSIGNORS: ReadonlyMap<string, string> = new Map([
  ['uniform', 'uniform'],
  ['range', 'range'],
  ['org.apache.kafka.coordinator.group.assignor.UniformAssignor', 'uniform'],
  ['org.apache.kafka.coordinator.group.assignor.RangeAssignor', 'range'],
])

export function consumerAssignorsProblem(text: string): string | null {
  const elements = splitList(text)
  if (elements.length === 0) return 'at least one assignor is required'
  const unknown = elements.find(each => !CONSUMER_ASSIGNORS.has(each))
  return unknown === undefined
    ? null
    : `'${unknown}' is neither uniform nor range, and Weir cannot load Java classes`
}

/** The short names in a list that passed the check, without repetition. */
export function consumerAssignors(list: readonly string[]): readonly string[] {
  return [...new Set(list.map(each => CONSUMER_ASSIGNORS.get(each) ?? each))]
}

export function offsetResetProblem(text: string): string | null {
  const duration = /^by_duration:(?=P.)P(?:\d+D)?(?:T(?=\d)(?:\d+H)?(?:\d+M)?(?:\d+(?:\.\d+)?S)?)?$/
  if (text === 'latest' || text === 'earliest' || duration.test(text)) return null
  return `Invalid value ${text}: must be latest, earliest, or by_duration:<ISO-8601 duration>`
}

/** Accepts the assignors for streams groups that exist, also by Kafka's class names. */
export function streamsAssignorsProblem(text: string): string | null {
  const unknown = splitList(text).find(each => !/^(sticky|.*\.StickyTaskAssignor)$/.test(each))
  return unknown === undefined
    ? null
    : `'${unknown}' is not a known task assignor; the only one is 'sticky'`
}

export function repeatedElementsProblem(text: string): string | null {
  const elements = splitList(text)
  return new Set(elements).size === elements.length ? null : 'must not contain duplicate elements'
}

export function deadLetterTopicProblem(text: string): string | null {
  if (text.startsWith('__')) return `Dead letter queue topic name '${text}' cannot start with '__'`
  if (text === '' || /^[a-zA-Z0-9._-]{1,249}$/.test(text)) return null
  return `'${text}' is not a valid topic name`
}

export function protocolMapProblem(text: string): string | null {
  for (const element of splitList(text)) {
    const [name = '', protocol = '', ...rest] = element.split(':')
    const known = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL']
    if (name === '' || rest.length > 0 || !known.includes(protocol)) {
      return `'${element}' is not NAME:PROTOCOL with one of ${known.join(', ')}`
    }
  }
  return null
}

/** Kafka's own class for signed tokens stands for what is built in; others decide who gets in. */
export function validatorProblem(text: string): string | null {
  return ownClassProblem(text, 'OAuthBearerValidatorCallbackHandler')
}

export function tokenLoginProblem(text: string): string | null {
  return ownClassProblem(text, 'OAuthBearerLoginCallbackHandler')
}

function ownClassProblem(text: string, name: string): string | null {
  if (text === '' || text.endsWith(`.${name}`)) return null
  return `only ${name} is built in, and Weir cannot load Java classes`
}

const AUTHORIZERS = ['weir.authorizer', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer']

export function authorizerProblem(text: string): string | null {
  if (text === '' || AUTHORIZERS.includes(text)) return null
  return `'${text}' is not one of ${AUTHORIZERS.join(', ')}`
}

/** A name may contain whatever a certificate's does, but for the semicolon between two of them. */
export function superUsersProblem(text: string): string | null {
  for (const principal of superUsers(text)) {
    if (/^[^:]+:./.test(principal)) continue
    return `'${principal}' is not TYPE:NAME, as in User:admin`
  }
  return null
}

export function superUsers(text: string): ReadonlySet<string> {
  return new Set(
    text
      .split(';')
      .map(principal => principal.trim())
      .filter(principal => principal !== ''),
  )
}

export function connectionOverridesProblem(text: string): string | null {
  for (const element of splitList(text)) {
    if (!OVERRIDE.test(element)) return `'${element}' is not ADDRESS:COUNT`
  }
  return null
}

/** ADDRESS:COUNT with a numeric address; an IPv6 address may stand in brackets. */
const OVERRIDE = /^(\d+\.\d+\.\d+\.\d+|\[?[0-9a-fA-F]*:[0-9a-fA-F:.]+\]?):(\d{1,9})$/

/** The connection limits of single addresses. The text has passed the check. */
export function connectionOverrides(text: string): ReadonlyMap<string, number> {
  const overrides = new Map<string, number>()
  for (const element of splitList(text)) {
    const [, address = '', count = ''] = OVERRIDE.exec(element) ?? []
    overrides.set(address.replace(/^\[|\]$/g, '').toLowerCase(), Number(count))
  }
  return overrides
}

const TOPIC_NAME = /^[a-zA-Z0-9._-]{1,249}$/

export function scheduleProblem(text: string): string | null {
  const isLegal = TOPIC_NAME.test(text) && text !== '.' && text !== '..' && !text.startsWith('__')
  return text === '' || isLegal ? null : `'${text}' is not a valid name of a non-internal topic`
}

const HEADER = /^header:(.+)$/

/** The header that a setting of a queue names as header:NAME; null if it names none. */
export function headerNameOf(text: string): string | null {
  return HEADER.exec(text)?.[1] ?? null
}

export function tenantProblem(text: string): string | null {
  if (text === 'none' || text === 'key' || HEADER.test(text)) return null
  return `'${text}' is neither none, key nor header:NAME`
}

export function headerProblem(text: string): string | null {
  return text === 'none' || HEADER.test(text) ? null : `'${text}' is neither none nor header:NAME`
}
