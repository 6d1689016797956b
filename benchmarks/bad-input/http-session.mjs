import { ask, emptyObjects, expect } from './lib/http.mjs'

export const title = '30 MB of empty objects to /api/session, with a length and chunked'

export async function prepare({ url }) {
  await ask(`${url}/api/me`)
}

export async function run({ url }) {
  const body = emptyObjects(30e6)
  for (const headers of [{}, { 'transfer-encoding': 'chunked' }]) {
    expect(await ask(`${url}/api/session`, { body, headers }), 413)
  }
}
