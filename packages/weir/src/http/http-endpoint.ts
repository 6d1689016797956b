// The HTTP listener of the process and its pages. It starts before the node, because a start may
// take long, and stops after it.

import type { NodeWatcher, WeirNode } from '@weir/broker'
import { ListenerCertificates, NodePages } from '@weir/broker'
import { consoleSites, type WebConsole } from '@weir/console-api'
import { type Env, errorMessage, type HttpListener, hostBeforePort, isWildcard } from '@weir/core'
import { NodeProcessProbe, serveHttp } from '@weir/core/node'
import { type BrokerSettings, hasPasswords, httpListen } from '@weir/settings'
import type { GatewayHost } from './gateway-host.ts'
import { GatewayLoader, LASTING } from './gateway-loader.ts'
import { frontDoorOf, gatewayRule, METRICS_RULE } from './site-rules.ts'

const CODE_BYTES = 24

export interface HttpEndpointOptions {
  readonly settings: BrokerSettings
  readonly version: string
  readonly nodeVersion: string
  readonly gateway: GatewayHost
  readonly webConsole: WebConsole
}

/** Those of the start, until there is a node, whose settings may be changed. */
class HttpSettings {
  readonly #atStart: BrokerSettings
  node: WeirNode | null = null

  constructor(atStart: BrokerSettings) {
    this.#atStart = atStart
  }

  get current(): BrokerSettings {
    return this.node?.controlServices.settings.current ?? this.#atStart
  }
}

/** Null where HTTP is in the clear. Throws an OperatorError rather than serve it so by mistake. */
async function openCertificates(
  env: Env,
  settings: HttpSettings,
): Promise<ListenerCertificates | null> {
  if (settings.current.get('weir.http.security.protocol') !== 'SSL') return null
  const certificates = new ListenerCertificates(env, 'HTTP', settings)
  await certificates.open()
  return certificates
}

export class HttpEndpoint implements NodeWatcher {
  readonly #pages: NodePages
  readonly #probe: NodeProcessProbe
  readonly #code: string
  readonly #listener: HttpListener
  readonly #settings: HttpSettings
  readonly #certificates: ListenerCertificates | null
  #consoleUrl: string | null = null

  private constructor(parts: {
    readonly pages: NodePages
    readonly probe: NodeProcessProbe
    readonly code: string
    readonly listener: HttpListener
    readonly settings: HttpSettings
    readonly certificates: ListenerCertificates | null
  }) {
    this.#pages = parts.pages
    this.#probe = parts.probe
    this.#code = parts.code
    this.#listener = parts.listener
    this.#settings = parts.settings
    this.#certificates = parts.certificates
  }

  /**
   * Starts the listener. Resolves to null if the settings disable it or the address cannot be used:
   * the node can work without it.
   */
  static async start(env: Env, options: HttpEndpointOptions): Promise<HttpEndpoint | null> {
    const address = httpListen(options.settings)
    if (address === null) return null
    const probe = new NodeProcessProbe()
    const { version, nodeVersion, gateway, webConsole } = options
    const pages = new NodePages({ clock: env.clock, version, nodeVersion, probe })
    const code = env.random.bytes(CODE_BYTES).toString('base64url')
    const pagesFile = new URL('./console-pages.json', import.meta.url)
    const settings = new HttpSettings(options.settings)
    const door = frontDoorOf(env, settings, address.host, webConsole)
    const sites = [
      pages.health,
      // The console comes before the index, since browsers share the root path with programs.
      ...consoleSites({ webConsole, pagesFile, code }, door),
      door.guard(pages, METRICS_RULE),
      door.guard(new GatewayLoader(gateway, pages.index, LASTING), gatewayRule(settings)),
      door.guard(new GatewayLoader(gateway, pages.index), gatewayRule(settings)),
    ]
    try {
      const certificates = await openCertificates(env, settings)
      const tls = certificates === null ? {} : { tls: () => certificates.current }
      const maxConnections = options.settings.get('weir.http.max.connections')
      const listener = await serveHttp({ ...address, ...tls, maxConnections }, sites, env.log)
      return new HttpEndpoint({ pages, probe, code, listener, settings, certificates })
    } catch (error) {
      probe.close()
      const where = options.settings.get('weir.http.listen')
      env.log.warn(
        'could not start the HTTP listener for the web console, metrics and health checks: choose another address with --http HOST:PORT, or pass --http off',
        {
          address: where,
          reason: errorMessage(error),
        },
      )
      return null
    }
  }

  get port(): number {
    return this.#listener.port
  }

  /** For the person at the terminal; it logs in once where there are no users. Null: no console. */
  get consoleUrl(): string | null {
    return this.#consoleUrl
  }

  onStarted(node: WeirNode): void {
    this.#settings.node = node
    this.#pages.onStarted(node)
    if (node.isBroker && this.#settings.current.get('weir.console.mode') !== 'off')
      this.#consoleUrl = this.#urlOf(node)
  }

  #urlOf(node: WeirNode): string {
    const { current } = node.services.settings
    const isSecure = current.get('weir.http.security.protocol') === 'SSL'
    const { host, port } = this.#listener
    const name = isWildcard(host) ? 'localhost' : hostBeforePort(host)
    const hasUsers = node.listeners.some(each => hasPasswords(current, each.name))
    const query = hasUsers ? '' : `?code=${this.#code}`
    return `${isSecure ? 'https' : 'http'}://${name}:${port}/${query}`
  }

  onStopping(): void {
    this.#pages.onStopping()
  }

  async close(): Promise<void> {
    this.#probe.close()
    this.#certificates?.close()
    await this.#listener.close()
  }
}
