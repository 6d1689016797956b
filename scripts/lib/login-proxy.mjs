#!/usr/bin/env node
// Lets clients that know nothing of encryption and log-ins use a secured broker: each connection to PORT
// becomes one to the broker, as --command-config says. With it the whole conformance kit runs through
// SASL_SSL and ACLs:
//
//   secured-node.mjs DIR 9092 advertised.listeners=SASL_SSL://127.0.0.1:9100
//   login-proxy.mjs --port 9100 --broker 127.0.0.1:9098 --command-config FILE
//   run --bootstrap 127.0.0.1:9100
//
// For tests on this machine only: whoever reaches the port is the user of the file.
import { readFileSync } from 'node:fs'
import { clientSecurityOf, secureEnv } from '../../packages/client/dist/index.js'
import { createNodeEnv } from '../../packages/core/dist/node/index.js'
import { parseProperties } from '../../packages/settings/dist/index.js'
import { readOptions } from './options.mjs'

const options = readOptions({
  port: { type: 'string', default: '9100' },
  broker: { type: 'string', default: '127.0.0.1:9098' },
  'command-config': { type: 'string' },
})
const HOST = '127.0.0.1'
const CONNECT_MS = 10_000

/** Sends what comes from one socket to the other, no faster than it takes it. */
function pipe(from, to) {
  return {
    onData: chunk => {
      if (!to.write([Buffer.from(chunk)])) from.pause()
    },
    onEnd: () => to.end(),
    onDrain: () => to.resume(),
    onClose: () => to.destroy(),
  }
}

/** Holds what the client sends until the broker has let it in. */
function accept(client) {
  const early = []
  let broker = null
  let handlers = {
    onData: chunk => early.push(Buffer.from(chunk)),
    onEnd: () => client.destroy(),
    onDrain: () => undefined,
    onClose: () => broker?.destroy(),
  }
  client.start({
    onData: chunk => handlers.onData(chunk),
    onEnd: () => handlers.onEnd(),
    onDrain: () => handlers.onDrain(),
    onClose: error => handlers.onClose(error),
  })
  const [host, port] = options.broker.split(':')
  secured.net.connect({ host, port: Number(port), timeoutMs: CONNECT_MS }).then(
    socket => {
      broker = socket
      handlers = pipe(client, broker)
      broker.start(pipe(broker, client))
      if (early.length > 0) broker.write(early)
    },
    error => {
      console.error(error.message)
      client.destroy()
    },
  )
}

const env = createNodeEnv({ log: { level: 'warn' } })
const text = readFileSync(options['command-config'] ?? '', 'utf8')
const properties = new Map(parseProperties(text).map(({ key, value }) => [key, value]))
const secured = secureEnv(env, clientSecurityOf(properties))
await env.net.listen({ host: HOST, port: Number(options.port) }, accept)
console.log(`${HOST}:${options.port} is ${options.broker}`)
