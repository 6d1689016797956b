import type { ClientTls, Env, Socket } from '@weir/core'
import { MemoryDisk } from '@weir/core/memory'
import { createAuthority } from '@weir/security'
import t from 'tap'
import {
  type ClientSecurity,
  clientSecurityOf,
  IN_THE_CLEAR,
  opensslCiphers,
} from './client-security.ts'
import { secureEnv } from './secure-net.ts'
import { SessionFrames } from './session-frames.ts'

const JAAS = 'org.x.ScramLoginModule required username="u" password="hunter2";'

const of = (settings: Record<string, string>): ClientSecurity =>
  clientSecurityOf(new Map(Object.entries(settings)))

t.test('what a client cannot honour is refused, and no message has the password', t => {
  const sasl = { 'security.protocol': 'SASL_SSL', 'sasl.jaas.config': JAAS }
  const refused: [string, Record<string, string>, RegExp][] = [
    [
      'an unknown protocol',
      { 'security.protocol': 'TLS' },
      /'TLS' is not supported: use one of PLAINTEXT, SSL/,
    ],
    ['Kerberos, the default', sasl, /sasl\.mechanism GSSAPI is not supported: use PLAIN/],
    ['no user', { ...sasl, 'sasl.mechanism': 'PLAIN', 'sasl.jaas.config': '' }, /needs username/],
    [
      'a broken configuration',
      { ...sasl, 'sasl.mechanism': 'PLAIN', 'sasl.jaas.config': JAAS.slice(0, -1) },
      /sasl\.jaas\.config: .* semicolon/,
    ],
    [
      'a class that encrypts',
      { 'security.protocol': 'SSL', 'ssl.engine.factory.class': 'org.x.Y' },
      /ssl\.engine\.factory\.class names a Java class/,
    ],
    [
      'a class that logs in',
      { ...sasl, 'sasl.mechanism': 'PLAIN', 'sasl.login.callback.handler.class': 'org.x.Y' },
      /cannot load/,
    ],
    ['no token', { ...sasl, 'sasl.mechanism': 'OAUTHBEARER' }, /token\.endpoint\.url/],
    ['old TLS', { 'security.protocol': 'SSL', 'ssl.enabled.protocols': 'TLSv1' }, /only TLSv1\.2/],
  ]
  for (const [name, settings, message] of refused) {
    t.throws(() => of(settings), { kind: 'security', message }, name)
    t.throws(() => of(settings), { message: /^(?!.*hunter2)/ }, name)
  }
  t.end()
})

t.test('settings of Kafka clients mean what they mean there', t => {
  t.equal(of({}), IN_THE_CLEAR)
  t.equal(of({ 'security.protocol': 'plaintext' }), IN_THE_CLEAR)
  const ssl = of({ 'security.protocol': 'ssl' })
  t.match(ssl, {
    login: null,
    tls: { checksHostName: true, trustStore: null, maxVersion: 'TLSv1.3' },
  })
  const unchecked = { 'security.protocol': 'SSL', 'ssl.endpoint.identification.algorithm': '' }
  t.match(of(unchecked).tls, { checksHostName: false })
  const ciphers = 'TLS_AES_256_GCM_SHA384,TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256'
  t.match(of({ 'security.protocol': 'SSL', 'ssl.cipher.suites': ciphers }).tls, {
    ciphers: 'TLS_AES_256_GCM_SHA384:ECDHE-RSA-AES128-GCM-SHA256',
  })
  const java = [
    'TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256',
    'TLS_RSA_WITH_AES_256_CBC_SHA',
    'TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256',
  ]
  const names = 'ECDHE-RSA-AES128-SHA256:AES256-SHA:ECDHE-ECDSA-CHACHA20-POLY1305'
  t.equal(opensslCiphers(java), names)
  const scram = { 'sasl.mechanism': 'SCRAM-SHA-512', 'sasl.jaas.config': JAAS }
  t.match(of({ 'security.protocol': 'SASL_PLAINTEXT', ...scram }), {
    tls: null,
    login: { mechanism: 'SCRAM-SHA-512', user: 'u', password: 'hunter2', isToken: false },
  })
  t.end()
})

t.test('frames of the log-in are taken out of the others, however they are cut', t => {
  const frame = (id: number, bytes: number) => {
    const made = Buffer.alloc(8 + bytes, id & 0xff)
    made.writeInt32BE(4 + bytes)
    made.writeInt32BE(id, 4)
    return made
  }
  const all = [frame(1, 20), frame(-1, 9), frame(2, 0), frame(-2, 0), frame(-3, 30), frame(3, 7)]
  const stream = Buffer.concat(all)
  const others = Buffer.concat([all[0], all[2], all[5]] as Buffer[])
  for (let size = 1; size <= stream.length; size++) {
    const own: number[] = []
    const rest: Buffer[] = []
    const frames = new SessionFrames({
      isOwn: id => id < 0,
      onOwn: each => own.push(each.readInt32BE(0), each.length),
      onOther: chunk => rest.push(Buffer.from(chunk)),
    })
    for (let at = 0; at < stream.length; at += size) frames.push(stream.subarray(at, at + size))
    t.same(own, [-1, 13, -2, 4, -3, 34], `in pieces of ${size}`)
    t.ok(Buffer.concat(rest).equals(others), `in pieces of ${size}`)
  }
  t.end()
})

t.test(
  'a renewed certificate is shown by the next connection, and a broken one is not',
  async t => {
    let nowMs = 1
    const disk = new MemoryDisk(() => nowMs++)
    await disk.mkdir('/tls')
    const write = async (text: string) => {
      const file = await disk.open('/tls/new.pem', 'write')
      await file.write([Buffer.from(text)], 0)
      await file.close()
      await disk.rename('/tls/new.pem', '/tls/node.pem')
    }
    const shown: (ClientTls | undefined)[] = []
    const warnings: string[] = []
    const net = {
      connect: async ({ tls }: { readonly tls?: ClientTls }) => {
        shown.push(tls)
        return {} as Socket
      },
    }
    const log = { warn: (message: string) => warnings.push(message) }
    const settings = { 'security.protocol': 'SSL', 'ssl.keystore.location': '/tls/node.pem' }
    const secure = secureEnv({ disk, net, log } as unknown as Env, of(settings))
    const connect = () => secure.net.connect({ host: 'node', port: 1, timeoutMs: 1 })
    const request = { fromMs: 0, days: 1, serial: Buffer.from([1]) }
    const { key, certificate } = createAuthority({ ...request, name: 'node', hosts: [] })
    await write(key + certificate)
    await connect()
    await connect()
    t.equal(shown[1], shown[0], 'the file is read once')
    await write('half of a')
    await connect()
    t.equal(shown[2], shown[0])
    t.match(warnings, [/keeping the old one/])
    await write(key + certificate + certificate)
    await connect()
    t.ok((shown[3]?.certificate?.length ?? 0) > (shown[0]?.certificate?.length ?? 0))
  },
)
