// The current settings of one share group. They are read again only after a change, not for each
// record.

import { CONFIG_RESOURCE, type MetadataImage } from '@weir/controller'
import { type GroupKey, groupValue, headerNameOf } from '@weir/settings'
import { type ChoiceRules, type DeliveryRules, hashOf, type TenantSource } from '@weir/shares'
import type { NodeSettings } from '../../metadata/node-settings.ts'
import type { ReadView } from '../../partition/partition-types.ts'

/** In weir.share.paused: the whole group. */
const ALL = '*'

export interface ShareGroupRules extends DeliveryRules {
  /** share.isolation.level */
  readonly view: ReadView
  /** share.auto.offset.reset */
  readonly offsetReset: string
  /** Empty: no dead letter topic. */
  readonly deadLetterTopic: string
  readonly copiesDeadLetters: boolean
  /** A member keeps its records when its connection closes, as long as it stays in the group. */
  readonly locksOutliveConnections: boolean
  /** Members get nothing. */
  readonly isPaused: boolean
  /** Copy the record's own headers into the dead letter topic. */
  readonly copiesHeaders: boolean
  /** How the next records are chosen; null: in the order of the log. The same object until it changes. */
  readonly choice: ChoiceRules | null
  /** The order of the log as a choice, for topics whose records have to be looked at. */
  readonly logOrder: ChoiceRules
}

export class LiveRules implements ShareGroupRules {
  readonly #settings: NodeSettings
  readonly #metadata: MetadataImage
  readonly #groupId: string
  lockDurationMs = 0
  maxDeliveryCount = 0
  maxRecordLocks = 0
  limitsHeldOnly = false
  mayRenew = false
  hasDeadLetters = false
  retryBackoffMs = 0
  retryBackoffMaxMs = 0
  deadLetterTopic = ''
  copiesDeadLetters = false
  locksOutliveConnections = false
  isPaused = false
  copiesHeaders = false
  choice: ChoiceRules | null = null
  readonly logOrder = LOG_ORDER
  view: ReadView = 'uncommitted'
  offsetReset = ''

  constructor(settings: NodeSettings, metadata: MetadataImage, groupId: string) {
    this.#settings = settings
    this.#metadata = metadata
    this.#groupId = groupId
    this.refresh()
  }

  refresh(): void {
    const overrides = this.#metadata.configs(CONFIG_RESOURCE.group, this.#groupId)
    const read: ReadSetting = key => groupValue(key, overrides, this.#settings.current)
    const longLockMs = read('weir.share.lock.duration.ms')
    this.lockDurationMs = longLockMs || read('share.record.lock.duration.ms')
    this.locksOutliveConnections = longLockMs > 0
    this.maxDeliveryCount = read('share.delivery.count.limit')
    const maxInFlight = read('weir.share.max.in.flight')
    this.maxRecordLocks = maxInFlight || read('share.partition.max.record.locks')
    this.retryBackoffMs = read('weir.share.retry.backoff.ms')
    this.retryBackoffMaxMs = read('weir.share.retry.backoff.max.ms')
    this.isPaused = read('weir.share.paused').includes(ALL)
    this.copiesHeaders = read('weir.share.dead.letter.headers')
    const choice = choiceOf(read)
    if (JSON.stringify(choice) !== JSON.stringify(this.choice)) this.choice = choice
    this.limitsHeldOnly = maxInFlight > 0 || this.retryBackoffMs > 0 || choice !== null
    this.mayRenew = read('share.renew.acknowledge.enable')
    this.deadLetterTopic = read('errors.deadletterqueue.topic.name')
    this.hasDeadLetters = this.deadLetterTopic !== ''
    this.copiesDeadLetters = read('errors.deadletterqueue.copy.record.enable')
    this.view = read('share.isolation.level') === 'read_committed' ? 'committed' : 'uncommitted'
    this.offsetReset = read('share.auto.offset.reset')
  }
}

const LOG_ORDER: ChoiceRules = {
  isOrderedByKey: false,
  tenant: { kind: 'none' },
  maxHeldPerTenant: Number.MAX_SAFE_INTEGER,
  priorityHeader: null,
  pausedTenants: [],
  maxPending: 100_000,
}

type ReadSetting = <Key extends GroupKey>(key: Key) => ReturnType<typeof groupValue<Key>>

function choiceOf(read: ReadSetting): ChoiceRules | null {
  const isOrderedByKey = read('weir.share.order') === 'key'
  const tenant = tenantSourceOf(read('weir.share.fair.by'))
  const priorityHeader = headerNameOf(read('weir.share.priority.by'))
  if (!isOrderedByKey && tenant.kind === 'none' && priorityHeader === null) return null
  return {
    isOrderedByKey,
    tenant,
    maxHeldPerTenant: read('weir.share.fair.max.in.flight') || Number.MAX_SAFE_INTEGER,
    priorityHeader,
    pausedTenants: read('weir.share.paused').map(each => hashOf(Buffer.from(each))),
    maxPending: read('weir.share.pending.max'),
  }
}

function tenantSourceOf(text: string): TenantSource {
  const name = headerNameOf(text)
  if (name !== null) return { kind: 'header', name }
  return { kind: text === 'key' ? 'key' : 'none' }
}
