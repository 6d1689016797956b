// A network whose connections are encrypted and authenticated, or not made at all. Code that uses
// it needs to know nothing about TLS and SASL and cannot send data unencrypted by mistake.

import {
  type ClientTls,
  type ConnectOptions,
  type Disk,
  type Env,
  errorMessage,
  type Listener,
  type ListenOptions,
  type Net,
  type Socket,
} from '@weir/core'
import { AuthenticatedSocket } from './authenticated-socket.ts'
import type { ClientSecurity, TlsSettings } from './client-security.ts'
import { obtainToken } from './oauth-token.ts'
import { loadClientTls } from './tls-material.ts'

interface Loaded {
  readonly settings: TlsSettings
  /** Changes with the files. */
  readonly stamp: string
  readonly tls: Promise<ClientTls>
}

export class SecureNet implements Net {
  readonly #env: Env
  readonly #security: () => ClientSecurity
  #loaded: Loaded | null = null

  /** `security` is called for each connection, so changed settings apply from the next one on. */
  constructor(env: Env, security: () => ClientSecurity) {
    this.#env = env
    this.#security = security
  }

  get maxOpen(): number {
    return this.#env.net.maxOpen ?? Number.POSITIVE_INFINITY
  }

  /** Listens as the underlying network does: this class is only about outgoing connections. */
  listen(options: ListenOptions, onSocket: (socket: Socket) => void): Promise<Listener> {
    return this.#env.net.listen(options, onSocket)
  }

  /** Throws a NetError, or a ClientError of kind 'security'. */
  async connect(options: ConnectOptions): Promise<Socket> {
    const { tls, login } = this.#security()
    const secured = tls === null ? options : { ...options, tls: await this.#tls(tls) }
    const socket = await this.#env.net.connect(secured)
    if (login === null) return socket
    return await AuthenticatedSocket.open(this.#env, socket, {
      settings: login,
      timeoutMs: options.timeoutMs,
      getToken: () =>
        login.mechanism === 'OAUTHBEARER'
          ? obtainToken(this.#env, login.token)
          : Promise.resolve(''),
    })
  }

  /**
   * Reads the certificates when they are new. A renewed file that cannot be used leaves the old ones, and
   * the next connection tries again.
   */
  async #tls(settings: TlsSettings): Promise<ClientTls> {
    const { disk, log } = this.#env
    const stamp = await stampOf(disk, settings)
    const before = this.#loaded?.settings === settings ? this.#loaded : null
    if (before?.stamp === stamp) return await before.tls
    const loaded = { settings, stamp, tls: loadClientTls(disk, settings) }
    this.#loaded = loaded
    try {
      return await loaded.tls
    } catch (error) {
      if (this.#loaded === loaded) this.#loaded = before
      if (before === null) throw error
      const reason = errorMessage(error)
      log.warn('the renewed certificate cannot be used for new connections: keeping the old one', {
        reason,
      })
      return await before.tls
    }
  }
}

async function stampOf(disk: Disk, { trustStore, keyStore }: TlsSettings): Promise<string> {
  const sources = [trustStore?.source, keyStore?.source]
  const stats = sources.map(async source => {
    if (source?.kind !== 'file') return null
    // The file may be missing for a moment: to read it says so.
    const stat = await disk.stat(source.path).catch(() => null)
    return [stat?.modifiedMs, stat?.bytes]
  })
  return JSON.stringify(await Promise.all(stats))
}

/** The same environment with a network that connects securely. */
export function secureEnv(env: Env, security: ClientSecurity): Env {
  if (security.tls === null && security.login === null) return env
  return { ...env, net: new SecureNet(env, () => security) }
}
