// What a seed determines: the shape of the cluster, its machines and its faults. Each seed disables
// a random half of the faults ("swarm testing"), so that frequent ones do not hide rare ones.

import { type DiskFaults, type NetFaults, SimRandom } from '@weir/core/sim'
import type { RetryStyle } from './pipeline-partition.ts'

/** combined: three nodes with both roles. separate: three controllers and three brokers. */
export type ClusterShape = 'single' | 'combined' | 'separate'

/** Possible faults, and the actions of operators. */
export const FAULT_KINDS = [
  'kill',
  'powerLoss',
  'pause',
  'cut',
  'isolate',
  'reset',
  'slowNetwork',
  'clockJump',
  'diskError',
  'diskFull',
  'slowDisk',
  'controlledShutdown',
  'rollingRestart',
  'recreateTopic',
  'reassign',
  'alterConfigs',
  'electLeaders',
  'deleteRecords',
] as const

/**
 * Scenes: faults that only matter in a certain order (scenes.ts), and later additions. Drawn
 * separately.
 */
export const SCENE_KINDS = [
  'strandLeader',
  'lateAnswers',
  'lostTail',
  'lastReplica',
  'rival',
] as const

/** The latest additions. Drawn separately, so that seeds without them behave as before. */
export const ADDED_KINDS = ['flippedBits', 'changeVoters'] as const

export type SceneKind = (typeof SCENE_KINDS)[number]

export type FaultKind = (typeof FAULT_KINDS)[number] | SceneKind | (typeof ADDED_KINDS)[number]

export interface ClusterSimOptions {
  readonly seed: number
  readonly shape: ClusterShape
  readonly faultMs: number
  /** The mean time between two faults. */
  readonly faultEveryMs: number
  readonly faults: readonly FaultKind[]
  /** The mean time between the starts of two scenes. */
  readonly sceneEveryMs: number
  /** A replica that lags longer than this leaves the ISR. */
  readonly lagTimeMaxMs: number
  /** Whether logs are synced before anything is acknowledged: then any machine may lose power. */
  readonly isSynced: boolean
  readonly minInsyncReplicas: number
  /**
   * Whether every topic requires at least two in-sync replicas: then more machines may lose power.
   */
  readonly isStrict: boolean
  /** The age at which topics close their segments; null: each log has one segment. */
  readonly segmentMs: number | null
  readonly snapshotBytes: number
  readonly disk: Partial<DiskFaults>
  readonly net: Partial<NetFaults>
  readonly producers: number
  /** The mean time between two records of a producer. */
  readonly recordEveryMs: number
  readonly lingerMs: number
  /** How the producer with several requests in flight repeats requests. */
  readonly retryStyle: RetryStyle
  readonly readers: number
  readonly classicMembers: number
  readonly consumerMembers: number
  readonly shareMembers: number
  /** Order by key, records that come later, and records that are sent twice. */
  readonly hasQueues: boolean
  /** Settings of all nodes, which override those of the world. */
  readonly settings?: readonly string[]
}

/** Faults and shape can be requested; the seed determines everything else. */
export function clusterOptionsOf(
  seed: number,
  asked: {
    readonly shape?: ClusterShape
    readonly faults?: readonly string[]
    /** Users of queues instead of groups. */
    readonly queues?: boolean
  } = {},
): ClusterSimOptions {
  const random = new SimRandom(`cluster options ${seed}`)
  const scenes = new SimRandom(`cluster scenes ${seed}`)
  const later = new SimRandom(`cluster additions ${seed}`)
  const shares = new SimRandom(`cluster shares ${seed}`)
  // Only if asked for: the seeds stay what they are.
  const hasQueues = asked.queues === true
  const isStrict = random.chance(0.4)
  const shape = random.chance(0.5) ? 'combined' : 'separate'
  const isOn = (kind: FaultKind, drawn: boolean) => asked.faults?.includes(kind) ?? drawn
  return {
    seed,
    shape: asked.shape ?? shape,
    faultMs: 12_000,
    faultEveryMs: random.between(150, 1200),
    faults: [
      ...FAULT_KINDS.filter(kind => isOn(kind, random.chance(0.5))),
      ...SCENE_KINDS.filter(kind =>
        isOn(kind, scenes.chance(0.5) || (isStrict && kind === 'lastReplica')),
      ),
      ...ADDED_KINDS.filter(kind => isOn(kind, later.chance(0.5))),
    ],
    sceneEveryMs: scenes.between(500, 3000),
    lagTimeMaxMs: scenes.chance(0.6) ? 3000 : 30_000,
    isSynced: random.chance(0.3),
    minInsyncReplicas: isStrict || random.chance(0.6) ? 2 : 1,
    isStrict,
    segmentMs: later.chance(0.5) ? later.between(1000, 5000) : null,
    snapshotBytes: random.chance(0.5) ? 4096 : 1_048_576,
    disk: {
      maxDelayMs: random.chance(0.7) ? 0.5 : 10,
      syncWriteChance: random.fraction(),
      shortWriteChance: random.chance(0.3) ? 0.02 : 0,
      garbageChance: later.chance(0.5) ? 0.3 : 0,
    },
    net: {
      minLatencyMs: 0.05,
      maxLatencyMs: random.chance(0.6) ? 1 : 25,
      splitChance: random.chance(0.5) ? 0.2 : 0,
    },
    producers: 1 + random.below(3),
    recordEveryMs: random.between(25, 150),
    lingerMs: random.below(10),
    retryStyle: later.chance(0.5) ? 'oneByOne' : 'together',
    readers: 1 + random.below(2),
    classicMembers: random.chance(0.6) && !hasQueues ? 1 + random.below(3) : 0,
    consumerMembers: random.chance(0.6) && !hasQueues ? 1 + random.below(3) : 0,
    shareMembers: shares.chance(0.5) && !hasQueues ? 2 + shares.below(2) : 0,
    hasQueues,
  }
}
