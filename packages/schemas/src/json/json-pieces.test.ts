import t from 'tap'
import { jsonPieces } from './json-pieces.ts'
import { parseJson, parseJsonInSteps, printJson } from './json-text.ts'

function inSteps(text: string) {
  const steps = parseJsonInSteps(text)
  for (let count = 0; ; count++) {
    const step = steps.next()
    if (step.done === true) return { value: step.value, count }
  }
}

t.test('JSON in steps and pieces is the same as JSON at once', async t => {
  const long = JSON.stringify([`x${'😀'.repeat(100_000)}\n`, 1])
  const many = `[${'{"a":[1.0,null],"b":{}},'.repeat(20_000)}[]]`
  for (const text of ['null', ' "a" ', '{ "2": [ ], "1": false }', long, many]) {
    const pieces = [...jsonPieces(inSteps(text).value)].map(each => Buffer.from(each))
    t.ok(Buffer.concat(pieces).toString() === printJson(parseJson(text)), text.slice(0, 30))
  }
  t.ok(inSteps(many).count >= 100)
  for (const text of ['', '[1,]', '{"a"}', '[1}', '{} 1', '{"a":1,}', '['.repeat(300)]) {
    t.throws(() => inSteps(text), { name: 'SchemaError' }, text.slice(0, 30))
  }
})
