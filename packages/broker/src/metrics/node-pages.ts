// What a node answers over HTTP: /metrics, /healthz (the process is alive) and /readyz (it serves: its
// broker is registered and not fenced, or its quorum has a leader).

import {
  type Clock,
  type HttpRequest,
  type HttpResponse,
  type HttpSite,
  textResponse,
} from '@weir/core'
import { PROMETHEUS_CONTENT_TYPE, type ProcessProbe } from '@weir/core/metrics'
import type { WeirNode } from '../node/weir-node.ts'
import { METRIC_AREAS, MetricsPage, type PageOptions } from './metrics-page.ts'

export interface NodePagesOptions {
  readonly clock: Clock
  readonly version: string
  readonly nodeVersion: string
  readonly probe: ProcessProbe
}

type NodeState =
  | { readonly kind: 'starting' }
  | { readonly kind: 'running'; readonly node: WeirNode }
  | { readonly kind: 'stopping' }

const PATHS: ReadonlySet<string> = new Set(['/', '/metrics', '/healthz', '/readyz'])
/** The list of its pages, as text. */
const INDEX = `/metrics\n/metrics?partitions=1\n/metrics?area=${METRIC_AREAS.join('|')}\n/healthz\n/readyz\n`

export class NodePages implements HttpSite {
  /** A page of metrics holds the event loop for a moment. */
  readonly maxParallel = 4
  readonly waitsForSlot = true
  /** The health checks as a site of their own, which no limit and no other request keeps from responding. */
  readonly health: HttpSite = {
    serves: path => path === '/healthz' || path === '/readyz',
    maxParallel: Number.POSITIVE_INFINITY,
    isHealthCheck: true,
    handle: request => this.handle(request),
  }
  readonly index = INDEX
  readonly #options: NodePagesOptions
  readonly #metrics: MetricsPage
  #state: NodeState = { kind: 'starting' }

  constructor(options: NodePagesOptions) {
    this.#options = options
    this.#metrics = new MetricsPage(options.clock)
  }

  onStarted(node: WeirNode): void {
    this.#state = { kind: 'running', node }
  }

  onStopping(): void {
    this.#state = { kind: 'stopping' }
  }

  /** The root path is shared with the schema registry, whose clients ask for it as well. */
  serves(path: string, accept: string): boolean {
    return PATHS.has(path) && !accept.includes('schemaregistry')
  }

  async handle({ method, path, query }: HttpRequest): Promise<HttpResponse> {
    if (method !== 'GET' && method !== 'HEAD') {
      return { ...textResponse(405, 'GET and HEAD only\n'), headers: { allow: 'GET, HEAD' } }
    }
    switch (path) {
      case '/metrics': {
        const asked = query.get('area')
        const area = METRIC_AREAS.find(each => each === asked) ?? null
        // An empty page would look like a node on which nothing happens.
        if (asked !== undefined && area === null) {
          return textResponse(
            400,
            `unknown area '${asked}': choose one of ${METRIC_AREAS.join(', ')}\n`,
          )
        }
        return await this.#metricsPage({ withPartitions: query.get('partitions') === '1', area })
      }
      case '/healthz':
        return textResponse(200, 'alive\n')
      case '/readyz': {
        const lack = this.#whyNotReady()
        return lack === null
          ? textResponse(200, 'ready\n')
          : textResponse(503, `not ready: ${lack}\n`)
      }
      default:
        return textResponse(200, INDEX)
    }
  }

  async #metricsPage(options: PageOptions): Promise<HttpResponse> {
    const { version, nodeVersion, probe } = this.#options
    const node = this.#state.kind === 'running' ? this.#state.node : null
    const sources = {
      version,
      nodeVersion,
      probe,
      isReady: this.#whyNotReady() === null,
      control: node?.controlServices ?? null,
      broker: node?.isBroker === true ? node.services : null,
    }
    const body = await this.#metrics.render(sources, options)
    return { status: 200, contentType: PROMETHEUS_CONTENT_TYPE, body }
  }

  /** Null when it is. */
  #whyNotReady(): string | null {
    if (this.#state.kind !== 'running') return `the node is ${this.#state.kind}`
    const { node } = this.#state
    if (node.isBroker) return node.isFenced ? 'the broker is fenced' : null
    const { leaderId } = node.controlServices.controller.leadership
    return leaderId === null ? 'the quorum has no leader' : null
  }
}
