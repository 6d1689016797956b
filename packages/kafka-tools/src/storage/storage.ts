// kafka-storage: gives the data directories of a node their identity before its first start.
//
// Weir needs no formatting: a start does it by itself. Scripts that format get the cluster id that they
// chose, and the first controllers that they name.

import { createClientEnv, loginSource } from '@weir/cli/toolkit'
import { type Env, OperatorError } from '@weir/core'
import { readTextFile } from '@weir/core/node'
import { type DirectoryMeta, makeDirectory, readMetaFile, writeMetaFile } from '@weir/quorum'
import { type BrokerSettings, dataDirectories, loadSettings, parseVoter } from '@weir/settings'
import {
  featureRequirement,
  METADATA_FEATURE,
  metadataVersionName,
  releaseFeatures,
} from '../cluster/metadata-versions.ts'
import { ToolError, type ToolOption } from '../parsing/option-parser.ts'
import type { KafkaTool, ToolContext } from '../tool.ts'
import { firstUsersOf } from './first-users.ts'

const CONFIG: ToolOption = {
  value: 'required',
  short: 'c',
  doc: 'The Kafka configuration file to use.',
}
const RELEASE: ToolOption = {
  value: 'required',
  short: 'r',
  doc: 'The release whose features are meant.',
}
const FEATURE: ToolOption = { value: 'required', short: 'f', repeats: true, doc: 'NAME=LEVEL.' }
/** What a new node of Weir has, whichever release is newest. */
const OWN_RELEASE = '4.3-IV0'

export const storageTool: KafkaTool = {
  description: 'The Kafka storage tool.',
  options: {},
  subcommands: {
    info: { config: CONFIG },
    format: {
      'add-scram': {
        value: 'required',
        short: 'S',
        repeats: true,
        doc: 'A user of the new cluster, SCRAM-SHA-256=[name=alice,password=...].',
      },
      'cluster-id': { value: 'required', short: 't', doc: 'The cluster ID to use.' },
      config: CONFIG,
      feature: FEATURE,
      'ignore-formatted': {
        value: 'none',
        short: 'g',
        doc: 'Pass over directories that are formatted.',
      },
      'initial-controllers': { value: 'required', short: 'I', doc: 'ID@HOST:PORT:DIRECTORY,...' },
      'no-initial-controllers': { value: 'none', short: 'N', doc: 'The node joins others.' },
      'release-version': RELEASE,
      standalone: { value: 'none', short: 's', doc: 'The node is the only controller.' },
    },
    'version-mapping': { 'release-version': RELEASE },
    'feature-dependencies': { feature: FEATURE },
    'random-uuid': {},
  },
  async run(context) {
    switch (context.subcommand) {
      case 'info':
        return await info(context)
      case 'format':
        return await format(context)
      case 'version-mapping':
        return versionMapping(context)
      case 'feature-dependencies':
        return dependencies(context)
      default:
        context.print(`${createClientEnv().random.uuid()}\n`)
        return 0
    }
  },
}

interface Node {
  readonly settings: BrokerSettings
  readonly nodeId: number
  readonly directories: readonly string[]
}

function nodeOf({ options, io }: ToolContext): Node {
  const path = options.value('config')
  if (path === undefined)
    throw new ToolError('kafka-storage: error: argument --config/-c is required')
  try {
    const text = readTextFile(path, { isProperties: true })
    const { settings } = loadSettings({
      ...loginSource(io.env),
      file: { name: path, text },
      environment: io.env,
      isForData: true,
    })
    const metadata = settings.get('metadata.log.dir')
    const all = [...dataDirectories(settings), ...(metadata === null ? [] : [metadata])]
    return { settings, nodeId: settings.get('node.id'), directories: [...new Set(all)].sort() }
  } catch (error) {
    if (error instanceof OperatorError) throw new ToolError(error.message, { cause: error })
    throw error
  }
}

/** Null: not formatted. */
async function metaOf(env: Env, directory: string): Promise<DirectoryMeta | null> {
  try {
    return await readMetaFile(env, directory)
  } catch (error) {
    if (error instanceof OperatorError) throw new ToolError(error.message, { cause: error })
    throw error
  }
}

async function info(context: ToolContext): Promise<number> {
  const { directories } = nodeOf(context)
  const env = createClientEnv()
  const problems: string[] = []
  const found: string[] = []
  let meta: DirectoryMeta | null = null
  for (const directory of directories) {
    if ((await env.disk.stat(directory)) === null) {
      problems.push(`${directory} does not exist`)
      continue
    }
    found.push(directory)
    const own = await metaOf(env, directory)
    if (own === null) problems.push(`${directory} is not formatted.`)
    meta ??= own
  }
  if (found.length > 0) {
    const what = found.length === 1 ? 'directory' : 'directories'
    context.print(`Found log ${what}:\n${found.map(each => `  ${each}\n`).join('')}\n`)
  }
  if (meta !== null) {
    const { clusterId, directoryId, nodeId } = meta
    context.print(
      `Found metadata: {cluster.id=${clusterId}, directory.id=${directoryId}, node.id=${nodeId}, version=1}\n\n`,
    )
  }
  if (problems.length === 0) return 0
  const what = problems.length === 1 ? 'problem' : 'problems'
  context.print(`Found ${what}:\n${problems.map(each => `  ${each}\n`).join('')}\n`)
  return 1
}

