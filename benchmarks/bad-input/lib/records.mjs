// Records for the cases that read through the HTTP port.
import { execFileSync } from 'node:child_process'
import http from 'node:http'
import { fileURLToPath } from 'node:url'
import { sendBatch } from '../../../packages/client/dist/index.js'
import { buildRecordBatch } from '../../../packages/protocol/dist/index.js'
import { ask } from './http.mjs'

export function append({ cluster }, topic, records, partition = 0) {
  const whole = records.map(record => ({ timestamp: Date.now(), key: null, ...record }))
  return sendBatch(cluster, { topic, partition }, buildRecordBatch(whole, { codec: 'gzip' }))
}

/** The first response of a new v2 consumer that is not empty. */
export async function consume(url, topic, group, format = 'binary') {
  const body = JSON.stringify({ 'auto.offset.reset': 'earliest', format })
  const base = JSON.parse((await ask(`${url}/consumers/${group}`, { body })).text).base_uri
  const partitions = [{ topic, partition: 0 }]
  await ask(`${base}/assignments`, { body: JSON.stringify({ partitions }) })
  for (;;) {
    const response = await ask(`${base}/records`)
    if (response.text !== '[]') return response
  }
}

/** Counts the lines of a long response without keeping it. */
export function countLines(url) {
  return new Promise((resolve, reject) => {
    const request = http.get(url, { agent: false }, response => {
      let lines = 0
      response.on('data', chunk => {
        for (let at = chunk.indexOf(10); at >= 0; at = chunk.indexOf(10, at + 1)) lines++
      })
      response
        .on('error', reject)
        .on('end', () => resolve({ status: response.statusCode, text: `${lines}` }))
    })
    request.on('error', reject)
  })
}

/** Sends a request and never reads the body of the response. */
export function stall(url) {
  return http
    .get(url, { agent: false }, response => response.on('error', () => undefined))
    .on('error', () => undefined)
}

/** Logs in to the console, and returns the headers for requests that change something. */
export async function logIn({ url, bootstrap }) {
  const weir = fileURLToPath(new URL('../../../packages/weir/bin/weir.js', import.meta.url))
  const link = execFileSync(weir, ['console', '--print', '--bootstrap', bootstrap]).toString()
  const response = await fetch(`${url}/api/session`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ code: /code=([\w-]+)/.exec(link)?.[1] }),
  })
  const cookie = response.headers.get('set-cookie').split(';')[0]
  return { cookie, 'x-weir-csrf': (await response.json()).csrfToken }
}
