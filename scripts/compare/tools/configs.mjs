// Rows of compare/tools.mjs for kafka-configs.

export function configRows({ configs }) {
  return [
    configs('--entity-type', 'topics', '--entity-name', '$T', '--describe'),
    configs(
      '--entity-type',
      'topics',
      '--entity-name',
      '$T',
      '--alter',
      '--add-config',
      'retention.ms=777,cleanup.policy=[compact,delete]',
    ),
    configs('--topic', '$T', '--describe'),
    configs(
      '--entity-type',
      'topics',
      '--entity-name',
      '$T',
      '--alter',
      '--delete-config',
      'retention.ms',
    ),
    configs(
      '--entity-type',
      'topics',
      '--entity-name',
      '$T',
      '--alter',
      '--add-config',
      'retention.ms=soon',
    ),
    configs(
      '--entity-type',
      'topics',
      '--entity-name',
      '$T',
      '--alter',
      '--delete-config',
      'flush.ms',
    ),
    configs('--entity-type', 'topics', '--entity-name', '$T', '--describe', '--all'),
    configs('--entity-type', 'topics', '--entity-name', '$T-missing', '--describe'),
    configs('--entity-type', 'brokers', '--entity-name', '1', '--describe'),
    configs('--entity-type', 'brokers', '--entity-default', '--describe'),
    configs('--entity-type', 'wrong', '--describe'),
  ]
}

export function configOptionRows({ configs }) {
  const users = ['--entity-type', 'users', '--entity-default']
  const clients = ['--entity-type', 'clients', '--entity-name', '$G']
  const rate = ['--alter', '--add-config', 'consumer_byte_rate=1e3']
  return [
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
  ]
}
