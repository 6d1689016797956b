// Rows of compare/tools.mjs for kafka-delete-records.

export function deleteRecordsRows({ offsets, deleteRecords }) {
  return [
    deleteRecords(
      'trim.json',
      '{"version":1,"partitions":[{"topic":"$T-one","partition":0,"offset":3}]}',
    ),
    deleteRecords(
      'beyond.json',
      '{"version":1,"partitions":[{"topic":"$T-one","partition":0,"offset":99}]}',
    ),
    deleteRecords('broken.json', '{"version":1'),
    offsets('--topic', '$T-one', '--time', 'earliest'),
  ]
}

export function deleteRecordsOptionRows({ deleteRecords }) {
  return [
    deleteRecords(
      'all.json',
      '{"version":1,"partitions":[{"topic":"$T-more","partition":0,"offset":-1},{"topic":"$T-more","partition":0,"offset":1}]}',
    ),
    deleteRecords('version.json', '{"version":2,"partitions":[]}'),
  ]
}
