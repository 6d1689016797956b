// Rows of compare/tools.mjs for kafka-console-producer.

export function producerRows({ produce, tool }) {
  return [
    produce('alpha\nbeta\ngamma\ndelta\nepsilon\n', '--topic', '$T-one'),
    produce(
      'k1:v1\nk2:v2\n',
      '--topic',
      '$T-one',
      '--reader-property',
      'parse.key=true',
      '--reader-property',
      'key.separator=:',
    ),
    produce(
      'h1:x,h2:y\tk3:v3\n',
      '--topic',
      '$T-one',
      '--property',
      'parse.key=true',
      '--property',
      'key.separator=:',
      '--property',
      'parse.headers=true',
    ),
    produce('no separator\n', '--topic', '$T-one', '--reader-property', 'parse.key=true'),
    produce('', '--topic', '$T-one', '--compression-codec', 'wrong'),
    produce(
      'zipped\n',
      '--topic',
      '$T-one',
      '--compression-codec',
      'gzip',
      '--command-property',
      'acks=1',
    ),
    tool('kafka-console-producer'),
  ]
}

export function producerOptionRows({ produce }) {
  return [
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
  ]
}
