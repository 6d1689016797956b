// Finds the SASL mechanisms with which a name and password from an HTTP request are checked.

import type { MetadataImage } from '@weir/controller'
import { type BrokerSettings, hasPasswords } from '@weir/settings'
import { plainUsersOf } from './listener-mechanisms.ts'
import type { KnownUser } from './password-watch.ts'

/** In the order in which they are tried. */
const MECHANISMS = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'] as const

interface Sources {
  readonly metadata: MetadataImage
  readonly settings: { readonly current: BrokerSettings }
}

/**
 * The listeners and mechanisms that know the user, in the order to try; none if no listener takes passwords. An
 * unknown user gets one that will fail, so that the refusal takes as long as that of a wrong password.
 */
export function passwordWays(
  { metadata, settings: { current } }: Sources,
  listeners: readonly string[],
  user: string,
): KnownUser[] {
  const ways = listeners
    .filter(listener => hasPasswords(current, listener))
    .flatMap(listener => {
      const enabled: readonly string[] = current.forListener(listener, 'sasl.enabled.mechanisms')
      const mechanisms = MECHANISMS.filter(each => enabled.includes(each))
      return mechanisms.map(mechanism => ({ listener, mechanism, user }))
    })
  const known = ways.filter(way => {
    if (way.mechanism === 'PLAIN') return plainUsersOf(current, way.listener).has(user)
    // A SCRAM credential is the same on all listeners.
    const isFirst = ways.find(each => each.mechanism === way.mechanism) === way
    return isFirst && metadata.credentials.users.get(user)?.has(way.mechanism) === true
  })
  return known.length > 0 ? known : ways.slice(0, 1)
}
