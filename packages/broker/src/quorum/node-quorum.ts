// This node's part in the quorum: opens it in the metadata directory, with the configured voters,
// and serves its private API on the controller listener.

import type { Env } from '@weir/core'
import {
  type Endpoint,
  type Leadership,
  QuorumNode,
  type QuorumStatus,
  type Refusal,
  type VoterChanges,
} from '@weir/quorum'
import type { Voter } from '@weir/settings'
import type { QuorumController } from '../metadata/quorum-controller.ts'
import type { ClientConnection } from '../server/request-context.ts'
import { SharedQuestion } from './shared-question.ts'

export interface NodeQuorumOptions {
  readonly nodeId: number
  readonly directoryId: string
  readonly directory: string
  /** The address of this node's controller listener for others; null without one. */
  readonly address: { readonly host: string; readonly port: number } | null
  /** Empty for a node without others. */
  readonly voters: readonly Voter[]
  readonly clusterId: () => string
  readonly electionTimeoutMs: number
  /** A snapshot is taken when the log has grown by this much. */
  readonly snapshotBytes: number
  readonly onRefused: (refusal: Refusal) => void
  /** A working connection to a node broke; its process is probably gone. */
  readonly onPeerReset: (nodeId: number) => void
  readonly onPeerConnected: (nodeId: number) => void
  readonly onFatal: (error: Error) => void
}

/** Election timeouts are counted in ticks of this length. */
const TICK_MS = 50
const MIN_ELECTION_TICKS = 3
/** A leader without a majority steps down within this time. */
const PROOF_LIMIT_MS = 500
/** The limit for waiting, since metadata requests are answered even without a leader. */
const NEWS_LIMIT_MS = 200

export class NodeQuorum {
  readonly #node: QuorumNode
  /** By connection id. */
  readonly #endpoints = new Map<number, Endpoint>()
  readonly #proof: SharedQuestion<boolean>
  readonly #news: SharedQuestion<boolean>

  private constructor(node: QuorumNode) {
    this.#node = node
    const { driver } = node
    this.#proof = new SharedQuestion(async () => {
      return driver.leadership.isActive && (await driver.readBarrier(PROOF_LIMIT_MS)) !== null
    })
    this.#news = new SharedQuestion(async () => {
      return (await driver.readBarrier(NEWS_LIMIT_MS)) !== null
    })
  }

  /** Rejects with an OperatorError if the directory cannot be used. */
  static async open(
    env: Env,
    options: NodeQuorumOptions,
    controller: QuorumController,
  ): Promise<NodeQuorum> {
    const { nodeId, address } = options
    const own = address === null ? '' : `${address.host}:${address.port}`
    const voters = options.voters.map(({ nodeId: id, host, port }) => ({
      id,
      directoryId: '',
      address: `${host}:${port}`,
    }))
    const node = await QuorumNode.open(
      env,
      {
        nodeId,
        directoryId: options.directoryId,
        directory: options.directory,
        address: own,
        voters: voters.length > 0 ? voters : [{ id: nodeId, directoryId: '', address: own }],
        clusterId: options.clusterId,
        tickMs: TICK_MS,
        snapshotBytes: options.snapshotBytes,
        limits: {
          electionTicks: Math.max(
            MIN_ELECTION_TICKS,
            Math.round(options.electionTimeoutMs / TICK_MS),
          ),
        },
        onRefused: options.onRefused,
        onPeerReset: options.onPeerReset,
        onPeerConnected: options.onPeerConnected,
        onFatal: options.onFatal,
      },
      controller,
    )
    controller.attach(node.driver)
    return new NodeQuorum(node)
  }

  start(): void {
    this.#node.start()
  }

  get leadership(): Leadership {
    return this.#node.driver.leadership
  }

  /**
   * True if a majority confirms this node as the leader, at some moment after the call (ReadIndex).
   * A leader that was paused may have been replaced without knowing it, and its statements about
   * brokers could be outdated.
   */
  confirmLeadership(): Promise<boolean> {
    return this.#proof.ask()
  }

  /**
   * True once this node's metadata includes everything that was acknowledged anywhere before the
   * call (ReadIndex of a follower). False after 200 ms, or without a leader.
   */
  catchUp(): Promise<boolean> {
    return this.#news.ask()
  }

  status(): QuorumStatus {
    return this.#node.status()
  }

  /** Removes a node from the leader's list of observers. Has no effect on a voter. */
  forgetObserver(nodeId: number): void {
    this.#node.driver.forgetObserver(nodeId)
  }

  get voters(): VoterChanges {
    return this.#node.voters
  }

  /** The address of a node's controller listener; null if unknown. */
  addressOf(nodeId: number): { readonly host: string; readonly port: number } | null {
    return this.#node.transport.addressOf(nodeId)
  }

  /**
   * Says hello to configured voters that the membership does not have at these addresses. Resolves
   * with the reason why this node cannot belong to them, such as another cluster id; null if there
   * is none.
   */
  async checkList(listed: readonly Voter[]): Promise<string | null> {
    const { members } = this.status().membership
    const strangers = listed
      .map(({ nodeId, host, port }) => ({ id: nodeId, address: `${host}:${port}` }))
      .filter(({ id, address }) => !members.some(one => one.id === id && one.address === address))
      .filter(({ id }) => id !== this.#node.nodeId)
    if (members.length === 0) return null
    const refusals = await Promise.all(strangers.map(one => this.#node.transport.tryHello(one)))
    return refusals.find(refusal => refusal?.kind === 'other-cluster')?.reason ?? null
  }

  /** The serving side of the private API, one per connection. */
  endpointOf(connection: ClientConnection): Endpoint {
    const known = this.#endpoints.get(connection.id)
    if (known !== undefined) return known
    const endpoint = this.#node.transport.accept()
    if (connection.isOpen) this.#endpoints.set(connection.id, endpoint)
    else endpoint.closed()
    return endpoint
  }

  connectionClosed(connectionId: number): void {
    this.#endpoints.get(connectionId)?.closed()
    this.#endpoints.delete(connectionId)
  }

  /** Transfers the leadership to an up-to-date voter. False if there is none. */
  resign(): boolean {
    const successor = this.#node.successor()
    return successor !== null && this.#node.driver.transferLeadership(successor)
  }

  async stop(): Promise<void> {
    await this.#node.stop()
  }
}