async function format(context: ToolContext): Promise<number> {
  const { options } = context
  const node = nodeOf(context)
  const clusterId = options.value('cluster-id')
  if (clusterId === undefined) {
    throw new ToolError('kafka-storage: error: argument --cluster-id/-t is required')
  }
  // Kafka 4 takes any text: many are standard base64, with + and /.
  if (!/^\P{Cc}+$/u.test(clusterId)) {
    throw new ToolError('kafka-storage: error: a cluster id is a text on one line')
  }
  const env = createClientEnv()
  const users = options.values('add-scram')
  const firstUsers = users.length === 0 ? undefined : firstUsersOf(users, env.random)
  const first = firstControllers(context, node)
  const missing: string[] = []
  for (const directory of node.directories) {
    if ((await metaOf(env, directory)) === null) missing.push(directory)
    else if (!options.has('ignore-formatted')) {
      throw new ToolError(
        `Log directory ${directory} is already formatted. Use --ignore-formatted to ignore this directory and format the others.`,
      )
    }
  }
  if (missing.length === 0) {
    context.print('All of the log directories are already formatted.\n')
    return 0
  }
  const features = featuresOf(context)
  context.print(`Bootstrap metadata: ${bootstrapText(features)}\n`)
  const metadataDirectory =
    node.settings.get('metadata.log.dir') ?? dataDirectories(node.settings)[0] ?? ''
  for (const directory of missing) {
    const isMetadata = directory === metadataDirectory
    const kind =
      isMetadata && first !== null ? 'dynamic metadata voter directory' : 'metadata directory'
    const version = metadataVersionName(features.get(METADATA_FEATURE) ?? null)
    context.print(
      `Formatting ${isMetadata ? kind : 'data directory'} ${directory} with metadata.version ${version}.\n`,
    )
    const directoryId =
      isMetadata && first !== null && first.directoryId !== ''
        ? first.directoryId
        : env.random.uuid()
    await makeDirectory(env, directory)
    await writeMetaFile(env, directory, {
      clusterId,
      nodeId: node.nodeId,
      directoryId,
      ...(isMetadata && first !== null ? { firstVoters: first.voters } : {}),
      ...(isMetadata && firstUsers !== undefined ? { firstUsers } : {}),
    })
  }
  return 0
}

interface FirstControllers {
  /** As in controller.quorum.voters; empty: this node alone. */
  readonly voters: string
  /** The directory id of this node, if it was named. */
  readonly directoryId: string
}

/** Null: the settings say who votes, or others do. */
function firstControllers(
  { options }: ToolContext,
  { settings, nodeId }: Node,
): FirstControllers | null {
  const named = options.value('initial-controllers')
  const isStatic = settings.get('controller.quorum.voters').length > 0
  const given = ['standalone', 'initial-controllers', 'no-initial-controllers'].filter(each =>
    options.has(each),
  )
  if (given.length > 1) {
    throw new ToolError(
      `kafka-storage: error: argument --${given[1]}: not allowed with argument --${given[0]}`,
    )
  }
  if (isStatic && given.length > 0) {
    throw new ToolError(
      `You cannot use --${given[0]} with a static quorum: remove controller.quorum.voters from the settings.`,
    )
  }
  const isController = settings.get('process.roles').includes('controller')
  if (options.has('standalone')) return { voters: '', directoryId: '' }
  if (named === undefined) {
    if (isStatic || !isController || options.has('no-initial-controllers')) return null
    throw new ToolError(
      'Because controller.quorum.voters is not set on this controller, you must specify one of the following: --standalone, --initial-controllers, or --no-initial-controllers.',
    )
  }
  const controllers = named.split(',').map(text => {
    const at = text.lastIndexOf(':')
    const voter = parseVoter(text.slice(0, at))
    if (voter === null) throw new ToolError(`Invalid --initial-controllers element: ${text}`)
    return { voter, text: text.slice(0, at).trim(), directoryId: text.slice(at + 1).trim() }
  })
  const own = controllers.find(({ voter }) => voter.nodeId === nodeId)
  return { voters: controllers.map(each => each.text).join(), directoryId: own?.directoryId ?? '' }
}

function featuresOf({ options }: ToolContext): Map<string, number> {
  const features = releaseFeatures(options.value('release-version') ?? OWN_RELEASE)
  for (const [name, level] of options.properties('feature')) features.set(name, Number(level))
  features.delete('kraft.version')
  return features
}

function bootstrapText(features: ReadonlyMap<string, number>): string {
  const [metadata = ['', 0], ...others] = features
  const sorted = others.filter(([, level]) => level > 0).sort(([a], [b]) => (a < b ? -1 : 1))
  const records = [metadata, ...sorted].map(
    ([name, level]) =>
      `ApiMessageAndVersion(FeatureLevelRecord(name='${name}', featureLevel=${level}) at version 0)`,
  )
  return `BootstrapMetadata(records=[${records.join(', ')}], metadataVersionLevel=${metadata[1]}, source=format command)`
}

function versionMapping(context: ToolContext): number {
  const release = context.options.value('release-version') ?? metadataVersionName(null)
  for (const [name, level] of releaseFeatures(release)) {
    const version = name === METADATA_FEATURE ? ` (${release})` : ''
    context.print(`${name}=${level}${version}\n`)
  }
  return 0
}

function dependencies(context: ToolContext): number {
  for (const [name, text] of context.options.properties('feature')) {
    const level = Number(text)
    const needed = featureRequirement(name, level)
    context.print(
      needed === null
        ? `${name}=${level} has no dependencies.\n`
        : `${name}=${level} requires:\n    ${METADATA_FEATURE}=${needed} (${metadataVersionName(needed)})\n`,
    )
  }
  return 0
}
