// Rows of compare/tools.mjs for kafka-producer-perf-test.

export function perfRows({ tool }) {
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
