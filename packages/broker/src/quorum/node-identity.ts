// The identity of this node: cluster id, node id and the id of each data directory, from their meta
// files. All directories of a node belong to one node of one cluster; a new directory joins them.
//
// A new node has no cluster id until it receives the first decision of its cluster. Its meta files
// are written before that, because the ids of the directories must not change any more.

import type { ScramUserRecord } from '@weir/controller'
import { DiskError, type Env, OperatorError } from '@weir/core'
import {
  type DirectoryMeta,
  META_FILE,
  makeDirectory,
  readMetaFile,
  writeMetaFile,
} from '@weir/quorum'

export interface DirectoryPlaces {
  /** The directories of the logs. */
  readonly directories: readonly string[]
  /** May be one of the log directories. */
  readonly metadataDirectory: string
}

interface LocatedMeta {
  readonly directory: string
  readonly meta: DirectoryMeta
}

export class NodeIdentity {
  readonly nodeId: number
  /** The id of the directory with the metadata. */
  readonly metadataDirectoryId: string
  readonly #env: Env
  readonly #directories: readonly string[]
  /** Without those of directories that cannot be used. */
  #metas: readonly LocatedMeta[]
  readonly #missing: ReadonlySet<string>
  #clusterId: string
  #saving: Promise<void> = Promise.resolve()

  private constructor(
    env: Env,
    nodeId: number,
    metas: readonly LocatedMeta[],
    places: DirectoryPlaces & { readonly missing: ReadonlySet<string> },
  ) {
    this.#env = env
    this.nodeId = nodeId
    this.#metas = metas
    this.#missing = places.missing
    this.#directories = places.directories
    this.metadataDirectoryId = this.#idOf(places.metadataDirectory)
    this.#clusterId = metas.find(({ meta }) => meta.clusterId !== '')?.meta.clusterId ?? ''
  }

  /**
   * Reads and checks the files, without writing. Throws OperatorError if the directories do not
   * belong together.
   */
  static async read(env: Env, nodeId: number, places: DirectoryPlaces): Promise<NodeIdentity> {
    const found: { directory: string; meta: DirectoryMeta | null }[] = []
    const failures: OperatorError[] = []
    for (const directory of new Set([...places.directories, places.metadataDirectory])) {
      try {
        found.push({ directory, meta: await readMetaFile(env, directory) })
      } catch (error) {
        const isOfDisk = error instanceof OperatorError && error.cause instanceof DiskError
        if (!isOfDisk || directory === places.metadataDirectory) throw error
        failures.push(error)
      }
    }
    const known = found.find(({ meta }) => meta !== null && meta.clusterId !== '')
    for (const error of failures) {
      // A node that has run before goes on with its other disks.
      if (known === undefined) throw error
      env.log.error('starting without a data directory', { error })
    }
    const missing = new Set<string>()
    const metas = found.map(({ directory, meta }) => {
      if (meta !== null) {
        check(directory, meta, nodeId, known)
        return { directory, meta }
      }
      missing.add(directory)
      return { directory, meta: { clusterId: '', nodeId, directoryId: env.random.uuid() } }
    })
    return new NodeIdentity(env, nodeId, metas, { ...places, missing })
  }

  /** In the order of the directories; empty for one that cannot be used. */
  get directoryIds(): readonly string[] {
    return this.#directories.map(directory => this.#idOf(directory))
  }

  #idOf(directory: string): string {
    return this.#metas.find(each => each.directory === directory)?.meta.directoryId ?? ''
  }

  /** Those that the formatting named; empty: this node alone; null: the settings say it. */
  get firstVoters(): string | null {
    const formatted = this.#metas.find(({ meta }) => meta.firstVoters !== undefined)
    return formatted?.meta.firstVoters ?? null
  }

  /** Users that the formatting named, for the first decision of a new cluster. */
  get firstUsers(): ScramUserRecord[] {
    const formatted = this.#metas.find(({ meta }) => meta.firstUsers !== undefined)
    const users = JSON.parse(formatted?.meta.firstUsers ?? '[]') as Omit<ScramUserRecord, 'kind'>[]
    return users.map(user => ({ kind: 'scramUser', ...user }))
  }

  /** Whether the directory had its file before this start. */
  hasMetaFile(directory: string): boolean {
    return !this.#missing.has(directory)
  }

  /** Empty until the cluster is known. */
  get clusterId(): string {
    return this.#clusterId
  }

  /** Writes the files of new directories. Called after the directories were locked. */
  async save(): Promise<void> {
    for (const { directory, meta } of this.#metas) {
      if (!this.#missing.has(directory)) continue
      try {
        await makeDirectory(this.#env, directory)
        await writeMetaFile(this.#env, directory, { ...meta, clusterId: this.#clusterId })
      } catch (error) {
        const isNeeded = this.#clusterId === '' || meta.directoryId === this.metadataDirectoryId
        if (isNeeded || !(error instanceof DiskError)) throw error
        this.#env.log.error('starting without a data directory', { directory, error })
        this.#metas = this.#metas.filter(each => each.directory !== directory)
        continue
      }
      if (this.#clusterId === '') continue
      this.#env.log.warn(
        'this node has a new, empty data directory: check that its disk is mounted',
        {
          directory,
        },
      )
    }
  }

  /**
   * Stores the cluster id from the metadata. Throws OperatorError if the directories belong to
   * another cluster.
   */
  learnCluster(clusterId: string): void {
    if (this.#clusterId === clusterId) return
    if (this.#clusterId !== '') {
      throw new OperatorError(
        `this node's data belongs to cluster ${this.#clusterId}, but it receives metadata of ` +
          `cluster ${clusterId}: check --voters, and restore the data directory as a whole`,
      )
    }
    this.#clusterId = clusterId
    this.#saving = this.#saveCluster()
    this.#env.log.background(this.#saving, 'writing the cluster id')
  }

  /** Resolves when everything is on disk. */
  async close(): Promise<void> {
    await this.#saving.catch(() => undefined)
  }

  async #saveCluster(): Promise<void> {
    for (const { directory, meta } of this.#metas) {
      await writeMetaFile(this.#env, directory, { ...meta, clusterId: this.#clusterId })
    }
  }
}

function check(
  directory: string,
  meta: DirectoryMeta,
  nodeId: number,
  known: { readonly directory: string; readonly meta: DirectoryMeta | null } | undefined,
): void {
  const path = `${directory}/${META_FILE}`
  if (meta.nodeId !== nodeId) {
    throw new OperatorError(
      `${path} belongs to node ${meta.nodeId}, not to node ${nodeId}: ` +
        `start with --node-id ${meta.nodeId} or with another --data-dir`,
    )
  }
  const clusterId = known?.meta?.clusterId ?? ''
  if (meta.clusterId !== '' && meta.clusterId !== clusterId) {
    throw new OperatorError(
      `${path} belongs to cluster ${meta.clusterId}, but ${known?.directory} belongs to cluster ${clusterId}: use data directories of one cluster`,
    )
  }
}
