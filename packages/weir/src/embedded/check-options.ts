// Checks the options of startWeir for callers without type checking, and reports mistakes before
// anything starts.

import { nearestName, OperatorError } from '@weir/core'
import type { StartWeirOptions, TopicOptions } from '../weir.ts'

const OPTIONS: readonly (keyof StartWeirOptions)[] = [
  'brokers',
  'topics',
  'storage',
  'settings',
  'clock',
  'host',
  'port',
  'users',
  'tls',
  'logLevel',
]
const TOPIC_OPTIONS: readonly (keyof TopicOptions)[] = [
  'name',
  'partitions',
  'replicationFactor',
  'settings',
]
const LOG_LEVELS = ['debug', 'info', 'warn', 'error']

/** Settings that startWeir sets itself, with the option to use instead. */
const OWN_SETTINGS: Readonly<Record<string, string>> = {
  'node.id': 'brokers are numbered from 1',
  'broker.id': 'brokers are numbered from 1',
  listeners: 'use the options host and port',
  'controller.quorum.voters': 'use the option brokers',
  'log.dirs': 'use the option storage',
  'log.dir': 'use the option storage',
  'weir.http.listen': 'embedded brokers have no HTTP listener',
}

/** Throws an OperatorError for the first mistake. */
export function checkOptions(options: StartWeirOptions): void {
  checkNames('startWeir', options, OPTIONS)
  const {
    brokers = 1,
    topics = [],
    storage,
    settings,
    clock = 'system',
    logLevel,
    port = 0,
  } = options
  check(brokers === 1 || brokers === 3, `brokers must be 1 or 3, not ${shown(brokers)}`)
  check(
    clock === 'system' || clock === 'manual',
    `clock must be 'system' or 'manual', not ${shown(clock)}`,
  )
  check(storage !== '', "storage must be 'memory' or a directory, not ''")
  check(
    logLevel === undefined || LOG_LEVELS.includes(logLevel),
    `logLevel must be one of ${LOG_LEVELS.join(', ')}, not ${shown(logLevel)}`,
  )
  check(
    Number.isInteger(port) && port >= 0 && port <= 65_535,
    `port must be a number from 0 to 65535, not ${shown(port)}`,
  )
  const { users = {}, tls = false } = options
  check(typeof tls === 'boolean', `tls must be true or false, not ${shown(tls)}`)
  check(
    typeof users === 'object' && users !== null && !Array.isArray(users),
    "users must map names to passwords, such as { alice: 'secret' }",
  )
  for (const [name, password] of Object.entries(users)) {
    const isName = /^[^\s=;"']+$/.test(name)
    check(isName, `users: the name '${name}' cannot be written in a JAAS configuration`)
    const isPassword = typeof password === 'string' && password !== ''
    check(isPassword, `the password of user '${name}' must be a non-empty string`)
  }
  for (const key of Object.keys(settings ?? {})) {
    const instead = OWN_SETTINGS[key]
    check(instead === undefined, `startWeir sets ${key} itself: ${instead}`)
  }
  check(Array.isArray(topics), `topics must be an array of names or objects, not ${shown(topics)}`)
  for (const topic of topics) checkTopic(topic)
}

function checkTopic(topic: string | TopicOptions): void {
  if (typeof topic === 'string') return
  checkNames('a topic', topic, TOPIC_OPTIONS)
  const { name, partitions, replicationFactor } = topic
  check(typeof name === 'string', `a topic needs a name: ${shown(topic)}`)
  for (const [key, count] of Object.entries({ partitions, replicationFactor })) {
    check(
      count === undefined || Number.isInteger(count),
      `topic '${name}': ${key} must be a whole number, not ${shown(count)}`,
    )
  }
}

function checkNames(what: string, options: unknown, known: readonly string[]): void {
  const isObject = typeof options === 'object' && options !== null && !Array.isArray(options)
  check(isObject, `${what} takes an object with options, not ${shown(options)}`)
  for (const key of Object.keys(options as object)) {
    const near = nearestName(key, known)
    const advice = near === null ? `choose from ${known.join(', ')}` : `did you mean '${near}'?`
    check(known.includes(key), `${what} has no option '${key}': ${advice}`)
  }
}

function shown(value: unknown): string {
  return JSON.stringify(value) ?? String(value)
}

function check(isRight: boolean, sentence: string): void {
  if (!isRight) throw new OperatorError(sentence)
}
