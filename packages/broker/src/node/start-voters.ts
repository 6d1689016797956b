// The voters that a node starts with, before its own metadata log tells them: those of
// controller.quorum.voters, those of the cluster at controller.quorum.bootstrap.servers, or those that
// were named when the data was formatted.

import { type Address, parseAddresses } from '@weir/client'
import { DiskError, type Env, isWildcard, OperatorError } from '@weir/core'
import { knowsQuorum } from '@weir/quorum'
import { type BrokerSettings, parseVoter, quorumVoters, type Voter } from '@weir/settings'
import { findVoters } from '../quorum/find-voters.ts'
import type { DirectoryPlaces, NodeIdentity } from '../quorum/node-identity.ts'
import { isOwnAddress } from '../quorum/own-address.ts'
import type { BoundListener } from './node-listeners.ts'

/** Inside the directory of the metadata, which may have logs of partitions beside it. */
export const METADATA_DIRECTORY = 'metadata'
const BOOTSTRAP_RETRY_MS = 1_000

export interface VoterSearch {
  readonly settings: BrokerSettings
  /** The value of controller.quorum.voters; empty if it is not set. */
  readonly listed: readonly Voter[]
  readonly identity: NodeIdentity
  /** The directory of the metadata. */
  readonly directory: string
  /** The controller listener of this node; null without one. */
  readonly bound: BoundListener | null
  /** Connects to controllers as their listener asks for. */
  readonly controllerEnv: Env
  /** Whether the start should be cancelled. */
  readonly cancelled: () => boolean
}

/**
 * The listed voters, or the voters of the cluster of the bootstrap servers. If neither is set, the
 * voters in the node's own data, or this node alone (an empty list).
 */
export async function findStartVoters(env: Env, search: VoterSearch): Promise<readonly Voter[]> {
  const { settings, listed, bound, directory } = search
  const servers = settings.get('controller.quorum.bootstrap.servers')
  if (listed.length > 0 || servers.length === 0) return listed
  // After the whole cluster was stopped, no other node may be running yet to answer.
  if (bound !== null && (await knowsQuorum(env, directory))) return listed
  const { firstVoters } = search.identity
  if (firstVoters !== null) return firstVoters.split(',').flatMap(text => parseVoter(text) ?? [])
  const addresses = parseAddresses(servers.join())
  if (addresses === null) {
    throw new OperatorError(
      `controller.quorum.bootstrap.servers must be HOST:PORT,..., not '${servers.join()}'`,
    )
  }
  for (;;) {
    const others = await othersOf(env, bound, addresses)
    if (others.length === 0) return listed
    const found = await findVoters(search.controllerEnv, others)
    if (found !== null) return found
    env.log.warn('no controller of controller.quorum.bootstrap.servers responded', {
      servers: servers.join(),
      hint: 'the first start of a cluster of several controllers needs controller.quorum.voters',
    })
    await env.clock.sleep(BOOTSTRAP_RETRY_MS)
    if (search.cancelled()) throw new OperatorError('the start was cancelled')
  }
}

/** The addresses without this node's own. */
async function othersOf(
  env: Env,
  bound: BoundListener | null,
  addresses: readonly Address[],
): Promise<readonly Address[]> {
  if (bound === null) return addresses
  const own = { ...bound, isEveryAddress: isWildcard(bound.host) }
  const areOwn = await Promise.all(addresses.map(each => isOwnAddress(env, own, each)))
  return addresses.filter((_, index) => areOwn[index] !== true)
}

/**
 * A controller must not begin a new log while its own one is in another data directory, or on a disk that
 * is not mounted: alone it would continue without any topics. Throws an OperatorError.
 */
export async function checkMetadataPlace(
  env: Env,
  settings: BrokerSettings,
  identity: NodeIdentity,
  places: DirectoryPlaces,
): Promise<void> {
  const { directories, metadataDirectory } = places
  const roles: readonly string[] = settings.get('process.roles')
  if (!roles.includes('controller') || (await hasMetadata(env, metadataDirectory))) return
  for (const directory of directories) {
    if (!(await hasMetadata(env, directory))) continue
    throw new OperatorError(
      `this node's metadata is in ${directory}, not in ${metadataDirectory}: start with ` +
        `metadata.log.dir=${directory}`,
    )
  }
  const isAlone =
    settings.get('controller.quorum.bootstrap.servers').length === 0 &&
    quorumVoters(settings).every(({ nodeId }) => nodeId === identity.nodeId)
  if (!isAlone || identity.clusterId === '' || identity.hasMetaFile(metadataDirectory)) return
  throw new OperatorError(
    `${metadataDirectory} is empty, but this node's other data belongs to cluster ${identity.clusterId} and needs its metadata: check that the disk is mounted`,
  )
}

async function hasMetadata(env: Env, directory: string): Promise<boolean> {
  try {
    return (await env.disk.stat(`${directory}/${METADATA_DIRECTORY}/voter-state`)) !== null
  } catch (error) {
    // The node may start without this disk.
    if (error instanceof DiskError) return false
    throw error
  }
}

/** Throws an OperatorError if the voters contradict the roles of this node. */
export function checkRoles(
  voterIds: readonly number[],
  nodeId: number,
  isController: boolean,
): void {
  if (!isController && voterIds.length === 0) {
    throw new OperatorError(
      'process.roles is only broker, but controller.quorum.voters names no controllers: give ' +
        '--voters ID@HOST:PORT,... or make this node a controller as well',
    )
  }
  if (!isController && voterIds.includes(nodeId)) {
    throw new OperatorError(
      `controller.quorum.voters names this node (${nodeId}), but process.roles has no controller`,
    )
  }
}

/**
 * For a node that is the only voter of its log, which determines the voters. With the list of
 * another cluster it would continue alone, beside that cluster: throws an OperatorError.
 */
export function checkOwnCluster(
  voterIds: readonly number[],
  { nodeId, clusterId }: NodeIdentity,
): void {
  if (clusterId === '' || voterIds.every(id => id === nodeId)) return
  throw new OperatorError(
    `this node is the only voter of cluster ${clusterId}, but --voters names ${voterIds.join(', ')}: use an empty --data-dir to join those nodes, or start without --voters and add them with 'weir quorum add'`,
  )
}
