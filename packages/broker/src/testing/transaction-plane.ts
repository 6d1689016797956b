// For tests only: a data plane with groups, and a transaction coordinator whose answers the test decides.

import type { ErrorName } from '@weir/protocol'
import {
  type TransactionEntry,
  TransactionJoins,
} from '../coordinator/transactions/transaction-joins.ts'
import type { Services } from '../handlers/services.ts'
import { handleWriteTxnMarkers } from '../handlers/transactions/write-txn-markers.ts'
import { BrokerCalls } from '../peers/broker-calls.ts'
import type { DataPlane } from './data-plane.ts'
import { openGroupPlane } from './group-plane.ts'

export interface TransactionPlane {
  readonly plane: DataPlane
  /** What the coordinator was asked. */
  readonly asked: TransactionEntry[]
  /** Its next answers, in order; then 'NONE'. */
  readonly answers: ErrorName[]
  /** Runs before each answer. */
  onAsked: () => Promise<void>
}

export async function openTransactionPlane(): Promise<TransactionPlane> {
  const plane = await openGroupPlane()
  const { env, services } = plane
  const result: TransactionPlane = { plane, asked: [], answers: [], onAsked: async () => undefined }
  const target = services as { -readonly [Key in keyof Services]: Services[Key] }
  target.transactionJoins = new TransactionJoins(env, {
    nodeId: services.nodeId,
    calls: new BrokerCalls(env, services),
    coordinatorOf: () => services.nodeId,
    askHere: async entry => {
      result.asked.push(entry)
      await result.onAsked()
      const error = result.answers.shift() ?? 'NONE'
      return () => error
    },
    retryPauseMs: () => 20,
    retryLimitMs: () => 100,
  })
  return result
}

export interface Marker {
  readonly topic?: string
  readonly partitionIndex?: number
  readonly producerId: number
  readonly producerEpoch: number
  readonly isCommit?: boolean
  readonly coordinatorEpoch?: number
  readonly transactionVersion?: number
  readonly maxWaitMs?: number
}

/** The error code of the partition. */
export async function writeMarker(plane: DataPlane, marker: Marker): Promise<number> {
  const { topic = 't', partitionIndex = 0, producerId, producerEpoch } = marker
  const asked = plane.ask(handleWriteTxnMarkers, 2, {
    maxWaitMs: marker.maxWaitMs ?? 0,
    markers: [
      {
        producerId,
        producerEpoch,
        transactionResult: marker.isCommit ?? true,
        topics: [{ name: topic, partitionIndexes: [partitionIndex] }],
        coordinatorEpoch: marker.coordinatorEpoch ?? 0,
        transactionVersion: marker.transactionVersion ?? 0,
      },
    ],
  })
  const response = await plane.response<{
    markers: { topics: { partitions: { errorCode: number }[] }[] }[]
  }>(asked)
  return response.markers[0]?.topics[0]?.partitions[0]?.errorCode ?? -1
}
