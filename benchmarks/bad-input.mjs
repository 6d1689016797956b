#!/usr/bin/env node
// Sends bad or very large input to a node whose heap is capped at 256 MB, while another producer writes to it.
//
//   node benchmarks/bad-input.mjs [NAME_PART ...]     runs the cases in benchmarks/bad-input/ (Linux only)
//
// Each case gets a fresh node. It passes if the node keeps running, its peak resident memory stays below 500 MB,
// and its main thread never spends 100 ms of CPU time while the other producer waits for one response.
//
// A case exports `title`, optionally `settings` (['name=value']), optionally `async prepare(node)`, which is not
// measured, and `async run(node)`, which throws if a response is wrong and may return a short note. `node` has
// `bootstrap` ('host:port'), `url` (of HTTP), `pid`, `env`, `cluster` (a client) and `createTopic(name, options)`.
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import { Cluster, createTopics, Producer, parseAddresses } from '../packages/client/dist/index.js'
import { createNodeEnv } from '../packages/core/dist/node/index.js'
import { ClusterControl } from '../scripts/lib/cluster-control.mjs'
import { freePort } from '../scripts/lib/free-port.mjs'

const MAX_RESIDENT_MB = 500
const MAX_HELD_MS = 100
const PROBE_TOPIC = 'other-producer'
const CASES = new URL('./bad-input/', import.meta.url)
const env = createNodeEnv({ log: { level: 'silent' } })

const clientOf = (bootstrap, clientId) =>
  new Cluster(env, { bootstrap: parseAddresses(bootstrap), clientId })
const mainThreadMs = pid =>
  Number(readFileSync(`/proc/${pid}/task/${pid}/schedstat`, 'utf8').split(' ')[0]) / 1e6
const peakMb = pid =>
  Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024

/** The other producer. It has a thread of its own, so that the work of a case does not delay it. */
async function probe({ bootstrap, pid }) {
  const producer = new Producer(clientOf(bootstrap, 'other'), { lingerMs: 0 })
  const send = () => producer.send({ topic: PROBE_TOPIC, key: null, value: Buffer.from('x') })
  for (let count = 0; count < 20; count++) await send()
  let isDone = false
  parentPort.once('message', () => {
    isDone = true
  })
  parentPort.postMessage('ready')
  let heldMs = 0
  let beforeMs = mainThreadMs(pid)
  while (!isDone) {
    await send()
    const nowMs = mainThreadMs(pid)
    heldMs = Math.max(heldMs, nowMs - beforeMs)
    beforeMs = nowMs
    await env.clock.sleep(1)
  }
  parentPort.postMessage(heldMs)
}

async function measure({ settings = [], prepare, run }) {
  const control = new ClusterControl(mkdtempSync(join(tmpdir(), 'weir-bad-input-')))
  let cluster
  let worker
  try {
    await control.up({ nodes: 1, port: await freePort(1000, 2000), settings, hasMetrics: true })
    const { bootstrap } = control
    const pid = control.pid(1)
    cluster = clientOf(bootstrap, 'bad-input')
    const createTopic = async (name, options = {}) => {
      const topic = { name, partitionCount: 1, replicationFactor: 1, ...options }
      const [{ error }] = await createTopics(cluster, [topic])
      if (error) throw error
    }
    const url = `http://127.0.0.1:${control.httpPort(1)}`
    const node = { bootstrap, url, pid, env, cluster, createTopic }
    await createTopic(PROBE_TOPIC)
    await prepare?.(node)
    worker = new Worker(new URL(import.meta.url), { workerData: { bootstrap, pid } })
    await once(worker, 'message')
    const probed = once(worker, 'message')
    const [note, [heldMs]] = await Promise.all([
      run(node).finally(() => worker.postMessage('stop')),
      probed,
    ])
    return { note, heldMs, residentMb: peakMb(pid) }
  } catch (error) {
    throw control.pid(1) === null ? new Error('the node ended', { cause: error }) : error
  } finally {
    await worker?.terminate()
    cluster?.close()
    await control.kill(1)
    await control.down({ clean: true })
  }
}

async function main(parts) {
  process.env.NODE_OPTIONS = '--max-old-space-size=256'
  const files = readdirSync(CASES).filter(
    file =>
      file.endsWith('.mjs') && (parts.length === 0 || parts.some(part => file.includes(part))),
  )
  let failures = files.length === 0 ? 1 : 0
  if (files.length === 0) console.error(`No case has a name with ${parts.join(' or ')}.`)
  for (const file of files) {
    const module = await import(new URL(file, CASES))
    const name = `${file.slice(0, -4)}: ${module.title}`
    try {
      const { note, heldMs, residentMb } = await measure(module)
      const isGood = heldMs < MAX_HELD_MS && residentMb < MAX_RESIDENT_MB
      if (!isGood) failures++
      const figures = `${residentMb.toFixed(0).padStart(5)} MB ${heldMs.toFixed(0).padStart(5)} ms`
      console.log(`${isGood ? 'ok  ' : 'FAIL'} ${figures}  ${name}${note ? ` (${note})` : ''}`)
    } catch (error) {
      failures++
      console.log(`FAIL ${name}: ${error.message}`)
    }
  }
  process.exit(failures === 0 ? 0 : 1)
}

await (isMainThread ? main(process.argv.slice(2)) : probe(workerData))
