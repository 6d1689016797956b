// The folder of `weir start --secure` years later.

import { randomBytes, X509Certificate } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createCertificate } from '@weir/security'
import t from 'tap'
import { adoptAdvertised, openSecureFolder } from './secure-folder.ts'

const PLACES = { listen: '127.0.0.1:9093', brokers: 1 }
const DAY_MS = 86_400_000

t.test('a certificate that ends soon is renewed by the next start, and no other', t => {
  const path = mkdtempSync(join(tmpdir(), 'weir-secure-'))
  t.teardown(() => rmSync(path, { recursive: true, force: true }))
  const read = (name: string) => readFileSync(join(path, name), 'utf8')
  const daysLeft = () =>
    (Date.parse(new X509Certificate(read('node.pem')).validTo) - Date.now()) / DAY_MS
  openSecureFolder(path, PLACES)
  const made = read('node.pem')
  t.ok(daysLeft() > 800)
  openSecureFolder(path, PLACES)
  t.equal(read('node.pem'), made)
  const request = { name: 'node', hosts: ['db.example'], fromMs: Date.now(), days: 20 }
  const authority = { certificate: read('ca.pem'), key: read('ca.key') }
  const old = createCertificate({ ...request, serial: randomBytes(9) }, authority)
  writeFileSync(join(path, 'node.pem'), old.key + old.certificate + authority.certificate)
  openSecureFolder(path, PLACES)
  t.ok(daysLeft() > 800)
  t.match(new X509Certificate(read('node.pem')).subjectAltName, /db\.example/)
  t.end()
})

t.test(
  'a machine with another address, as a container after each start, gets a certificate for it',
  t => {
    const path = mkdtempSync(join(tmpdir(), 'weir-secure-'))
    t.teardown(() => rmSync(path, { recursive: true, force: true }))
    const read = (name: string) => readFileSync(join(path, name), 'utf8')
    const everywhere = { listen: '0.0.0.0:9093', brokers: 1 }
    openSecureFolder(path, everywhere)
    const request = { name: 'node', hosts: ['192.0.2.1'], fromMs: Date.now(), days: 800 }
    const authority = { certificate: read('ca.pem'), key: read('ca.key') }
    const old = createCertificate({ ...request, serial: randomBytes(9) }, authority)
    writeFileSync(join(path, 'node.pem'), old.key + old.certificate + authority.certificate)
    t.match(
      openSecureFolder(path, PLACES),
      { isRenewed: true },
      'the settings say where it listens',
    )
    t.match(openSecureFolder(path, everywhere), { isRenewed: false })
    const { subjectAltName } = new X509Certificate(read('node.pem'))
    t.match(subjectAltName, /IP Address:192\.0\.2\.1/, 'a node that runs with the file takes it')
    t.end()
  },
)

t.test('half of an authority is told, and no other one made in its place', t => {
  const path = mkdtempSync(join(tmpdir(), 'weir-secure-'))
  t.teardown(() => rmSync(path, { recursive: true, force: true }))
  writeFileSync(join(path, 'ca.key'), 'copied')
  t.throws(() => openSecureFolder(path, PLACES), { message: /only ca\.key exists/ })
  t.equal(readFileSync(join(path, 'ca.key'), 'utf8'), 'copied')
  t.end()
})

t.test(
  'the address that clients are told is in their files, and its host in the certificate',
  t => {
    const path = mkdtempSync(join(tmpdir(), 'weir-secure-'))
    t.teardown(() => rmSync(path, { recursive: true, force: true }))
    const read = (name: string) => readFileSync(join(path, name), 'utf8')
    const folder = openSecureFolder(path, { listen: '0.0.0.0:9093', brokers: 1 })
    adoptAdvertised(folder, { host: 'kafka.example', port: 0 })
    t.match(read('client.properties'), /^bootstrap\.servers=kafka\.example:9093$/m)
    const made = read('node.pem')
    t.match(new X509Certificate(made).subjectAltName, /kafka\.example/)
    const again = openSecureFolder(path, { listen: '0.0.0.0:9093', brokers: 1 })
    adoptAdvertised(again, { host: 'kafka.example', port: 9093 })
    t.equal(read('node.pem'), made)
    adoptAdvertised(again, { host: '2001:db8::1', port: 9094 })
    t.match(new X509Certificate(read('node.pem')).subjectAltName, /2001:DB8/i)
    t.match(read('client.properties'), /=kafka\.example:9093$/m, 'what clients have stays')
    t.end()
  },
)
