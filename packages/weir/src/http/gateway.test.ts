// The schema registry as its clients use it, on real brokers in this process.

import { readFileSync } from 'node:fs'
import {
  Cluster,
  type ConsumerRecord,
  deleteTopics,
  describeConfigs,
  Fetcher,
  Producer,
} from '@weir/client'
import type { Env, Net, Socket } from '@weir/core'
import { createNodeEnv, serveHttp } from '@weir/core/node'
import { Gateway } from '@weir/gateway'
import t from 'tap'
import { startWeir } from '../start-weir.ts'

const env = createNodeEnv({ log: { level: 'silent' } })
const TYPE = 'application/vnd.schemaregistry.v1+json'

interface Registry {
  ask(method: string, path: string, body?: unknown): Promise<{ status: number; body: unknown }>
}

async function openRegistry(
  t: { teardown(end: () => Promise<void>): void },
  address: string,
  own: Env = env,
): Promise<Registry> {
  const [host = '', port = ''] = address.split(':')
  const bootstrap = { host, port: Number(port) }
  const access = {
    anonymous: () => ({ env: own, bootstrap }),
    loggedIn: () => [],
    allows: () => true,
  }
  const gateway = new Gateway(own, { bootstrap, version: '1', access })
  const listener = await serveHttp({ host: '127.0.0.1', port: 0 }, gateway.sites, env.log)
  t.teardown(async () => {
    await listener.close()
    await gateway.close()
  })
  return {
    async ask(method, path, body) {
      const response = await fetch(`http://127.0.0.1:${listener.port}${path}`, {
        method,
        headers: { accept: TYPE, 'content-type': TYPE },
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      })
      const text = await response.text()
      return { status: response.status, body: text === '' ? null : JSON.parse(text) }
    },
  }
}

const record = (...fields: object[]) => ({
  schema: JSON.stringify({ type: 'record', name: 'r', fields }),
})
const PRICE = { name: 'price', type: 'int' }

t.test('a schema gets its id, a second one has to fit, and a refusal says why', async t => {
  const weir = await startWeir()
  t.teardown(() => weir.stop())
  const { ask } = await openRegistry(t, weir.bootstrap)
  t.match(await ask('GET', '/subjects'), { status: 200, body: [] })
  t.match(await ask('POST', '/subjects/a%2Fb/versions', record()), { status: 200, body: { id: 1 } })
  t.match(await ask('POST', '/subjects/c/versions', record()), { body: { id: 1 } })
  t.match(await ask('POST', '/subjects/c/versions', record(PRICE)), {
    status: 409,
    body: {
      error_code: 409,
      message: /incompatible.*'price' of 'r' is not in the data and has no default/,
    },
  })
  t.match(await ask('GET', '/subjects'), { body: ['a/b', 'c'] })
  t.match(await ask('GET', '/subjects/d/versions'), { status: 404, body: { error_code: 40401 } })
})

t.test(
  'a topic with schema validation takes only records with a schema of its subject',
  async t => {
    const settings = { 'confluent.value.schema.validation': true }
    const weir = await startWeir({ topics: [{ name: 'orders', partitions: 1, settings }] })
    t.teardown(() => weir.stop())
    const { ask } = await openRegistry(t, weir.bootstrap)
    await ask('POST', '/subjects/orders-value/versions', record())
    await ask('POST', '/subjects/others-value/versions', record(PRICE))
    const [host = '', port = ''] = weir.bootstrap.split(':')
    const cluster = new Cluster(env, { bootstrap: [{ host, port: Number(port) }] })
    t.teardown(() => cluster.close())
    const producer = new Producer(cluster, { compression: 'gzip' })
    const send = (value: Buffer | null, headers: { key: string; value: Buffer }[] = []) =>
      producer.send({ topic: 'orders', key: 'k', value, headers })
    t.match(await send(Buffer.from([0, 0, 0, 0, 1])), { offset: 0 })
    t.match(await send(null), { offset: 1 }, 'a deletion needs no schema')
    const { body } = await ask('GET', '/schemas/ids/1')
    const guid = Buffer.from((body as { guid: string }).guid.replaceAll('-', ''), 'hex')
    const header = { key: '__value_schema_id', value: Buffer.concat([Buffer.from([1]), guid]) }
    t.match(await send(Buffer.alloc(0), [header]), { offset: 2 })
    await t.rejects(send(Buffer.from([0, 0, 0, 0, 9])), { message: /schema 9 .* not registered/ })
    await t.rejects(send(Buffer.from([0, 0, 0, 0, 2])), {
      message: /schema 2 .* not registered under 'orders-value', but under 'others-value'/,
    })
    await t.rejects(send(Buffer.from('text')), {
      message: /does not begin with a schema id/,
    })
  },
)

