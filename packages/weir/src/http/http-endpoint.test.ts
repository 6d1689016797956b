import { once } from 'node:events'
import { createServer } from 'node:net'
import { connect } from 'node:tls'
import type { WeirNode } from '@weir/broker'
import { WebConsole } from '@weir/console-api'
import { type HttpRequest, type LogFields, textResponse } from '@weir/core'
import { ManualClock } from '@weir/core/memory'
import { createNodeEnv } from '@weir/core/node'
import { createAuthority } from '@weir/security'
import { loadSettings } from '@weir/settings'
import t from 'tap'
import { until } from '../testing/queue-kit.ts'
import { GatewayHost } from './gateway-host.ts'
import { HttpEndpoint } from './http-endpoint.ts'

/** No node starts in these tests, so the console is never loaded. */
const webConsole = new WebConsole({ version: '1', openRegistry: new GatewayHost('1').openRegistry })

t.test('an address that is taken is a warning, and off is none', async t => {
  const server = createServer()
  await new Promise<void>(resolve => server.listen(0, '127.0.0.1', resolve))
  t.teardown(() => server.close())
  const { port } = server.address() as { port: number }
  const warnings: [string, LogFields | undefined][] = []
  const env = createNodeEnv({ log: { level: 'silent' } })
  const log = Object.create(env.log, {
    warn: { value: (message: string, fields?: LogFields) => warnings.push([message, fields]) },
  })
  const gateway = new GatewayHost('1')
  const start = (address: string) => {
    const { settings } = loadSettings({ assignments: [`weir.http.listen=${address}`] })
    return HttpEndpoint.start(
      { ...env, log },
      { settings, version: '1', nodeVersion: 'v20', webConsole, gateway },
    )
  }
  t.equal(await start(`127.0.0.1:${port}`), null)
  t.match(warnings, [[/could not start the HTTP listener/, { reason: /EADDRINUSE/ }]])
  t.equal(await start('off'), null)
  t.equal(warnings.length, 1)
  t.throws(
    () => loadSettings({ assignments: ['weir.http.listen=8080'] }),
    /neither HOST:PORT nor off/,
  )
  const endpoint = await start('127.0.0.1:0')
  t.teardown(() => endpoint?.close())
  const answer = await fetch(`http://127.0.0.1:${endpoint?.port}/readyz`)
  t.equal(answer.status, 503)
  const elsewhere = await fetch(`http://127.0.0.1:${endpoint?.port}/somewhere`)
  t.equal(elsewhere.status, 503, 'no node has started')
})

t.test('HTTPS has the certificate that the settings name now', async t => {
  const warnings: string[] = []
  const write = (line: string) => void warnings.push(line)
  const real = createNodeEnv({ log: { level: 'warn', format: 'json', write } })
  const clock = new ManualClock({ startMs: Date.now(), soon: real.clock.soon })
  const settingsOf = (serial: number) => {
    // It ends tomorrow.
    const request = { name: 'node', hosts: [], fromMs: Date.now() - 9 * 86_400_000, days: 10 }
    const { key, certificate } = createAuthority({ ...request, serial: Buffer.from([serial]) })
    return loadSettings({
      assignments: [
        'weir.http.listen=127.0.0.1:0',
        'weir.http.security.protocol=SSL',
        `ssl.keystore.key=${key}`,
        `ssl.keystore.certificate.chain=${certificate}`,
      ],
    }).settings
  }
  const endpoint = await HttpEndpoint.start(
    { ...real, clock },
    {
      settings: settingsOf(1),
      version: '1',
      nodeVersion: 'v20',
      webConsole,
      gateway: new GatewayHost('1'),
    },
  )
  t.teardown(() => endpoint?.close())
  const shown = async () => {
    const socket = connect({
      port: endpoint?.port ?? 0,
      host: '127.0.0.1',
      rejectUnauthorized: false,
    })
    await once(socket, 'secureConnect')
    const { serialNumber } = socket.getPeerCertificate()
    socket.destroy()
    return serialNumber
  }
  const before = await shown()
  t.match(warnings, [/the certificate of HTTP expires in \d days?/])
  const node = { isBroker: false, controlServices: { settings: { current: settingsOf(2) } } }
  endpoint?.onStarted(node as unknown as WeirNode)
  for (let turn = 0; turn < 100 && (await shown()) === before; turn++) {
    clock.step(clock.monotonicMs() + 1_000)
  }
  t.not(await shown(), before)
})

t.test('requests that wait for records hold up no other ones', async t => {
  const waiting: (() => void)[] = []
  const site = {
    serves: () => true,
    async handle({ path }: HttpRequest) {
      if (path.endsWith('/records')) await new Promise<void>(resolve => waiting.push(resolve))
      return textResponse(200, 'there')
    },
  }
  const gateway = { isReady: true, open: async () => ({ sites: [site] }) }
  const env = createNodeEnv({ log: { level: 'silent' } })
  const { settings } = loadSettings({ assignments: ['weir.http.listen=127.0.0.1:0'] })
  const options = { settings, version: '1', nodeVersion: 'v20', webConsole }
  const endpoint = await HttpEndpoint.start(env, {
    ...options,
    gateway: gateway as unknown as GatewayHost,
  })
  t.teardown(() => endpoint?.close())
  const ask = (path: string) => fetch(`http://127.0.0.1:${endpoint?.port}${path}`)
  const reads = Array.from({ length: 64 }, () => ask('/consumers/crew/instances/one/records'))
  await until(async () => waiting.length === reads.length)
  t.equal((await ask('/schemas/ids/1')).status, 200)
  for (const end of waiting) end()
  for (const read of reads) t.equal((await read).status, 200)
})
