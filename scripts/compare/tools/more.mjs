// Rows of compare/tools.mjs about ACLs, the newer flags, and tools that read files or measure.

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

/** `dataDir` is that of the broker, whose files kafka-dump-log reads; without it these rows are left out. */
export function moreInvocations({ tool, topics, produce, anyOrder }, { bootstrap, dataDir }) {
  const bare = (name, ...args) => ({ tool: name, args })
  return [
    ...ALL.map(name => bare(name, '--version')),
    ...ALL.map(name => bare(name, '--help')),
    ...aclInvocations(tool).map(anyOrder),
    ...controllerInvocations(tool, ['--bootstrap-server', bootstrap]),
    ...resetInvocations(tool, topics, produce),
    ...perfInvocations(tool),
    ...storageInvocations(bare),
    ...(dataDir === undefined ? [] : dumpInvocations(bare, topics, produce, dataDir)),
  ]
}

function aclInvocations(tool) {
  const acls = (...args) => tool('kafka-acls', ...args)
  const topic = ['--topic', '$T-acl']
  const ann = ['--allow-principal', 'User:ann']
  return [
    acls('--add', ...ann, '--operation', 'Read', '--operation', 'write', ...topic),
    acls('--add', '--deny-principal', 'User:bob', '--deny-host', '10.0.0.1', ...topic),
    acls('--add', ...ann, '--producer', ...topic),
    acls('--add', ...ann, '--consumer', ...topic, '--group', '$G-acl'),
    acls('--add', ...ann, '--operation', 'Read', ...topic, '--resource-pattern-type', 'prefixed'),
    acls('--list', ...topic),
    acls('--list', ...topic, '--principal', 'User:bob'),
    acls('--list', '--group', '$G-acl'),
    acls('--remove', ...ann, '--operation', 'Read', ...topic, '--force'),
    acls('--remove', ...topic, '--force'),
    acls('--remove', ...topic, '--resource-pattern-type', 'prefixed', '--force'),
    acls('--remove', '--group', '$G-acl', '--force'),
    acls('--list', ...topic),
    acls('--add', ...ann, '--operation', 'Read'),
    acls('--add', ...topic),
    acls('--add', ...ann, '--operation', 'Fly', ...topic),
    acls('--add', ...ann, '--operation', 'Commit', ...topic),
    acls('--list', '--add'),
    acls(),
  ]
}

function controllerInvocations(tool, address) {
  const cluster = (...args) => ({ tool: 'kafka-cluster', args })
  const remove = ['remove-controller', '-i', '99', '-d', 'AAAAAAAAAAAAAAAAAAAAAQ', '--unregister']
  return [
    cluster('api-versions', ...address),
    cluster('api-versions'),
    cluster('unregister-controller', ...address, '--id', '99'),
    cluster('unregister-controller', ...address),
    cluster('wrong', ...address),
    tool('kafka-broker-api-versions'),
    tool('kafka-metadata-quorum', ...remove, '--dry-run'),
    tool('kafka-metadata-quorum', ...remove),
  ]
}

