import { createPrivateKey, X509Certificate } from 'node:crypto'
import { readFileSync } from 'node:fs'
import t from 'tap'
import { subjectOf } from '../login/distinguished-name.ts'
import { createAuthority, createCertificate } from './certificates.ts'
import { readKeyStore, readTrustStore } from './key-store.ts'

/**
 * Files written by keytool 17 and openssl 3 with the password `storepass`, by `make-stores.sh` in
 * the same directory.
 */
const file = (name: string) => readFileSync(new URL(`../../testdata/${name}`, import.meta.url))
const passwords = { store: 'storepass', key: null }

t.test('key stores of every format give the same key, its certificate first', t => {
  const expected = new X509Certificate(file('client.pem'))
  for (const name of [
    'client.pem',
    'client.p12',
    'client-keytool.p12',
    'client.jks',
    'client-encrypted.pem',
  ]) {
    const { key, certificate } = readKeyStore(file(name), { ...passwords, key: 'storepass' })
    const chain = certificate.match(/-----BEGIN/g) ?? []
    t.equal(new X509Certificate(certificate).fingerprint256, expected.fingerprint256, name)
    t.ok(expected.checkPrivateKey(createPrivateKey(key)), name)
    t.equal(chain.length, 2, `${name}: the issuer is behind it`)
  }
  t.end()
})

t.test('trust stores of every format give the certificates in them', t => {
  const expected = new X509Certificate(file('ca.pem')).fingerprint256
  for (const name of ['ca.pem', 'trust.jks', 'trust.p12']) {
    t.equal(new X509Certificate(readTrustStore(file(name), 'storepass')).fingerprint256, expected)
  }
  t.equal(new X509Certificate(readTrustStore(file('trust.jks'), null)).fingerprint256, expected)
  t.end()
})

t.test('PEM in a single line, as .properties files have it, is read as Kafka does', t => {
  const inOne = (name: string) => Buffer.from(file(name).toString().trim().replace(/\r?\n/g, ' '))
  for (const name of ['client.pem', 'client-encrypted.pem']) {
    const given = { ...passwords, key: 'storepass' }
    t.same(readKeyStore(inOne(name), given), readKeyStore(file(name), given), name)
  }
  t.equal(readTrustStore(inOne('ca.pem'), null), readTrustStore(file('ca.pem'), null))
  t.end()
})

t.test('a store that cannot be read says why, and no password', t => {
  const wrong = { store: 'hunter2', key: 'hunter2' }
  const cases: [string, () => unknown, RegExp][] = [
    ['jks', () => readKeyStore(file('client.jks'), wrong), /^the password is wrong$/],
    ['p12', () => readKeyStore(file('client.p12'), wrong), /^its password is missing or wrong$/],
    ['pem', () => readKeyStore(file('client-encrypted.pem'), wrong), /^the password of its key is/],
    ['no key', () => readKeyStore(file('ca.pem'), wrong), /^it has no private key$/],
    ['trusted only', () => readKeyStore(file('trust.jks'), passwords), /^none of its keys/],
    [
      'text',
      () => readTrustStore(Buffer.from('hello'), null),
      /^it is neither PEM, PKCS12 nor JKS$/,
    ],
    [
      'cut off',
      () => readTrustStore(file('trust.jks').subarray(0, 90), null),
      /truncated|out of range/,
    ],
    ['empty', () => readTrustStore(Buffer.alloc(0), null), /^it is neither/],
  ]
  for (const [name, read, message] of cases) t.throws(read, { message }, name)
  t.end()
})

t.test('names of certificates are written as Java writes them', t => {
  for (const line of file('names.txt').toString().trim().split('\n')) {
    const [name = '', certificate = ''] = line.split('\t')
    t.equal(subjectOf(Buffer.from(certificate, 'base64')), name)
  }
  t.end()
})

t.test('an authority signs certificates that OpenSSL takes', t => {
  const fromMs = Date.now()
  const request = { name: 'x', hosts: [], fromMs, days: 10, serial: Buffer.from('80ff01', 'hex') }
  const authority = createAuthority({ ...request, name: 'Weir CA' })
  const hosts = ['localhost', '127.0.0.1', '::1', 'broker.example']
  const made = createCertificate({ ...request, name: 'node-1', hosts }, authority)
  const issuer = new X509Certificate(authority.certificate)
  const certificate = new X509Certificate(made.certificate)
  t.ok(certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey))
  t.ok(certificate.checkPrivateKey(createPrivateKey(made.key)))
  t.equal(certificate.checkHost('broker.example'), 'broker.example')
  t.equal(certificate.checkIP('127.0.0.1'), '127.0.0.1')
  t.equal(certificate.checkIP('::1'), '::1')
  t.equal(certificate.checkHost('other.example'), undefined)
  t.equal(subjectOf(certificate.raw), 'CN=node-1,O=Weir')
  t.ok(Date.parse(certificate.validTo) > fromMs + 9 * 86_400_000)
  t.end()
})
