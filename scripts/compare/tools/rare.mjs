// Rows of compare/tools.mjs about rarer options, transactions and share groups.

export function rareInvocations(calls) {
  return [...rareRecordRows(calls), ...rareGroupRows(calls), ...rareConfigRows(calls)]
}

function rareRecordRows({ topics, groups, offsets, produce, consume, anyOrder }) {
  return [
    topics('--create', '--topic', '$T-more', '--partitions', '2', '--config', 'segment.ms=3600000'),
    topics('--alter', '--topic', '$T-more', '--partitions', '3', '--replica-assignment', '1,1,1'),
    topics('--describe', '--topic', '$T-more', '--at-min-isr-partitions'),
    topics('--describe', '--topic', '$T-more', '--under-min-isr-partitions'),
    topics('--describe', '--topic', '$T-more', '--exclude-internal'),
    topics('--describe', '--topic-id', 'AAAAAAAAAAAAAAAAAAAAAQ'),
    topics('--create', '--topic', '$T-x', '--partitions', '0'),
    topics('--create', '--topic', '$T-x', '--replication-factor', '0'),
    topics('--create', '--topic', '$T-x', '--config', 'no.such.config=1'),
    topics('--alter', '--topic', '$T-more', '--config', 'a=b'),
    produce(
      'x;a\ny;NULL\nk;c\n',
      '--topic',
      '$T-more',
      '--reader-property',
      'null.marker=NULL',
      '--reader-property',
      'parse.key=true',
      '--reader-property',
      'key.separator=;',
      '--reader-property',
      'ignore.error=true',
    ),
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
    offsets('--topic', '$T-more', '--partitions', '0,2'),
    offsets('--topic-partitions', '$T-more:0,$T-one:'),
    offsets('--topic-partitions', '$T-more:-1'),
    offsets('--topic', '$T-more', '--topic-partitions', '$T-more:0'),
    anyOrder(offsets('--topic', '$T.*', '--exclude-internal-topics')),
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
    anyOrder(groups('--describe', '--group', '$G2', '--group', '$G-none')),
  ]
}

function rareGroupRows({ groups, anyOrder }) {
  return [
    groups('--describe', '--group', '$G2', '--members', '--state'),
    groups('--list', '--state', 'stable'),
    groups(
      '--group',
      '$G2',
      '--reset-offsets',
      '--to-earliest',
      '--all-topics',
      '--dry-run',
      '--execute',
    ),
    anyOrder(
      groups('--group', '$G2', '--reset-offsets', '--to-earliest', '--all-topics', '--dry-run'),
    ),
    groups('--group', '$G2', '--topic', '$T-none', '--reset-offsets', '--to-latest', '--dry-run'),
    anyOrder(
      groups(
        '--group',
        '$G2',
        '--topic',
        '$T-more:0',
        '--topic',
        '$T-more:1',
        '--reset-offsets',
        '--to-offset',
        '1',
        '--export',
        '--dry-run',
      ),
    ),
    groups('--delete', '--group', '$G2', '--group', '$G-none'),
    anyOrder(groups('--delete-offsets', '--group', '$G-none', '--topic', '$T-more')),
  ]
}

function rareConfigRows({ topics, configs, deleteRecords }) {
  const users = ['--entity-type', 'users', '--entity-default']
  const clients = ['--entity-type', 'clients', '--entity-name', '$G']
  const rate = ['--alter', '--add-config', 'consumer_byte_rate=1e3']
  return [
    topics('-list', '-topic', '$T-more'),
    configs(
      '--entity-type',
      'topics',
      '--entity-name',
      '$T-more',
      '--alter',
      '--delete-config',
      'flush.ms',
    ),
    configs('--entity-type', 'brokers', '--entity-name', '99', '--describe'),
    configs(...users, ...clients, ...rate),
    configs(...users, ...clients, '--describe'),
    configs(...users, ...clients, '--alter', '--delete-config', 'producer_byte_rate'),
    configs(...users, ...clients, '--alter', '--delete-config', 'consumer_byte_rate'),
    configs(...users, '--entity-type', 'clients', ...rate),
    configs(
      '--entity-type',
      'groups',
      '--entity-name',
      '$G2',
      '--alter',
      '--add-config',
      'consumer.session.timeout.ms=50000',
    ),
    configs('--entity-type', 'groups', '--entity-name', '$G2', '--describe'),
    configs('--group', '$G2', '--alter', '--delete-config', 'consumer.session.timeout.ms'),
    configs(
      '--entity-type',
      'topics',
      '--entity-name',
      '$T-more',
      '--alter',
      '--delete-config',
      'no.such.config',
    ),
    configs('--entity-type', 'topics', '--entity-name', '$T-more', '--alter'),
    configs('--entity-type', 'topics', '--describe', '--alter'),
    configs('--entity-type', 'brokers', '--entity-name', 'one', '--describe'),
    {
      ...configs(
        '--entity-type',
        'topics',
        '--entity-name',
        '$T-more',
        '--alter',
        '--add-config-file',
        '$F/more.properties',
      ),
      files: { 'more.properties': 'retention.ms=1000\nmax.message.bytes=2000\n' },
    },
    configs('--entity-type', 'topics', '--entity-name', '$T-more', '--describe'),
    deleteRecords(
      'all.json',
      '{"version":1,"partitions":[{"topic":"$T-more","partition":0,"offset":-1},{"topic":"$T-more","partition":0,"offset":1}]}',
    ),
    deleteRecords('version.json', '{"version":2,"partitions":[]}'),
    topics('--delete', '--topic', '$T-missing'),
    topics('--delete', '--topic', '$T-missing', '--if-exists'),
    topics('--delete', '--topic', '$T.*'),
  ]
}

export function transactionInvocations({ topics, produce, tool }) {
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

export function shareInvocations({ topics, produce, tool }) {
  const groups = (...args) => tool('kafka-share-groups', ...args)
  const group = ['--group', '$G-share']
  const topic = ['--topic', '$T-share']
  const consume = (...args) => tool('kafka-console-share-consumer', ...topic, ...group, ...args)
  return [
    topics('--create', ...topic, '--partitions', '1'),
    produce('one\ntwo\nthree\n', ...topic),
    groups('--reset-offsets', ...group, ...topic, '--to-earliest', '--execute'),
    tool('kafka-groups', '--list', '--share'),
    tool('kafka-groups', '--list', '--group-type', 'none'),
    consume('--max-messages', '1', '--formatter-property', 'print.offset=true'),
    consume('--max-messages', '1', '--reject'),
    consume('--reject', '--release'),
    groups('--describe', ...group, '--verbose'),
    groups('--describe', ...group, '--state', '--verbose'),
    groups('--describe', ...group, '--members'),
    groups('--describe', '--group', '$G-share-missing'),
    groups('--reset-offsets', ...group, '--all-topics', '--to-latest', '--dry-run'),
    groups('--delete-offsets', ...group, ...topic, '--topic', '$T-share-missing'),
    groups('--delete', ...group, '--group', '$G-share-missing'),
    topics('--delete', ...topic),
  ]
}
