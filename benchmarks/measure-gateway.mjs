#!/usr/bin/env node
// Measures the schema registry with many subjects, and producing over REST beside kafkajs, on a node of its
// own that is removed afterwards. Takes half a minute. Look-ups stand beside the same requests to an HTTP server
// that does nothing: what that takes belongs to the machine.
//
//   measure-gateway.mjs [--subjects 10000] [--port PORT] [--seconds 4]      PORT and the next one are used

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import http from 'node:http'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { Kafka, logLevel } from 'kafkajs'
import { freePort } from '../scripts/lib/free-port.mjs'
import { startNode } from '../scripts/lib/node-process.mjs'

const { values } = parseArgs({
  options: {
    subjects: { type: 'string', default: '10000' },
    port: { type: 'string' },
    seconds: { type: 'string', default: '4' },
  },
})
const subjectCount = Number(values.subjects)
const seconds = Number(values.seconds)
const port = values.port === undefined ? await freePort() : Number(values.port)
const httpPort = values.port === undefined ? await freePort() : port + 1
const directory = mkdtempSync(join(tmpdir(), 'weir-gateway-'))
const agent = new http.Agent({ keepAlive: true })
const ROUNDS = 20
const ROUND = 1_000
const IDLE_SERVER = `require('node:http').createServer((_, response) => response.end('{}'))
  .listen(0, '127.0.0.1', function () { console.log(this.address().port) })`
const BATCH = 100
const TOPIC = 'measured'

let node = null

async function start() {
  const began = performance.now()
  const listen = `127.0.0.1:${port}`
  node = (await startNode({ listen, http: `127.0.0.1:${httpPort}`, 'data-dir': directory })).child
  return performance.now() - began
}

async function stop() {
  const ended = new Promise(resolve => node.once('exit', resolve))
  node.kill('SIGTERM')
  await ended
}

function residentMb() {
  const status = readFileSync(`/proc/${node.pid}/status`, 'utf8')
  return Math.round(Number(/VmRSS:\s+(\d+)/.exec(status)?.[1]) / 1024)
}

function ask(method, path, body, type = 'application/json') {
  return new Promise((resolve, reject) => {
    const headers = { 'content-type': type }
    const options = { host: '127.0.0.1', port: httpPort, method, path, agent, headers }
    const request = http.request(options, response => {
      let text = ''
      response.setEncoding('utf8')
      response.on('data', chunk => {
        text += chunk
      })
      response.on('end', () => resolve({ status: response.statusCode, text }))
    })
    request.on('error', reject)
    request.end(body)
  })
}

function schemaRecord(index) {
  const subject = `topic-${index}-value`
  const fields = [
    { name: 'id', type: 'long' },
    { name: `field${index}`, type: ['null', 'string'], default: null },
  ]
  const schema = JSON.stringify({ type: 'record', name: `Record${index}`, fields })
  return {
    key: JSON.stringify({ keytype: 'SCHEMA', subject, version: 1, magic: 1 }),
    value: JSON.stringify({ subject, version: 1, id: index + 2, schema, deleted: false }),
  }
}

/** Processor time of the node in milliseconds, which others on the machine do not change much. */
function processorMs() {
  const fields = readFileSync(`/proc/${node.pid}/stat`, 'utf8').split(') ')[1].split(' ')
  return (Number(fields[11]) + Number(fields[12])) * 10
}

/** One connection that is asked again and again. A client of node:http would take longer than the server. */
async function openConnection(toPort) {
  const socket = connect({ host: '127.0.0.1', port: toPort, noDelay: true })
  let text = ''
  let answered = () => {}
  socket.setEncoding('latin1')
  socket.on('data', chunk => {
    text += chunk
    const end = text.indexOf('\r\n\r\n') + 4
    const length = Number(/content-length: (\d+)/i.exec(text)?.[1])
    if (end > 3 && text.length >= end + length) answered(text.slice(9, 12))
  })
  await new Promise((resolve, reject) => socket.once('connect', resolve).once('error', reject))
  return {
    /** Resolves to the status. */
    ask(path) {
      text = ''
      socket.write(`GET ${path} HTTP/1.1\r\nhost: 127.0.0.1:${toPort}\r\n\r\n`)
      return new Promise(resolve => {
        answered = resolve
      })
    },
    close: () => socket.destroy(),
  }
}

/** Milliseconds of each request, sorted. */
async function times(toPort, pathOf) {
  const connection = await openConnection(toPort)
  const sorted = []
  for (let i = 0; i < ROUND; i++) {
    const path = pathOf(Math.floor(Math.random() * subjectCount))
    const began = performance.now()
    const status = await connection.ask(path)
    sorted.push(performance.now() - began)
    if (status !== '200') throw new Error(`${path}: HTTP ${status}`)
  }
  connection.close()
  return sorted.sort((a, b) => a - b)
}

