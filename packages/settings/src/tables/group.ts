// Group settings, each with the broker setting that provides its default.

import {
  deadLetterTopicProblem,
  headerProblem,
  offsetResetProblem,
  repeatedElementsProblem,
  streamsAssignorsProblem,
  tenantProblem,
} from '../checks.ts'
import { CONSUMER_GROUPS } from '../reasons.ts'
import { boolean, int, list, string } from '../row.ts'

// biome-ignore format: one row a line.
export const groupRows = [
  int('consumer.assignment.interval.ms', 1000, { min: 0, unit: 'ms', ...CONSUMER_GROUPS, brokerKeys: ['group.consumer.assignment.interval.ms'] }, 'The minimum time between two assignments of the group.'),
  int('consumer.heartbeat.interval.ms', 5000, { min: 1, unit: 'ms', brokerKeys: ['group.consumer.heartbeat.interval.ms'] }, 'How often members send a heartbeat.'),
  int('consumer.session.timeout.ms', 45_000, { min: 1, unit: 'ms', brokerKeys: ['group.consumer.session.timeout.ms'] }, 'The time without a heartbeat after which a member is removed.'),
  boolean('errors.deadletterqueue.copy.record.enable', false, {}, 'Copy the key and value of a record to the dead-letter topic.'),
  string('errors.deadletterqueue.topic.name', '', { check: deadLetterTopicProblem }, 'The dead-letter topic, which receives records that were rejected or reached the delivery count limit.'),
  int('share.assignment.interval.ms', 1000, { min: 0, unit: 'ms', ...CONSUMER_GROUPS, brokerKeys: ['group.share.assignment.interval.ms'] }, 'The minimum time between two assignments of the group.'),
  string('share.auto.offset.reset', 'latest', { check: offsetResetProblem }, 'The position at which a share group starts: latest, earliest, or by_duration:DURATION before now.'),
  int('share.delivery.count.limit', 5, { min: 2, brokerKeys: ['group.share.delivery.count.limit'] }, 'The maximum number of times that a record is delivered.'),
  int('share.heartbeat.interval.ms', 5000, { min: 1, unit: 'ms', brokerKeys: ['group.share.heartbeat.interval.ms'] }, 'How often members send a heartbeat.'),
  string('share.isolation.level', 'read_uncommitted', { oneOf: ['read_committed', 'read_uncommitted'] }, 'The isolation level, which decides whether members receive records of open and aborted transactions.'),
  int('share.partition.max.record.locks', 2000, { min: 100, brokerKeys: ['group.share.partition.max.record.locks'] }, 'The maximum number of record locks per partition.'),
  int('share.record.lock.duration.ms', 30_000, { min: 1000, unit: 'ms', brokerKeys: ['group.share.record.lock.duration.ms'] }, 'How long an acquired record is locked for its consumer.'),
  boolean('share.renew.acknowledge.enable', true, {}, 'Allow members to renew the lock of a record.'),
  int('share.session.timeout.ms', 45_000, { min: 1, unit: 'ms', brokerKeys: ['group.share.session.timeout.ms'] }, 'The time without a heartbeat after which a member is removed.'),
  int('streams.assignment.interval.ms', 1000, { min: 0, unit: 'ms', brokerKeys: ['group.streams.assignment.interval.ms'] }, 'The minimum time between two assignments of the group.'),
  string('streams.assignor.name', null, { check: streamsAssignorsProblem }, 'The assignor of the group. The default is the first in group.streams.assignors.'),
  int('streams.heartbeat.interval.ms', 5000, { min: 1, unit: 'ms', brokerKeys: ['group.streams.heartbeat.interval.ms'] }, 'How often members send a heartbeat.'),
  int('streams.initial.rebalance.delay.ms', 3000, { min: 0, unit: 'ms', brokerKeys: ['group.streams.initial.rebalance.delay.ms'] }, 'How long an empty group waits for more members before its first rebalance.'),
  int('streams.num.standby.replicas', 0, { min: 0, brokerKeys: ['group.streams.num.standby.replicas'] }, 'The number of standby replicas of each task.'),
  list('streams.rack.aware.assignment.tags', '', { check: repeatedElementsProblem, brokerKeys: ['group.streams.rack.aware.assignment.tags'] }, 'The client tag keys that members must have.'),
  int('streams.session.timeout.ms', 45_000, { min: 1, unit: 'ms', brokerKeys: ['group.streams.session.timeout.ms'] }, 'The time without a heartbeat after which a member is removed.'),
  boolean('weir.share.dead.letter.headers', false, {}, 'Also copy the headers of a record to the dead-letter topic.'),
  string('weir.share.fair.by', 'none', { check: tenantProblem }, "The field that identifies a record's tenant for fair delivery: key or header:NAME. Tenants are served in rotation. With none, records are delivered in log order."),
  int('weir.share.fair.max.in.flight', 0, { min: 0 }, 'The maximum number of acquired records per tenant and partition, or 0 for no limit.'),
  int('weir.share.lock.duration.ms', 0, { min: 0, max: 604_800_000, unit: 'ms' }, "How long an acquired record is locked. It is not bound by the limits of share.record.lock.duration.ms, which applies if this is 0. These locks survive the loss of a member's connection, but end when the member leaves the group."),
  int('weir.share.max.in.flight', 0, { min: 0, max: 100_000 }, 'The maximum number of acquired records per partition. It is not bound by the limits of share.partition.max.record.locks, which applies if this is 0.'),
  string('weir.share.order', 'none', { oneOf: ['none', 'key'] }, 'The delivery order. With key, later records of a key wait while an earlier one is acquired or waits for redelivery.'),
  list('weir.share.paused', '', {}, 'The tenants whose records are not delivered, or * to pause the whole group.'),
  int('weir.share.pending.max', 100_000, { min: 1000, max: 10_000_000 }, 'The number of unsettled records per partition that are considered for ordering, fairness and priority. Each uses about 24 bytes of memory.'),
  string('weir.share.priority.by', 'none', { check: headerProblem }, "The source of a record's priority. With header:NAME, records with a higher number (0 to 9) in that header are delivered first, and each lower priority still gets a small share."),
  int('weir.share.retry.backoff.max.ms', 3_600_000, { min: 1, unit: 'ms' }, 'The maximum backoff before a failed record is delivered again.'),
  int('weir.share.retry.backoff.ms', 0, { min: 0, unit: 'ms' }, 'The backoff before a record that was released, or whose lock expired, is delivered again. It doubles with each delivery, and 0 disables it.'),
] as const
