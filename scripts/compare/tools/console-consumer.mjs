// Rows of compare/tools.mjs for kafka-console-consumer.

export function consumerRows({ groups, consume, anyOrder }) {
  return [
    consume('--topic', '$T-one', '--from-beginning', '--max-messages', '9'),
    consume('--topic', '$T-one', '--partition', '0', '--offset', '2', '--max-messages', '3'),
    consume(
      '--topic',
      '$T-one',
      '--from-beginning',
      '--max-messages',
      '8',
      '--formatter-property',
      'print.key=true',
      '--formatter-property',
      'print.offset=true',
      '--formatter-property',
      'print.partition=true',
      '--formatter-property',
      'print.headers=true',
      '--formatter-property',
      'key.separator=|',
    ),
    consume(
      '--topic',
      '$T-one',
      '--from-beginning',
      '--max-messages',
      '2',
      '--formatter-property',
      'print.timestamp=true',
      '--formatter-property',
      'print.value=false',
      '--formatter-property',
      'line.separator=;',
    ),
    consume('--topic', '$T-one', '--from-beginning', '--timeout-ms', '1500'),
    consume(
      '--topic',
      '$T-one',
      '--group',
      '$G',
      '--from-beginning',
      '--max-messages',
      '5',
      '--timeout-ms',
      '15000',
    ),
    consume('--topic', '$T-one', '--offset', '2'),
    consume('--from-beginning'),
    anyOrder(groups('--list')),
    anyOrder(groups('--list', '--state')),
  ]
}

export function consumerOptionRows({ consume, anyOrder }) {
  return [
    anyOrder(
      consume(
        '--include',
        '$T-mo.*',
        '--from-beginning',
        '--max-messages',
        '3',
        '--formatter-property',
        'print.key=true',
        '--formatter-property',
        'null.literal=<none>',
        '--isolation-level',
        'read_committed',
      ),
    ),
    consume('--topic', '$T-more', '--partition', '0', '--offset', 'latest', '--timeout-ms', '500'),
    consume('--topic', '$T-more', '--partition', '0', '--offset', 'sometime'),
    consume(
      '--topic',
      '$T-more',
      '--formatter',
      'org.example.None',
      '--from-beginning',
      '--max-messages',
      '1',
    ),
    anyOrder(
      consume(
        '--topic',
        '$T-more',
        '--group',
        '$G2',
        '--from-beginning',
        '--max-messages',
        '3',
        '--timeout-ms',
        '15000',
      ),
    ),
  ]
}
