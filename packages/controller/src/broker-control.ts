// Brokers: registration, heartbeats, fencing, controlled shutdown. A broker registers at each start
// with a new incarnation. Its epoch is the offset of that record, so a later incarnation always has
// a higher one.
//
// This file decides only the state of the broker itself. PartitionSweeps starts when these records
// are replayed, and changes the broker's partitions.

import type { BrokerSessions } from './broker-sessions.ts'
import type { EffectiveSettings } from './effective-settings.ts'
import type { BrokerImage, MetadataImage, PartitionImage } from './image.ts'
import { partitionChange } from './partition-change.ts'
import type { PartitionKey } from './partition-set.ts'
import { MAX_CHANGES, type PartitionSweeps } from './partition-sweep.ts'
import type { BrokerChangeRecord, BrokerEndpoint, MetadataRecord } from './records.ts'
import { type ApiError, type Decision, failure, NO_ERROR } from './requests.ts'

export interface FeatureRange {
  readonly name: string
  readonly minLevel: number
  readonly maxLevel: number
}

export interface BrokerRegistration {
  readonly brokerId: number
  readonly incarnationId: string
  readonly endpoints: readonly BrokerEndpoint[]
  readonly rack: string | null
  readonly directoryIds: readonly string[]
  /**
   * The broker epoch in the marker of the last clean stop; -1 without a marker. Anything but the
   * epoch of the last registration means a crash: records that the broker did not sync may be lost.
   */
  readonly previousBrokerEpoch: number
  /** The feature levels that the broker supports; by default those of this controller. */
  readonly features?: readonly FeatureRange[]
  /** The broker runs in the controller's process, so an earlier incarnation cannot be alive. */
  readonly isSameProcess?: boolean
}

export interface RegisteredBroker extends ApiError {
  /** -1 if the registration was refused. */
  readonly brokerEpoch: number
}

export interface BrokerHeartbeat {
  readonly brokerId: number
  readonly brokerEpoch: number
  /** The last metadata offset that the broker has applied. */
  readonly currentMetadataOffset: number
  readonly wantFence: boolean
  readonly wantShutDown: boolean
  /**
   * Partitions whose replica the broker can no longer read or write, because a directory failed.
   */
  readonly offlinePartitions?: readonly PartitionKey[]
  /** Partitions that the broker cannot write to at the moment, because a disk is full. */
  readonly fullPartitions?: readonly PartitionKey[]
}

export interface HeartbeatResult extends ApiError {
  readonly isCaughtUp: boolean
  readonly isFenced: boolean
  readonly shouldShutDown: boolean
}

const NO_LEVELS = { minLevel: 0, maxLevel: 0 }

export interface BrokerControlParts {
  readonly image: MetadataImage
  readonly sessions: BrokerSessions
  readonly sweeps: PartitionSweeps
  readonly settings: EffectiveSettings
}

export class BrokerControl {
  readonly #image: MetadataImage
  readonly #sessions: BrokerSessions
  readonly #sweeps: PartitionSweeps
  readonly #settings: EffectiveSettings
  /**
   * A broker in controlled shutdown waits until all others have applied this offset. Kept in memory
   * only.
   */
  readonly #shutdownOffsets = new Map<number, number>()
  /** When the last registration was decided. */
  #registeredAtMs = 0

  constructor({ image, sessions, sweeps, settings }: BrokerControlParts) {
    this.#image = image
    this.#sessions = sessions
    this.#sweeps = sweeps
    this.#settings = settings
  }

