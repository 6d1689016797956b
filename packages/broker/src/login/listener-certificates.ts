// The certificate and trusted authorities of a listener, read from the settings and their files.
// They are read again when either changes, so that renewing a certificate needs no restart. New
// connections use the new certificate; existing ones continue.
//
// A new certificate that cannot be used is refused if a change of the settings names it. If a file
// changed, the error is logged. In both cases the old one stays. The same applies to a certificate
// with another name, unless the settings allow it (ssl.allow.dn.changes, ssl.allow.san.changes).

import { opensslCiphers, tlsVersions } from '@weir/client'
import { type Env, errorMessage, OperatorError, Rounds, type ServerTls } from '@weir/core'
import {
  certificateHosts,
  certificateTimes,
  isAddress,
  isCertificateFor,
  keyPairOfPem,
  readKeyStore,
  readTrustStore,
  renewalProblem,
} from '@weir/security'
import type { BrokerKey, BrokerSettings, BrokerValue } from '@weir/settings'

/** Settings that may change while the node runs. */
export interface CurrentSettings {
  readonly current: BrokerSettings
}

const CHECK_MS = 2_000
const DAY_MS = 86_400_000
/** A certificate that ends within this time is a warning a day. */
const WARN_BEFORE_MS = 30 * DAY_MS
/** The same as a part of its whole time: what lives for a week is renewed in its last days. */
const WARN_BEFORE_SHARE = 1 / 4
const MAX_STORE_BYTES = 4 * 1024 * 1024
/** This machine has few names and addresses. */
const MAX_KNOWN_HOSTS = 1_000
const MAX_SHOWN_HOSTS = 5

