// Runs the Java command-line tools and our drop-in scripts (packages/weir/bin/kafka) with the same
// arguments against one broker and compares exit code and standard output, and says what each took.
//
//   node scripts/compare/tools.mjs --bootstrap 127.0.0.1:9092 [--brokers 1,2,3] [--only TEXT] [--recorded FILE] [--quick] [--verbose]
//
// --brokers are the ids of the cluster's brokers, 1 alone unless told.
// Each side works on topics and groups of its own, whose names differ in one letter; what must differ
// (ids, times, that letter) is replaced before comparing. `--recorded FILE` keeps what the Java tools
// answered (they take seconds each) and uses it again when the file is there and has the invocation.
// `--data-dir` is that of the broker, if kafka-dump-log is to read its files.
// With `--quick` no call starts a process of its own; what it takes says nothing then.
// The jars are looked for in ${WEIR_CONFORMANCE_CACHE:-~/.cache/weir-conformance}/java/lib.
import { spawn } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { JavaTools } from '../lib/java-tools.mjs'
import { readOptions } from '../lib/options.mjs'
import { allRows } from './tools/all.mjs'
import { callsOf } from './tools/calls.mjs'
import { clientInvocations } from './tools/clients.mjs'

const options = readOptions({
  bootstrap: { type: 'string', default: process.env.WEIR_BOOTSTRAP ?? '127.0.0.1:9092' },
  only: { type: 'string' },
  brokers: { type: 'string', default: '1' },
  recorded: { type: 'string' },
  java: { type: 'boolean', default: false },
  'data-dir': { type: 'string' },
  quick: { type: 'boolean', default: false },
  verbose: { type: 'boolean', default: false },
})

const cache = process.env.WEIR_CONFORMANCE_CACHE ?? join(homedir(), '.cache/weir-conformance')
const scripts = fileURLToPath(new URL('../../packages/weir/bin/kafka/', import.meta.url))
const run = Math.random().toString(36).slice(2, 8)
const folder = mkdtempSync(join(tmpdir(), 'compare-tools-'))

const MAIN_CLASSES = {
  'kafka-topics': 'org.apache.kafka.tools.TopicCommand',
  'kafka-console-producer': 'org.apache.kafka.tools.ConsoleProducer',
  'kafka-console-consumer': 'org.apache.kafka.tools.consumer.ConsoleConsumer',
  'kafka-consumer-groups': 'org.apache.kafka.tools.consumer.group.ConsumerGroupCommand',
  'kafka-streams-groups': 'org.apache.kafka.tools.streams.StreamsGroupCommand',
  'kafka-share-groups': 'org.apache.kafka.tools.consumer.group.ShareGroupCommand',
  'kafka-console-share-consumer': 'org.apache.kafka.tools.consumer.ConsoleShareConsumer',
  'kafka-configs': 'org.apache.kafka.tools.ConfigCommand',
  'kafka-get-offsets': 'org.apache.kafka.tools.GetOffsetShell',
  'kafka-delete-records': 'org.apache.kafka.tools.DeleteRecordsCommand',
  'kafka-metadata-quorum': 'org.apache.kafka.tools.MetadataQuorumCommand',
  'kafka-reassign-partitions': 'org.apache.kafka.tools.reassign.ReassignPartitionsCommand',
  'kafka-leader-election': 'org.apache.kafka.tools.LeaderElectionCommand',
  'kafka-cluster': 'org.apache.kafka.tools.ClusterTool',
  'kafka-features': 'org.apache.kafka.tools.FeatureCommand',
  'kafka-acls': 'org.apache.kafka.tools.AclCommand',
  'kafka-delegation-tokens': 'org.apache.kafka.tools.DelegationTokenCommand',
  'kafka-transactions': 'org.apache.kafka.tools.TransactionsCommand',
  'kafka-groups': 'org.apache.kafka.tools.GroupsCommand',
  'kafka-log-dirs': 'org.apache.kafka.tools.LogDirsCommand',
  'kafka-broker-api-versions': 'org.apache.kafka.tools.BrokerApiVersionsCommand',
  'kafka-dump-log': 'org.apache.kafka.tools.DumpLogSegments',
  'kafka-producer-perf-test': 'org.apache.kafka.tools.ProducerPerformance',
  'kafka-storage': 'kafka.tools.StorageTool',
}

