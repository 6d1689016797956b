// Every metric that a node exports. /metrics, docs/reference/metrics.md and the check of the dashboards use
// this table.
//
// Names follow Prometheus: snake_case, base units (seconds, bytes), counters end in _total. The
// collector has to limit labels whose values come from outside (topics, groups).

export type MetricKind = 'counter' | 'gauge' | 'histogram'

export interface MetricRow {
  readonly name: string
  readonly kind: MetricKind
  readonly labels: readonly string[]
  readonly help: string
  /** Exported only if /metrics is asked for partitions, since there may be many. */
  readonly isOnRequest?: true
}

// biome-ignore format: one row a line.
const NODE_ROWS = [
  { name: 'weir_build_info', kind: 'gauge', labels: ['version', 'node_version'], help: 'Always 1. The labels contain the versions.' },
  { name: 'weir_ready', kind: 'gauge', labels: [], help: '1 while the node is ready to serve clients, as reported by /readyz.' },
  { name: 'process_start_time_seconds', kind: 'gauge', labels: [], help: 'Start time of the process, in seconds since 1970.' },
  { name: 'process_cpu_seconds_total', kind: 'counter', labels: [], help: 'CPU time of the process, in user and system mode.' },
  { name: 'process_resident_memory_bytes', kind: 'gauge', labels: [], help: 'Resident memory of the process.' },
  { name: 'weir_heap_used_bytes', kind: 'gauge', labels: [], help: 'Memory used by the JavaScript heap.' },
  { name: 'weir_external_memory_bytes', kind: 'gauge', labels: [], help: 'Buffers and other memory outside of the JavaScript heap.' },
  { name: 'weir_event_loop_delay_seconds', kind: 'histogram', labels: [], help: 'Event loop delay, sampled every 5 ms.' },
  { name: 'weir_event_loop_holds_total', kind: 'counter', labels: [], help: 'Number of times that the event loop was blocked for more than 10 ms.' },
  { name: 'weir_gc_seconds_total', kind: 'counter', labels: ['kind'], help: 'Time spent in garbage collection.' },
  { name: 'weir_gc_runs_total', kind: 'counter', labels: ['kind'], help: 'Number of garbage collections.' },
  { name: 'weir_log_lines_dropped_total', kind: 'counter', labels: [], help: 'Log lines that were dropped because standard error could not be written.' },
] as const satisfies readonly MetricRow[]

// biome-ignore format: one row a line.
const REQUEST_ROWS = [
  { name: 'weir_request_seconds', kind: 'histogram', labels: ['api'], help: 'Time from receiving a complete request to writing its response, including the wait of long polls.' },
  { name: 'weir_request_bytes_total', kind: 'counter', labels: ['api'], help: 'Bytes of requests received.' },
  { name: 'weir_connections', kind: 'gauge', labels: ['listener'], help: 'Open connections.' },
  { name: 'weir_connections_accepted_total', kind: 'counter', labels: ['listener'], help: 'Connections accepted.' },
  { name: 'weir_connections_refused_total', kind: 'counter', labels: ['listener'], help: 'Connections refused because too many are open.' },
  { name: 'weir_connections_failed_total', kind: 'counter', labels: ['listener'], help: 'Connections closed because of an error by the client.' },
  { name: 'weir_request_memory_bytes', kind: 'gauge', labels: ['listener'], help: 'Bytes of requests that are being received or processed.' },
  { name: 'weir_response_memory_bytes', kind: 'gauge', labels: [], help: 'Bytes of records in responses that have not been sent yet.' },
] as const satisfies readonly MetricRow[]

