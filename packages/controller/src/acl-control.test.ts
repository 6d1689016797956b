// ACLs and client quotas: decisions produce records, and replaying them produces the state.

import { type Acl, ANY_ACL } from '@weir/security'
import t from 'tap'
import { AclControl } from './acl-control.ts'
import { MetadataImage } from './image.ts'
import { MetadataMemory } from './metadata-memory.ts'
import { QuotaControl } from './quota-control.ts'
import type { Decision } from './requests.ts'

function world() {
  const image = new MetadataImage()
  const run = <R>(decision: Decision<R>) => {
    for (const record of decision.records) image.replay(record)
    return { response: decision.response, recordCount: decision.records.length }
  }
  return {
    image,
    run,
    acls: new AclControl(image, new MetadataMemory(image)),
    quotas: new QuotaControl(image, new MetadataMemory(image)),
  }
}

const read: Acl = {
  resourceType: 'TOPIC',
  resourceName: 'orders',
  patternType: 'LITERAL',
  principal: 'User:alice',
  host: '*',
  operation: 'READ',
  permission: 'ALLOW',
}
const write: Acl = { ...read, operation: 'WRITE' }

t.test('adding an existing ACL is no error and creates no copy', t => {
  const { image, run, acls } = world()
  t.same(
    run(acls.create([read, write])).response.map(result => result.error),
    ['NONE', 'NONE'],
  )
  t.same(run(acls.create([read])), {
    response: [{ error: 'NONE', message: null }],
    recordCount: 0,
  })
  t.equal(image.acls.size, 2)
  t.end()
})

t.test('an invalid ACL is refused, the others are created', t => {
  const { image, run, acls } = world()
  const bad = [
    { ...read, resourceName: '' },
    { ...read, resourceType: 'CLUSTER', resourceName: 'another' } as const,
    { ...read, principal: 'alice' },
  ]
  const { response } = run(acls.create([...bad, read]))
  t.same(
    response.map(result => result.error),
    ['INVALID_REQUEST', 'INVALID_REQUEST', 'INVALID_REQUEST', 'NONE'],
  )
  t.equal(image.acls.size, 1)
  t.end()
})

t.test('removing one ACL of a resource keeps the others', t => {
  const { image, run, acls } = world()
  run(acls.create([read, write]))
  const filter = { ...ANY_ACL, operation: 'READ' } as const
  const { response, recordCount } = run(acls.delete([filter, filter]))
  t.same(
    response.map(result => result.deleted),
    [[read], [read]],
  )
  t.equal(recordCount, 1)
  t.same([...image.acls], [write])
  t.end()
})

t.test('a copied image has its own ACLs and quotas', t => {
  const { image, run, acls, quotas } = world()
  run(acls.create([read]))
  const alteration = {
    entity: [{ type: 'user', name: 'alice' }],
    changes: [{ key: 'producer_byte_rate', value: 5 }],
  }
  run(quotas.alter([alteration], false))
  const copy = image.copy()
  run(acls.delete([ANY_ACL]))
  run(
    quotas.alter([{ ...alteration, changes: [{ key: 'producer_byte_rate', value: null }] }], false),
  )
  t.same([image.acls.size, image.quotas.isEmpty], [0, true])
  t.same([copy.acls.size, copy.quotas.isEmpty], [1, false])
  t.end()
})

t.test('quotas: an invalid value refuses its entity, and validateOnly changes nothing', t => {
  const { image, run, quotas } = world()
  const entity = [{ type: 'client-id', name: null }]
  const good = { entity, changes: [{ key: 'request_percentage', value: 12.5 }] }
  const bad = {
    entity: [{ type: 'user', name: 'a' }],
    changes: [
      { key: 'producer_byte_rate', value: 10 },
      { key: 'consumer_byte_rate', value: 0 },
    ],
  }
  t.equal(run(quotas.alter([good], true)).recordCount, 0)
  const { response } = run(quotas.alter([bad, good], false))
  t.same(
    response.map(result => result.error),
    ['INVALID_REQUEST', 'NONE'],
  )
  t.equal([...image.quotas.entries].length, 1)
  t.equal(run(quotas.alter([good], false)).recordCount, 0, 'the same value again')
  t.end()
})
