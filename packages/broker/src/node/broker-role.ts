// The broker part of a node: logs, partitions, coordinators, client listeners, and its life as the
// controller sees it.
//
// The start opens the logs (which locks and recovers the directories), binds the listeners,
// registers, creates the partitions and coordinators, waits to be unfenced, and serves clients. The
// stop uses the reverse order, and ends with the marker of a clean shutdown.

import { type Env, isWildcard } from '@weir/core'
import type { LogManager } from '@weir/log'
import { allocateProducerIdsApi, errorName, KafkaError } from '@weir/protocol'
import { interBrokerListener } from '@weir/settings'
import { AutoTopicCreator } from '../controller-client/auto-topic-creator.ts'
import { BrokerLifecycle, type ReportedTopic } from '../controller-client/broker-lifecycle.ts'
import { ControllerIsrChannel } from '../controller-client/controller-isr-channel.ts'
import { StreamsTopics } from '../controller-client/streams-topics.ts'
import { GroupCoordinator } from '../coordinator/groups/group-coordinator.ts'
import { OFFERED_FEATURES } from '../handlers/nodes/broker-registration.ts'
import { FetchSessionCache } from '../handlers/records/fetch-session-cache.ts'
import type { Services } from '../handlers/services.ts'
import { ResponseMemory } from '../limits/response-memory.ts'
import { TurnBudget } from '../limits/turn-budget.ts'
import { FollowedMetadata } from '../metadata/followed-metadata.ts'
import { partitionConfigOf } from '../metadata/topic-settings.ts'
import type { Partition } from '../partition/partition.ts'
import { ProducerIds } from '../partition/producer-ids.ts'
import type { SchemaChecks } from '../partition/schema-checks.ts'
import { ConsolePeers } from '../peers/console-peers.ts'
import { QueueRole } from '../queues/queue-role.ts'
import type { NodeIdentity } from '../quorum/node-identity.ts'
import { PauseGuard } from '../replication/pause-guard.ts'
import { ReplicaManager } from '../replication/replica-manager.ts'
import type { RequestInterceptor } from '../server/request-interceptor.ts'
import { BrokerAddresses } from './broker-addresses.ts'
import { cleanEpochOf, openLogs } from './broker-logs.ts'
import { ClientListeners } from './client-listeners.ts'
import type { ControlPlane } from './control-plane.ts'
import { FeatureUpgrade, type OtherNode } from './feature-upgrade.ts'
import type { BoundListener } from './node-listeners.ts'
import type { ListenerUser, OwnClient } from './own-client.ts'
import { TransactionRole } from './transaction-role.ts'

export interface BrokerRoleOptions {
  /** The data directories for logs (log.dirs). */
  readonly directories: readonly string[]
  /** The name of this machine for others. */
  readonly hostName: string
  readonly identity: NodeIdentity
  readonly onFatal: (error: Error) => void
  readonly schemaChecks?: SchemaChecks | undefined
  readonly interceptor?: ((services: Services) => RequestInterceptor) | undefined
}

/** Memory for records in responses to slow readers. */
const RESPONSE_MEMORY_BYTES = 128 * 1024 * 1024
/** Bytes of records sent to consumers per turn; 1 MiB takes about 0.2 ms. */
const RESPONSE_BYTES_PER_TURN = 2 * 1024 * 1024
const PRODUCER_IDS_TIMEOUT_MS = 5_000
/** The time to hand over leaderships before the broker stops anyway. */
const LEAVE_LIMIT_MS = 10_000
const FOLLOW_STEP_MS = 1_000

export class BrokerRole {
  readonly services: Services
  readonly lifecycle: BrokerLifecycle
  readonly #env: Env
  readonly #plane: ControlPlane
  readonly #options: BrokerRoleOptions
  readonly #logManager: LogManager
  readonly #replicaManager: ReplicaManager
  readonly #followed: FollowedMetadata
  readonly #guard: PauseGuard
  #featureUpgrade: FeatureUpgrade | null = null
  readonly #groups: GroupCoordinator
  readonly #shares: QueueRole
  readonly #producerIds: ProducerIds
  readonly #transactions: TransactionRole
  readonly #listeners: ClientListeners

