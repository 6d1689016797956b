// WriteTxnMarkers (27): between brokers: the end of a transaction is written to its partitions.

import {
  api,
  array,
  bool,
  type Decoded,
  type Init,
  int8,
  int16,
  int32,
  int64,
  string,
  WEIR_TAG,
} from '../schema.ts'

export const writeTxnMarkersApi = api({
  key: 27,
  name: 'WriteTxnMarkers',
  versions: [1, 2],
  flexible: 1,
  request: {
    markers: array({
      producerId: int64(),
      producerEpoch: int16(),
      transactionResult: bool(),
      topics: array({
        name: string(),
        partitionIndexes: array(int32()),
      }),
      coordinatorEpoch: int32(),
      transactionVersion: int8({ since: 2, default: 0, ignorable: true }),
    }),
    /** What is not committed by then is answered with REQUEST_TIMED_OUT; 0: request.timeout.ms. */
    maxWaitMs: int32({ tag: WEIR_TAG, default: 0 }),
  },
  response: {
    markers: array({
      producerId: int64(),
      topics: array({
        name: string(),
        partitions: array({
          partitionIndex: int32(),
          errorCode: int16(),
        }),
      }),
    }),
  },
})

export type WriteTxnMarkersRequest = Decoded<typeof writeTxnMarkersApi.request>
export type WriteTxnMarkersRequestInit = Init<typeof writeTxnMarkersApi.request>
export type WriteTxnMarkersResponseInit = Init<typeof writeTxnMarkersApi.response>
