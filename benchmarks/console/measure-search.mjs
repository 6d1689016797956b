// How fast a search goes through a log in which its text does not occur, what a producer notices of it, and how
// soon it ends.
import { connect } from '../../scripts/console/demo-data.mjs'

const VALUE_BYTES = 1_000
const BATCH = 900
const PAUSE_MS = 4
/** Others on the machine make single ones slower. */
const ROUNDS = 7

const now = () => performance.now()

/** Sends one batch again and again: making new ones would take longer than to search them. */
export async function fillLarge(address, megabytes) {
  const built = name =>
    import(new URL(`../../packages/${name}/dist/index.js`, import.meta.url).href)
  const [{ Connection }, { buildRecordBatch, produceApi }, { createNodeEnv }] = await Promise.all([
    built('client'),
    built('protocol'),
    import(new URL('../../packages/core/dist/node/index.js', import.meta.url).href),
  ])
  const admin = connect(address, 'filler').admin()
  await admin.connect()
  await admin.createTopics({ topics: [{ topic: 'large', numPartitions: 1 }] })
  await admin.disconnect()
  const letters = 'abcdefghijklmnopqrstuvwxyz {}":,0123456789'
  const text = () =>
    Array.from({ length: VALUE_BYTES }, () => letters[Math.floor(Math.random() * 42)])
  const records = Array.from({ length: BATCH }, (_, index) => {
    return { timestamp: Date.now(), key: `key-${index}`, value: text().join('') }
  })
  const batch = buildRecordBatch(records)
  const [host, clientPort] = address.split(':')
  const env = createNodeEnv({ log: { level: 'silent' } })
  const options = { clientId: 'filler', connectTimeoutMs: 10_000, requestTimeoutMs: 60_000 }
  const connection = await Connection.open(env, { host, port: Number(clientPort) }, options)
  for (let bytes = 0; bytes < megabytes * 1e6; bytes += batch.length) {
    await connection.requestAt(produceApi, 9, {
      acks: 1,
      timeoutMs: 30_000,
      topicData: [{ name: 'large', partitionData: [{ index: 0, records: Buffer.from(batch) }] }],
    })
  }
  connection.close()
}

/** Resolves to the searched bytes; `onLine` is called with each line. */
async function search(http, where, { signal, onLine = () => {} } = {}) {
  const url = `${http}/api/topics/large/records?where=${where}`
  const response = await fetch(url, { signal })
  let rest = ''
  let searchedBytes = 0
  for await (const piece of response.body.pipeThrough(new TextDecoderStream())) {
    const lines = (rest + piece).split('\n')
    rest = lines.pop()
    for (const line of lines) {
      const { progress, end } = JSON.parse(line)
      searchedBytes = (end ?? progress)?.searchedBytes ?? searchedBytes
      onLine()
    }
  }
  return searchedBytes
}

/** Latencies of a producer that sends one record after another, until `isOver`. */
async function latencies(address, isOver) {
  const producer = connect(address, 'pinger').producer()
  await producer.connect()
  const times = []
  while (!isOver()) {
    const sentMs = now()
    await producer.send({ topic: 'payments', messages: [{ value: 'ping' }] })
    times.push(now() - sentMs)
    await new Promise(resolve => setTimeout(resolve, PAUSE_MS))
  }
  await producer.disconnect()
  times.sort((a, b) => a - b)
  return times[Math.floor(times.length * 0.99)]
}

export async function measureSearch(address, http) {
  const speeds = []
  for (let round = 0; round < ROUNDS; round++) {
    const startedMs = now()
    const bytes = await search(http, 'zzqx-not-there')
    speeds.push(bytes / 1e6 / (now() - startedMs))
  }
  speeds.sort((a, b) => b - a)
  const [best, middle] = [speeds[0], speeds[ROUNDS >> 1]].map(speed => speed.toFixed(2))
  console.log(
    `search: ${best} GB/s in the best of ${ROUNDS} rounds, ${middle} GB/s in the middle one`,
  )
  const endMs = now() + 5_000
  const alone = await latencies(address, () => now() > endMs)
  let isOver = false
  const beside = latencies(address, () => isOver)
  for (const untilMs = now() + 5_000; now() < untilMs; ) await search(http, 'zzqx-not-there')
  isOver = true
  console.log(
    `producer's p99: ${alone.toFixed(1)} ms alone, ${(await beside).toFixed(1)} ms beside a search`,
  )
}

/** Two searches run at a time: a third one starts when a stopped one has really ended. */
export async function measureStop(http) {
  const first = new AbortController()
  const others = new AbortController()
  const ignore = () => undefined
  const running = [first, others].map(({ signal }) =>
    search(http, 'zzqx-not-there', { signal }).catch(ignore),
  )
  await new Promise(resolve => setTimeout(resolve, 150))
  const third = new Promise(resolve => {
    running.push(
      search(http, 'zzqx-neither', { signal: others.signal, onLine: resolve }).catch(ignore),
    )
  })
  const stoppedMs = now()
  first.abort()
  await third
  console.log(`stop: another search works ${Math.round(now() - stoppedMs)} ms after it`)
  others.abort()
  await Promise.all(running)
}
