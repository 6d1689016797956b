import { MemoryBudget } from '@weir/core'
import t from 'tap'
import { Controller } from './controller.ts'
import { CONFIG_RESOURCE } from './records.ts'

const LONG = 'x'.repeat(10_000)

function open(budget: MemoryBudget, image?: Controller['image']): Controller {
  const options = {
    newUuid: () => 'id',
    randomBelow: () => 0,
    topicDefaults: () => ({ partitionCount: 1, replicationFactor: 1 }),
    configRules: { problem: () => null } as never,
    newMemoryBudget: () => budget,
  }
  return new Controller(options, image)
}

const quota = (name: string, value: number | null) => [
  { entity: [{ type: 'client-id', name }], changes: [{ key: 'producer_byte_rate', value }] },
]

t.test('metadata with long names is refused at the limit, and can still be removed', async t => {
  const budget = new MemoryBudget(40_000)
  const controller = open(budget)
  const alter = (name: string, value: number | null) => {
    const { records, response } = controller.quotas.alter(quota(name, value), false)
    for (const record of records) controller.replay(record)
    return response[0]?.error
  }
  t.equal(alter(`a${LONG}`, 1), 'NONE')
  t.equal(alter(`b${LONG}`, 1), 'POLICY_VIOLATION')
  t.equal(alter(`a${LONG}`, 2_000), 'NONE')
  const acl = {
    resourceType: 'TOPIC',
    resourceName: LONG,
    patternType: 'LITERAL',
    principal: 'User:a',
    host: '*',
    operation: 'READ',
    permission: 'ALLOW',
  } as const
  t.match(controller.acls.create([acl]), {
    records: { length: 0 },
    response: [{ message: /up to 40000 bytes/ }],
  })
  const user = {
    name: LONG,
    mechanism: 1,
    iterations: 4_096,
    salt: Buffer.alloc(8),
    saltedPassword: Buffer.alloc(32),
  }
  t.equal(controller.scram.alter([], [user]).response.get(LONG)?.error, 'POLICY_VIOLATION')
  const rebuilt = new MemoryBudget(1)
  open(rebuilt, controller.image.copy())
  t.equal(rebuilt.usedBytes, budget.usedBytes, 'stored metadata loads past the limit')
  t.equal(alter(`a${LONG}`, null), 'NONE')
  t.equal(budget.usedBytes, 0)
})

t.test('a deleted topic frees the memory of its settings', async t => {
  const budget = new MemoryBudget()
  const controller = open(budget)
  controller.replay({ kind: 'topic', name: 't', topicId: 'id' })
  controller.replay({
    kind: 'config',
    resourceType: CONFIG_RESOURCE.topic,
    resourceName: 't',
    key: 'k',
    value: LONG,
  })
  t.ok(budget.usedBytes > LONG.length)
  controller.replay({ kind: 'removeTopic', topicId: 'id' })
  t.equal(budget.usedBytes, 0)
})
