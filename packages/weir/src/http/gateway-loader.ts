// The pages of the gateway on the HTTP listener.

import { type HttpRequest, type HttpResponse, type HttpSite, textResponse } from '@weir/core'
import type { GatewayHost } from './gateway-host.ts'

/** Consumers wait for records there, and streams of new ones last for minutes: they must not hold up the others. */
export const LASTING = /^\/(consumers|v3\/clusters)\/.+\/records$/
/** The gateway is the last site and gets all paths that no other one serves. */
const ALL = /^/

/** @limit HTTP | Parallel requests to the REST API and the schema registry; as many again for reads and streams of records | requests | Further requests are queued. */
export const MAX_GATEWAY_REQUESTS = 64

export class GatewayLoader implements HttpSite {
  readonly maxParallel = MAX_GATEWAY_REQUESTS
  readonly waitsForSlot = true
  readonly #host: GatewayHost
  readonly #index: string
  readonly #pattern: RegExp

  /** `index` is the text list of all other pages. */
  constructor(host: GatewayHost, index: string, pattern = ALL) {
    this.#host = host
    this.#index = index
    this.#pattern = pattern
  }

  serves(path: string): boolean {
    return this.#pattern.test(path)
  }

  async handle(request: HttpRequest): Promise<HttpResponse> {
    const { path, headers } = request
    if (!this.#host.isReady) return textResponse(503, 'the node is not ready yet\n')
    const { sites } = await this.#host.open()
    const site = sites.find(each => each.serves(path, headers.get('accept') ?? ''))
    if (site !== undefined) return await site.handle(request)
    return textResponse(404, `${path} was not found. This node serves:\n${this.#index}`)
  }
}