// The tools' own logging goes to standard error, as the configuration that Kafka ships with does it.
writeFileSync(
  join(folder, 'log4j2.properties'),
  `status=error
appender.err.type=Console
appender.err.name=err
appender.err.target=SYSTEM_ERR
appender.err.follow=true
appender.err.layout.type=PatternLayout
appender.err.layout.pattern=[%d] %p %m (%c)%n
rootLogger.level=warn
rootLogger.appenderRef.err.ref=err
`,
)

const calls = callsOf(options.bootstrap)
const clients = clientInvocations(options.bootstrap, calls)
const INVOCATIONS = allRows(calls, {
  brokers: options.brokers.split(',').map(Number),
  clientRows: clients.invocations,
  dataDir: options['data-dir'],
})

function spell(text, side) {
  return text
    .replaceAll('$T', `cmp-${run}-${side}t`)
    .replaceAll('$G', `cmp-${run}-${side}g`)
    .replaceAll('$F', folder)
}

/** Replaces what two runs cannot have in common. */
function normalise(text, side) {
  return text
    .replaceAll(new RegExp(`cmp-[0-9a-z]{6}-${side}`, 'g'), 'cmp-')
    .split('\n')
    .filter(line => !/^cmp-[0-9a-z]{6}-/.test(line)) // the other side's topics and groups in lists
    .join('\n')
    .replaceAll(folder, '$F')
    .replaceAll(/compare-tools-\w+/g, '$F')
    .replaceAll(/TopicId: [\w-]{22}/g, 'TopicId: ID')
    .replaceAll(/CreateTime:( ?)\d{13}/g, 'CreateTime:$1MS')
    .replaceAll(/(producerId: |crc: |directory\.id=)[\w-]+/g, '$1ID')
    .replaceAll(/HighWatermark: +\d+/g, 'HighWatermark: N')
    .replaceAll(/MaxFollowerLag(TimeMs)?: +\d+/g, 'MaxFollowerLag$1: N')
    .replaceAll(/^(\d+ *\t[\w-]{22}\t)\d+ *\t\d+ *\t\d{13} *\t\d{13} *\t/gm, '$1 N\t')
    .replaceAll(/Epoch: \d+$/gm, 'Epoch: N')
    .replaceAll(/\b1\d{12} *\t/g, 'MS\t') // kafka-transactions: times, durations and producer ids
    .replaceAll(/\tMS\t\d+ +\t/g, '\tMS\tN\t')
    .replaceAll(/(^|\t)\d{2,4} +\t/gm, '$1ID\t')
    .replaceAll(/\n\tat .*/g, '') // a stack of Java's
    .replaceAll(/\n+$/g, '\n')
    .replaceAll(/console-consumer-[\w-]+/g, 'console-consumer-ID')
}

function execute(command, args, stdin) {
  return new Promise(resolve => {
    const started = performance.now()
    const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'pipe'] })
    const out = []
    const err = []
    child.stdout.on('data', chunk => out.push(chunk))
    child.stderr.on('data', chunk => err.push(chunk))
    const timer = setTimeout(() => child.kill('SIGKILL'), 60_000)
    child.on('close', (code, signal) => {
      clearTimeout(timer)
      void resolve({
        code: code ?? signal,
        stdout: Buffer.concat(out).toString(),
        stderr: Buffer.concat(err).toString(),
        ms: Math.round(performance.now() - started),
      })
    })
    child.stdin.on('error', () => {}) // the tool may end before it read everything
    child.stdin.end(stdin ?? '')
  })
}

/** Again while an answer that takes its time is not there yet. */
async function runUntil(side, invocation) {
  let result = await runSide(side, invocation)
  for (let again = 0; again < 20 && !result.stdout.includes(invocation.until ?? ''); again++) {
    await new Promise(resolve => setTimeout(resolve, 300))
    result = await runSide(side, invocation)
  }
  return result
}

const javaFlags = [
  '-Xmx256m',
  '-XX:TieredStopAtLevel=1',
  `-Dlog4j2.configurationFile=${folder}/log4j2.properties`,
  '-cp',
  `${cache}/java/lib/*`,
]
const oneJvm = options.quick ? new JavaTools(javaFlags) : null

