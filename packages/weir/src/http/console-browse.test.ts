// Reading a topic forward: from its oldest record, from an offset and from a time.

import t from 'tap'
import { hitsOf, startConsoleNode } from '../testing/console-node.ts'

const node = await startConsoleNode()
await node.logIn()
const { ask } = node
t.teardown(() => node.stop())

const COUNT = 3_000
const START_MS = Date.now() - 3_600_000
const settings = { 'segment.bytes': '1048576' }
await ask('POST', 'topics', { name: 'orders', partitions: 3, settings })
for (let from = 0; from < COUNT; from += 100) {
  const records = Array.from({ length: 100 }, (_, index) => {
    const id = from + index
    // Matches are rare at first and then dense, and the records fill several segments.
    const status = id % 701 === 0 || id > 2_700 ? 'failed' : 'paid'
    const value = JSON.stringify({ status, filler: 'x'.repeat(id % 50 === 0 ? 60_000 : 1_000) })
    return { key: String(id), value, partition: id % 3, timeMs: START_MS + id }
  })
  await ask('POST', 'topics/orders/records', { records })
}

/** The keys of all pages. */
async function browse(query: string): Promise<number[]> {
  const keys: number[] = []
  for (let after = ''; ; ) {
    const { body } = await ask('GET', `topics/orders/records?order=oldest&${query}&after=${after}`)
    keys.push(...hitsOf(body).map(hit => Number(hit.key.text)))
    const { end } = body.at(-1)
    if (end.isComplete) return keys
    after = end.cursor
  }
}

const ids = Array.from({ length: COUNT }, (_, id) => id)

t.test('each record comes once, oldest first, across pages and segments', async t => {
  t.same(await browse('limit=700'), ids)
  t.same(
    await browse('limit=40&where=failed'),
    ids.filter(id => id % 701 === 0 || id > 2_700),
  )
})

t.test('browsing starts at an offset or a time', async t => {
  t.same(
    await browse('partition=1&offset=990'),
    ids.filter(id => id % 3 === 1 && id > 2_970),
  )
  t.same(await browse(`from=${START_MS + 2_800}`), ids.slice(2_800))
  t.same(await browse('offset=5000'), [])
})

t.test('hits come with the strings to highlight', async t => {
  const where = encodeURIComponent('value.status = failed and key ~ 70 and not paid')
  const { body } = await ask('GET', `topics/orders/records?where=${where}`)
  const { terms } = body.find((line: object) => 'hits' in line)
  t.same(terms, { key: ['70'], value: ['failed'], header: [] })
})
