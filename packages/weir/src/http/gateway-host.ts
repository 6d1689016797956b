// Owns the gateway (schema registry) of a node. Its code is loaded when somebody first needs it, so that
// it costs neither start time nor memory on nodes where it is not used.

import type { SchemaChecks, WeirNode } from '@weir/broker'
import { OperatorError } from '@weir/core'
import type { Gateway } from '@weir/gateway'
import { ListenerAccess } from './listener-access.ts'

export class GatewayHost {
  /** For the broker of the node: what the registry knows about the schemas of records. */
  readonly schemaChecks: SchemaChecks = {
    check: async (topic, rules, uses) =>
      await (await this.open()).recordChecks.check(topic, rules, uses),
  }
  /** For the web console. */
  readonly openRegistry = async () => (await this.open()).registry
  readonly #version: string
  #node: WeirNode | null = null
  #gateway: Promise<Gateway> | null = null

  constructor(version: string) {
    this.#version = version
  }

  onStarted(node: WeirNode): void {
    if (node.isBroker) this.#node = node
  }

  /** False on a node without a broker, and before it serves clients. */
  get isReady(): boolean {
    return this.#node !== null
  }

  /** The gateway, which is loaded by the first call. Throws an OperatorError if it is not ready. */
  open(): Promise<Gateway> {
    const node = this.#serving
    this.#gateway ??= import('@weir/gateway').then(({ Gateway }) => {
      const { env, bootstrap } = node.ownClient
      const protocol = node.services.settings.get('weir.http.security.protocol')
      return new Gateway(env, {
        bootstrap,
        version: this.#version,
        access: new ListenerAccess(node),
        isEncrypted: protocol === 'SSL',
      })
    })
    return this.#gateway
  }

  get #serving(): WeirNode {
    if (this.#node === null) throw new OperatorError('the node is not ready yet')
    return this.#node
  }

  async close(): Promise<void> {
    await (await this.#gateway)?.close()
  }
}
