// Rows of compare/tools.mjs for --version and --help of all tools.

/** Tools that have --version, and whose help goes to standard error. */
const ALL = [
  'kafka-acls',
  'kafka-configs',
  'kafka-console-consumer',
  'kafka-console-producer',
  'kafka-console-share-consumer',
  'kafka-consumer-groups',
  'kafka-delegation-tokens',
  'kafka-delete-records',
  'kafka-dump-log',
  'kafka-get-offsets',
  'kafka-leader-election',
  'kafka-reassign-partitions',
  'kafka-share-groups',
  'kafka-streams-groups',
]

export function helpRows({ bare }) {
  return ['--version', '--help'].flatMap(flag => ALL.map(name => bare(name, flag)))
}
