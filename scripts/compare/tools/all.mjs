// All rows of compare/tools.mjs. The order matters: later rows use the topics and groups of earlier ones.

import { aclRows } from './acls.mjs'
import { clusterRows, controllerRows } from './cluster.mjs'
import { configOptionRows, configRows } from './configs.mjs'
import { consumerOptionRows, consumerRows } from './console-consumer.mjs'
import { producerOptionRows, producerRows } from './console-producer.mjs'
import { groupOptionRows, groupRows } from './consumer-groups.mjs'
import { deleteRecordsOptionRows, deleteRecordsRows } from './delete-records.mjs'
import { dumpRows } from './dump-log.mjs'
import { offsetOptionRows, offsetRows } from './get-offsets.mjs'
import { helpRows } from './help.mjs'
import { perfRows } from './producer-perf-test.mjs'
import { shareResetRows, shareRows } from './share-groups.mjs'
import { storageRows } from './storage.mjs'
import { topicDeleteRows, topicOptionRows, topicRows } from './topics.mjs'
import { transactionRows } from './transactions.mjs'

/** Without `dataDir` the rows of kafka-dump-log are left out. */
export function allRows(calls, { brokers, clientRows, dataDir }) {
  return [
    ...topicRows(calls),
    ...producerRows(calls),
    ...consumerRows(calls),
    ...groupRows(calls),
    ...configRows(calls),
    ...offsetRows(calls),
    ...deleteRecordsRows(calls),
    ...topicOptionRows(calls),
    ...producerOptionRows(calls),
    ...consumerOptionRows(calls),
    ...offsetOptionRows(calls),
    ...groupOptionRows(calls),
    ...configOptionRows(calls),
    ...deleteRecordsOptionRows(calls),
    ...topicDeleteRows(calls),
    ...clusterRows(calls, brokers),
    ...transactionRows(calls),
    ...shareRows(calls),
    ...clientRows,
    ...helpRows(calls),
    ...aclRows(calls).map(calls.anyOrder),
    ...controllerRows(calls),
    ...shareResetRows(calls),
    ...perfRows(calls),
    ...storageRows(calls),
    ...(dataDir === undefined ? [] : dumpRows(calls, dataDir)),
  ]
}
