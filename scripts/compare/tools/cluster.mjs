// Rows of compare/tools.mjs for the tools that operate a cluster: kafka-reassign-partitions, kafka-leader-election,
// kafka-metadata-quorum, kafka-features, kafka-log-dirs and kafka-cluster.

/** Operating a cluster: `brokers` are its ids, of which a single one leaves little to move. */
export function clusterRows(
  { address, topics, configs, tool, reassign, electFile, anyOrder },
  brokers,
) {
  const [a] = brokers
  const b = brokers[1] ?? a
  const place = (partition, ...replicas) => ({ topic: '$T-move', partition, replicas })
  const plan = (...partitions) => ({ version: 1, partitions })
  const planned = (json, ...args) =>
    reassign('plan.json', json, '--reassignment-json-file', '$F/plan.json', ...args)
  const there = plan(place(0, b), place(1, a))
  const list = brokers.join(',')
  const quorum = (...args) => tool('kafka-metadata-quorum', ...args)
  const elect = (...args) => tool('kafka-leader-election', '--election-type', ...args)
  const features = (...args) => tool('kafka-features', ...args)
  const logDirs = (...args) => tool('kafka-log-dirs', ...args)
  return [
    topics('--create', '--topic', '$T-move', '--replica-assignment', `${a},${b}`),
    quorum('describe', '--status'),
    quorum('describe', '--replication'),
    quorum('describe'),
    quorum('describe', '--status', '--replication'),
    quorum('wrong'),
    quorum('remove-controller', '--controller-id', '99'),
    quorum('remove-controller', '-i', '99', '-d', 'AAAAAAAAAAAAAAAAAAAAAQ', '--dry-run'),
    quorum('remove-controller', '-i', '99', '-d', 'AAAAAAAAAAAAAAAAAAAAAQ'),
    quorum('add-controller'),
    { tool: 'kafka-metadata-quorum', args: ['describe', '--status'] },
    tool('kafka-reassign-partitions', '--list'),
    planned(there, '--verify'),
    planned(there, '--execute', '--throttle', '10000000'),
    { ...planned(there, '--verify'), until: 'is completed' },
    topics('--describe', '--topic', '$T-move'),
    configs('--entity-type', 'topics', '--entity-name', '$T-move', '--describe'),
    planned(there, '--verify', '--preserve-throttles'),
    planned(there, '--execute', '--additional'),
    planned(there, '--cancel'),
    planned(plan(place(0, 99)), '--execute'),
    planned(plan(place(0, a, a)), '--execute'),
    planned(plan(place(9, a)), '--verify'),
    planned(plan(place(9, a)), '--execute'),
    planned(there, '--execute', '--verify'),
    tool('kafka-reassign-partitions', '--execute'),
    tool('kafka-reassign-partitions'),
    { tool: 'kafka-reassign-partitions', args: ['--list'] },
    elect('preferred', '--topic', '$T-move', '--partition', '0'),
    elect('PREFERRED', '--all-topic-partitions'),
    elect('preferred', '--topic', '$T-none', '--partition', '0'),
    elect('preferred', '--topic', '$T-move'),
    elect('preferred'),
    elect('wrong', '--all-topic-partitions'),
    electFile(
      'elect.json',
      {
        partitions: [
          { topic: '$T-move', partition: 0 },
          { topic: '$T-none', partition: 1 },
        ],
      },
      '--election-type',
      'preferred',
    ),
    tool('kafka-leader-election', '--all-topic-partitions'),
    { tool: 'kafka-cluster', args: ['cluster-id', ...address] },
    { tool: 'kafka-cluster', args: ['list-endpoints', ...address] },
    { tool: 'kafka-cluster', args: ['list-endpoints', ...address, '--include-fenced-brokers'] },
    { tool: 'kafka-cluster', args: ['unregister', ...address, '--id', '99'] },
    { tool: 'kafka-cluster', args: ['unregister', ...address] },
    { tool: 'kafka-cluster', args: ['cluster-id'] },
    features('describe'),
    features('upgrade', '--feature', 'group.version=1'),
    features('upgrade', '--feature', 'nope=1'),
    features('upgrade', '--feature', 'x'),
    features('upgrade', '--metadata', '3.9-IV0'),
    features('downgrade', '--feature', 'group.version=0', '--dry-run'),
    features('disable', '--feature', 'group.version', '--dry-run'),
    features('upgrade'),
    { tool: 'kafka-features', args: ['describe'] },
    { tool: 'kafka-features', args: ['version-mapping', '--release-version', '4.0'] },
    { tool: 'kafka-features', args: ['version-mapping'] },
    {
      tool: 'kafka-features',
      args: ['feature-dependencies', '--feature', 'eligible.leader.replicas.version=1'],
    },
    anyOrder(logDirs('--describe', '--topic-list', '$T-move', '--broker-list', list)),
    logDirs('--describe', '--broker-list', '99'),
    logDirs('--describe', '--topic-list', '$T-none'),
    logDirs(),
    topics('--delete', '--topic', '$T-move'),
  ]
}

export function controllerRows({ tool, address }) {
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
