// Checks user and password as the SASL listeners of this node do: PLAIN from the settings, SCRAM from the
// metadata.

import {
  type KnownUser,
  MetadataAccounts,
  type Principal,
  passwordWatch,
  passwordWays,
  plainUsersOf,
  type Services,
} from '@weir/broker/inspect'
import { type Env, ownTurn } from '@weir/core'
import {
  credentialOfPassword,
  hash,
  isSameSecret,
  MIN_ITERATIONS,
  plainMessage,
  plainStep,
  type ScramMechanism,
} from '@weir/security'
import { hasPasswords } from '@weir/settings'

/** Scripts send their password with each call, and a check takes milliseconds. */
const MAX_KEPT = 100
/** The password of an unknown user is checked, too, or the time would tell who exists. */
const NOBODY = { salt: Buffer.alloc(16), iterations: MIN_ITERATIONS }

export interface CheckedUser {
  readonly principal: Principal
  /** False once the password was changed or the user removed. */
  readonly isCurrent: () => boolean
}

export class Passwords {
  readonly #env: Env
  readonly #services: Services
  readonly #accounts: MetadataAccounts
  readonly #kept = new Map<string, CheckedUser>()

  constructor(services: Services) {
    const { env, metadata, settings } = services
    this.#env = env
    this.#services = services
    this.#accounts = new MetadataAccounts(env.clock, metadata, settings)
  }

  /** Whether there are users who could log in. */
  get isUsed(): boolean {
    return this.#listeners.length > 0
  }

  /** Null if the password is wrong, after the delay of connection.failed.authentication.delay.ms. */
  async check(user: string, password: string): Promise<CheckedUser | null> {
    const key = hash('sha256', plainMessage(user, password)).toString('base64')
    const kept = this.#kept.get(key)
    if (kept?.isCurrent() === true) return kept
    const known = await this.#find(user, password)
    if (known === null) {
      await this.#env.clock.sleep(
        this.#services.settings.get('connection.failed.authentication.delay.ms'),
      )
      return null
    }
    const isCurrent = passwordWatch(this.#services, known)
    const checked = { principal: { type: 'User', name: user }, isCurrent }
    if (this.#kept.size >= MAX_KEPT) this.#kept.clear()
    this.#kept.set(key, checked)
    return checked
  }

  get #listeners(): string[] {
    const { servers, settings } = this.#services
    return servers.all
      .map(({ listener }) => listener)
      .filter(({ kind, name }) => kind === 'broker' && hasPasswords(settings.current, name))
      .map(({ name }) => name)
  }

  /** Null if the password is wrong. */
  async #find(user: string, password: string): Promise<KnownUser | null> {
    for (const way of passwordWays(this.#services, this.#listeners, user)) {
      const { listener, mechanism } = way
      await ownTurn(this.#env.clock)
      if (mechanism === 'PLAIN') {
        const users = plainUsersOf(this.#services.settings.current, listener)
        const step = plainStep(plainMessage(user, password), name => users.get(name) ?? null)
        if (step.kind === 'done') return way
      } else if (this.#hasScram(mechanism, user, password)) return way
    }
    return null
  }

  #hasScram(mechanism: ScramMechanism, user: string, password: string): boolean {
    const credential = this.#accounts.scram(mechanism, user, false)?.credential
    const given = credentialOfPassword(mechanism, password, credential ?? NOBODY)
    return credential !== undefined && isSameSecret(given.storedKey, credential.storedKey)
  }
}
