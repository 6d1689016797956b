import t from 'tap'
import { examineSchema } from './examine.ts'
import type { SchemaType } from './schema.ts'

const COUNT = 2000
const many = <T>(make: (index: number) => T, count = COUNT) =>
  Array.from({ length: count }, (_, index) => make(index))

function compare(type: SchemaType, before: unknown, after: unknown) {
  const sourceOf = (schema: unknown) => ({ type, text: JSON.stringify(schema), references: [] })
  const rivals = [
    { name: 'version 1', source: sourceOf(before), mustBeRead: true, mustRead: false },
  ]
  return examineSchema({ source: sourceOf(after), rivals, maxSteps: 400 * COUNT })
}

t.test('long lists of branches are compared in linear work, in any order', async t => {
  const kinds: Record<string, (index: number) => object> = {
    constants: index => ({ const: index }),
    tagged: index => ({ type: 'object', properties: { kind: { const: `k${index}` } } }),
    required: index => ({ type: 'object', required: [`p${index}`] }),
    named: index => ({
      properties: { [`p${index}`]: { type: 'string' } },
      additionalProperties: false,
    }),
  }
  for (const [name, make] of Object.entries(kinds)) {
    const changed = many(index => ({ ...make(index), description: 'new' }), COUNT + 1).reverse()
    const grown = compare('JSON', { oneOf: many(make) }, { oneOf: changed })
    t.same(grown.kind === 'valid' && grown.conflicts, [], name)
    const shrunk = compare('JSON', { oneOf: changed }, { oneOf: many(make) })
    t.match(shrunk, { kind: 'valid', conflicts: [/no branch of oneOf/] }, name)
  }
  const fixed = (index: number) => ({ type: 'fixed', name: `n${index}.f`, size: index })
  const union = compare('AVRO', many(fixed), many(fixed, COUNT + 1).reverse())
  t.same(union.kind === 'valid' && union.conflicts, [])
})

t.test('a comparison ends when its steps are used up', async t => {
  const range = (more: number) => (index: number) => ({
    minimum: 10 * index,
    maximum: 10 * index + more,
  })
  t.same(compare('JSON', { oneOf: many(range(1)) }, { oneOf: many(range(2)) }), {
    kind: 'too costly',
  })
})

t.test('a chain of references that is longer than the stack is refused', async t => {
  const link = (index: number) => [
    `d${index}`,
    { items: { $ref: `#/$defs/d${(index + 1) % 20_000}` } },
  ]
  const chain = { $ref: '#/$defs/d0', $defs: Object.fromEntries(many(link, 20_000)) }
  t.same(compare('JSON', chain, chain), { kind: 'too costly' })
})

t.test('the reason names the field of a record inside a union', async t => {
  const unionOf = (...fields: object[]) => ['null', { type: 'record', name: 'X', fields }]
  const { conflicts } = compare('AVRO', unionOf(), unionOf({ name: 'age', type: 'int' })) as {
    conflicts?: string[]
  }
  t.match(conflicts?.join(), /field 'age' of 'X'/)
})
