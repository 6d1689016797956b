// The life of this broker as the controller sees it. It registers and is fenced at first, is
// unfenced once it has applied its own registration, sends heartbeats, and asks to leave before it
// stops.
//
// If its registration is unknown (because the broker was unregistered, or the controller has
// another one), it registers again: the process has lost nothing.

import { type Env, OperatorError, type Timer } from '@weir/core'
import {
  type BrokerRegistrationRequestInit,
  brokerRegistrationApi,
  type Decoded,
  type ErrorName,
  errorName,
  errorText,
} from '@weir/protocol'
import { type ControllerChannel, passes } from './controller-channel.ts'
import { nodeHeartbeatApi } from './node-apis.ts'

/** Partitions of a topic whose replica here has a problem. */
export interface ReportedTopic {
  readonly topicId: string
  readonly indexes: number[]
}

export interface BrokerLifecycleOptions {
  readonly nodeId: number
  readonly channel: Pick<ControllerChannel, 'attempt' | 'request'>
  /** The fields of the registration that this class does not know itself. */
  readonly registration: () => Omit<
    BrokerRegistrationRequestInit,
    'brokerId' | 'incarnationId' | 'previousBrokerEpoch'
  >
  /** The broker epoch of the last clean stop; -1 if there was none. */
  readonly previousBrokerEpoch: number
  readonly heartbeatIntervalMs: () => number
  readonly sessionTimeoutMs: () => number
  /** How long a start tries to register. */
  readonly registrationTimeoutMs: () => number
  /** The last entry of the metadata log that this broker has applied. */
  readonly metadataIndex: () => number
  /** Resolves with true once the metadata has the entry `index`. */
  readonly whenApplied: (index: number, timeoutMs: number) => Promise<boolean>
  readonly offlineLogDirs: () => string[]
  /** Partitions in failed directories, which other brokers have to lead. */
  readonly offlinePartitions: () => ReportedTopic[]
  /** Partitions that cannot be written to because a disk is full. */
  readonly fullPartitions: () => ReportedTopic[]
  /**
   * The controller confirmed, in response to a heartbeat sent at this monotonic time, that the
   * broker is not fenced.
   */
  readonly onAlive: (sentMs: number) => void
  /** Another process uses this broker id, or the cluster refuses the broker for good. */
  readonly onFatal: (error: Error) => void
}

type Phase = 'starting' | 'running' | 'leaving' | 'stopped'

const REGISTER_ATTEMPT_MS = 5_000
const REGISTER_RETRY_MS = 50
/** The heartbeat interval while the broker waits to be unfenced or to leave, and after changes. */
const EAGER_INTERVAL_MS = 20
/**
 * Another process with this id that lives for this many sessions cannot be a previous run of this
 * broker.
 */
const RIVAL_SESSIONS = 5

export class BrokerLifecycle {
  readonly #env: Env
  readonly #options: BrokerLifecycleOptions
  readonly #incarnationId: string
  #phase: Phase = 'starting'
  #brokerEpoch = -1
  #isFenced = true
  #isBeating = false
  /** Set if something changed since the last heartbeat. */
  #hasNews = false
  #sentMs = 0
  #timer: Timer | null = null
  #onUnfenced: (() => void) | null = null
  #onReleased: ((isReleased: boolean) => void) | null = null
  /** While the broker is leaving: when a controller last responded. */
  #answeredMs = 0

  constructor(env: Env, options: BrokerLifecycleOptions) {
    this.#env = env
    this.#options = options
    this.#incarnationId = env.random.uuid()
  }

  /** The epoch of the registration; -1 before the first one. */
  get brokerEpoch(): number {
    return this.#brokerEpoch
  }

  /** The state in the controller's last response. */
  get isFenced(): boolean {
    return this.#isFenced
  }

  get isStopped(): boolean {
    return this.#phase === 'stopped'
  }

