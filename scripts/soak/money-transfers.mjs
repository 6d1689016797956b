#!/usr/bin/env node
// Money transfers on three real processes, one of which is killed with -9 every few seconds. Ten clients move
// money between their accounts: each transfer is a transaction that writes a debit, a credit and two balances.
// Exit code 1 if a read_committed look ever finds a wrong sum, if a transfer that was committed is missing or
// there twice, if one that was aborted is there, if only half of one is, or if a transaction is left open.
//
//   node scripts/soak/money-transfers.mjs [--minutes 10] [--every 20] [--clients 10] [--seed N] [--port 24292] [--dir DIR]
//
// --every: seconds between two kills. The data are left where they are after a violation.

import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  Cluster,
  createTopics,
  Fetcher,
  listOffsets,
  OFFSET_LATEST,
  parseAddresses,
} from '../../packages/client/dist/index.js'
import { createNodeEnv } from '../../packages/core/dist/node/index.js'
import { ClusterControl } from '../lib/cluster-control.mjs'
import { readOptions } from '../lib/options.mjs'
import { seededRandom } from './faults.mjs'
import { judged, killForMinutes } from './killing.mjs'
import {
  ACCOUNTS_PER_CLIENT,
  BALANCES,
  CREDITS,
  DEBITS,
  FIRST_BALANCE,
  Looker,
  PARTITION_COUNT,
  TransferClient,
} from './transfer-clients.mjs'

const options = readOptions({
  minutes: { type: 'string', default: '10' },
  every: { type: 'string', default: '20' },
  clients: { type: 'string', default: '10' },
  seed: { type: 'string', default: String(Date.now() % 1_000_000) },
  port: { type: 'string', default: '24292' },
  dir: { type: 'string' },
})

const TOPICS = [DEBITS, CREDITS, BALANCES]
const SETTINGS = [
  'transaction.state.log.num.partitions=4',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms=1000',
]
const QUIET_TIMEOUT_MS = 60_000

const control = new ClusterControl(options.dir ?? mkdtempSync(join(tmpdir(), 'weir-transfers-')))
const env = createNodeEnv({ log: { level: 'silent' } })
const random = seededRandom(Number(options.seed))
const violations = []

function connect(clientId) {
  return new Cluster(env, {
    bootstrap: parseAddresses(control.bootstrap),
    clientId,
    requestTimeoutMs: 6_000,
    connectTimeoutMs: 2_000,
    retryTimeoutMs: 60_000,
  })
}

const clientCount = Number(options.clients)
const partitionCountOf = topic => (topic === BALANCES ? clientCount : PARTITION_COUNT)
const PARTITIONS = TOPICS.flatMap(topic =>
  Array.from({ length: partitionCountOf(topic) }, (_, partition) => ({ topic, partition })),
)

async function endsOf(cluster, isolationLevel) {
  const queries = PARTITIONS.map(each => ({ ...each, timestamp: OFFSET_LATEST }))
  const answers = await listOffsets(cluster, queries, { isolationLevel })
  return answers.map(({ value, error }) => {
    if (value === null) throw error
    return value.offset
  })
}

/** An open transaction keeps the last stable offset below the end. */
async function untilNothingIsOpen(cluster) {
  const deadline = performance.now() + QUIET_TIMEOUT_MS
  for (;;) {
    const ends = await endsOf(cluster, 'read_uncommitted')
    const stable = await endsOf(cluster, 'read_committed')
    const open = PARTITIONS.filter((_, index) => stable[index] < ends[index])
    if (open.length === 0) return ends
    if (performance.now() > deadline) {
      const names = open.map(({ topic, partition }) => `${topic}-${partition}`)
      violations.push(`transactions hang in ${names}`)
      return stable
    }
    await sleep(200)
  }
}

