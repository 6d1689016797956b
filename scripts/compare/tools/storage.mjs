// Rows of compare/tools.mjs for kafka-storage.

export function storageRows({ bare }) {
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
