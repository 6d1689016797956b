// What the API answers.

export interface ShownBytes {
  readonly text?: string
  readonly base64?: string
  readonly bytes: number
  readonly isCut?: true
  /** By the schema that the bytes name. */
  readonly decoded?: {
    readonly subject: string
    readonly version: number
    readonly type: string
    readonly text: string | null
    readonly problem: string | null
  }
}

export interface ShownRecord {
  readonly partition: number
  readonly offset: string
  readonly timeMs: number
  readonly key: ShownBytes | null
  readonly value: ShownBytes | null
  readonly headers: readonly (readonly [string, ShownBytes | null])[]
  readonly hasMoreHeaders?: true
}

export interface SilentNode {
  readonly nodeId: number
  readonly reason: string
}

/** Share groups, which have no offsets, by their topics. */
export interface QueueNames {
  readonly queues: readonly { readonly group: string; readonly topic: string }[]
}

export interface TopicColumns {
  readonly name: readonly string[]
  readonly partitions: readonly number[]
  readonly copies: readonly number[]
  readonly isInternal: readonly number[]
  readonly health: readonly number[]
  readonly records: readonly number[]
  readonly bytes: readonly number[]
  readonly oldestMs: readonly number[]
  readonly recordsPerSecond: readonly number[]
  readonly silent: readonly SilentNode[]
}

export interface PartitionRow {
  readonly index: number
  readonly leader: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  readonly health: number
  readonly cause: { readonly text: string; readonly fix: string } | null
  readonly start?: string
  readonly end?: string
  readonly bytes?: number
  readonly oldestMs?: number
}

export interface TopicSetting {
  readonly name: string
  readonly value: string | null
  readonly isDefault: boolean
  readonly doc: string
}

export interface Topic {
  readonly name: string
  readonly isInternal: boolean
  readonly records: number
  readonly bytes: number
  readonly recordsPerSecond: number
  readonly partitions: readonly PartitionRow[]
  readonly settings: readonly TopicSetting[] | null
  readonly lacks: Readonly<
    Record<'write' | 'read' | 'alter' | 'alterConfigs' | 'delete', string | null>
  >
  readonly silent: readonly SilentNode[]
}

export const HEALTH = ['in sync', 'copies missing', 'refuses writes', 'no leader'] as const
