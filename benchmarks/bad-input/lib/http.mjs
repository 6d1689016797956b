// Requests for the cases that use the HTTP port.
import http from 'node:http'

/** Resolves to the status and the text of the response, also if it arrives before the body was sent. */
export function ask(url, { method, body, type = 'application/json', headers, agent = false } = {}) {
  return new Promise((resolve, reject) => {
    const options = { method: method ?? (body === undefined ? 'GET' : 'POST'), agent }
    const all = { 'content-type': type, ...headers }
    const request = http.request(url, { ...options, headers: all }, response => {
      const chunks = []
      response.on('data', chunk => chunks.push(chunk)).on('error', reject)
      response.on('end', () =>
        resolve({ status: response.statusCode, text: Buffer.concat(chunks).toString() }),
      )
    })
    request.on('error', reject).end(body)
  })
}

export function expect({ status, text }, wanted, pattern = /^/) {
  if (status === wanted && pattern.test(text)) return
  throw new Error(`expected ${wanted} ${pattern}, got ${status} ${text.slice(0, 300)}`)
}

/** A JSON list of empty objects with about this many bytes. */
export const emptyObjects = bytes => `[${'{},'.repeat(bytes / 3)}{}]`

export async function v3Topic({ url }, topic) {
  const { data } = JSON.parse((await ask(`${url}/v3/clusters`)).text)
  return `${url}/v3/clusters/${data[0].cluster_id}/topics/${topic}`
}