// biome-ignore format: one row a line.
const TOPIC_ROWS = [
  { name: 'weir_topic_received_bytes_total', kind: 'counter', labels: ['topic'], help: 'Bytes of record batches received from producers.' },
  { name: 'weir_topic_received_batches_total', kind: 'counter', labels: ['topic'], help: 'Record batches received from producers.' },
  { name: 'weir_topic_sent_bytes_total', kind: 'counter', labels: ['topic'], help: 'Bytes of record batches sent to consumers.' },
  { name: 'weir_replication_sent_bytes_total', kind: 'counter', labels: [], help: 'Bytes of record batches sent to followers.' },
  { name: 'weir_topic_log_bytes', kind: 'gauge', labels: ['topic'], help: 'Size of the logs of a topic on this broker.' },
  { name: 'weir_topic_records', kind: 'gauge', labels: ['topic'], help: 'Log end offset minus log start offset, summed over the partitions that this broker leads.' },
  { name: 'weir_partition_log_start_offset', kind: 'gauge', labels: ['topic', 'partition'], isOnRequest: true, help: 'The log start offset.' },
  { name: 'weir_partition_log_end_offset', kind: 'gauge', labels: ['topic', 'partition'], isOnRequest: true, help: 'The log end offset.' },
  { name: 'weir_partition_high_watermark', kind: 'gauge', labels: ['topic', 'partition'], isOnRequest: true, help: 'The high watermark.' },
  { name: 'weir_partition_log_bytes', kind: 'gauge', labels: ['topic', 'partition'], isOnRequest: true, help: 'Size of the log.' },
  { name: 'weir_partition_is_leader', kind: 'gauge', labels: ['topic', 'partition'], isOnRequest: true, help: '1 if this broker is the leader of the partition.' },
  { name: 'weir_log_directories', kind: 'gauge', labels: ['state'], help: 'Data directories, online and offline.' },
  { name: 'weir_open_files', kind: 'gauge', labels: [], help: 'Open log files.' },
  { name: 'weir_tail_memory_bytes', kind: 'gauge', labels: [], help: 'Memory used to cache the newest records of all partitions.' },
] as const satisfies readonly MetricRow[]

// biome-ignore format: one row a line.
const CLUSTER_ROWS = [
  { name: 'weir_partitions', kind: 'gauge', labels: [], help: 'Partitions with a replica on this broker.' },
  { name: 'weir_partitions_led', kind: 'gauge', labels: [], help: 'Partitions that this broker leads.' },
  { name: 'weir_partitions_under_replicated', kind: 'gauge', labels: [], help: 'Partitions led by this broker that have fewer in-sync replicas than replicas.' },
  { name: 'weir_partitions_under_min_isr', kind: 'gauge', labels: [], help: 'Partitions led by this broker that have fewer in-sync replicas than min.insync.replicas, so that acks=all fails.' },
  { name: 'weir_partitions_offline', kind: 'gauge', labels: [], help: 'Partitions of the whole cluster without a leader.' },
  { name: 'weir_isr_shrinks_total', kind: 'counter', labels: [], help: 'Number of ISR shrinks of partitions led by this broker.' },
  { name: 'weir_isr_expands_total', kind: 'counter', labels: [], help: 'Number of ISR expansions of partitions led by this broker.' },
  { name: 'weir_brokers', kind: 'gauge', labels: ['state'], help: 'Brokers of the cluster, unfenced and fenced.' },
  { name: 'weir_topics', kind: 'gauge', labels: [], help: 'Topics of the cluster.' },
  { name: 'weir_metadata_offset', kind: 'gauge', labels: [], help: 'The offset up to which this node has applied the metadata log.' },
  { name: 'weir_quorum_leader_id', kind: 'gauge', labels: [], help: 'The id of the active controller, or -1 if this node knows none.' },
  { name: 'weir_quorum_epoch', kind: 'gauge', labels: [], help: 'The leader epoch (Raft term) of the metadata quorum.' },
  { name: 'weir_quorum_high_watermark', kind: 'gauge', labels: [], help: 'The high watermark of the metadata log, as known to this node.' },
  { name: 'weir_quorum_replica_lag', kind: 'gauge', labels: ['replica', 'role'], help: 'Lag of a voter or observer in metadata records. Only the active controller reports it.' },
] as const satisfies readonly MetricRow[]

