import { ask, emptyObjects, expect, v3Topic } from './lib/http.mjs'

export const title = 'REST v3 records of 8 MB of empty objects, and of the most values allowed'

export async function prepare(node) {
  await node.createTopic('t')
  await v3Topic(node, 't')
}

export async function run(node) {
  const url = `${await v3Topic(node, 't')}/records`
  const send = data => ask(url, { body: `{"value":{"type":"JSON","data":${data}}}` })
  expect(await send(emptyObjects(8e6)), 200, /413.*objects and arrays/)
  const most = `[${'{"a":1,"b":2,"c":3,"d":4},'.repeat(199_000)}1]`
  for (const each of await Promise.all([most, most, most].map(send))) expect(each, 200, /413/)
  expect(await send(`[${'1,'.repeat(400_000)}1]`), 200, /"error_code":200/)
}