  private constructor(
    env: Env,
    plane: ControlPlane,
    options: BrokerRoleOptions,
    logManager: LogManager,
  ) {
    this.#env = env
    this.#plane = plane
    this.#options = options
    this.#logManager = logManager
    const { settings, controller } = plane
    const { nodeId } = options.identity
    this.#guard = new PauseGuard(
      env,
      () => settings.get('broker.session.timeout.ms'),
      () => plane.decidesAlone,
    )
    this.#listeners = new ClientListeners(env, plane, {
      hostName: options.hostName,
      onFatal: options.onFatal,
      interceptor: options.interceptor,
      services: () => this.services,
    })
    this.lifecycle = this.#createLifecycle()
    const brokerEpoch = () => this.lifecycle.brokerEpoch
    this.#replicaManager = new ReplicaManager(plane.security.brokerEnv, logManager, {
      nodeId,
      configOf: topic => partitionConfigOf(settings, topic),
      dedupMemoryBytes: settings.get('weir.dedup.memory.bytes'),
      onDiskFull: () => this.lifecycle.tellNews(),
      replication: {
        metadata: controller.image,
        settings,
        listenerName: () => interBrokerListener(settings.current),
        brokerEpoch,
        isrChannel: new ControllerIsrChannel(plane.requests, nodeId, brokerEpoch),
        guard: this.#guard,
      },
    })
    this.#followed = new FollowedMetadata({ controller, replicaManager: this.#replicaManager })
    const autoTopics = new AutoTopicCreator(env, plane.forwarder, settings, controller.image)
    plane.publisher.subscribe(autoTopics)
    this.#groups = new GroupCoordinator(env, {
      nodeId,
      metadata: controller.image,
      settings,
      autoTopics,
      replicaManager: this.#replicaManager,
    })
    this.#producerIds = new ProducerIds(env, {
      allocateProducerIds: () => this.#allocateProducerIds(),
    })
    this.#transactions = new TransactionRole(env, {
      brokerEnv: plane.security.brokerEnv,
      listenerName: () => interBrokerListener(settings.current),
      nodeId,
      metadata: controller.image,
      settings,
      autoTopics,
      replicaManager: this.#replicaManager,
      producerIds: this.#producerIds,
      services: () => this.services,
    })
    this.#shares = new QueueRole(env, {
      brokerEnv: plane.security.brokerEnv,
      listenerName: () => interBrokerListener(settings.current),
      ownClient: () => this.ownClient(),
      nodeId,
      metadata: controller.image,
      settings,
      autoTopics,
      replicaManager: this.#replicaManager,
      groups: this.#groups.shards,
      producerIds: this.#producerIds,
      schemaChecks: options.schemaChecks ?? null,
    })
    this.services = this.#createServices(autoTopics)
    // Other brokers take over only when this one is gone, since a broker without a disk serves
    // nobody.
    logManager.onDirectoryOffline((_, cause) => {
      if (logManager.directories.every(directory => !directory.isOnline)) options.onFatal(cause)
    })
  }

  /** Opens the logs. Everything else waits for `start`. */
  static async open(
    env: Env,
    plane: ControlPlane,
    options: BrokerRoleOptions,
  ): Promise<BrokerRole> {
    const logManager = await openLogs(env, options.directories, plane.settings)
    return new BrokerRole(env, plane, options, logManager)
  }

  /** Binds the client listeners. */
  bind(): Promise<readonly BoundListener[]> {
    return this.#listeners.bind()
  }

  /** For what runs beside this broker in its process: with the rights of a node. */
  ownClient(): OwnClient {
    return this.#listeners.ownClient()
  }

  /** The same on behalf of a user, with the rights of that user. */
  clientOf(user: ListenerUser): OwnClient {
    return this.#listeners.clientOf(user)
  }

  /** Resolves when clients are served and the broker is not fenced. */
  async start(): Promise<void> {
    const { controller, publisher, settings } = this.#plane
    const brokerEpoch = await this.lifecycle.register()
    while (!(await controller.whenApplied(brokerEpoch, FOLLOW_STEP_MS))) {
      if (this.lifecycle.isStopped) return
      this.#env.log.info('loading the metadata up to the registration', { brokerEpoch })
    }
    settings.onBrokerConfigsChanged()
    this.#replicaManager.applyImage(controller.image)
    publisher.subscribe({
      onMetadata: (image, delta) => this.#replicaManager.applyImage(image, delta),
    })
    while (this.#replicaManager.backlogSize > 0) await this.#replicaManager.whenApplied()
    this.#replicaManager.removeStrays()
    publisher.subscribe(this.#groups)
    this.#groups.shards.start()
    publisher.subscribe(this.#shares)
    this.#shares.start()
    this.#transactions.start()
    this.#plane.onLeadership(() => this.lifecycle.nudge())
    await this.lifecycle.run()
    // Not before: after a crash this broker may lead, by metadata from before it, partitions whose records it lost.
    this.#listeners.open()
    this.#featureUpgrade = new FeatureUpgrade(this.#env, {
      metadata: controller.image,
      otherNodes: () => this.#otherNodes(),
      ownClient: () => this.ownClient(),
      isStopped: () => this.lifecycle.isStopped,
    })
    const upgrade = this.#featureUpgrade.run()
    // A single node is ready with its features. A cluster may have to wait for other nodes.
    if (this.#otherNodes().length === 0) await upgrade
    else this.#env.log.background(upgrade, 'turning on features')
  }

  /** All registered brokers and all voters, except this node. */
  #otherNodes(): OtherNode[] {
    const { controller, quorum, security, settings } = this.#plane
    const { nodeId } = this.#options.identity
    const listener = interBrokerListener(settings.current)
    const brokers = [...controller.image.brokers.values()]
      .filter(({ brokerId }) => brokerId !== nodeId)
      .map(({ brokerId, endpoints }) => ({
        name: `broker ${brokerId}`,
        env: security.brokerEnv,
        address: endpoints.find(({ name }) => name === listener) ?? endpoints[0] ?? null,
      }))
    const voters = quorum
      .status()
      .membership.voters.filter(id => id !== nodeId)
      .map(id => ({
        name: `controller ${id}`,
        env: security.controllerEnv,
        address: quorum.addressOf(id),
      }))
    return [...brokers, ...voters]
  }

  /**
   * Hands this broker's leaderships to others, if there are any, so that a clean stop fails no
   * request.
   */
  async leave(): Promise<void> {
    const { nodeId } = this.#options.identity
    const { brokers } = this.#plane.controller.image
    const hasOthers = [...brokers.values()].some(
      broker => broker.brokerId !== nodeId && !broker.fenced,
    )
    if (hasOthers) await this.lifecycle.leave(LEAVE_LIMIT_MS)
  }

  /** Answers the requests in flight, and serves no more. */
  async stopServing(graceMs: number): Promise<void> {
    // Members that wait for a rebalance are answered first, because they would delay the stop.
    this.#groups.shards.close()
    this.#shares.close()
    this.#transactions.close()
    await this.#listeners.stop(graceMs)
    this.services.fetchSessions.close()
    this.services.peers.close()
    this.#transactions.disconnect()
    this.lifecycle.stop()
    this.#featureUpgrade?.close()
    this.#replicaManager.close()
    this.#guard.close()
  }

  /**
   * Closes the logs. The marker has the epoch of the current registration, or of the last one: a start
   * that found no controllers has written nothing.
   */
  async closeLogs(): Promise<void> {
    const { brokerEpoch } = this.lifecycle
    await this.#logManager.close(brokerEpoch < 0 ? cleanEpochOf(this.#logManager) : brokerEpoch)
  }

  #createLifecycle(): BrokerLifecycle {
    const { settings, sessions, services } = this.#plane
    const { identity } = this.#options
    return new BrokerLifecycle(this.#env, {
      nodeId: identity.nodeId,
      channel: sessions,
      registration: () => ({
        clusterId: services.clusterId,
        listeners: this.#listeners.registered(),
        features: OFFERED_FEATURES,
        rack: settings.get('broker.rack'),
        logDirs: identity.directoryIds.filter(id => id !== ''),
      }),
      previousBrokerEpoch: cleanEpochOf(this.#logManager),
      heartbeatIntervalMs: () => settings.get('broker.heartbeat.interval.ms'),
      sessionTimeoutMs: () => settings.get('broker.session.timeout.ms'),
      registrationTimeoutMs: () => settings.get('initial.broker.registration.timeout.ms'),
      metadataIndex: () => this.#followed.index,
      whenApplied: (index, timeoutMs) => this.#followed.whenFollowed(index, timeoutMs),
      offlineLogDirs: () =>
        identity.directoryIds.filter(
          (id, index) => id !== '' && this.#logManager.directories[index]?.isOnline === false,
        ),
      offlinePartitions: () => this.#offlinePartitions(),
      fullPartitions: () => byTopic(this.#replicaManager.fullPartitions()),
      onAlive: sentMs => this.#guard.confirm(sentMs),
      onFatal: this.#options.onFatal,
    })
  }

  /** Partitions in failed directories, while other directories still work. */
  #offlinePartitions(): ReportedTopic[] {
    if (this.#logManager.directories.every(directory => directory.isOnline)) return []
    const all = [...this.#replicaManager.partitions()]
    return byTopic(all.filter(({ log }) => log.isOffline))
  }

  #createServices(autoTopics: AutoTopicCreator): Services {
    const env = this.#env
    const plane = this.#plane
    const { settings, controller } = plane
    const { nodeId } = this.#options.identity
    const metadata = controller.image
    const { clients, advertised } = plane.listeners
    const wildcards = clients
      .filter(({ name, host }) => isWildcard(host) && !advertised.has(name))
      .map(listener => listener.name)
    const addresses = new BrokerAddresses(nodeId, metadata, {
      wildcardListeners: new Set(wildcards),
      isCertificateFor: (listener, host) => plane.security.isCertificateFor(listener, host),
    })
    return {
      ...plane.services,
      get clusterId() {
        return plane.services.clusterId
      },
      autoTopics,
      streamsTopics: new StreamsTopics(env, autoTopics),
      groups: this.#groups.shards,
      shares: this.#shares,
      ownClient: () => this.ownClient(),
      forwarder: plane.forwarder,
      peers: new ConsolePeers(plane.security.brokerEnv, {
        nodeId,
        metadata,
        listenerName: () => interBrokerListener(settings.current),
      }),
      ...this.#transactions.services,
      logManager: this.#logManager,
      replicaManager: this.#replicaManager,
      producerIds: this.#producerIds,
      schemaChecks: this.#options.schemaChecks ?? null,
      fetchSessions: new FetchSessionCache(
        env,
        settings.get('max.incremental.fetch.session.cache.slots'),
      ),
      responseMemory: new ResponseMemory(RESPONSE_MEMORY_BYTES),
      answerTurns: new TurnBudget(env.clock, RESPONSE_BYTES_PER_TURN),
      liveBrokers: context => addresses.live(context),
      allBrokers: context => addresses.all(context),
      controllerId: context => addresses.controllerId(context, controller.leadership.leaderId),
    }
  }

  async #allocateProducerIds(): Promise<{ firstProducerId: number; count: number }> {
    const { errorCode, producerIdStart, producerIdLen } = await this.#plane.requests.request(
      allocateProducerIdsApi,
      { brokerId: this.#options.identity.nodeId, brokerEpoch: this.lifecycle.brokerEpoch },
      PRODUCER_IDS_TIMEOUT_MS,
    )
    if (errorCode !== 0)
      throw new KafkaError(errorName(errorCode), 'could not get a block of producer ids')
    return { firstProducerId: producerIdStart, count: producerIdLen }
  }
}

function byTopic(partitions: Iterable<Partition>): ReportedTopic[] {
  const topics = new Map<string, ReportedTopic>()
  for (const { topicId, partitionIndex } of partitions) {
    const topic = topics.get(topicId) ?? { topicId, indexes: [] }
    topic.indexes.push(partitionIndex)
    topics.set(topicId, topic)
  }
  return [...topics.values()]
}