// biome-ignore format: one row a line.
const GROUP_ROWS = [
  { name: 'weir_groups', kind: 'gauge', labels: ['state'], help: 'Groups that this broker coordinates.' },
  { name: 'weir_group_lag_records', kind: 'gauge', labels: ['group', 'topic'], help: 'Records between the committed offset and the high watermark, summed over the partitions with a replica on this broker.' },
  { name: 'weir_group_lag_seconds', kind: 'gauge', labels: ['group', 'topic'], help: "Age of the oldest record after the group's committed offset, by the timestamp of its batch." },
  { name: 'weir_group_lag_unknown_partitions', kind: 'gauge', labels: ['group', 'topic'], help: 'Partitions whose lag is unknown because they have no leader or no replica on this broker. If present, the reported lag is a lower bound.' },
  { name: 'weir_groups_not_shown', kind: 'gauge', labels: [], help: 'Groups whose lag is not reported because there are too many groups.' },
] as const satisfies readonly MetricRow[]

// biome-ignore format: one row a line.
const TRANSACTION_ROWS = [
  { name: 'weir_transactions', kind: 'gauge', labels: ['state'], help: 'Transactions that this broker coordinates. They are open, or ending (decided, with markers still to be written).' },
  { name: 'weir_transactional_ids', kind: 'gauge', labels: [], help: 'Transactional ids that this broker coordinates.' },
  { name: 'weir_transactions_ended_total', kind: 'counter', labels: ['result'], help: 'Transactions that this broker committed or aborted.' },
  { name: 'weir_transactions_timed_out_total', kind: 'counter', labels: [], help: 'Transactions that were aborted because they took longer than their timeout.' },
  { name: 'weir_hanging_transaction_partitions', kind: 'gauge', labels: [], help: "Partitions led by this broker with a transaction that is open far beyond its timeout. 'weir transactions find-hanging' lists them." },
] as const satisfies readonly MetricRow[]

/** Share groups on the partitions that a broker leads. */
// biome-ignore format: one row a line.
const SHARE_ROWS = [
  { name: 'weir_share_sessions', kind: 'gauge', labels: [], help: 'Members of share groups that fetch from this broker.' },
  { name: 'weir_share_records_waiting', kind: 'gauge', labels: ['group', 'topic'], help: 'Records that are waiting for delivery to a share group.' },
  { name: 'weir_share_records_resting', kind: 'gauge', labels: ['group', 'topic'], help: 'Records that are in backoff before their next delivery.' },
  { name: 'weir_share_oldest_record_seconds', kind: 'gauge', labels: ['group', 'topic'], help: 'Age of the oldest record that is waiting for delivery.' },
  { name: 'weir_schedule_records_waiting', kind: 'gauge', labels: [], help: 'Scheduled records that are not due yet (weir.schedule.to).' },
  { name: 'weir_share_records_locked', kind: 'gauge', labels: ['group', 'topic'], help: 'Records that members of a share group have acquired.' },
  { name: 'weir_share_records_set_aside', kind: 'gauge', labels: ['group', 'topic'], help: "Records that are waiting to be written to their group's dead-letter topic." },
  { name: 'weir_share_locks_expired', kind: 'gauge', labels: ['group', 'topic'], help: 'Acquisition locks that have expired since this broker began to serve the group.' },
  { name: 'weir_share_dead_letters_total', kind: 'counter', labels: [], help: 'Records written to dead-letter topics.' },
  { name: 'weir_share_dead_letter_failures_total', kind: 'counter', labels: [], help: 'Failed attempts to write to a dead-letter topic.' },
] as const satisfies readonly MetricRow[]

export const METRIC_AREAS = {
  'The process': NODE_ROWS,
  'Requests and connections': REQUEST_ROWS,
  'Topics and logs': TOPIC_ROWS,
  'The cluster': CLUSTER_ROWS,
  Groups: GROUP_ROWS,
  Transactions: TRANSACTION_ROWS,
  'Share groups': SHARE_ROWS,
} as const

export type MetricName = (typeof METRIC_AREAS)[keyof typeof METRIC_AREAS][number]['name']

const ROWS = new Map<MetricName, MetricRow>()
for (const rows of Object.values(METRIC_AREAS)) for (const row of rows) ROWS.set(row.name, row)

export function metricRows(): IterableIterator<MetricRow> {
  return ROWS.values()
}

export function metricRow(name: MetricName): MetricRow {
  return ROWS.get(name) as MetricRow
}
