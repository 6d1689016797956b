import { ask, expect } from './lib/http.mjs'

export const title = '200 schemas of 0.9 MB, then GET /schemas'

export async function prepare({ url }) {
  await ask(`${url}/subjects/first/versions`, { body: JSON.stringify({ schema: '"int"' }) })
}

export async function run({ url }) {
  for (let index = 0; index < 200; index++) {
    const schema = { type: 'record', name: `r${index}`, doc: 'x'.repeat(900_000), fields: [] }
    const body = JSON.stringify({ schema: JSON.stringify(schema) })
    expect(await ask(`${url}/subjects/s${index}/versions`, { body }), 200)
  }
  const list = await ask(`${url}/schemas`)
  expect(list, 200)
  if (JSON.parse(list.text).length !== 201) throw new Error('the list is not complete')
}
