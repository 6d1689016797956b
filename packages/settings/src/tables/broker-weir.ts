// Broker settings that only Weir has.

import { httpListenProblem } from '../checks.ts'
import { boolean, int, list, long, string } from '../row.ts'

// biome-ignore format: one row a line.
export const weirRows = [
  string('weir.http.security.protocol', 'PLAINTEXT', { oneOf: ['PLAINTEXT', 'SSL'] }, 'The security protocol of the HTTP listener. SSL uses the certificate in listener.name.http.ssl.keystore.location or ssl.keystore.location.'),
  string('weir.http.listen', '127.0.0.1:8080', { check: httpListenProblem }, 'The address of the web console, schema registry, REST Proxy, metrics and health checks, as HOST:PORT, or off.'),
  int('weir.http.max.connections', 1_000, { min: 1 }, 'The maximum number of open HTTP connections. Further connections are served /healthz and /readyz, and get status 503 for anything else.'),
  string('weir.console.mode', 'full', { oneOf: ['full', 'read-only', 'off'] }, 'The mode of the web console: it allows everything that its user is authorized for, is read-only, or is off.'),
  string('weir.console.label', '', {}, 'The name of the cluster in the web console, optionally followed by a color, such as production #b3261e.'),
  list('weir.console.hosts', '', {}, "Additional host names under which browsers and local proxies may reach the HTTP listener. IP addresses, localhost, the machine's name and the hosts in advertised.listeners are always accepted."),
  list('weir.console.mask', '', {}, 'The parts of records that the web console hides from users without ALTER on the topic, such as header.token, customer.card, or *.card for every field of that name.'),
  boolean('weir.console.plain.login', false, {}, 'Accept web console passwords from other machines over plaintext HTTP.'),
  string('weir.produce.validation', 'full', { oneOf: ['full', 'batch'] }, 'How produced batches are validated: full checks every record, and batch checks only the batch as a whole.'),
  string('weir.log.level', 'info', { oneOf: ['debug', 'info', 'warn', 'error', 'silent'], update: 'cluster-wide' }, 'The lowest level of log lines that are written.'),
  string('weir.log.format', 'auto', { oneOf: ['auto', 'text', 'json'] }, 'The format of log lines. The value auto means text on a terminal and JSON elsewhere.'),
  long('weir.dedup.memory.bytes', 268_435_456, { min: 1_048_576, unit: 'bytes' }, 'The memory for the deduplication ids (weir.dedup.by) of all partitions, at 32 bytes per id. When it is full, the partitions with the most ids evict their oldest ids early and log a warning.'),
  int('weir.tail.memory.bytes', 33_554_432, { min: 1_048_576, unit: 'bytes' }, 'The memory that caches the newest records of all partitions for consumers that are caught up.'),
  int('weir.journal.min.partitions', 16, { min: 0, update: 'cluster-wide' }, 'When at least this many partitions get small batches at the same moment, the broker writes them to one shared journal first, and to their segment files within a second. 0 turns the journal off.'),
  int('weir.worker.threads', 2, { min: 1, max: 16 }, 'The number of worker threads for recovery, compaction and large decompressions.'),
] as const
