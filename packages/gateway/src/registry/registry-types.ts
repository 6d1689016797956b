// What the registry keeps: the values of the records in its topic.

import type { SchemaType } from '@weir/schemas'

export interface Reference {
  readonly name: string
  readonly subject: string
  readonly version: number
}

export interface Metadata {
  readonly tags?: Readonly<Record<string, readonly string[]>>
  readonly properties?: Readonly<Record<string, string>>
  readonly sensitive?: readonly string[]
}

export interface RuleSet {
  readonly migrationRules?: readonly Rule[]
  readonly domainRules?: readonly Rule[]
  readonly encodingRules?: readonly Rule[]
}

export interface Rule {
  readonly name?: string
  readonly kind?: string
  readonly mode?: string
  readonly type?: string
  readonly [member: string]: unknown
}

/** A version of a subject. */
export interface StoredSchema {
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly schemaType: SchemaType
  readonly references: readonly Reference[]
  readonly metadata: Metadata | null
  readonly ruleSet: RuleSet | null
  readonly schema: string
  readonly deleted: boolean
  /** The same for the same schema in every registry. */
  readonly guid: string
  /** The digest of `schema` alone. Reading a long `schema` makes a new string each time. */
  readonly textDigest: string
}

export const LEVELS = [
  'NONE',
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
] as const
export type Level = (typeof LEVELS)[number]

/** How JSON Schemas are compared: LENIENT leaves out what an open object may have without naming it. */
export const POLICIES = ['STRICT', 'LENIENT'] as const

/** The settings of a subject, of a context, or of all. */
export interface SubjectConfig {
  readonly compatibilityLevel?: Level
  readonly normalize?: boolean
  /** The subject that is meant by the name of this one. */
  readonly alias?: string
  readonly compatibilityGroup?: string
  readonly compatibilityPolicy?: string
  readonly validateFields?: boolean
  readonly validateNames?: boolean
  readonly validateRules?: boolean
  readonly defaultMetadata?: Metadata
  readonly overrideMetadata?: Metadata
  readonly defaultRuleSet?: RuleSet
  readonly overrideRuleSet?: RuleSet
}

export const MODES = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT'] as const
export type Mode = (typeof MODES)[number]

/** Which subject a topic uses. */
export interface Association {
  readonly subject: string
  readonly resourceName: string
  readonly resourceNamespace: string
  readonly resourceId: string
  readonly resourceType: string
  readonly associationType: string
  readonly lifecycle: string
}

/** A record for the topic; a null value removes the key. */
export interface RegistryRecord {
  readonly key: string
  readonly value: string | null
}