function resetInvocations(tool, topics, produce) {
  const topic = ['--topic', '$T-reset-of-a-long-name']
  const share = (...args) => tool('kafka-share-groups', ...args)
  const group = ['--group', '$G-reset']
  const reset = (...args) => share('--reset-offsets', ...group, ...args)
  const plan = text => ({ files: { 'share.csv': text } })
  return [
    topics('--create', ...topic, '--partitions', '1'),
    produce('one\ntwo\nthree\n', ...topic),
    reset(...topic, '--to-current', '--dry-run'),
    reset(...topic, '--to-offset', '2', '--execute'),
    reset(...topic, '--to-offset', '9', '--dry-run'),
    reset(...topic, '--to-current', '--dry-run'),
    reset(...topic, '--to-current', '--dry-run', '--export'),
    reset('--all-topics', '--to-earliest', '--dry-run', '--export'),
    {
      ...reset('--from-file', '$F/share.csv', '--execute'),
      ...plan('$T-reset-of-a-long-name,0,1\n'),
    },
    {
      ...reset('--from-file', '$F/share.csv', '--dry-run', '--export'),
      ...plan('$T-reset-of-a-long-name,0,1\n'),
    },
    reset(...topic, '--to-offset', '1', '--to-latest', '--dry-run'),
    reset(...topic, '--dry-run'),
    reset('--to-latest', '--dry-run'),
    reset(...topic, '--to-latest'),
    share('--describe', ...group),
    reset('--all-topics', '--to-earliest', '--dry-run', '--export'),
    share('--delete', ...group, ...topic),
    share('--delete'),
    share('--delete', '--group', '$G-none'),
    share('--delete', ...group),
    tool('kafka-streams-groups', '--describe', '--topology', '--group', '$G-none'),
    tool('kafka-streams-groups', '--list', '--topology'),
    ...['a.*', 'a(?=b)', '(a', '[a', '*a', 'a**', 'a{2,1}', '\\q', '[b-a]', 'a\\'].map(text => ({
      tool: 'kafka-consumer-groups',
      args: ['--validate-regex', text],
    })),
    topics('--delete', ...topic),
  ]
}

function perfInvocations(tool) {
  const produce = (...args) =>
    tool('kafka-producer-perf-test', '--topic', '$T', '--num-records', '5', ...args)
  const sized = ['--record-size', '9', '--throughput', '-1']
  return [
    produce(...sized, '--key-distribution', 'range'),
    produce(...sized, '--record-key-range', '5'),
    produce(...sized, '--key-distribution', 'random', '--record-key-range', '0'),
    produce(...sized, '--key-distribution', 'odd', '--record-key-range', '5'),
    produce(...sized, '--random-seed', 'x'),
    produce('--throughput', '-1'),
  ]
}

function storageInvocations(bare) {
  const files = {
    'server.properties': [
      'process.roles=broker,controller',
      'node.id=1',
      'controller.quorum.voters=1@127.0.0.1:1',
      'listeners=PLAINTEXT://127.0.0.1:2,CONTROLLER://127.0.0.1:1',
      'controller.listener.names=CONTROLLER',
      'log.dirs=$F/$T-data',
    ].join('\n'),
  }
  const config = ['--config', '$F/server.properties']
  const id = ['--cluster-id', 'MkU3OEVBNTcwNTJENDM2Qg']
  const storage = (...args) => ({ ...bare('kafka-storage', ...args), files })
  return [
    storage('info', ...config),
    storage('format', ...config, ...id),
    storage('format', ...config, ...id),
    storage('format', ...config, ...id, '--ignore-formatted'),
    storage('info', ...config),
    storage('format', ...config),
    storage('version-mapping'),
    storage('version-mapping', '--release-version', '4.3'),
    storage('version-mapping', '--release-version', '4.4'),
    storage('version-mapping', '--release-version', '9.9'),
    storage('feature-dependencies', '--feature', 'transaction.version=2'),
    storage('wrong'),
  ]
}

function dumpInvocations(bare, topics, produce, dataDir) {
  const file = name => `${dataDir}/$T-dump-0/00000000000000000000.${name}`
  const dump = (name, ...args) => bare('kafka-dump-log', '--files', file(name), ...args)
  return [
    topics('--create', '--topic', '$T-dump', '--partitions', '1'),
    produce('one\ntwo\n', '--topic', '$T-dump'),
    dump('log'),
    dump('log', '--print-data-log'),
    dump('log', '--print-data-log', '--skip-record-metadata'),
    dump('log', '--deep-iteration'),
    dump('index'),
    dump('timeindex'),
    dump('none'),
    bare('kafka-dump-log'),
    topics('--delete', '--topic', '$T-dump'),
  ]
}
