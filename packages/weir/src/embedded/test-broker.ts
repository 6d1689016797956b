// One broker of a test. It can be stopped or killed and started again on the same port and disk.

import { hostname } from 'node:os'
import { type FaultPlan, WeirNode } from '@weir/broker'
import { type Env, OperatorError } from '@weir/core'
import { loadSettings } from '@weir/settings'
import { GatewayHost } from '../http/gateway-host.ts'
import { VERSION } from '../version.ts'
import { KillableEnv } from './killable-env.ts'
import type { TestSecurity } from './test-security.ts'

export interface TestBrokerOptions {
  readonly id: number
  /** What all runs of the broker share: clock, disk, network. */
  readonly world: Env
  readonly host: string
  /** 0 for any free port, which is kept after the first start. */
  readonly port: number
  /** Names and values as in server.properties, without the address for clients. */
  readonly settings: ReadonlyMap<string, string>
  /** Further listen addresses, as in `listeners`. */
  readonly listeners?: readonly string[]
  readonly faults: FaultPlan
  readonly security: TestSecurity
}

export class TestBroker {
  readonly id: number
  readonly host: string
  readonly #options: TestBrokerOptions
  #port: number
  #life: KillableEnv | null = null
  #node: WeirNode | null = null
  #gateway: GatewayHost | null = null

  constructor(options: TestBrokerOptions) {
    this.#options = options
    this.id = options.id
    this.host = options.host
    this.#port = options.port
  }

  get port(): number {
    return this.#port
  }

  /** HOST:PORT. */
  get address(): string {
    return `${hostInUrl(this.host)}:${this.#port}`
  }

  get security(): TestSecurity {
    return this.#options.security
  }

  get isRunning(): boolean {
    return this.#node !== null
  }

  /** The running node. Throws if the broker is not running. */
  get node(): WeirNode {
    if (this.#node === null) throw new Error(`broker ${this.id} is not running`)
    return this.#node
  }

  /**
   * Resolves when clients are served. Throws an OperatorError for problems that the caller can fix.
   */
  async start(): Promise<void> {
    if (this.#life !== null) throw new Error(`broker ${this.id} is already running`)
    const { id, world, faults, listeners = [], security } = this.#options
    const { settings } = loadSettings({
      given: this.#options.settings,
      flags: new Map([
        ['listeners', [`${security.protocol}://${this.address}`, ...listeners].join(',')],
      ]),
    })
    const life = new KillableEnv(world)
    this.#life = life
    const gateway = new GatewayHost(VERSION)
    this.#gateway = gateway
    try {
      const starting = WeirNode.start(life.env, {
        settings,
        hostName: hostname(),
        onFatal: error => failLoudly(life, error),
        schemaChecks: gateway.schemaChecks,
        interceptor: services =>
          faults.interceptorOf({
            brokerId: id,
            clock: life.env.clock,
            topicName: topicId => services.metadata.topicById(topicId)?.name ?? null,
            abortTransaction: id => services.transactions.fence(id),
          }),
      })
      // What a killed broker waits for never comes, so its start would not end either.
      const overtaken = life.ended.then(() => {
        throw new Error(`broker ${id} was stopped while it was starting`)
      })
      const node = await Promise.race([starting, overtaken])
      const [listener] = node.listeners
      if (listener === undefined) throw new OperatorError('the node has no listener for clients')
      this.#port = listener.port
      this.#node = node
      gateway.onStarted(node)
    } catch (error) {
      await this.kill()
      throw withOptions(error)
    }
  }

  /**
   * Stops in order: requests in flight are answered, everything is written, leadership is handed
   * over.
   */
  async stop(): Promise<void> {
    await this.#node?.stop()
    await this.kill()
  }

  /**
   * Stops as kill -9 would: connections are cut and nothing more is written. Resolves when the run
   * has ended.
   */
  async kill(): Promise<void> {
    this.#node = null
    await this.#gateway?.close()
    this.#gateway = null
    await this.#life?.end()
    this.#life = null
  }

  /** Resolves when no disk call is running. */
  async settled(): Promise<void> {
    await this.#life?.settled()
  }
}

/** Names what a caller of startWeir can change, where the node names a flag of `weir start`. */
function withOptions(error: unknown): unknown {
  if (!(error instanceof OperatorError)) return error
  const message = error.message.replace('--listen HOST:PORT', 'the options host and port')
  return new OperatorError(message, error.cause)
}

/**
 * Reports a fatal error of the broker loudly: its guarantees no longer hold, so the test must not
 * continue.
 */
function failLoudly(life: KillableEnv, error: Error): void {
  if (!life.isAlive) return
  queueMicrotask(() => {
    throw error
  })
}

export function hostInUrl(host: string): string {
  return host.includes(':') ? `[${host}]` : host
}
