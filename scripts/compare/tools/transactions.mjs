// Rows of compare/tools.mjs for kafka-transactions.

export function transactionRows({ topics, produce, tool }) {
  return [
    topics('--create', '--topic', '$T-transactions', '--partitions', '1'),
    produce('one\n', '--topic', '$T-transactions'),
    tool('kafka-transactions', 'forceTerminateTransaction', '--transactionalId', '$G'),
    tool('kafka-transactions', 'list', '--transactional-id-pattern', '$G'),
    tool('kafka-transactions', 'list', '--transactional-id-pattern', '('),
    tool('kafka-transactions', 'describe', '--transactional-id', '$G'),
    tool('kafka-transactions', 'describe', '--transactional-id', '$G-missing'),
    tool('kafka-transactions', 'describe'),
    ...[
      ['describe-producers', '--topic', '$T-transactions', '--partition', '0'],
      ['describe-producers', '--topic', '$T-transactions', '--partition', '5'],
      ['find-hanging', '--topic', '$T-transactions'],
      ['find-hanging', '--topic', '$T-missing'],
      ['find-hanging'],
      ['abort', '--topic', '$T-transactions', '--partition', '0', '--start-offset', '3'],
      ['abort', '--topic', '$T-transactions', '--partition', '0'],
      ['abort', '--topic', '$T-transactions'],
    ].map(words => tool('kafka-transactions', ...words)),
  ]
}
