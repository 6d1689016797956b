// What the registry does with many versions, large schemas and a compacted topic.

import type { Env } from '@weir/core'
import { type Examination, examineSchema } from '@weir/schemas'
import t from 'tap'
import { deleteSubject, deleteVersion } from './deletion.ts'
import { type Examiner, examinerOf } from './examiner.ts'
import { registerInTurn } from './registration-turns.ts'
import { checkRoom } from './registry-room.ts'
import { RegistryState } from './registry-state.ts'
import type { RegistryRecord, StoredSchema } from './registry-types.ts'
import { schemaBody } from './request-body.ts'
import type { Decide, SchemaTopic } from './schema-topic.ts'

function open(examiner: Examiner = async each => examineSchema(each), maxBytes?: number) {
  const state = new RegistryState()
  const compacted = new Map<string, string>()
  const write = (records: readonly RegistryRecord[]) => {
    checkRoom(state, records, maxBytes)
    for (const { key, value } of records) {
      state.apply(key, value)
      if (value === null) compacted.delete(key)
      else compacted.set(key, value)
    }
  }
  let last: Promise<unknown> = Promise.resolve()
  const topic = {
    read: async () => state,
    change<T>(decide: Decide<T>) {
      const changed = last.then(async () => {
        const { records, response } = await decide(state)
        write(records)
        return response
      })
      last = changed.catch(() => undefined)
      return changed
    },
  } as unknown as SchemaTopic
  const add = (subject: string, schema: unknown) => {
    const body = schemaBody({ schema: JSON.stringify(schema) })
    return registerInTurn({ topic, examiner }, subject, body, { normalize: false })
  }
  return { state, compacted, write, add }
}

const recordOf = (doc: string) => ({ type: 'record', name: 'r', doc, fields: [] })

t.test('an id is not given again after a permanent deletion and compaction', async t => {
  const { state, compacted, write, add } = open()
  await add('a', recordOf('1'))
  await add('a', recordOf('2'))
  await add(':.c:b', recordOf('1'))
  for (const isPermanent of [false, true]) {
    write(deleteVersion(state, state.version('a', 2) as StoredSchema, isPermanent).records)
    write(deleteSubject(state, ':.c:b', isPermanent).records)
  }
  const restarted = new RegistryState()
  for (const [key, value] of compacted) restarted.apply(key, value)
  t.same([restarted.nextId('.'), restarted.nextId('.c')], [3, 2])
  t.same(restarted.subjects(':*:', true), ['a'])
})

t.test('a new version is parsed twice, however many there are', async t => {
  let count = 0
  const { add } = open(async examination => {
    count++
    return examineSchema(examination)
  })
  for (let index = 0; index < 100; index++) await add('a', recordOf(`${index}`))
  t.ok(count <= 200, `${count} examinations`)
  t.match(await add('a', recordOf('41')), { version: 42 })
})

t.test('a comparison holds up no other subject', async t => {
  let release = () => {}
  const held = new Promise<void>(resolve => {
    release = resolve
  })
  const { add } = open(async examination => {
    if (examination.rivals.length > 0) await held
    return examineSchema(examination)
  })
  await add('slow', recordOf('1'))
  const slow = [add('slow', recordOf('2')), add('slow', recordOf('3'))]
  t.match(await add('other', 'string'), { id: 2 })
  release()
  t.match(await Promise.all(slow), [
    { version: 2, id: 3 },
    { version: 3, id: 4 },
  ])
})

t.test('a full registry refuses new versions, and deletions make room', async t => {
  const { state, write, add } = open(undefined, 250_000)
  const large = (letter: string) => recordOf(letter.repeat(100_000))
  await add('a', large('a'))
  await add('b', large('b'))
  await t.rejects(add('c', large('c')), { status: 422, message: /the limit is 250000/ })
  write(deleteSubject(state, 'a', false).records)
  t.same(JSON.parse(state.version('a', 1)?.schema ?? ''), large('a'))
  write(deleteSubject(state, 'a', true).records)
  t.match(await add('c', large('c')), { version: 1 })
})

t.test('no further job is begun for a request that was abandoned', async t => {
  let jobs = 0
  const run = async (_job: unknown, examination: Examination) => {
    jobs++
    return examineSchema(examination)
  }
  const examiner = examinerOf({ workers: { run } } as unknown as Env)
  const text = JSON.stringify(recordOf('x'.repeat(600_000)))
  const source = { type: 'AVRO', text, references: [] } as const
  const rivals = Array(5).fill({ name: 'v', source, mustRead: true, mustBeRead: true })
  await t.rejects(
    examiner({ source, rivals }, () => jobs >= 2),
    { message: /closed/ },
  )
  t.equal(jobs, 2)
})
