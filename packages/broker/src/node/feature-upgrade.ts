// Finishes the upgrade of a cluster that an earlier version created: turns on the features which that
// version did not have, once every registered broker and every voter supports them.
//
// Invariant: a node that does not respond counts as one without support. It could not rejoin otherwise.

import { type Address, Cluster, Connection, updateFeatures } from '@weir/client'
import { type MetadataImage, pendingFeatures, type SupportedFeature } from '@weir/controller'
import { type Env, errorMessage } from '@weir/core'
import { apiVersionsApi } from '@weir/protocol'
import type { OwnClient } from './own-client.ts'

const CHECK_INTERVAL_MS = 5_000
const TIMEOUT_MS = 3_000
const CLIENT_ID = 'weir-feature-upgrade'

export interface OtherNode {
  /** For the log: 'broker 2'. */
  readonly name: string
  /** Has the credentials for the node's listener. */
  readonly env: Env
  readonly address: Address | null
}

export interface FeatureUpgradeParts {
  readonly metadata: MetadataImage
  readonly otherNodes: () => readonly OtherNode[]
  readonly ownClient: () => OwnClient
  readonly isStopped: () => boolean
}

export class FeatureUpgrade {
  readonly #env: Env
  readonly #parts: FeatureUpgradeParts
  #timer: { cancel(): void } | null = null
  #lastObstacle = ''

  constructor(env: Env, parts: FeatureUpgradeParts) {
    this.#env = env
    this.#parts = parts
  }

  /** Tries now, and again at intervals until no feature is pending. Does not reject. */
  async run(): Promise<void> {
    const features = pendingFeatures(this.#parts.metadata)
    if (features.length === 0 || this.#parts.isStopped()) return
    const names = features.map(({ name }) => name).join(', ')
    const obstacle = await this.#raise(features).catch(errorMessage)
    if (this.#parts.isStopped()) return
    if (obstacle === null) {
      this.#env.log.info('enabled the features that all nodes now support', { features: names })
      return
    }
    if (obstacle !== this.#lastObstacle) {
      const fields = { features: names, waitingFor: obstacle }
      this.#env.log.warn(
        'some features stay disabled until all nodes are upgraded and running',
        fields,
      )
    }
    this.#lastObstacle = obstacle
    this.#timer = this.#env.clock.after(CHECK_INTERVAL_MS, () =>
      this.#env.log.background(this.run(), 'turning on features'),
    )
  }

  close(): void {
    this.#timer?.cancel()
  }

  /** Returns null on success, otherwise the nodes that are in the way. */
  async #raise(features: readonly SupportedFeature[]): Promise<string | null> {
    const { metadata, otherNodes, ownClient } = this.#parts
    const problems = await Promise.all(otherNodes().map(node => problemOf(node, features)))
    const obstacles = problems.filter(problem => problem !== null)
    if (obstacles.length > 0) return obstacles.join('; ')
    // An operator may have set a level meanwhile.
    const updates = pendingFeatures(metadata).map(({ name, defaultLevel: version }) => {
      return { name, version, type: 'upgrade' as const }
    })
    if (updates.length === 0) return null
    const { env, bootstrap } = ownClient()
    const options = { bootstrap: [bootstrap], clientId: CLIENT_ID, retryTimeoutMs: TIMEOUT_MS }
    const cluster = new Cluster(env, options)
    try {
      await updateFeatures(cluster, updates)
      return null
    } finally {
      cluster.close()
    }
  }
}

async function problemOf(
  { name, env, address }: OtherNode,
  features: readonly SupportedFeature[],
): Promise<string | null> {
  if (address === null) return `${name} has no known address`
  let connection: Connection | null = null
  try {
    const timeouts = { connectTimeoutMs: TIMEOUT_MS, requestTimeoutMs: TIMEOUT_MS }
    connection = await Connection.open(env, address, { clientId: CLIENT_ID, ...timeouts })
    const software = { clientSoftwareName: 'weir', clientSoftwareVersion: '1' }
    const { supportedFeatures } = await connection.request(apiVersionsApi, software)
    const isSupported = (wanted: SupportedFeature) =>
      supportedFeatures.some(
        each => each.name === wanted.name && each.maxVersion >= wanted.defaultLevel,
      )
    return features.every(isSupported) ? null : `${name} runs an earlier version`
  } catch (error) {
    env.log.debug('could not ask a node for its features', { node: name, error })
    return `${name} does not respond`
  } finally {
    connection?.close()
  }
}