  /**
   * Registers a broker. `recordOffset` is the offset that this decision will get: the new broker
   * epoch.
   */
  register(
    registration: BrokerRegistration,
    recordOffset: number,
    nowMs: number,
  ): Decision<RegisteredBroker> {
    const { previousBrokerEpoch, isSameProcess, features, ...broker } = registration
    const { brokerId } = broker
    const unsupported = this.#featureProblem(features)
    if (unsupported !== null) return notRegistered(unsupported)
    const known = this.#image.brokers.get(brokerId)
    if (known?.incarnationId === broker.incarnationId) {
      return this.#registerAgain(broker, known, nowMs)
    }
    if (known !== undefined && isSameProcess !== true && this.#sessions.isAlive(brokerId, nowMs)) {
      const message = `Another broker is registered with that broker id.`
      return notRegistered(failure('DUPLICATE_BROKER_REGISTRATION', message))
    }
    const had = known?.directoryIds ?? []
    const hasLostDirectory = had.some(id => !broker.directoryIds.includes(id))
    const isReplaced = hasLostDirectory && broker.directoryIds.length >= Math.max(2, had.length)
    // Perhaps a disk is not mounted. With fewer directories its records are given up.
    if (isReplaced && this.#hasOnlyReplica(brokerId)) {
      const message = 'A data directory that contained records is now empty.'
      return notRegistered(failure('INVALID_REGISTRATION', message))
    }
    // A broker that was unregistered and has replicas may have lost records. No registration has
    // epoch -1. One that was suspect and stopped before it was unfenced still is.
    const isSuspect =
      known === undefined
        ? this.#image.index.ofBroker(brokerId).size > 0
        : known.isSuspect || known.brokerEpoch !== previousBrokerEpoch || hasLostDirectory
    this.#registeredAtMs = nowMs
    const record: MetadataRecord = {
      kind: 'registerBroker',
      ...broker,
      brokerEpoch: recordOffset,
      fenced: true,
      inControlledShutdown: false,
      isSuspect,
    }
    return { records: [record], response: { ...NO_ERROR, brokerEpoch: recordOffset } }
  }

