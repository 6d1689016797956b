#!/usr/bin/env node
// Workers of a share group on three real processes, one of which is killed with -9 every few seconds. Some
// records are released on purpose, and some workers leave and come back. Exit code 1 if a record that was
// accepted is accepted again, if a delivery count falls, or if an acknowledged record is never worked on.
//
//   node scripts/soak/shares.mjs [--minutes 10] [--every 20] [--workers 8] [--seed N] [--port 24392] [--dir DIR]
//
// --every: seconds between two kills. The data are left where they are after a violation.

import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  Cluster,
  createTopics,
  Producer,
  parseAddresses,
} from '../../packages/client/dist/index.js'
import { createNodeEnv } from '../../packages/core/dist/node/index.js'
import { ShareConsumer } from '../../packages/weir/dist/client.js'
import { ClusterControl } from '../lib/cluster-control.mjs'
import { readOptions } from '../lib/options.mjs'
import { seededRandom } from './faults.mjs'
import { judged, killForMinutes } from './killing.mjs'

const options = readOptions({
  minutes: { type: 'string', default: '10' },
  every: { type: 'string', default: '20' },
  workers: { type: 'string', default: '8' },
  seed: { type: 'string', default: String(Date.now() % 1_000_000) },
  port: { type: 'string', default: '24392' },
  dir: { type: 'string' },
})

const TOPIC = 'soak-work'
const SETTINGS = [
  'group.share.record.lock.duration.ms=10000',
  'group.share.delivery.count.limit=10',
  'group.initial.rebalance.delay.ms=0',
]
/** Every kill may cost a delivery: releases stop well below the limit. */
const MAX_RELEASED = 3
const DRAIN_TIMEOUT_MS = 120_000

const control = new ClusterControl(options.dir ?? mkdtempSync(join(tmpdir(), 'weir-shares-')))
const env = createNodeEnv({ log: { level: 'silent' } })
const random = seededRandom(Number(options.seed))
const violations = []

/** Ids that the brokers acknowledged. */
const acknowledged = new Set()
/** PARTITION/OFFSET of the records that a worker accepted, with a response that says so. */
const accepted = new Set()
const deliveryCounts = new Map()
let deliveries = 0
let isEnding = false

async function produce(cluster) {
  const producer = new Producer(cluster, { lingerMs: 5 })
  for (let id = 0; !isEnding; id++) {
    const sent = Array.from({ length: 20 }, (_, index) => `${id}.${index}`)
    await Promise.all(
      sent.map(async value => {
        await producer.send({ topic: TOPIC, key: null, value })
        acknowledged.add(value)
      }),
    )
    await sleep(50)
  }
}

async function work(record) {
  const place = `${record.partition}/${record.offset}`
  const before = deliveryCounts.get(place) ?? 0
  deliveries++
  if (record.deliveryCount < before) {
    violations.push(`${place}: delivery ${record.deliveryCount} after delivery ${before}`)
  }
  deliveryCounts.set(place, record.deliveryCount)
  await sleep(random.below(20))
  if (record.deliveryCount <= MAX_RELEASED && random.below(20) === 0) return await record.release()
  const value = record.value.toString()
  try {
    await record.accept()
  } catch (error) {
    // Where the response is lost the broker may have accepted it: then it does not come again.
    if (error.errorName !== 'INVALID_RECORD_STATE') worked.add(value)
    throw error
  }
  if (accepted.has(place)) violations.push(`${place} was accepted twice`)
  accepted.add(place)
  worked.add(value)
}

/** Ids that were accepted, as far as the workers can know. */
const worked = new Set()
const errors = new Map()

/** A worker that leaves after a while, or is sent away, and is replaced. */
async function employ() {
  while (!isEnding || worked.size < acknowledged.size) {
    const consumer = new ShareConsumer({
      bootstrap: control.bootstrap,
      groupId: 'soak',
      topics: [TOPIC],
      startAt: 'earliest',
    })
    const leaving = setTimeout(() => consumer.close(), 20_000 + random.below(60_000))
    const done = setInterval(() => {
      if (isEnding && worked.size >= acknowledged.size) void consumer.close()
    }, 200)
    const note = error => {
      const text = error.errorName ?? error.message
      errors.set(text, (errors.get(text) ?? 0) + 1)
    }
    await consumer.run(work, { concurrency: 4, onError: note }).catch(note)
    clearTimeout(leaving)
    clearInterval(done)
    if (isGivenUp) return
    await sleep(500)
  }
}

let isGivenUp = false

async function run() {
  await control.up({ nodes: 3, port: Number(options.port), settings: SETTINGS })
  const cluster = new Cluster(env, {
    bootstrap: parseAddresses(control.bootstrap),
    clientId: 'soak',
    requestTimeoutMs: 6_000,
    connectTimeoutMs: 2_000,
    retryTimeoutMs: 60_000,
  })
  const configs = new Map([['min.insync.replicas', '2']])
  const [created] = await createTopics(cluster, [
    { name: TOPIC, partitionCount: 6, replicationFactor: 3, configs },
  ])
  if (created.error !== null) throw created.error
  const producing = produce(cluster)
  const workers = Array.from({ length: Number(options.workers) }, employ)
  const kills = await killForMinutes(control, random, options)
  isEnding = true
  await producing
  const drained = Promise.all(workers).then(() => true)
  if (!(await Promise.race([drained, sleep(DRAIN_TIMEOUT_MS).then(() => false)]))) {
    isGivenUp = true
    const missing = [...acknowledged].filter(id => !worked.has(id))
    violations.push(`${missing.length} records were never accepted, the first is ${missing[0]}`)
  }
  cluster.close()
  console.log(
    `${acknowledged.size} records acknowledged, ${accepted.size} accepted in ${deliveries} deliveries; ` +
      `${kills} kills, seed ${options.seed}`,
  )
  console.log(`errors that workers met: ${[...errors].map(each => each.join(' ')).join(', ')}`)
}

await judged(control, violations, { keepsData: options.dir !== undefined }, run)
