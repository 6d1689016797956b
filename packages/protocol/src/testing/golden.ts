// For tests and fuzzing: the golden vectors, from the package's testdata or from the full set
// beside the checkout, and the message of each line.

// biome-ignore lint/correctness/noNodejsModules: only tests and the fuzzer load this file.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { apiByKey } from '../apis.ts'
import type { AnyMessage } from '../codec.ts'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
} from '../embedded/consumer-protocol.ts'
import { endTxnMarker } from '../embedded/control-records.ts'
import { defaultPrincipalData } from '../embedded/principal-data.ts'
import { requestHeader, responseHeader } from '../headers.ts'
import {
  offsetsTopicRecords,
  shareStateTopicRecords,
  transactionTopicRecords,
} from '../internal-topics/index.ts'

/** One line of a file. Messages and frames have `api`, all others have `name`. */
export interface GoldenLine {
  readonly api?: string
  readonly apiKey?: number
  readonly name?: string
  readonly type: string
  readonly version: number
  readonly variant: string
  readonly hex: string
  readonly hexPrefixed?: string
  readonly headerBytes?: number
  readonly recordType?: number
  readonly header?: {
    readonly requestApiKey: number
    readonly requestApiVersion: number
    readonly correlationId: number
    readonly clientId: string | null
  }
  readonly json?: unknown
  readonly unknownTags?: unknown
}

export const PACKAGE_GOLDEN = new URL('../../testdata/', import.meta.url)
/** The full set, which is not part of the repository. */
export const WHOLE_GOLDEN = new URL('../../../../../shared/protocol/golden/', import.meta.url)

export function hasWholeGolden(): boolean {
  return existsSync(WHOLE_GOLDEN)
}

/** Kafka's messages that have no table, because only KRaft nodes use them. */
export const KRAFT_ONLY = new Set([
  'AssignReplicasToDirs',
  'BeginQuorumEpoch',
  'ControllerRegistration',
  'EndQuorumEpoch',
  'FetchSnapshot',
  'Vote',
  'ControlRecordTypeSchema',
  'KRaftVersionRecord',
  'LeaderChangeMessage',
  'SnapshotFooterRecord',
  'SnapshotHeaderRecord',
  'VotersRecord',
])

export function goldenLines(folder: URL, file: string): GoldenLine[] {
  const text = readFileSync(new URL(file, folder), 'utf8')
  return text
    .split('\n')
    .filter(line => line !== '')
    .map(line => withCurrentNames(JSON.parse(line) as GoldenLine))
    .filter(line => !KRAFT_ONLY.has(line.api ?? line.name ?? ''))
}

/** Kafka 4.4 gave a field of StreamsGroupHeartbeat 0 another name. */
function withCurrentNames(line: GoldenLine): GoldenLine {
  const isRenamed =
    line.api === 'StreamsGroupHeartbeat' && line.type === 'response' && line.version === 0
  if (!isRenamed || line.json === undefined) return line
  const json = Object.entries(line.json as object).map(([name, value]) =>
    name === 'acceptableRecoveryLag' ? ['acceptableRecoveryLagLegacy', value] : [name, value],
  )
  return { ...line, json: Object.fromEntries(json) }
}

/** The files with message bodies in either of the two folders. */
export function messageFiles(folder: URL): string[] {
  const messages = new URL('messages/', folder)
  if (!existsSync(messages)) return ['messages.jsonl']
  return readdirSync(messages).map(name => `messages/${name}`)
}

const byName = new Map<string, AnyMessage>()
for (const message of [
  requestHeader,
  responseHeader,
  consumerProtocolSubscription,
  consumerProtocolAssignment,
  defaultPrincipalData,
  endTxnMarker,
  ...[offsetsTopicRecords, transactionTopicRecords, shareStateTopicRecords].flatMap(records =>
    Object.values(records).flatMap(({ key, value }) => [key, value]),
  ),
] as AnyMessage[]) {
  byName.set(message.name, message)
}

export function messageOf(line: GoldenLine): AnyMessage {
  const api = line.apiKey === undefined ? undefined : apiByKey(line.apiKey)
  const message =
    api === undefined
      ? byName.get(line.name ?? '')
      : line.type === 'request'
        ? api.request
        : api.response
  if (message === undefined) throw new Error(`no table for ${line.api ?? line.name}`)
  return message
}

/** A short name for a line, for reports. */
export function titleOf(line: GoldenLine): string {
  return `${line.api ?? line.name} ${line.type} v${line.version} ${line.variant}`
}
