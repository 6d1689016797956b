// One node, created from an Env and settings: controller, broker or both. This code does not know
// whether the environment is real.
//
// The start reads the identity of the data directories, opens locks and logs, binds the listeners,
// joins the quorum, and starts the broker. The stop uses the reverse order: first the broker leaves
// the cluster.

import { type DiskLock, type Env, OperatorError } from '@weir/core'
import { makeDirectory } from '@weir/quorum'
import { type BrokerSettings, dataDirectories } from '@weir/settings'
import type { ControlServices, Services } from '../handlers/services.ts'
import type { SchemaChecks } from '../partition/schema-checks.ts'
import { NodeIdentity } from '../quorum/node-identity.ts'
import type { RequestInterceptor } from '../server/request-interceptor.ts'
import { BrokerRole } from './broker-role.ts'
import { ControlPlane } from './control-plane.ts'
import type { BoundListener } from './node-listeners.ts'
import type { ListenerUser, OwnClient } from './own-client.ts'
import { checkMetadataPlace, METADATA_DIRECTORY } from './start-voters.ts'

export interface WeirNodeOptions {
  /** Loaded and validated (loadSettings). */
  readonly settings: BrokerSettings
  /** The name of this machine for others, announced by listeners on all addresses. */
  readonly hostName: string
  /** An invariant is broken or the metadata log was lost: the process has to end. */
  readonly onFatal: (error: Error) => void
  /** Resolves when the start should be cancelled, since it may wait long for other nodes. */
  readonly cancelled?: Promise<unknown>
  /** Receives each client request before its handler, for tests. */
  readonly interceptor?: ((services: Services) => RequestInterceptor) | undefined
  /** The schema registry, for topics whose records need a schema. */
  readonly schemaChecks?: SchemaChecks | undefined
}

const STOP_GRACE_MS = 2_000
const POLL_MS = 5
/** How often a start that waits for other nodes logs that. */
const TELL_EVERY_MS = 5_000
/** A node that is refused and finds no leader for this long does not fit its cluster. */
const REFUSED_LIMIT_MS = 7_000

/** The start was cancelled on request. */
export class StartCancelledError extends OperatorError {
  constructor() {
    super('the start was cancelled')
    this.name = 'StartCancelledError'
  }
}

export class WeirNode {
  readonly nodeId: number
  readonly clusterId: string
  readonly dataDirectories: readonly string[]
  /** The client listeners; empty on a node that is only a controller. */
  readonly listeners: readonly BoundListener[]
  /** The listener for other nodes; null on a node that is only a broker. */
  readonly controllerListener: BoundListener | null
  readonly #parts: NodeParts
  #stopping: Promise<void> | null = null

  private constructor(parts: NodeParts) {
    const { services } = parts.plane
    this.#parts = parts
    this.nodeId = services.nodeId
    this.clusterId = services.clusterId
    this.dataDirectories = parts.directories
    this.listeners = parts.listeners
    this.controllerListener = parts.plane.bound
  }

  /**
   * Resolves when the node is ready. Rejects with an OperatorError for problems that the operator
   * can solve.
   */
  static async start(env: Env, options: WeirNodeOptions): Promise<WeirNode> {
    const parts = new NodeParts(env, options)
    const cancelled = options.cancelled?.then(() => {
      throw new StartCancelledError()
    })
    try {
      await Promise.race([parts.start(), ...(cancelled === undefined ? [] : [cancelled])])
      return new WeirNode(parts)
    } catch (error) {
      await parts.stop()
      throw error
    }
  }

  /** For tests and callers in the same process. Throws on a node without a broker. */
  get services(): Services {
    const { broker } = this.#parts
    if (broker === null) throw new OperatorError(`node ${this.nodeId} is not a broker`)
    return broker.services
  }

  /** This node as a client of its cluster, with the rights of a node. Throws without a broker. */
  get ownClient(): OwnClient {
    const { broker } = this.#parts
    if (broker === null) throw new OperatorError(`node ${this.nodeId} is not a broker`)
    return broker.ownClient()
  }

  /** A client that logs in on behalf of a user and has that user's rights. Throws without a broker. */
  clientOf(user: ListenerUser): OwnClient {
    const { broker } = this.#parts
    if (broker === null) throw new OperatorError(`node ${this.nodeId} is not a broker`)
    return broker.clientOf(user)
  }

  /** The services that every node has. */
  get controlServices(): ControlServices {
    return this.#parts.plane.services
  }

  /** False on a node that is only a controller. */
  get isBroker(): boolean {
    return this.#parts.broker !== null
  }

  /** The state in the controller's last response; true on a node without a broker. */
  get isFenced(): boolean {
    return this.#parts.broker?.lifecycle.isFenced ?? true
  }

  /** Leaves the cluster and closes the logs cleanly. May be called repeatedly. */
  stop(): Promise<void> {
    this.#stopping ??= this.#parts.leaveAndStop()
    return this.#stopping
  }
}

