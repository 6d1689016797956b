// The entry point of the drop-in scripts. The name of the script selects the tool.
import { type CliIo, runProcess } from '@weir/cli/toolkit'
import type { KafkaTool } from './tool.ts'

const TOOLS: ReadonlyMap<string, () => Promise<KafkaTool>> = new Map([
  ['kafka-topics', async () => (await import('./topics/topics.ts')).topicsTool],
  [
    'kafka-console-producer',
    async () => (await import('./records/console-producer.ts')).consoleProducerTool,
  ],
  [
    'kafka-console-consumer',
    async () => (await import('./records/console-consumer.ts')).consoleConsumerTool,
  ],
  [
    'kafka-console-share-consumer',
    async () => (await import('./records/console-share-consumer.ts')).consoleShareConsumerTool,
  ],
  [
    'kafka-consumer-groups',
    async () => (await import('./groups/consumer-groups.ts')).consumerGroupsTool,
  ],
  ['kafka-groups', async () => (await import('./groups/groups.ts')).groupsTool],
  [
    'kafka-streams-groups',
    async () => (await import('./groups/streams-groups.ts')).streamsGroupsTool,
  ],
  ['kafka-share-groups', async () => (await import('./groups/share-groups.ts')).shareGroupsTool],
  ['kafka-configs', async () => (await import('./cluster/configs.ts')).configsTool],
  ['kafka-get-offsets', async () => (await import('./topics/get-offsets.ts')).getOffsetsTool],
  [
    'kafka-delete-records',
    async () => (await import('./topics/delete-records.ts')).deleteRecordsTool,
  ],
  [
    'kafka-metadata-quorum',
    async () => (await import('./cluster/metadata-quorum.ts')).metadataQuorumTool,
  ],
  [
    'kafka-reassign-partitions',
    async () => (await import('./cluster/reassign-partitions.ts')).reassignPartitionsTool,
  ],
  [
    'kafka-leader-election',
    async () => (await import('./cluster/leader-election.ts')).leaderElectionTool,
  ],
  ['kafka-cluster', async () => (await import('./cluster/cluster.ts')).clusterTool],
  ['kafka-features', async () => (await import('./cluster/features.ts')).featuresTool],
  ['kafka-transactions', async () => (await import('./records/transactions.ts')).transactionsTool],
  ['kafka-acls', async () => (await import('./security/acls.ts')).aclsTool],
  [
    'kafka-delegation-tokens',
    async () => (await import('./security/delegation-tokens.ts')).delegationTokensTool,
  ],
  ['kafka-log-dirs', async () => (await import('./cluster/log-dirs.ts')).logDirsTool],
  [
    'kafka-broker-api-versions',
    async () => (await import('./cluster/api-versions.ts')).apiVersionsTool,
  ],
  ['kafka-storage', async () => (await import('./storage/storage.ts')).storageTool],
  ['kafka-dump-log', async () => (await import('./storage/dump-log.ts')).dumpLogTool],
  [
    'kafka-producer-perf-test',
    async () => (await import('./records/producer-perf-test.ts')).producerPerfTool,
  ],
  [
    'kafka-consumer-perf-test',
    async () => (await import('./records/consumer-perf-test.ts')).consumerPerfTool,
  ],
])

/** What a script is called, without its folder and `.sh`. */
export function toolName(scriptPath: string): string {
  return scriptPath.slice(scriptPath.lastIndexOf('/') + 1).replace(/\.sh$/, '')
}

/** Runs the tool with this name (a path and `.sh` are removed) and resolves to its exit code. */
export async function runKafkaTool(
  io: CliIo,
  scriptPath: string,
  words: readonly string[],
): Promise<number> {
  const name = toolName(scriptPath)
  const load = TOOLS.get(name)
  if (load === undefined) {
    void io.stderr.write(`${name} is none of ${[...TOOLS.keys()].join(', ')}\n`)
    return 1
  }
  const [tool, { runTool }] = await Promise.all([load(), import('./tool.ts')])
  return await runTool(tool, io, words)
}

/** Runs a tool that this package does not have, with its words. */
export type OtherTool = (io: CliIo, script: string, words: readonly string[]) => Promise<number>

/** Runs the tool that this process was started as, then ends the process. */
export async function runKafkaToolProcess(
  others: ReadonlyMap<string, OtherTool> = new Map(),
): Promise<never> {
  const [, scriptPath = '', ...words] = process.argv
  return await runProcess(async io => {
    const own = toolName(scriptPath)
    if (own !== RUN_CLASS) return await runAny(io, { name: own, script: scriptPath, words }, others)
    const { toolOfClass } = await import('./run-class.ts')
    const call = toolOfClass(words)
    if ('problem' in call) {
      void io.stderr.write(`${call.problem}\n`)
      return 1
    }
    const script = scriptPath.replace(RUN_CLASS, call.tool)
    return await runAny(io, { name: call.tool, script, words: call.words }, others)
  })
}

const RUN_CLASS = 'kafka-run-class'

async function runAny(
  io: CliIo,
  call: { readonly name: string; readonly script: string; readonly words: readonly string[] },
  others: ReadonlyMap<string, OtherTool>,
): Promise<number> {
  const other = others.get(call.name)
  if (other !== undefined) return await other(io, call.script, call.words)
  return await runKafkaTool(io, call.name, call.words)
}
