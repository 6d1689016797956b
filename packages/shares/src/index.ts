export type { ChoiceRules, TenantSource } from './choice/choice-rules.ts'
export { ChosenDeliveries } from './choice/chosen-deliveries.ts'
export { RecordQueue } from './choice/record-queue.ts'
export { hashOf } from './choice/record-traits.ts'
export {
  ACCEPT,
  type AcknowledgementBatch,
  GAP,
  REJECT,
  RELEASE,
  RENEW,
} from './delivery/acknowledgements.ts'
export { DEFAULT_DELIVERY_RULES, type DeliveryRules } from './delivery/delivery-rules.ts'
export type { AcquiredRange, DeadLetters, LogSpan, StoredState } from './delivery/delivery-types.ts'
export type { NextRecords } from './delivery/next-records.ts'
export { PartitionDeliveries } from './delivery/partition-deliveries.ts'
export type { StateWrite } from './delivery/pending-changes.ts'
export type { DeliveryRange, StateBatch } from './delivery/record-state.ts'
export {
  decodeProgress,
  encodeProgress,
  type MovedBatch,
  type ProgressRecord,
} from './schedule/progress-record.ts'
export { plainTimeOf, recordTimeOf, TIME_HEADERS } from './schedule/record-time.ts'
export {
  lowestRefused,
  type RefusedRecords,
  withRefused,
} from './schedule/refused-records.ts'
export { Schedule } from './schedule/schedule.ts'
export { ShareState } from './state/share-state.ts'
export {
  decodeShareStateRecord,
  encodeShareStateRecord,
  type SharePartitionKey,
  type ShareStateRecord,
  sharePartitionText,
} from './state/share-state-records.ts'
export {
  type InitializeState,
  type ReadState,
  ShareStateShard,
  type WriteState,
} from './state/share-state-shard.ts'
