// Checks user and password as the SASL listeners of this node do: PLAIN from the settings, SCRAM from the
// metadata.

import { type Env, errorMessage, ownTurn } from '@weir/core'
import {
  credentialOfPassword,
  hash,
  isSameSecret,
  MIN_ITERATIONS,
  plainMessage,
} from '@weir/security'
import { hasPasswords } from '@weir/settings'
import type { Services } from '../../handlers/services.ts'
import { SettingsMechanisms } from '../../login/listener-mechanisms.ts'
import { MetadataAccounts } from '../../login/metadata-accounts.ts'
import { type KnownUser, passwordWatch } from '../../login/password-watch.ts'
import type { Principal } from '../../server/request-context.ts'

const SCRAM = ['SCRAM-SHA-512', 'SCRAM-SHA-256'] as const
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
    for (const listener of this.#listeners) {
      const { settings } = this.#services
      const mechanisms = new SettingsMechanisms(this.#env, listener, settings, this.#accounts)
      const { names } = mechanisms
      try {
        const step = await mechanisms.begin('PLAIN')?.step(plainMessage(user, password))
        if (step?.kind === 'done') return { listener, mechanism: 'PLAIN', user }
      } catch (error) {
        this.#env.log.warn('cannot check a password', { listener, reason: errorMessage(error) })
      }
      for (const mechanism of SCRAM.filter(each => names.includes(each))) {
        await ownTurn(this.#env.clock)
        if (this.#hasScram(mechanism, user, password)) return { listener, mechanism, user }
      }
    }
    return null
  }

  #hasScram(mechanism: (typeof SCRAM)[number], user: string, password: string): boolean {
    const credential = this.#accounts.scram(mechanism, user, false)?.credential
    const given = credentialOfPassword(mechanism, password, credential ?? NOBODY)
    return credential !== undefined && isSameSecret(given.storedKey, credential.storedKey)
  }
}