  /**
   * Registers with the active controller, and resolves with the broker epoch. Rejects with an
   * OperatorError if the cluster refuses this broker.
   */
  async register(): Promise<number> {
    const { clock } = this.#env
    const startedMs = clock.monotonicMs()
    const timeoutMs = this.#options.registrationTimeoutMs()
    let rivalSinceMs: number | null = null
    for (;;) {
      const error = await this.#tryRegister()
      if (error === 'NONE') return this.#brokerEpoch
      const nowMs = clock.monotonicMs()
      if (error === 'DUPLICATE_BROKER_REGISTRATION') {
        rivalSinceMs ??= nowMs
        const limitMs = this.#options.sessionTimeoutMs() * RIVAL_SESSIONS
        if (nowMs - rivalSinceMs > limitMs) throw refusal(this.#options.nodeId, error)
      } else if (FINAL_ERRORS.has(error)) throw refusal(this.#options.nodeId, error)
      // A running broker waits for the controllers, however long they are away.
      const isStarting = this.#phase === 'starting'
      if (isStarting && nowMs - startedMs > timeoutMs) throw refusal(this.#options.nodeId, error)
      if (this.#phase === 'stopped')
        throw new OperatorError('the broker was stopped during its registration')
      await clock.sleep(REGISTER_RETRY_MS)
    }
  }

  async #tryRegister(): Promise<ErrorName> {
    const { nodeId, channel, registration, previousBrokerEpoch } = this.#options
    try {
      const { errorCode, brokerEpoch } = await channel.request(
        brokerRegistrationApi,
        {
          ...registration(),
          brokerId: nodeId,
          incarnationId: this.#incarnationId,
          previousBrokerEpoch: this.#brokerEpoch === -1 ? previousBrokerEpoch : this.#brokerEpoch,
        },
        REGISTER_ATTEMPT_MS,
      )
      if (errorCode === 0) this.#brokerEpoch = brokerEpoch
      return errorName(errorCode)
    } catch (error) {
      this.#env.log.warn('broker registration failed: no active controller responded', { error })
      return 'REQUEST_TIMED_OUT'
    }
  }

  /** Starts to send heartbeats, unless it was stopped. Resolves once the broker is not fenced. */
  run(): Promise<void> {
    const unfenced = new Promise<void>(resolve => {
      this.#onUnfenced = resolve
    })
    if (this.isStopped) return unfenced
    this.#phase = 'running'
    this.#beat()
    return unfenced
  }

  /** The metadata or the leadership changed: sends a waiting request again. */
  nudge(): void {
    if (this.#phase === 'stopped' || this.#phase === 'starting' || this.#isBeating) return
    this.#beat()
  }

  /** Sends the next heartbeat at once, because there is something to report. */
  tellNews(): void {
    if (this.#phase !== 'running') return
    this.#hasNews = true
    if (!this.#isBeating) this.#beatLater()
  }

  /**
   * Asks the controller to move this broker's leaderships. Resolves when that is done, when no
   * controller has responded for a session (all nodes may be stopping), or after the timeout.
   */
  async leave(timeoutMs: number): Promise<void> {
    if (this.#phase !== 'running') return
    this.#phase = 'leaving'
    const released = new Promise<boolean>(resolve => {
      this.#onReleased = isReleased => resolve(isReleased)
      this.#env.clock.after(timeoutMs, () => resolve(false))
    })
    this.#answeredMs = this.#env.clock.monotonicMs()
    this.nudge()
    const isReleased = await released
    if (!isReleased)
      this.#env.log.warn('the controller did not confirm the shutdown of this broker in time')
  }

  stop(): void {
    this.#phase = 'stopped'
    this.#timer?.cancel()
  }

  #beat(): void {
    this.#timer?.cancel()
    this.#isBeating = true
    this.#hasNews = false
    this.#sentMs = this.#env.clock.monotonicMs()
    this.#env.log.background(this.#heartbeat(this.#sentMs), 'heartbeat of the broker')
  }

  async #heartbeat(sentMs: number): Promise<void> {
    const { nodeId, channel, metadataIndex, sessionTimeoutMs } = this.#options
    const brokerEpoch = this.#brokerEpoch
    try {
      const answer = await channel.attempt(
        nodeHeartbeatApi,
        {
          brokerId: nodeId,
          brokerEpoch,
          currentMetadataOffset: metadataIndex(),
          wantFence: false,
          wantShutDown: this.#phase === 'leaving',
          offlineLogDirs: this.#options.offlineLogDirs(),
          offlinePartitions: this.#options.offlinePartitions(),
          fullPartitions: this.#options.fullPartitions(),
        },
        sessionTimeoutMs() / 2,
      )
      this.#answeredMs = this.#env.clock.monotonicMs()
      if (brokerEpoch === this.#brokerEpoch) await this.#answered(answer, sentMs)
    } catch (error) {
      if (!passes(error)) throw error
      this.#env.log.debug('no response to a broker heartbeat', { error })
    } finally {
      this.#isBeating = false
      this.#beatLater()
    }
  }

  async #answered(
    answer: Decoded<typeof nodeHeartbeatApi.response>,
    sentMs: number,
  ): Promise<void> {
    const error = errorName(answer.errorCode)
    if (error === 'STALE_BROKER_EPOCH' || error === 'BROKER_ID_NOT_REGISTERED') {
      this.#isFenced = true
      if (this.#phase === 'leaving') this.#onReleased?.(true)
      else await this.#registerAgain(error)
      return
    }
    if (error !== 'NONE') {
      this.#env.log.warn('the controller refused a broker heartbeat', { error })
      return
    }
    if (answer.isFenced !== this.#isFenced && this.#phase === 'running') {
      this.#env.log.info(answer.isFenced ? 'the broker is fenced' : 'the broker is unfenced', {
        brokerEpoch: this.#brokerEpoch,
      })
    }
    this.#isFenced = answer.isFenced
    if (!answer.isFenced) this.#alive(answer.metadataIndex, sentMs)
    if (answer.shouldShutDown) this.#onReleased?.(true)
  }

  /**
   * Waits until the metadata has everything that was decided before this response, so that the
   * broker serves nothing based on older decisions.
   */
  #alive(index: number, sentMs: number): void {
    const { whenApplied, onAlive, sessionTimeoutMs } = this.#options
    const followed = whenApplied(index, sessionTimeoutMs()).then(hasFollowed => {
      if (!hasFollowed || this.#isFenced) return
      onAlive(sentMs)
      this.#onUnfenced?.()
      this.#onUnfenced = null
    })
    this.#env.log.background(followed, 'following the controller')
  }

  async #registerAgain(error: ErrorName): Promise<void> {
    this.#env.log.warn('the controller no longer knows this broker: registering again', {
      error,
    })
    try {
      await this.register()
    } catch (failure) {
      if (!(failure instanceof OperatorError)) throw failure
      if (this.#phase !== 'stopped') this.#options.onFatal(failure)
    }
  }

  #beatLater(): void {
    if (this.#phase === 'stopped') return
    this.#timer?.cancel()
    const silentMs = this.#env.clock.monotonicMs() - this.#answeredMs
    if (this.#phase === 'leaving' && silentMs > this.#options.sessionTimeoutMs()) {
      this.#onReleased?.(false)
    }
    const isEager = this.#isFenced || this.#phase === 'leaving' || this.#hasNews
    const intervalMs = isEager ? EAGER_INTERVAL_MS : this.#options.heartbeatIntervalMs()
    const delayMs = Math.max(0, this.#sentMs + intervalMs - this.#env.clock.monotonicMs())
    this.#timer = this.#env.clock.after(delayMs, () => this.#beat())
  }
}

const FINAL_ERRORS: ReadonlySet<ErrorName> = new Set([
  'INCONSISTENT_CLUSTER_ID',
  'UNSUPPORTED_VERSION',
  'INVALID_REGISTRATION',
  'INVALID_REQUEST',
])

function refusal(nodeId: number, error: ErrorName): OperatorError {
  switch (error) {
    case 'DUPLICATE_BROKER_REGISTRATION':
      return new OperatorError(
        `another broker with the id ${nodeId} is running in this cluster: stop it, or start this one ` +
          'with another --node-id and its own --data-dir',
      )
    case 'INCONSISTENT_CLUSTER_ID':
      return new OperatorError(
        "the controllers belong to a different cluster than this node's data: check --voters and --data-dir",
      )
    case 'UNSUPPORTED_VERSION':
      return new OperatorError(
        'the cluster has enabled features that this version does not support: use a newer version',
      )
    case 'INVALID_REGISTRATION':
      return new OperatorError(
        'a data directory that contained records is now empty: mount its disk, or start once without it in log.dirs to accept the loss',
      )
    case 'REQUEST_TIMED_OUT':
      return new OperatorError(
        'broker registration failed because no active controller responded: check that the nodes in --voters are running',
      )
    default:
      return new OperatorError(`the controller refused this broker: ${error}, ${errorText(error)}`)
  }
}