  /** Whether nobody else has the records of one of its partitions. */
  #hasOnlyReplica(brokerId: number): boolean {
    const { brokers, index } = this.#image
    for (const { topicId, partitionIndex } of index.ofBroker(brokerId)) {
      const replicas = this.#image.partitionById(topicId, partitionIndex)?.replicas ?? []
      if (!replicas.some(id => id !== brokerId && brokers.has(id))) return true
    }
    return false
  }

  /**
   * Why the broker cannot join with its supported features; null if it can. It must support every
   * finalised level.
   */
  #featureProblem(features: readonly FeatureRange[] | undefined): ApiError | null {
    if (features === undefined) return null
    for (const [name, level] of this.#image.features) {
      const { minLevel, maxLevel } = features.find(each => each.name === name) ?? NO_LEVELS
      if (level >= minLevel && level <= maxLevel) continue
      const message =
        `Unable to register because the broker does not support finalized version ${level} of ` +
        `${name}. The broker wants a version between ${minLevel} and ${maxLevel}, inclusive.`
      return failure('UNSUPPORTED_VERSION', message)
    }
    return null
  }

  /** The same process registers again: the response was lost, or its endpoints changed. */
  #registerAgain(
    broker: Omit<BrokerRegistration, 'previousBrokerEpoch' | 'isSameProcess' | 'features'>,
    known: BrokerImage,
    nowMs: number,
  ): Decision<RegisteredBroker> {
    this.#registeredAtMs = nowMs
    const record: MetadataRecord = { kind: 'registerBroker', ...known, ...broker }
    return { records: [record], response: { ...NO_ERROR, brokerEpoch: known.brokerEpoch } }
  }

  /** Handles a heartbeat. A response without records is sent at once, since nothing changed. */
  heartbeat(
    request: BrokerHeartbeat,
    nowMs: number,
    recordOffset: number,
  ): Decision<HeartbeatResult> {
    const { brokerId, brokerEpoch } = request
    const broker = this.#image.brokers.get(brokerId)
    const problem = registrationProblem(broker, brokerId, brokerEpoch)
    if (broker === undefined || problem !== null) return refused(problem ?? NO_ERROR)
    const session = this.#sessions.renew(brokerId, brokerEpoch, nowMs)
    session.metadataOffset = Math.max(session.metadataOffset, request.currentMetadataOffset)
    const isCaughtUp = request.currentMetadataOffset >= brokerEpoch
    if (request.wantShutDown) return this.#shutDown(broker, request, isCaughtUp, recordOffset)
    if (!broker.fenced) {
      const records = request.wantFence
        ? [changeOf(broker, { fenced: true })]
        : this.#withoutReplicas(request)
      return answered(records, { isCaughtUp, isFenced: request.wantFence, shouldShutDown: false })
    }
    if (request.wantFence || !isCaughtUp) {
      return answered([], { isCaughtUp, isFenced: true, shouldShutDown: false })
    }
    return this.#unfence(broker)
  }

  /**
   * Hands the replicas that the broker can no longer serve to others: some now, more at the next
   * heartbeat.
   */
  #withoutReplicas(request: BrokerHeartbeat): MetadataRecord[] {
    const { brokerId, offlinePartitions = [], fullPartitions = [] } = request
    const records: MetadataRecord[] = []
    const add = (record: MetadataRecord | null) => {
      if (record !== null && records.length < MAX_CHANGES) records.push(record)
    }
    for (const key of offlinePartitions) add(this.#withoutLost(brokerId, key))
    // One decision changes each partition only once.
    if (records.length > 0) return records
    for (const key of fullPartitions) add(this.#withoutFull(brokerId, key))
    return records
  }

  /** Treats this partition as if the broker had crashed: its log may have lost records. */
  #withoutLost(brokerId: number, key: PartitionKey): MetadataRecord | null {
    const partition = this.#image.partitionById(key.topicId, key.partitionIndex)
    if (partition === undefined) return null
    if (!partition.isr.includes(brokerId) && !partition.elr.includes(brokerId)) return null
    return this.#without(brokerId, partition, true)
  }

  /**
   * Removes the replica from the ISR if other members have room, so that they need not wait for it.
   * It lost nothing.
   */
  #withoutFull(brokerId: number, key: PartitionKey): MetadataRecord | null {
    const partition = this.#image.partitionById(key.topicId, key.partitionIndex)
    if (partition?.isr.includes(brokerId) !== true) return null
    const hasOther = partition.isr.some(id => id !== brokerId && this.#image.isActive(id))
    return hasOther ? this.#without(brokerId, partition, false) : null
  }

  #without(brokerId: number, partition: PartitionImage, isLost: boolean): MetadataRecord | null {
    const topic = this.#image.topicById(partition.topicId)
    if (topic === undefined) return null
    const rules = this.#settings.rulesOf(topic.name)
    return partitionChange(
      partition,
      {},
      {
        ...rules,
        isAlive: id => id !== brokerId && rules.isAlive(id),
        isSuspect: id => (isLost && id === brokerId) || rules.isSuspect(id),
      },
    )
  }

  /** Unfences the broker once no partition relies on records that it may have lost. */
  #unfence(broker: BrokerImage): Decision<HeartbeatResult> {
    const { records, isLast } = this.#sweeps.next(broker.brokerId)
    const change = isLast ? [changeOf(broker, { fenced: false })] : []
    return answered([...records, ...change], {
      isCaughtUp: true,
      isFenced: !isLast,
      shouldShutDown: false,
    })
  }

  #shutDown(
    broker: BrokerImage,
    request: BrokerHeartbeat,
    isCaughtUp: boolean,
    recordOffset: number,
  ): Decision<HeartbeatResult> {
    const { brokerId } = broker
    if (broker.fenced) {
      // The broker stops for good, so its next incarnation need not wait for this session to end.
      this.#sessions.end(brokerId)
      return answered([], { isCaughtUp, isFenced: true, shouldShutDown: true })
    }
    if (this.#image.brokers.size === 1) {
      return answered([], { isCaughtUp, isFenced: false, shouldShutDown: true })
    }
    if (request.wantFence || this.#mayStop(broker, recordOffset)) {
      const records = [changeOf(broker, { fenced: true })]
      return answered(records, { isCaughtUp, isFenced: true, shouldShutDown: true })
    }
    const records = broker.inControlledShutdown
      ? []
      : [changeOf(broker, { inControlledShutdown: true })]
    return answered(records, { isCaughtUp, isFenced: false, shouldShutDown: false })
  }

  /**
   * Whether the broker may stop: it is in no ISR any more, and every active broker has applied
   * that.
   */
  #mayStop({ brokerId, inControlledShutdown }: BrokerImage, recordOffset: number): boolean {
    if (this.#image.index.ofBroker(brokerId).size === 0) return true
    const isDone = this.#image.index.ledCount(brokerId) === 0 && !this.#sweeps.isBusyWith(brokerId)
    if (!inControlledShutdown || !isDone) {
      this.#shutdownOffsets.delete(brokerId)
      return false
    }
    const offset = this.#shutdownOffsets.get(brokerId) ?? recordOffset - 1
    this.#shutdownOffsets.set(brokerId, offset)
    for (const other of this.#image.brokers.values()) {
      if (!this.#image.isActive(other.brokerId)) continue
      const session = this.#sessions.get(other.brokerId, other.brokerEpoch)
      if (session === undefined || session.metadataOffset < offset) return false
    }
    return true
  }

  /** Shortens the session of a broker whose connections were reset. A heartbeat restores it. */
  connectionReset(brokerId: number, nowMs: number): void {
    this.#sessions.shorten(brokerId, nowMs)
  }

  /** The controller's process was paused and could hear nobody: starts all sessions again. */
  refreshSessions(nowMs: number): void {
    this.#sessions.renewAll(nowMs)
  }

  /** Unregisters a broker for good. Its replicas stay assigned. */
  unregister(brokerId: number): Decision<ApiError> {
    if (!this.#image.brokers.has(brokerId)) {
      const message = `Broker ID ${brokerId} is not currently registered`
      return { records: [], response: failure('BROKER_ID_NOT_REGISTERED', message) }
    }
    return { records: [{ kind: 'unregisterBroker', brokerId }], response: NO_ERROR }
  }

  /** Fences brokers whose session has expired. */
  expire(nowMs: number): BrokerChangeRecord[] {
    const records: BrokerChangeRecord[] = []
    for (const brokerId of this.#sessions.expired(nowMs)) {
      const broker = this.#image.brokers.get(brokerId)
      if (broker !== undefined && !broker.fenced) {
        records.push(changeOf(broker, { fenced: true }))
        continue
      }
      this.#sessions.end(brokerId)
      // The broker registered and never came back: its partitions continue without it.
      if (broker !== undefined) this.#sweeps.brokerGone(brokerId)
    }
    return records
  }

  replay(record: MetadataRecord): void {
    if (record.kind === 'brokerChange' && record.fenced === true) this.#forget(record.brokerId)
    else if (record.kind === 'unregisterBroker') this.#forget(record.brokerId)
    else if (record.kind === 'registerBroker') {
      // Not earlier: a registration that the log refused may be repeated at once.
      this.#sessions.renew(record.brokerId, record.brokerEpoch, this.#registeredAtMs)
      this.#shutdownOffsets.delete(record.brokerId)
    }
  }

  #forget(brokerId: number): void {
    this.#sessions.end(brokerId)
    this.#shutdownOffsets.delete(brokerId)
  }
}

