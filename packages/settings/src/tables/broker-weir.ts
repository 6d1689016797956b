// Broker settings that only Weir has.

import { httpListenProblem } from '../checks.ts'
import { boolean, int, list, long, string } from '../row.ts'

// biome-ignore format: one row a line.
export const weirRows = [
  string('weir.http.security.protocol', 'PLAINTEXT', { oneOf: ['PLAINTEXT', 'SSL'] }, 'Whether HTTP is encrypted: SSL takes the certificate of ssl.keystore.location, or of listener.name.http.ssl.keystore.location.'),
  string('weir.http.listen', '127.0.0.1:8080', { check: httpListenProblem }, 'Where metrics and health are served, as HOST:PORT; off for nowhere.'),
  int('weir.http.max.connections', 1_000, { min: 1 }, 'Open HTTP connections at most. Further ones are served /healthz and /readyz, and get status 503 for anything else.'),
  string('weir.console.mode', 'full', { oneOf: ['full', 'read-only', 'off'] }, 'What the web console on weir.http.listen may do: everything that its user may, only read, or nothing.'),
  string('weir.console.label', '', {}, 'Name of the cluster in the web console, with a colour behind it: production #b3261e.'),
  list('weir.console.hosts', '', {}, 'Host names by which browsers and local proxies reach the HTTP port, besides localhost, addresses, the name of the machine and advertised.listeners.'),
  list('weir.console.mask', '', {}, 'Parts of records that the web console hides from users without ALTER on the topic: header.token, customer.card, or *.card for each field of that name.'),
  boolean('weir.console.plain.login', false, {}, 'Accept passwords for the web console over HTTP without TLS from other machines.'),
  string('weir.produce.validation', 'full', { oneOf: ['full', 'batch'] }, 'How far produced batches are checked: full walks every record, batch stops at the batch.'),
  string('weir.log.level', 'info', { oneOf: ['debug', 'info', 'warn', 'error', 'silent'], update: 'cluster-wide' }, 'The least important lines of the process log that are written.'),
  string('weir.log.format', 'auto', { oneOf: ['auto', 'text', 'json'] }, 'Form of the process log; auto is text on a terminal and JSON elsewhere.'),
  long('weir.dedup.memory.bytes', 268_435_456, { min: 1_048_576, unit: 'bytes' }, 'Memory for the ids of weir.dedup.by in all partitions, at 32 bytes each. When it is used up, the partitions with the most ids forget their oldest ones early and log a warning.'),
  int('weir.tail.memory.bytes', 33_554_432, { min: 1_048_576, unit: 'bytes' }, 'Memory for the newest records of all partitions, which consumers at the end read.'),
  int('weir.journal.min.partitions', 16, { min: 0, update: 'cluster-wide' }, 'When at least this many partitions get small batches at the same moment, the broker writes them to one shared journal first, and to their segment files within a second. 0 turns the journal off.'),
  int('weir.worker.threads', 2, { min: 1, max: 16 }, 'Threads for long work: recovery, cleaning, large decompressions.'),
] as const
