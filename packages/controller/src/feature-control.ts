// Features and their finalised levels. A feature is listed in this table only once it works.

import { type EffectiveSettings, MIN_INSYNC_REPLICAS } from './effective-settings.ts'
import type { MetadataImage } from './image.ts'
import { CONFIG_RESOURCE, type MetadataRecord } from './records.ts'
import { type ApiError, type Decision, type FeatureUpdate, failure, NO_ERROR } from './requests.ts'

export interface SupportedFeature {
  readonly name: string
  readonly minLevel: number
  readonly maxLevel: number
  /** The level that a new cluster finalises; 0 for none. */
  readonly defaultLevel: number
}

/** metadata.version 30 is that of Kafka 4.3. Weir writes its metadata in no older format. */
export const SUPPORTED_FEATURES: readonly SupportedFeature[] = [
  { name: 'metadata.version', minLevel: 30, maxLevel: 30, defaultLevel: 30 },
  { name: 'group.version', minLevel: 0, maxLevel: 1, defaultLevel: 1 },
  { name: 'streams.version', minLevel: 0, maxLevel: 1, defaultLevel: 1 },
  // 1: flexible records of the coordinator; 2: the epoch rises with every transaction (KIP-890).
  { name: 'transaction.version', minLevel: 0, maxLevel: 2, defaultLevel: 2 },
  { name: 'share.version', minLevel: 0, maxLevel: 2, defaultLevel: 2 },
  // Always on: the controller has no other way to elect leaders.
  { name: 'eligible.leader.replicas.version', minLevel: 1, maxLevel: 1, defaultLevel: 1 },
]

/** The first release did not have these, so its clusters have no level for them. */
const LATER_FEATURES = SUPPORTED_FEATURES.filter(({ name }) =>
  ['streams.version', 'transaction.version', 'share.version'].includes(name),
)

/**
 * The features that are off only because an earlier version created the cluster. If one of them is on,
 * the others may have been turned off on purpose: snapshots of earlier versions do not record that.
 */
export function pendingFeatures(image: MetadataImage): SupportedFeature[] {
  const { features } = image
  if (features.size === 0 || LATER_FEATURES.some(({ name }) => features.has(name))) return []
  return LATER_FEATURES.filter(({ name }) => !image.hasFeatureLevel(name))
}

const DOWNGRADES: ReadonlySet<number> = new Set([2, 3])

export class FeatureControl {
  readonly #image: MetadataImage
  readonly #nodeId: number
  readonly #settings: EffectiveSettings

  /** `nodeId` appears in messages. */
  constructor(image: MetadataImage, nodeId: number, settings: EffectiveSettings) {
    this.#image = image
    this.#nodeId = nodeId
    this.#settings = settings
  }

  /**
   * The records that finalise the defaults of a new cluster; empty once that is done. A feature
   * that an operator removed stays removed.
   */
  finaliseDefaults(): MetadataRecord[] {
    if (this.#image.features.size > 0) return []
    const features: MetadataRecord[] = SUPPORTED_FEATURES.filter(
      ({ name, defaultLevel }) => defaultLevel > (this.#image.features.get(name) ?? 0),
    ).map(({ name, defaultLevel }) => ({ kind: 'feature', name, level: defaultLevel }))
    return [...features, ...this.#commonMinimum()]
  }

  /**
   * Writes min.insync.replicas as a cluster-wide setting, since all nodes need the same minimum to
   * decide on eligibility.
   */
  #commonMinimum(): MetadataRecord[] {
    const resource = { resourceType: CONFIG_RESOURCE.broker, resourceName: '' }
    if (this.#image.configs(resource.resourceType, '').has(MIN_INSYNC_REPLICAS)) return []
    const value = String(this.#settings.defaultMinInsyncReplicas())
    return [{ kind: 'config', ...resource, key: MIN_INSYNC_REPLICAS, value }]
  }

  /** Applies all updates or none. The response is the first problem, as in Kafka 4. */
  updateFeatures(updates: readonly FeatureUpdate[], validateOnly: boolean): Decision<ApiError> {
    const records: MetadataRecord[] = []
    for (const update of updates) {
      const error = this.#problem(update)
      if (error !== null) return { records: [], response: error }
      if (this.#image.features.get(update.name) === update.maxVersionLevel) continue
      records.push({ kind: 'feature', name: update.name, level: update.maxVersionLevel })
    }
    return { records: validateOnly ? [] : records, response: NO_ERROR }
  }

  #problem({ name, maxVersionLevel, upgradeType }: FeatureUpdate): ApiError | null {
    const invalid = (reason: string) =>
      failure(
        'INVALID_UPDATE_VERSION',
        `Invalid update version ${maxVersionLevel} for feature ${name}. ${reason}`,
      )
    const supported = SUPPORTED_FEATURES.find(feature => feature.name === name)
    if (supported === undefined) {
      return invalid(`Local controller ${this.#nodeId} does not support this feature.`)
    }
    if (![1, 2, 3].includes(upgradeType)) {
      return invalid(`The controller does not support the given upgrade type.`)
    }
    const current = this.#image.features.get(name) ?? 0
    if (maxVersionLevel < 0) return invalid('A feature version cannot be less than 0.')
    if (maxVersionLevel === current) return null
    if (maxVersionLevel < current && !DOWNGRADES.has(upgradeType)) {
      return invalid(
        `Can't downgrade the version of this feature without setting the upgrade type to either ` +
          `safe or unsafe downgrade.`,
      )
    }
    if (maxVersionLevel > current && DOWNGRADES.has(upgradeType)) {
      return invalid(`Can't downgrade to a newer version.`)
    }
    const mayBeZero = supported.minLevel === 0 && maxVersionLevel === 0
    if (
      !mayBeZero &&
      (maxVersionLevel < supported.minLevel || maxVersionLevel > supported.maxLevel)
    ) {
      return invalid(
        `Local controller ${this.#nodeId} only supports versions ${supported.minLevel}-${supported.maxLevel}`,
      )
    }
    return null
  }
}