/** Null if the broker is registered with that epoch. */
export function registrationProblem(
  broker: BrokerImage | undefined,
  brokerId: number,
  brokerEpoch: number,
): ApiError | null {
  if (broker === undefined) {
    return failure(
      'BROKER_ID_NOT_REGISTERED',
      `No broker registration found for broker id ${brokerId}`,
    )
  }
  if (broker.brokerEpoch === brokerEpoch) return null
  const message = `Expected broker epoch ${brokerEpoch}, but got broker epoch ${broker.brokerEpoch}`
  return failure('STALE_BROKER_EPOCH', message)
}

function changeOf(
  { brokerId, brokerEpoch }: BrokerImage,
  change: { readonly fenced?: boolean; readonly inControlledShutdown?: boolean },
): BrokerChangeRecord {
  return {
    kind: 'brokerChange',
    brokerId,
    brokerEpoch,
    fenced: change.fenced ?? null,
    inControlledShutdown: change.inControlledShutdown ?? null,
  }
}

function answered(
  records: readonly MetadataRecord[],
  result: Omit<HeartbeatResult, keyof ApiError>,
): Decision<HeartbeatResult> {
  return { records, response: { ...NO_ERROR, ...result } }
}

function notRegistered(error: ApiError): Decision<RegisteredBroker> {
  return { records: [], response: { ...error, brokerEpoch: -1 } }
}

function refused(error: ApiError): Decision<HeartbeatResult> {
  const result = { isCaughtUp: false, isFenced: true, shouldShutDown: false }
  return { records: [], response: { ...error, ...result } }
}