export class ListenerCertificates {
  readonly #env: Env
  readonly listener: string
  readonly #settings: CurrentSettings
  #tls: ServerTls | null = null
  /** The settings and files as last read. */
  #source = ''
  /** Why the renewed certificate cannot be used; null: there is none, or it is in use. */
  #refusal: string | null = null
  /** Whether the certificate is for hosts that were asked about. */
  #hosts: { readonly certificate: string; readonly known: Map<string, boolean> } = {
    certificate: '',
    known: new Map(),
  }
  readonly #rounds: Rounds
  #warnedMs = Number.NEGATIVE_INFINITY

  constructor(env: Env, listener: string, settings: CurrentSettings) {
    this.#env = env
    this.listener = listener
    this.#settings = settings
    const rounds = { what: 'looking for a renewed certificate', intervalMs: () => CHECK_MS }
    this.#rounds = new Rounds(env, rounds, () => this.#check())
  }

  /** The certificate for new connections. */
  get current(): ServerTls {
    if (this.#tls === null) throw new OperatorError(`${this.listener} has no certificate yet`)
    return this.#tls
  }

  /** Reads the files. Throws an OperatorError that names the file and its problem. */
  async open(): Promise<void> {
    const { current } = this.#settings
    this.#source = await this.#readSource(current)
    try {
      this.#tls = await this.#load(current)
    } catch (error) {
      throw new OperatorError(`listener ${this.listener}: ${errorMessage(error)}`, error)
    }
    this.#warnOfEnd()
    this.#rounds.start()
  }

  /** Whether clients that connect to this name or address take the certificate. */
  isFor(host: string): boolean {
    const { certificate } = this.current
    if (this.#hosts.certificate !== certificate) this.#hosts = { certificate, known: new Map() }
    const { known } = this.#hosts
    const isKnown = known.get(host) ?? isCertificateFor(certificate, host)
    if (known.size < MAX_KNOWN_HOSTS) known.set(host, isKnown)
    return isKnown
  }

  /**
   * Why clients that are told this host will refuse the certificate, or null. With `isAsReached` only clients of
   * other nodes are told so; those of this node, the address that they use.
   */
  hostProblem(host: string, { isAsReached }: { readonly isAsReached: boolean }): string | null {
    // Who turns the check off for this node has done so for its clients.
    const isChecked =
      this.#get(this.#settings.current, 'ssl.endpoint.identification.algorithm') !== ''
    if (!isChecked || this.isFor(host)) return null
    const hosts = certificateHosts(this.current.certificate)
    if (isAsReached && hosts.some(isAddress)) return null
    const whom = hosts.length === 0 ? 'no host' : hosts.slice(0, MAX_SHOWN_HOSTS).join(', ')
    return `${this.listener} is advertised as ${host}, but its certificate is for ${whom}, so clients will reject it: set advertised.listeners to a host in the certificate`
  }

  /** Why the listener cannot use these settings, or null if it can. */
  async problemOf(settings: BrokerSettings): Promise<string | null> {
    try {
      await this.#loadRenewed(settings)
      return null
    } catch (error) {
      return errorMessage(error)
    }
  }

  close(): void {
    this.#rounds.close()
  }

  async #check(): Promise<void> {
    const { current } = this.#settings
    const source = await this.#readSource(current)
    this.#warnOfEnd()
    // What was refused is tried again: its owner may only have had to let this node read the file.
    const isSame = source === this.#source
    if (isSame && this.#refusal === null) return
    this.#source = source
    const { log } = this.#env
    const listener = this.listener
    try {
      this.#tls = await this.#loadRenewed(current)
      this.#refusal = null
      log.info('new connections use the renewed certificate', { listener })
    } catch (error) {
      const reason = errorMessage(error)
      if (isSame && reason === this.#refusal) return
      this.#refusal = reason
      log.error('the renewed certificate cannot be used: keeping the old one', { listener, reason })
    }
  }

  #warnOfEnd(): void {
    const { clock, log } = this.#env
    const { beginMs, endMs } = certificateTimes(this.current.certificate)
    const leftMs = endMs - clock.nowMs()
    if (leftMs > Math.min(WARN_BEFORE_MS, (endMs - beginMs) * WARN_BEFORE_SHARE)) return
    const nowMs = clock.monotonicMs()
    if (nowMs - this.#warnedMs < DAY_MS) return
    this.#warnedMs = nowMs
    const days = Math.ceil(leftMs / DAY_MS)
    const when = days > 0 ? `expires in ${days} day${days === 1 ? '' : 's'}` : 'has expired'
    log.warn(
      `the certificate of ${this.listener} ${when}: renew the file in ssl.keystore.location, because clients reject expired certificates`,
    )
  }

  async #loadRenewed(settings: BrokerSettings): Promise<ServerTls> {
    const tls = await this.#load(settings)
    const problem = renewalProblem(this.current.certificate, tls.certificate, {
      mayChangeName: this.#get(settings, 'ssl.allow.dn.changes'),
      mayChangeHosts: this.#get(settings, 'ssl.allow.san.changes'),
    })
    if (problem !== null) throw new Error(problem)
    return tls
  }

  /** A text that changes with everything that `#load` reads. It must not be logged. */
  async #readSource(settings: BrokerSettings): Promise<string> {
    const parts: unknown[] = [
      this.#get(settings, 'ssl.keystore.key') ?? '',
      this.#get(settings, 'ssl.keystore.certificate.chain') ?? '',
      this.#get(settings, 'ssl.truststore.certificates') ?? '',
      this.#get(settings, 'ssl.keystore.password') ?? '',
      this.#get(settings, 'ssl.truststore.password') ?? '',
      this.#get(settings, 'ssl.key.password') ?? '',
      this.#get(settings, 'ssl.client.auth'),
      this.#get(settings, 'ssl.enabled.protocols'),
      this.#get(settings, 'ssl.cipher.suites'),
    ]
    for (const key of ['ssl.keystore.location', 'ssl.truststore.location'] as const) {
      const path = this.#get(settings, key)
      const stat = path === null ? null : await this.#env.disk.stat(path).catch(() => null)
      parts.push(path, stat?.modifiedMs, stat?.bytes)
    }
    return JSON.stringify(parts)
  }

  async #load(settings: BrokerSettings): Promise<ServerTls> {
    const keyPassword = this.#get(settings, 'ssl.key.password')
    const keyText = this.#get(settings, 'ssl.keystore.key')
    const chain = this.#get(settings, 'ssl.keystore.certificate.chain') ?? ''
    const pair =
      keyText === null
        ? await this.#read(settings, 'ssl.keystore.location', bytes =>
            readKeyStore(bytes, {
              store: this.#get(settings, 'ssl.keystore.password'),
              key: keyPassword,
            }),
          )
        : keyPairOfPem(`${keyText}\n${chain}`, keyPassword)
    if (pair === null) throw new Error('ssl.keystore.location is not set')
    const trustedText = this.#get(settings, 'ssl.truststore.certificates')
    const trusted =
      (trustedText === null ? null : trustedOf(trustedText)) ??
      (await this.#read(settings, 'ssl.truststore.location', bytes =>
        readTrustStore(bytes, this.#get(settings, 'ssl.truststore.password')),
      ))
    const tls: ServerTls = {
      ...pair,
      trusted,
      clientAuth: this.#get(settings, 'ssl.client.auth') as ServerTls['clientAuth'],
      ...tlsVersions(this.#get(settings, 'ssl.enabled.protocols')),
      ciphers: opensslCiphers(this.#get(settings, 'ssl.cipher.suites')),
    }
    this.#env.net.checkTls?.(tls)
    return tls
  }

  async #read<T>(
    settings: BrokerSettings,
    key: 'ssl.keystore.location' | 'ssl.truststore.location',
    parse: (bytes: Buffer) => T,
  ): Promise<T | null> {
    const path = this.#get(settings, key)
    if (path === null) return null
    try {
      return parse(await this.#env.disk.readFile(path, MAX_STORE_BYTES))
    } catch (error) {
      throw new Error(`${path} (${key}) cannot be used: ${errorMessage(error)}`)
    }
  }

  #get<Key extends BrokerKey>(settings: BrokerSettings, key: Key): BrokerValue<Key> {
    return settings.forListener(this.listener, key, null)
  }
}

function trustedOf(text: string): string {
  try {
    return readTrustStore(Buffer.from(text), null)
  } catch (error) {
    throw new Error(`ssl.truststore.certificates cannot be used: ${errorMessage(error)}`)
  }
}
