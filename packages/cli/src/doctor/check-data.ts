// Checks whether a data directory is complete, undamaged and has free space. It only reads. While a
// broker is running, its newest segments may look incomplete because they are being written.
import { type Dirent, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { DiskError, errorMessage, OperatorError } from '@weir/core'
import { roomOf } from '@weir/core/node'
import { type AcceptedLoss, acceptLoss, inspectDataDirectory } from '@weir/log'
import { acceptLostEntries, type LostEntries } from '@weir/quorum'
import { createClientEnv } from '../connection/client-env.ts'
import { CommandError } from '../errors.ts'
import { bad, doubtful, type Finding, good } from './finding.ts'

const MIN_FREE_BYTES = 1024 * 1024 * 1024
const MAX_FINDINGS = 30

export async function checkDataDirectory(path: string): Promise<Finding[]> {
  let entries: Dirent[]
  try {
    entries = readdirSync(path, { withFileTypes: true })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') {
      return [
        bad(
          `${path} does not exist`,
          'Check the path. A node that starts with it creates the directory.',
        ),
      ]
    }
    return [
      bad(
        `${path} cannot be read (${errorMessage(error)})`,
        'Correct the name or its permissions.',
      ),
    ]
  }
  if (isOfKafka(path)) return [bad(...OF_KAFKA(path))]
  const findings = [...checkMeta(path, entries), ...(await checkRoom(path))]
  try {
    findings.push(...(await checkLogs(path)))
  } catch (error) {
    if (!(error instanceof DiskError)) throw error
    findings.push(
      bad(error.message, `Check that ${path} is a data directory and that this user can read it.`),
    )
  }
  return findings
}

/** A start refuses such a directory: what happened and what to do. */
const OF_KAFKA = (path: string): [string, string] => [
  `${path} contains Apache Kafka's data, which Weir cannot open`,
  'Start with an empty directory, and copy the topics with MirrorMaker.',
]

/** Whether Apache Kafka formatted the directory: its meta.properties has no checksum. */
function isOfKafka(path: string): boolean {
  let text: string
  try {
    text = readFileSync(join(path, 'meta.properties'), 'utf8')
  } catch {
    // There is none, or it cannot be read, which other checks report.
    return false
  }
  return /^(?:node|broker)\.id=/m.test(text) && !/^(?:software|checksum)=/m.test(text)
}

/** The data directories that a node would use, as far as a start refuses them. */
export function refusedDirectories(paths: readonly string[]): Finding[] {
  return paths.filter(isOfKafka).map(path => bad(...OF_KAFKA(path)))
}

export interface GivenUp {
  readonly logs: readonly AcceptedLoss[]
  /** The lost metadata entries if this node is the only controller. */
  readonly metadata: LostEntries | null
}

/**
 * Marks damaged parts as lost, so that readers skip them and the node starts. Throws CommandError.
 */
export async function acceptDamage(path: string): Promise<GivenUp> {
  if (isOfKafka(path)) throw new CommandError(OF_KAFKA(path)[0])
  const env = createClientEnv()
  try {
    const logs = await acceptLoss(env, path)
    return { logs, metadata: await acceptLostEntries(env, `${path}/metadata`) }
  } catch (error) {
    if (error instanceof DiskError && error.code === 'ELOCKED') {
      throw new CommandError(`a running broker is using ${path}: stop it first`, error)
    }
    if (error instanceof OperatorError) throw new CommandError(error.message, error)
    throw error
  }
}

async function checkLogs(path: string): Promise<Finding[]> {
  const report = await inspectDataDirectory(createClientEnv(), path)
  const findings: Finding[] = report.problems.map(problem => doubtful(problem, ''))
  if (report.hasJournal) {
    findings.push(
      good(
        'the newest records are in the weir-journal files; a start copies them to their segments',
      ),
    )
  }
  for (const log of report.logs) {
    for (const { fromOffset, toOffset } of log.damage) {
      findings.push(
        bad(
          `${log.name}: offsets ${fromOffset} to ${toOffset - 1} cannot be read`,
          'All other offsets are served. Use --accept-loss to mark these as lost, so that consumers skip them.',
        ),
      )
    }
    for (const problem of log.problems) {
      findings.push(doubtful(`${log.name}: ${problem}`, ''))
    }
    for (const action of log.actions) {
      findings.push(doubtful(`${log.name}: ${action}`, 'The node repairs this when it starts.'))
    }
  }
  const bytes = report.logs.reduce((sum, log) => sum + log.bytes, 0)
  const segments = report.logs.reduce((sum, log) => sum + log.segmentCount, 0)
  const how = report.wasStoppedCleanly ? 'stopped cleanly' : 'in use, or not stopped cleanly'
  const shown = findings.slice(0, MAX_FINDINGS)
  if (findings.length > shown.length) {
    shown.push(doubtful(`and ${findings.length - shown.length} more`, ''))
  }
  const size = `${Math.round(bytes / 1_000_000)} MB`
  return [good(`${report.logs.length} partitions, ${segments} segments, ${size}, ${how}`), ...shown]
}

function checkMeta(path: string, entries: readonly Dirent[]): Finding[] {
  if (!entries.some(entry => entry.name === 'meta.properties')) {
    if (entries.length === 0)
      return [good(`${path} is empty and will be formatted at the first start`)]
    return [
      doubtful(
        `${path} has no meta.properties`,
        'No node has used it yet, or it is not a data directory.',
      ),
    ]
  }
  let text: string
  try {
    text = readFileSync(join(path, 'meta.properties'), 'utf8')
  } catch (error) {
    const advice =
      "Run this command as the broker's operating system user, or correct the permissions."
    return [bad(`${path}/meta.properties cannot be read (${errorMessage(error)})`, advice)]
  }
  const values = new Map(
    text
      .split('\n')
      .filter(line => line.includes('=') && !line.startsWith('#'))
      .map(line => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)] as const),
  )
  const missing = ['cluster.id', 'node.id'].filter(key => !values.has(key))
  if (missing.length > 0) {
    return [
      bad(
        `${path}/meta.properties lacks ${missing.join(' and ')}`,
        'It is damaged: restore it from a backup or from another directory of the node.',
      ),
    ]
  }
  return [
    good(`${path} belongs to node ${values.get('node.id')} of cluster ${values.get('cluster.id')}`),
  ]
}

async function checkRoom(path: string): Promise<Finding[]> {
  const { freeBytes } = await roomOf(path)
  if (freeBytes >= MIN_FREE_BYTES) {
    return [good(`${Math.round(freeBytes / 1_000_000_000)} GB free at ${path}`)]
  }
  return [
    bad(
      `only ${Math.round(freeBytes / 1_000_000)} MB free at ${path}`,
      'Free some space, or lower log.retention.bytes.',
    ),
  ]
}
