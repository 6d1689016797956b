// Rows of compare/tools.mjs for kafka-topics.

export function topicRows({ topics, anyOrder }) {
  return [
    topics(
      '--create',
      '--topic',
      '$T',
      '--partitions',
      '3',
      '--replication-factor',
      '1',
      '--config',
      'retention.ms=86400000',
    ),
    topics('--create', '--topic', '$T', '--partitions', '3'),
    topics('--create', '--topic', '$T', '--if-not-exists'),
    topics('--create', '--topic', '$T.dots_too'),
    topics('--create', '--topic', '$T-five', '--replication-factor', '5'),
    topics('--create', '--topic', 'bad*name'),
    topics('--create', '--topic', '$T-conf', '--config', 'retention.ms=soon'),
    topics('--create', '--topic', '$T-assigned', '--replica-assignment', '1,1'),
    anyOrder(topics('--list')),
    anyOrder(topics('--list', '--exclude-internal')),
    anyOrder(topics('--list', '--topic', '$T.*')),
    topics('--describe', '--topic', '$T'),
    anyOrder(topics('--describe', '--topic', '$T.*')),
    topics('--describe', '--topic', '$T-missing'),
    topics('--describe', '--topic', '$T-missing', '--if-exists'),
    topics('--describe', '--topics-with-overrides', '--topic', '$T'),
    topics('--describe', '--under-replicated-partitions'),
    topics('--describe', '--unavailable-partitions'),
    topics('--alter', '--topic', '$T', '--partitions', '4'),
    topics('--alter', '--topic', '$T', '--partitions', '2'),
    topics('--alter', '--topic', '$T-missing', '--partitions', '2'),
    topics('--alter', '--topic', '$T-missing', '--partitions', '2', '--if-exists'),
    topics('--create'),
    topics('--create', '--list'),
    topics('--creat', '--topic', '$T'),
    topics('--wrong'),
    { tool: 'kafka-topics', args: ['--list'] },
    { tool: 'kafka-topics', args: ['--version'] },
    { tool: 'kafka-topics', args: ['--help'] },
    topics('--create', '--topic', '$T-one', '--partitions', '1'),
  ]
}

export function topicOptionRows({ topics }) {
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
    topics('-list', '-topic', '$T-more'),
  ]
}

export function topicDeleteRows({ topics }) {
  return [
    topics('--delete', '--topic', '$T-missing'),
    topics('--delete', '--topic', '$T-missing', '--if-exists'),
    topics('--delete', '--topic', '$T.*'),
  ]
}
