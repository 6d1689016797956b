// Has kafkajs, librdkafka, franz-go and Java read what deduplication, compaction, aborted transactions and TTL
// leave in a log, in consumer groups and share groups. Each must receive exactly the right records, reach a lag
// of 0, and then fetch no more often than an idle consumer does.
//
// The Java, Python and Go clients are those that the conformance kit installs: run its `setup` first.

import { deepStrictEqual, ok } from 'node:assert'
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { Cluster, groupLag, parseAddresses } from '../../packages/client/dist/index.js'
import { createNodeEnv } from '../../packages/core/dist/node/index.js'
import { ClusterControl } from '../lib/cluster-control.mjs'
import { freePort } from '../lib/free-port.mjs'
import { PROGRAM } from '../lib/node-process.mjs'
import { readOptions } from '../lib/options.mjs'
import { writeLogs } from './logs.mjs'

const WAIT_MS = 30_000
const IDLE_MS = 2000
/** An idle client fetches about twice a second, and one that spins 15 times or more. */
const MAX_IDLE_FETCHES = 12

const { kit, only } = readOptions({
  kit: { type: 'string', default: '../shared/conformance' },
  only: { type: 'string', default: '' },
})
const cache = process.env.WEIR_CONFORMANCE_CACHE ?? join(homedir(), '.cache', 'weir-conformance')
const here = name => fileURLToPath(new URL(name, import.meta.url))
const directory = mkdtempSync(join(tmpdir(), 'weir-unusual-logs-'))
const goReader = join(directory, 'read')
execFileSync('go', ['build', '-o', goReader, here('read.go')], { cwd: join(kit, 'drivers', 'go') })

const ALL_KINDS = ['classic', 'consumer', 'share']
const CLIENTS = [
  ['kafkajs', ['classic'], [process.execPath, here('read.mjs')]],
  ['librdkafka', ALL_KINDS, [join(cache, 'python/bin/python'), here('read.py')]],
  ['franz-go', ['classic', 'share'], [goReader]],
  ['java', ALL_KINDS, ['java', '-cp', join(cache, 'java/lib/*'), here('Read.java')]],
]
/** These commit the offset after their last record, so a marker at the end counts as lag, as with Kafka. */
const STOPS_AT_RECORDS = new Set(['kafkajs', 'franz-go'])

async function fetchCount() {
  const text = await (await fetch(`http://127.0.0.1:${control.httpPort(1)}/metrics`)).text()
  const counts = [
    ...text.matchAll(/^weir_request_seconds_count\{.*api="(?:Share)?Fetch".*\} (\d+)$/gm),
  ]
  ok(counts.length > 0, 'the metrics count fetch requests')
  return counts.reduce((sum, [, count]) => sum + Number(count), 0)
}

async function eventually(check) {
  for (const endMs = Date.now() + WAIT_MS; ; await sleep(200)) {
    try {
      return await check()
    } catch (error) {
      if (Date.now() > endMs) throw error
    }
  }
}

async function read(client, kind, [program, ...args], logs) {
  const group = `${client}-${kind}`
  const isShare = kind === 'share'
  if (isShare) {
    const settings = ['share.auto.offset.reset=earliest', 'share.isolation.level=read_committed']
    const command = [
      'configs',
      'set',
      `group/${group}`,
      ...settings,
      '--bootstrap',
      control.bootstrap,
    ]
    execFileSync(process.execPath, [PROGRAM, ...command])
  }
  const topics = logs.map(log => log.topic)
  const child = spawn(program, [...args, control.bootstrap, kind, group, ...topics], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const ended = once(child, 'exit')
  const received = new Map(topics.map(topic => [topic, []]))
  createInterface({ input: child.stdout }).on('line', line => {
    const [topic, offset] = line.split(' ')
    received.get(topic)?.push(Number(offset))
  })
  const expected = new Map(logs.map(log => [log.topic, isShare ? log.shareOffsets : log.offsets]))
  const atZero = logs.filter(log => isShare || !log.endsWithMarker || !STOPS_AT_RECORDS.has(client))
  try {
    await eventually(() => deepStrictEqual(received, expected))
    await eventually(async () => {
      const lags = await groupLag(cluster, { groupId: group, type: kind, members: [] })
      const lagOf = topic => lags.find(each => each.topic === topic)?.lag
      deepStrictEqual(
        atZero.map(({ topic }) => `${topic}: lag ${lagOf(topic)}`),
        atZero.map(({ topic }) => `${topic}: lag 0`),
      )
    })
    const before = await fetchCount()
    await sleep(IDLE_MS)
    const fetches = (await fetchCount()) - before
    ok(fetches <= MAX_IDLE_FETCHES, `${fetches} fetches in ${IDLE_MS} ms without a record`)
    deepStrictEqual(received, expected)
  } finally {
    child.kill('SIGKILL')
    await ended
  }
}

const control = new ClusterControl(directory)
const settings = ['group.initial.rebalance.delay.ms=0', 'log.cleaner.backoff.ms=100']
await control.up({ nodes: 1, port: await freePort(), hasMetrics: true, settings })
const env = createNodeEnv({ log: { level: 'silent' } })
const cluster = new Cluster(env, { bootstrap: parseAddresses(control.bootstrap) })
const counts = { passed: 0, failed: 0 }
try {
  const logs = await writeLogs(control.bootstrap, join(directory, 'data-1'))
  for (const [client, kinds, command] of CLIENTS) {
    for (const kind of kinds.filter(each => `${client} ${each}`.includes(only))) {
      const failure = await read(client, kind, command, logs).catch(error => error.message)
      console.log(
        failure === undefined ? `ok   ${client} ${kind}` : `FAIL ${client} ${kind}: ${failure}`,
      )
      counts[failure === undefined ? 'passed' : 'failed']++
    }
  }
} finally {
  await cluster.close()
  await control.down({ clean: true })
}
console.log(`${counts.passed} passed, ${counts.failed} failed`)
process.exitCode = counts.failed === 0 ? 0 : 1
