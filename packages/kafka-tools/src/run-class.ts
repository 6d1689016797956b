// kafka-run-class: scripts call tools by the names of their Java classes.

const TOOL_OF_CLASS: ReadonlyMap<string, string> = new Map([
  ['TopicCommand', 'kafka-topics'],
  ['ConfigCommand', 'kafka-configs'],
  ['AclCommand', 'kafka-acls'],
  ['DelegationTokenCommand', 'kafka-delegation-tokens'],
  ['ConsoleConsumer', 'kafka-console-consumer'],
  ['ConsoleShareConsumer', 'kafka-console-share-consumer'],
  ['ConsoleProducer', 'kafka-console-producer'],
  ['ConsumerGroupCommand', 'kafka-consumer-groups'],
  ['GroupsCommand', 'kafka-groups'],
  ['ShareGroupCommand', 'kafka-share-groups'],
  ['StreamsGroupCommand', 'kafka-streams-groups'],
  ['GetOffsetShell', 'kafka-get-offsets'],
  ['DeleteRecordsCommand', 'kafka-delete-records'],
  ['MetadataQuorumCommand', 'kafka-metadata-quorum'],
  ['ReassignPartitionsCommand', 'kafka-reassign-partitions'],
  ['LeaderElectionCommand', 'kafka-leader-election'],
  ['ClusterTool', 'kafka-cluster'],
  ['FeatureCommand', 'kafka-features'],
  ['TransactionsCommand', 'kafka-transactions'],
  ['LogDirsCommand', 'kafka-log-dirs'],
  ['BrokerApiVersionsCommand', 'kafka-broker-api-versions'],
  ['StorageTool', 'kafka-storage'],
  ['ProducerPerformance', 'kafka-producer-perf-test'],
  ['ConsumerPerformance', 'kafka-consumer-perf-test'],
  ['DumpLogSegments', 'kafka-dump-log'],
  ['Kafka', 'kafka-server-start'],
])

/** What kafka-run-class and the JVM take before the name of the class. */
const FLAGS_WITH_VALUE = new Set(['-name'])
const KAFKA_CLASS = /^(?:org\.apache\.)?kafka\.(?:[\w.]+\.)?(\w+)$/

export interface ToolCall {
  readonly tool: string
  readonly words: readonly string[]
}

/** `problem` is in the words of the script and of the JVM. */
export function toolOfClass(words: readonly string[]): ToolCall | { readonly problem: string } {
  let at = 0
  while (words[at]?.startsWith('-') === true) at += FLAGS_WITH_VALUE.has(words[at] ?? '') ? 2 : 1
  const name = words[at]
  if (name === undefined) {
    return {
      problem: 'USAGE: kafka-run-class [-daemon] [-name servicename] [-loggc] classname [opts]',
    }
  }
  const [, simple = ''] = KAFKA_CLASS.exec(name) ?? []
  const tool = TOOL_OF_CLASS.get(simple)
  if (tool === undefined) {
    const cause = `Caused by: java.lang.ClassNotFoundException: ${name}`
    return { problem: `Error: Could not find or load main class ${name}\n${cause}` }
  }
  const rest = words.slice(at + 1)
  // Scripts from before Kafka 4 name the brokers so.
  const isOldOffsets = tool === 'kafka-get-offsets'
  return {
    tool,
    words: isOldOffsets
      ? rest.map(word => word.replace(/^--broker-list\b/, '--bootstrap-server'))
      : rest,
  }
}