t.test('the topic of another registry is taken over as it is, and kept', async t => {
  const weir = await startWeir({ topics: [{ name: '_schemas', partitions: 1 }] })
  t.teardown(() => weir.stop())
  const file = new URL('../../../gateway/testdata/topic.jsonl', import.meta.url)
  const lines = readFileSync(file, 'utf8')
    .trim()
    .split('\n')
    .map(line => JSON.parse(line))
  const [host = '', port = ''] = weir.bootstrap.split(':')
  const cluster = new Cluster(env, { bootstrap: [{ host, port: Number(port) }] })
  t.teardown(() => cluster.close())
  const producer = new Producer(cluster)
  const records = lines.filter(line => line.key !== undefined)
  // The other registry wrote the last one when it got the request at the end.
  const expected = records.pop()
  for (const { key, value } of records) {
    await producer.enqueue({ topic: '_schemas', key, value })
  }
  await producer.flush()
  const { ask } = await openRegistry(t, weir.bootstrap)
  for (const { get, post, send, status, body } of lines.filter(line => line.key === undefined)) {
    const response = await ask(get === undefined ? 'POST' : 'GET', get ?? post, send)
    t.match(response, { status, body }, get ?? post)
    if (Array.isArray(body)) t.equal((response.body as unknown[]).length, body.length)
  }
  const topic = { type: 'topic', name: '_schemas' } as const
  const names = ['cleanup.policy']
  const policy = async () => (await describeConfigs(cluster, topic, { names })).entries[0]?.value
  const deadlineMs = env.clock.monotonicMs() + 30_000
  while ((await policy()) !== 'compact' && env.clock.monotonicMs() < deadlineMs) {
    await env.clock.sleep(20)
  }
  t.equal(await policy(), 'compact', 'or schemas would be deleted after a week')
  const fetcher = new Fetcher(cluster, { isolationLevel: 'read_committed' })
  t.teardown(() => fetcher.close())
  fetcher.assign([{ topic: '_schemas', partition: 0, offset: records.length }])
  let written: ConsumerRecord | undefined
  while (written === undefined) [written] = await fetcher.poll(1_000)
  t.equal(String(written.key), expected.key, 'the same bytes, or compaction would keep both')
  t.same(JSON.parse(String(written.value)), JSON.parse(expected.value))
})

t.test('a registry whose topic is deleted begins anew', async t => {
  const weir = await startWeir()
  t.teardown(() => weir.stop())
  const { ask } = await openRegistry(t, weir.bootstrap)
  await ask('POST', '/subjects/a/versions', record())
  await ask('POST', '/subjects/b/versions', record(PRICE))
  const [host = '', port = ''] = weir.bootstrap.split(':')
  const cluster = new Cluster(env, { bootstrap: [{ host, port: Number(port) }] })
  t.teardown(() => cluster.close())
  await deleteTopics(cluster, ['_schemas'])
  t.match(await ask('POST', '/subjects/c/versions', record(PRICE)), { body: { id: 1 } })
  t.same((await ask('GET', '/subjects')).body, ['c'])
})

const END_TXN = 26

/** Once `arm` was called, the response to the next EndTxn is lost, after `onLoss`. */
function losingEnv(onLoss: () => Promise<unknown>) {
  let isArmed = false
  const losing = (socket: Socket): Socket => {
    let isLost = false
    const write: Socket['write'] = (chunks, onFlushed) => {
      if (isArmed && Buffer.concat(chunks).readInt16BE(4) === END_TXN) {
        isArmed = false
        isLost = true
      }
      return socket.write(chunks, onFlushed)
    }
    const start: Socket['start'] = ({ onData, ...handlers }) =>
      socket.start({
        ...handlers,
        onData: chunk => {
          if (isLost) void onLoss().finally(() => socket.destroy())
          else onData(chunk)
        },
      })
    // The client uses nothing else of it.
    return { write, start, destroy: () => socket.destroy() } as Socket
  }
  const net: Net = {
    listen: (options, onSocket) => env.net.listen(options, onSocket),
    connect: async options => losing(await env.net.connect(options)),
  }
  return {
    env: { ...env, net },
    arm() {
      isArmed = true
    },
  }
}

t.test('a change that was made is not made again because its response was lost', async t => {
  const weir = await startWeir()
  t.teardown(() => weir.stop())
  const other = await openRegistry(t, weir.bootstrap)
  const losing = losingEnv(() => other.ask('POST', '/subjects/b/versions', record(PRICE)))
  const { ask } = await openRegistry(t, weir.bootstrap, losing.env)
  await ask('POST', '/subjects/a/versions', record())
  losing.arm()
  // Another node writes before this one can ask again.
  t.match(await ask('DELETE', '/subjects/a'), { status: 200, body: [1] })
  t.match(await ask('GET', '/subjects'), { body: ['b'] })
})

t.test('nodes that register at the same time never give one id to two schemas', async t => {
  const weir = await startWeir({ brokers: 3 })
  t.teardown(() => weir.stop())
  const registries = await Promise.all(
    weir.bootstrap.split(',').map(address => openRegistry(t, address)),
  )
  const answers = await Promise.all(
    Array.from({ length: 8 }, async (_, index) => {
      const schema = record({ name: `f${index}`, type: 'int' })
      const { ask } = registries[index % 3]!
      for (;;) {
        const answer = await ask('POST', `/subjects/s${index}/versions`, schema)
        // On a busy machine a node gives up after 30 s in which the others wrote.
        if (answer.status < 500) return answer
      }
    }),
  )
  const ids = answers.map(({ body }) => (body as { id: number }).id)
  t.same(
    ids.toSorted((a, b) => a - b),
    [1, 2, 3, 4, 5, 6, 7, 8],
  )
  for (const { ask } of registries) {
    t.match(await ask('GET', '/subjects'), { body: answers.map((_, index) => `s${index}`) })
  }
})

t.test('a schema below the limit is stored, and large metadata is refused', async t => {
  const weir = await startWeir()
  t.teardown(() => weir.stop())
  const { ask } = await openRegistry(t, weir.bootstrap)
  const fields = Array.from({ length: 30_000 }, (_, index) => ({ name: `f${index}`, type: 'int' }))
  const large = record(...fields)
  t.match(await ask('POST', '/subjects/a/versions', large), { status: 200, body: { id: 1 } })
  t.match(await ask('POST', '/subjects/a', large), { status: 200, body: { version: 1 } })
  t.match(await ask('DELETE', '/subjects/a/versions/1'), { status: 200 })
  const metadata = { properties: { a: 'x'.repeat(3_000_000) } }
  t.match(await ask('POST', '/subjects/b/versions', { ...record(), metadata }), { status: 422 })
  t.match(await ask('PUT', '/config/b', { defaultMetadata: metadata }), { status: 422 })
})