/**
 * The requests by turns, in short rounds: others on the machine make each p99 as long as they like, and the
 * quietest round is the one that says what the server takes.
 */
async function lookups(servers) {
  const rounds = servers.map(() => [])
  let processor = 0
  for (let round = 0; round < ROUNDS; round++) {
    for (const [index, { port: toPort, pathOf }] of servers.entries()) {
      const before = processorMs()
      rounds[index].push(await times(toPort, pathOf))
      if (index === 1) processor += processorMs() - before
    }
  }
  const p99 = sorted => sorted[Math.floor(sorted.length * 0.99)]
  for (const [index, { name }] of servers.entries()) {
    const middle = rounds[index].map(sorted => sorted[sorted.length >> 1]).sort((a, b) => a - b)
    const tails = rounds[index].map(p99).sort((a, b) => a - b)
    const [quietest, usual] = [tails[0], tails[ROUNDS >> 1]].map(ms => ms.toFixed(2))
    console.log(
      `${name}: p50 ${middle[ROUNDS >> 1].toFixed(2)} ms, p99 ${quietest} ms in the quietest of ${ROUNDS} rounds, ${usual} ms in the middle one`,
    )
  }
  console.log(`processor time of a look-up by id: ${(processor / ROUNDS / ROUND).toFixed(2)} ms`)
}

/** Records per second, with a few senders that each wait for their batches. */
async function rate(send) {
  const until = performance.now() + seconds * 1_000
  const began = performance.now()
  let records = 0
  const sender = async () => {
    while (performance.now() < until) {
      await send()
      records += BATCH
    }
  }
  await Promise.all([sender(), sender(), sender(), sender()])
  return Math.round((records * 1_000) / (performance.now() - began))
}

try {
  const emptyStart = await start()
  await ask('POST', '/subjects/first/versions', JSON.stringify({ schema: '"string"' }))
  const emptyMb = residentMb()
  const kafka = new Kafka({ brokers: [`127.0.0.1:${port}`], logLevel: logLevel.ERROR })
  const producer = kafka.producer()
  await producer.connect()
  for (let index = 0; index < subjectCount; index += 1_000) {
    const count = Math.min(1_000, subjectCount - index)
    const messages = Array.from({ length: count }, (_, i) => schemaRecord(index + i))
    await producer.send({ topic: '_schemas', messages })
  }
  await producer.disconnect()
  await stop()

  const fullStart = await start()
  const began = performance.now()
  await ask('GET', '/subjects/first/versions')
  const loading = performance.now() - began
  console.log(
    `start: ${Math.round(emptyStart)} ms without schemas, ${Math.round(fullStart)} ms with ${subjectCount} subjects`,
  )
  console.log(`first request to the registry, which reads them: ${Math.round(loading)} ms`)
  console.log(`memory: ${emptyMb} MB with one schema, ${residentMb()} MB with all`)
  const idle = spawn(process.execPath, ['-e', IDLE_SERVER], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const [line] = await once(idle.stdout, 'data')
  await times(httpPort, () => '/schemas/types')
  await lookups([
    { name: 'an HTTP server that does nothing', port: Number(line), pathOf: () => '/' },
    { name: 'look-up by id', port: httpPort, pathOf: index => `/schemas/ids/${index + 2}` },
    {
      name: 'newest of a subject',
      port: httpPort,
      pathOf: index => `/subjects/topic-${index}-value/versions/latest`,
    },
  ])
  idle.kill()

  const { text } = await ask('GET', '/v3/clusters')
  const base = `/v3/clusters/${JSON.parse(text).data[0].cluster_id}/topics`
  await ask('POST', base, JSON.stringify({ topic_name: TOPIC, partitions_count: 6 }))
  const value = 'x'.repeat(1_000)
  const messages = Array.from({ length: BATCH }, () => ({ value }))
  const second = kafka.producer()
  await second.connect()
  const native = await rate(() => second.send({ topic: TOPIC, messages }))
  await second.disconnect()
  const v2 = JSON.stringify({ records: messages })
  const v2Type = 'application/vnd.kafka.json.v2+json'
  const overV2 = await rate(() => ask('POST', `/topics/${TOPIC}`, v2, v2Type))
  const record = JSON.stringify({ value: { type: 'STRING', data: value } })
  const v3 = `${record}\n`.repeat(BATCH)
  const overV3 = await rate(() => ask('POST', `${base}/${TOPIC}/records`, v3))
  const share = each => `${each} records/s, ${(each / native).toFixed(2)} of kafkajs`
  console.log(
    `batches of ${BATCH} records of 1,000 bytes, 4 at a time: kafkajs ${native} records/s`,
  )
  console.log(`REST v2: ${share(overV2)}; REST v3: ${share(overV3)}`)
} finally {
  if (node?.exitCode === null) await stop()
  rmSync(directory, { recursive: true, force: true })
}
process.exit(0)
