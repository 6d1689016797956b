// Rows of compare/tools.mjs for kafka-dump-log, which reads the files in the broker's `dataDir`.

export function dumpRows({ bare, topics, produce }, dataDir) {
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