class NodeParts {
  readonly directories: readonly string[]
  readonly #env: Env
  readonly #options: WeirNodeOptions
  #plane: ControlPlane | null = null
  #broker: BrokerRole | null = null
  #listeners: readonly BoundListener[] = []
  #locks: DiskLock[] = []
  #opening: Promise<void> | null = null
  #hasJoined = false
  #isStopping = false

  constructor(env: Env, options: WeirNodeOptions) {
    this.#env = env
    this.#options = options
    this.directories = dataDirectories(options.settings)
  }

  get plane(): ControlPlane {
    if (this.#plane === null) throw new OperatorError('the node has not started')
    return this.#plane
  }

  get broker(): BrokerRole | null {
    return this.#broker
  }

  get listeners(): readonly BoundListener[] {
    return this.#listeners
  }

  async start(): Promise<void> {
    this.#opening = this.#open()
    await this.#opening
    const { plane } = this
    await Promise.race([this.#join(plane), this.#refused(plane)])
    this.#hasJoined = true
  }

  /** Opens the node, and may wait for controllers that have to name the voters. */
  async #open(): Promise<void> {
    const { settings, hostName, onFatal, interceptor, schemaChecks } = this.#options
    const metadata = settings.get('metadata.log.dir') ?? this.directories[0] ?? ''
    const places = { directories: this.directories, metadataDirectory: metadata }
    const identity = await NodeIdentity.read(this.#env, settings.get('node.id'), places)
    await checkMetadataPlace(this.#env, settings, identity, places)
    const directory = `${metadata}/${METADATA_DIRECTORY}`
    const plane = new ControlPlane(this.#env, {
      settings,
      hostName,
      identity,
      directory,
      onFatal,
      cancelled: () => this.#isStopping,
    })
    this.#plane = plane
    const { directories } = this
    const roles: readonly string[] = settings.get('process.roles')
    if (roles.includes('broker')) {
      const options = { directories, hostName, identity, onFatal, interceptor, schemaChecks }
      this.#broker = await BrokerRole.open(this.#env, plane, options)
    } else await this.#lockDirectories()
    await identity.save()
    this.#listeners = (await this.#broker?.bind()) ?? []
    await plane.bind()
    await plane.open()
  }

  /**
   * Waits until the node is ready: a broker when it serves clients, a controller when its quorum
   * has a leader.
   */
  async #join(plane: ControlPlane): Promise<void> {
    const { clock, log } = this.#env
    const misfit = await plane.listMisfit
    if (misfit !== null) throw new OperatorError(misfit)
    const startedMs = clock.monotonicMs()
    let toldMs = startedMs
    while (plane.controller.leadership.leaderId === null || plane.services.clusterId === '') {
      await clock.sleep(POLL_MS)
      this.#throwIfStopping()
      const nowMs = clock.monotonicMs()
      if (nowMs - startedMs > this.#waitLimitMs(plane)) throw unreachable()
      if (nowMs - toldMs < TELL_EVERY_MS) continue
      toldMs = nowMs
      log.warn('waiting for a majority of the controllers to respond', {
        voters: plane.votersAsked,
      })
    }
    await this.#broker?.start()
    plane.settings.warnOfOverruled()
  }

  /** Controllers wait for each other without a limit. */
  #waitLimitMs({ listeners, settings }: ControlPlane): number {
    if (listeners.controller !== null) return Number.POSITIVE_INFINITY
    return settings.get('initial.broker.registration.timeout.ms')
  }

  /** Rejects if other nodes refuse this one. */
  async #refused(plane: ControlPlane): Promise<void> {
    const { clock } = this.#env
    let sinceMs: number | null = null
    while (!this.#hasJoined) {
      await clock.sleep(POLL_MS)
      this.#throwIfStopping()
      const { refusal } = plane
      if (refusal === null) sinceMs = null
      else if (sinceMs === null) sinceMs = clock.monotonicMs()
      else if (clock.monotonicMs() - sinceMs > REFUSED_LIMIT_MS) throw new OperatorError(refusal)
    }
  }

  /** Throws if the node is stopping. */
  #throwIfStopping(): void {
    if (this.#isStopping) throw new StartCancelledError()
  }

  async #lockDirectories(): Promise<void> {
    const { disk } = this.#env
    for (const directory of this.directories) {
      await makeDirectory(this.#env, directory)
      this.#locks.push(await disk.lock(directory))
    }
  }

  async leaveAndStop(): Promise<void> {
    await this.#broker?.leave()
    await this.stop()
  }

  async stop(): Promise<void> {
    this.#isStopping = true
    // The caller that started the node receives its failure.
    await this.#opening?.catch(() => undefined)
    await this.#broker?.stopServing(STOP_GRACE_MS)
    if (this.#plane !== null) {
      await this.#plane.resign()
      await this.#plane.stop(STOP_GRACE_MS)
    }
    await this.#broker?.closeLogs()
    for (const lock of this.#locks.splice(0)) await lock.release()
  }
}

function unreachable(): OperatorError {
  return new OperatorError(
    'no controller in --voters responds: check that they are running and that the addresses are correct',
  )
}