/** By topic: key and value of every committed record, in the order of offsets by partition. */
async function readAll(cluster, ends) {
  const fetcher = new Fetcher(cluster, { isolationLevel: 'read_committed' })
  fetcher.assign(PARTITIONS.map(each => ({ ...each, offset: 0 })))
  const found = new Map(TOPICS.map(topic => [topic, []]))
  const isDone = () =>
    fetcher.positions().every(({ topic, partition, offset }) => {
      const index = PARTITIONS.findIndex(
        each => each.topic === topic && each.partition === partition,
      )
      return offset >= ends[index]
    })
  while (!isDone()) {
    for (const { topic, key, value } of await fetcher.poll(1_000)) {
      found.get(topic).push([key.toString(), value.toString()])
    }
  }
  fetcher.close()
  return found
}

function judge(clients, found) {
  const expected = new Map()
  for (const { accounts } of clients) for (const each of accounts) expected.set(each, FIRST_BALANCE)
  for (const [topic, sign] of [
    [DEBITS, -1],
    [CREDITS, 1],
  ]) {
    const ids = found.get(topic).map(([id]) => id)
    if (new Set(ids).size < ids.length) violations.push(`${topic}: transfers are there twice`)
    for (const [, text] of found.get(topic)) {
      const [account, amount] = text.split(':')
      expected.set(account, expected.get(account) + sign * Number(amount))
    }
  }
  const debits = new Set(found.get(DEBITS).map(([id]) => id))
  const credits = new Set(found.get(CREDITS).map(([id]) => id))
  const torn = [...debits, ...credits].filter(id => !debits.has(id) || !credits.has(id))
  if (torn.length > 0) violations.push(`${torn.length} transfers are torn, the first is ${torn[0]}`)
  for (const { name, committed, aborted } of clients) {
    const missing = committed.filter(id => !debits.has(id))
    if (missing.length > 0) violations.push(`${name}: ${missing.length} missing: ${missing[0]}`)
    const undead = aborted.filter(id => debits.has(id))
    if (undead.length > 0) violations.push(`${name}: ${undead.length} were aborted: ${undead[0]}`)
  }
  const balances = new Map(found.get(BALANCES))
  const wrong = [...expected].filter(([account, balance]) => balances.get(account) !== `${balance}`)
  for (const [account, balance] of wrong) {
    violations.push(`${account} has ${balances.get(account)}, and should have ${balance}`)
  }
  const sum = [...balances.values()].reduce((total, each) => total + Number(each), 0)
  const right = clients.length * ACCOUNTS_PER_CLIENT * FIRST_BALANCE
  if (sum !== right) violations.push(`the sum is ${sum}, not ${right}`)
}

async function run() {
  await control.up({ nodes: 3, port: Number(options.port), settings: SETTINGS })
  const admin = connect('transfers')
  const configs = new Map([['min.insync.replicas', '2']])
  const created = await createTopics(
    admin,
    TOPICS.map(name => ({
      name,
      partitionCount: partitionCountOf(name),
      replicationFactor: 3,
      configs,
    })),
  )
  for (const { error } of created) if (error !== null) throw error
  const clients = Array.from({ length: clientCount }, (_, index) => {
    return new TransferClient(connect(`t${index}`), { name: `t${index}`, index, random })
  })
  const looking = connect('looker')
  const lookers = clients.map(({ partition }) => new Looker(looking, partition))
  const kills = await killForMinutes(control, random, options)
  await Promise.all(clients.map(client => client.stop()))
  const ends = await untilNothingIsOpen(admin)
  await Promise.all(lookers.map(looker => looker.stop()))
  for (const looker of lookers) violations.push(...looker.violations)
  judge(clients, await readAll(admin, ends))
  const count = key => clients.reduce((sum, client) => sum + client[key].length, 0)
  const looks = lookers.reduce((sum, looker) => sum + looker.looks, 0)
  console.log(
    `${count('committed')} transfers committed, ${count('aborted')} aborted, ` +
      `${count('unknown')} without a response; ${looks} looks, ${kills} kills, seed ${options.seed}`,
  )
  const errors = new Map()
  for (const client of clients) {
    for (const [text, times] of client.errors) errors.set(text, (errors.get(text) ?? 0) + times)
  }
  console.log(`errors that clients met: ${[...errors].map(each => each.join(' ')).join(', ')}`)
}

await judged(control, violations, { keepsData: options.dir !== undefined }, run)
