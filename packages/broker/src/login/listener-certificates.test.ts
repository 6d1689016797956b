import type { Env } from '@weir/core'
import { ManualClock, MemoryDisk } from '@weir/core/memory'
import { createAuthority, createCertificate } from '@weir/security'
import { loadSettings } from '@weir/settings'
import t from 'tap'
import { ListenerCertificates } from './listener-certificates.ts'

t.test('a renewed certificate that could not be read is taken once it can', async t => {
  const clock = new ManualClock({ startMs: Date.now(), soon: fn => fn() })
  const disk = new MemoryDisk(() => clock.nowMs())
  const logged: string[] = []
  const note = (message: string) => logged.push(message)
  const log = { info: note, warn: note, error: note, background: () => undefined }
  const env = { clock, disk, log, net: {} } as unknown as Env
  await disk.mkdir('/tls')
  const write = async (text: string) => {
    const file = await disk.open('/tls/new.pem', 'write')
    await file.write([Buffer.from(text)], 0)
    await file.close()
    await disk.rename('/tls/new.pem', '/tls/node.pem')
  }
  const request = { fromMs: clock.nowMs(), days: 90, serial: Buffer.from([1]), hosts: [] }
  const made = () => {
    const { key, certificate } = createAuthority({ ...request, name: 'node' })
    return key + certificate
  }
  const text = [
    'listeners=SSL://127.0.0.1:9093',
    'listener.security.protocol.map=SSL:SSL,CONTROLLER:PLAINTEXT',
    'ssl.keystore.location=/tls/node.pem',
  ].join('\n')
  const { settings } = loadSettings({ file: { name: 'f', text }, environment: {} })
  const certificates = new ListenerCertificates(env, 'SSL', { current: settings })
  await write(made())
  await certificates.open()
  const before = certificates.current
  const pass = async () => {
    for (const untilMs = clock.monotonicMs() + 2_000; !clock.step(untilMs); ) {
      await new Promise(setImmediate)
    }
    for (let turn = 0; turn < 20; turn++) await new Promise(setImmediate)
  }
  await pass()
  // Its owner forgot to let the broker read it, and mends that: the file itself stays as it is.
  const readFile = disk.readFile.bind(disk)
  disk.readFile = async () => {
    throw new Error('EACCES')
  }
  await write(made())
  await pass()
  await pass()
  t.equal(certificates.current, before)
  t.equal(logged.filter(each => /keeping the old one/.test(each)).length, 1, 'said once')
  disk.readFile = readFile
  await pass()
  t.not(certificates.current, before)
  t.match(logged.at(-1), /use the renewed certificate/)
  certificates.close()
})

const DAY_MS = 86_400_000
const OF_NODE = { name: 'node', fromMs: Date.now(), days: 90, serial: Buffer.from([1]) }
const AUTHORITY = createAuthority({ ...OF_NODE, hosts: [] })

/** A listener with a certificate of its own. */
async function opened(request: { hosts: readonly string[]; fromMs?: number; days?: number }) {
  const { key, certificate } = createCertificate({ ...OF_NODE, ...request }, AUTHORITY)
  const given = new Map([
    ['listeners', 'SSL://127.0.0.1:9093'],
    ['listener.security.protocol.map', 'SSL:SSL,CONTROLLER:PLAINTEXT'],
    ['ssl.keystore.key', key],
    ['ssl.keystore.certificate.chain', certificate],
  ])
  const warnings: string[] = []
  const log = { warn: (text: string) => warnings.push(text), background: () => undefined }
  const clock = new ManualClock({ startMs: Date.now(), soon: fn => fn() })
  const env = { clock, log, net: {}, disk: {} } as unknown as Env
  const { settings } = loadSettings({ given })
  const certificates = new ListenerCertificates(env, 'SSL', { current: settings })
  await certificates.open()
  certificates.close()
  return { certificates, warnings }
}

t.test('a certificate that is for another host than clients are told is named', async t => {
  const { certificates: ofNames, warnings } = await opened({
    hosts: ['kafka.example', '*.wild.example'],
    days: 7,
  })
  const asTold = { isAsReached: false }
  t.equal(ofNames.hostProblem('kafka.example', asTold), null)
  t.equal(ofNames.hostProblem('kafka.wild.example', asTold), null)
  t.match(
    ofNames.hostProblem('10.0.0.1', asTold),
    /advertised as 10\.0\.0\.1, .* for kafka\.example, /,
  )
  t.match(ofNames.hostProblem('kafka1', { isAsReached: true }), /advertised as kafka1, /)
  t.same(warnings, [], 'it lives for days, and has just begun')
  const old = { fromMs: Date.now() - 6 * DAY_MS, days: 7 }
  const { certificates: ofAddress, warnings: atEnd } = await opened({ hosts: ['10.0.0.1'], ...old })
  t.equal(ofAddress.hostProblem('10.0.0.1', asTold), null)
  t.equal(ofAddress.hostProblem('kafka1', { isAsReached: true }), null, 'they are told the address')
  t.match(atEnd, [/expires in 1 day:/])
})