async function runJava(main, args, stdin) {
  return oneJvm === null
    ? await execute('java', [...javaFlags, main, ...args], stdin)
    : await oneJvm.run(main, args, stdin)
}

async function runOurs(tool, args, stdin) {
  if (!options.quick) return await execute(join(scripts, tool), args, stdin)
  const { runKafkaTool } = await import('../../packages/kafka-tools/dist/main.js')
  const { memoryIo } = await import('../../packages/cli/dist/testing/memory-io.js')
  const io = memoryIo(stdin)
  const started = performance.now()
  const code = await runKafkaTool(io, tool, args)
  const ms = Math.round(performance.now() - started)
  return { code, stdout: io.stdout.text, stderr: io.stderr.text, ms }
}

async function runSide(side, invocation) {
  await invocation.before?.(text => spell(text, side))
  for (const [name, text] of Object.entries(invocation.files ?? {})) {
    writeFileSync(join(folder, name), spell(text, side))
  }
  const args = invocation.args.map(arg => spell(arg, side))
  const stdin = invocation.stdin === undefined ? undefined : spell(invocation.stdin, side)
  const result =
    side === 'j'
      ? await runJava(MAIN_CLASSES[invocation.tool], args, stdin)
      : await runOurs(invocation.tool, args, stdin)
  return {
    code: result.code,
    stdout: normalise(result.stdout, side),
    stderr: normalise(result.stderr, side),
    ms: result.ms,
  }
}

const exact = text => text

/** For lists whose order and column widths depend on what else is in the cluster. */
function loose(text) {
  return text
    .split('\n')
    .map(line => line.replaceAll(/\s+/g, ' ').trim())
    .filter(line => line !== '' && !line.startsWith('console-consumer-ID'))
    .sort()
    .join('\n')
}

function median(values) {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)]
}

function indent(text) {
  return text.replaceAll(/^/gm, '      | ')
}

const recorded =
  options.recorded !== undefined && existsSync(options.recorded)
    ? JSON.parse(readFileSync(options.recorded, 'utf8'))
    : {}
let passed = 0
let failed = 0
const times = { java: [], ours: [] }
/** How often an invocation came, so that one that is repeated later is recorded twice. */
const seen = new Map()
try {
  for (const invocation of INVOCATIONS) {
    const text = [invocation.tool, ...invocation.args]
      .join(' ')
      .replace(`--bootstrap-server ${options.bootstrap}`, '-B')
    const count = (seen.get(text) ?? 0) + 1
    seen.set(text, count)
    const key = `${text} < ${invocation.stdin ?? ''} #${count}`
    if (
      options.only !== undefined &&
      !text.includes(options.only) &&
      invocation.isNeeded !== true &&
      !text.startsWith('kafka-topics -B --create')
    )
      continue
    const java = recorded[key] ?? (await runUntil('j', invocation))
    recorded[key] = java
    times.java.push(java.ms)
    if (options.java) {
      console.log(`${text}\n    exit ${java.code}, ${java.ms} ms\n${indent(java.stdout)}`)
      if (java.stderr !== '') console.log(`    standard error:\n${indent(java.stderr)}`)
      continue
    }
    const ours = await runUntil('w', invocation)
    times.ours.push(ours.ms)
    const shape = invocation.isLoose === true ? loose : exact
    const same = ours.code === java.code && shape(ours.stdout) === shape(java.stdout)
    if (same) passed++
    else failed++
    console.log(`${same ? 'ok  ' : 'FAIL'} ${text} (${java.ms} ms, ours ${ours.ms} ms)`)
    if (!same || options.verbose) {
      console.log(`    java: exit ${java.code}\n${indent(java.stdout)}`)
      console.log(`    ours: exit ${ours.code}\n${indent(ours.stdout)}${indent(ours.stderr)}`)
    }
  }
} finally {
  clients.close()
  oneJvm?.close()
  if (options.recorded !== undefined)
    writeFileSync(options.recorded, JSON.stringify(recorded, null, 1))
  rmSync(folder, { recursive: true, force: true })
}
console.log(`median: Java ${median(times.java)} ms, ours ${median(times.ours)} ms`)
console.log(`${passed} same, ${failed} different`)
process.exitCode = failed === 0 ? 0 : 1
