// Reports the problems of a data directory, and what a start would do about them, for `weir
// doctor`. Changes nothing. The broker that owns the directory has to be stopped, or the result may
// be outdated.

import type { Env } from '@weir/core'
import { readCheckpoint } from '../files/checkpoint-file.ts'
import {
  CLEAN_SHUTDOWN,
  isSetAside,
  LOG_CHECKPOINT,
  OFFSETS_CHECKPOINT,
  parsePartitionDirectory,
} from '../files/file-names.ts'
import { journalFilesIn } from '../files/journal-format.ts'
import { type DamagedRange, DEFAULT_LOG_CONFIG } from '../log-types.ts'
import { recoverLog } from '../recovery/recovery.ts'
import type { CleanShutdown } from '../store/log-directory.ts'
import { isDataOfNode } from '../store/node-directory.ts'
import { knownOffsets, type OffsetsRow, readOffsets } from '../store/offsets-checkpoint.ts'
import { dumpSmallFile } from './dump-file.ts'

export interface LogReport {
  /** TOPIC-INDEX. */
  readonly name: string
  readonly topicId: string | null
  readonly startOffset: number
  readonly endOffset: number
  readonly segmentCount: number
  readonly bytes: number
  /** Unreadable offsets; `acceptLoss` gives them up. */
  readonly damage: readonly DamagedRange[]
  /** What a start after a crash would do. */
  readonly actions: readonly string[]
  /** Invalid files, which would be rebuilt or ignored. */
  readonly problems: readonly string[]
}

export interface DirectoryReport {
  readonly path: string
  /** Whether the next start opens the log as it is. */
  readonly wasStoppedCleanly: boolean
  /** Whether files of the shared journal exist. Their records are not in the reports of the logs. */
  readonly hasJournal: boolean
  readonly problems: readonly string[]
  /** Directories that were set aside, because the topic was deleted or has another id. */
  readonly setAside: readonly string[]
  readonly logs: readonly LogReport[]
}

/**
 * Verifies every batch of every segment. Rejects with a DiskError if the directory cannot be read.
 */
export async function inspectDataDirectory(env: Env, path: string): Promise<DirectoryReport> {
  const { disk } = env
  const marker = await readCheckpoint(disk, `${path}/${CLEAN_SHUTDOWN}`, 'clean-shutdown')
  const { rows, damage } = await readOffsets(disk, path)
  const problems: string[] = []
  if (marker.kind === 'damaged') problems.push(`${CLEAN_SHUTDOWN} is damaged: ${marker.reason}`)
  if (damage !== null) {
    problems.push(`${OFFSETS_CHECKPOINT} is damaged and will be ignored: ${damage}`)
  }
  const closed =
    marker.kind === 'valid'
      ? new Map((marker.value as CleanShutdown).logs.map(each => [each.name, each]))
      : null
  const setAside: string[] = []
  const logs: LogReport[] = []
  const entries = await disk.readdir(path)
  for (const { name, isDirectory } of entries) {
    if (!isDirectory) continue
    if (isSetAside(name) !== null) setAside.push(name)
    else if (
      parsePartitionDirectory(name) !== null &&
      !(await isDataOfNode(disk, `${path}/${name}`))
    ) {
      logs.push(await inspectLog(env, path, name, rows.get(name)))
    }
  }
  for (const name of closed?.keys() ?? []) {
    if (!logs.some(log => log.name === name))
      problems.push(`${name} existed at the last stop but is missing`)
  }
  logs.sort((a, b) => (a.name < b.name ? -1 : 1))
  const hasJournal = journalFilesIn(entries.map(({ name }) => name)).length > 0
  return { path, wasStoppedCleanly: closed !== null, hasJournal, problems, setAside, logs }
}

async function inspectLog(
  env: Env,
  path: string,
  name: string,
  row: OffsetsRow | undefined,
): Promise<LogReport> {
  const directory = `${path}/${name}`
  const problems: string[] = []
  const names = (await env.disk.readdir(directory)).map(each => each.name).sort()
  for (const file of names) {
    const dump = await dumpSmallFile(env.disk, `${directory}/${file}`)
    for (const problem of dump?.problems ?? []) problems.push(`${file}: ${problem}`)
  }
  if (!names.includes(LOG_CHECKPOINT)) problems.push(`${LOG_CHECKPOINT} is missing`)
  const recovered = await recoverLog(env, {
    directory,
    config: DEFAULT_LOG_CONFIG,
    knownFor: topicId => knownOffsets(row, topicId),
    mayWrite: false,
    mustScanAll: true,
  })
  return {
    name,
    topicId: recovered.topicId,
    startOffset: recovered.startOffset,
    endOffset: recovered.endOffset,
    segmentCount: recovered.segments.length,
    bytes: recovered.segments.reduce((sum, segment) => sum + segment.bytes, 0),
    damage: recovered.damage,
    actions: recovered.actions,
    problems,
  }
}
