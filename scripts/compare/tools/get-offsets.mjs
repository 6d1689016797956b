// Rows of compare/tools.mjs for kafka-get-offsets.

export function offsetRows({ offsets }) {
  return [
    offsets('--topic', '$T-one'),
    offsets('--topic', '$T'),
    offsets('--topic', '$T-one', '--time', 'earliest'),
    offsets('--topic', '$T-one', '--time', '-3'),
    offsets('--topic', '$T-one', '--time', '1'),
    offsets('--topic-partitions', '$T:1-3'),
    offsets('--topic', '$T-missing'),
    offsets('--topic', '$T-one', '--time', 'never'),
  ]
}

export function offsetOptionRows({ offsets, anyOrder }) {
  return [
    offsets('--topic', '$T-more', '--partitions', '0,2'),
    offsets('--topic-partitions', '$T-more:0,$T-one:'),
    offsets('--topic-partitions', '$T-more:-1'),
    offsets('--topic', '$T-more', '--topic-partitions', '$T-more:0'),
    anyOrder(offsets('--topic', '$T.*', '--exclude-internal-topics')),
  ]
}
