// Reads the key and trust stores of Kafka's settings in any format and returns the PEM text that
// TLS needs. The format is detected from the bytes: Java also reads a PKCS12 file if
// ssl.keystore.type says JKS.
//
// Invariant: no error contains a password or a part of a key.

import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto'
import { errorMessage } from '@weir/core'
import { isJks, readJks } from './jks.ts'
import { readPkcs12 } from './pkcs12.ts'

export interface StorePasswords {
  /** Null: not given. */
  readonly store: string | null
  /** The password of the key, if it has its own. */
  readonly key: string | null
}

/** A key with its certificate, which is followed by the chain. */
export interface KeyPair {
  readonly key: string
  readonly certificate: string
}

const BEGIN = '-----BEGIN '
/**
 * A part of a PEM text. In .properties files it often is a single line, with blanks where lines ended: Kafka
 * reads that, and OpenSSL does not.
 */
const PART = /-----BEGIN ([A-Z0-9 ]+)-----([A-Za-z0-9+/=\s]+)-----END \1-----/g
const LINE = /.{1,64}/g
const CERTIFICATES = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g
const PRIVATE_KEY = /-----BEGIN ([A-Z ]*)PRIVATE KEY-----[\s\S]*?-----END \1PRIVATE KEY-----/

/**
 * Returns the key and its certificates. Throws an Error that describes the problem with the store.
 */
export function readKeyStore(bytes: Buffer, passwords: StorePasswords): KeyPair {
  if (isPem(bytes)) return keyPairOfPem(bytes.toString(), passwords.key)
  if (isJks(bytes)) {
    const [entry] = readJks(bytes, passwords.store, passwords.key ?? passwords.store).keys
    if (entry === undefined)
      throw new Error('none of its keys can be decrypted with the given passwords')
    return { key: pemOfKey(entry.key), certificate: entry.chain.map(pemOf).join('') }
  }
  const { keys, certificates } = pkcs12Of(bytes, passwords.store ?? passwords.key)
  const [key] = keys
  if (key === undefined) throw new Error('it has no private key')
  const pem = pemOfKey(key)
  return { key: pem, certificate: chainOf(pem, certificates).map(pemOf).join('') }
}

/**
 * Returns all certificates of a trust store. Throws an Error that describes the problem with it.
 */
export function readTrustStore(bytes: Buffer, password: string | null): string {
  let certificates: readonly string[]
  if (isPem(bytes)) certificates = inLines(bytes.toString()).match(CERTIFICATES) ?? []
  else if (isJks(bytes)) {
    const { trusted } = readJks(bytes, password, null)
    certificates = trusted.map(pemOf)
  } else certificates = pkcs12Of(bytes, password).certificates.map(pemOf)
  if (certificates.length === 0) throw new Error('it has no certificates')
  for (const certificate of certificates) checkCertificate(certificate)
  return certificates.map(each => `${each.trim()}\n`).join('')
}

/**
 * Reads the text of ssl.keystore.key and ssl.keystore.certificate.chain, or of a file with both.
 */
export function keyPairOfPem(text: string, password: string | null): KeyPair {
  const pem = inLines(text)
  const [key] = PRIVATE_KEY.exec(pem) ?? []
  const certificates = pem.match(CERTIFICATES) ?? []
  if (key === undefined) throw new Error('it has no private key')
  if (certificates.length === 0) throw new Error('it has no certificate')
  for (const certificate of certificates) checkCertificate(certificate)
  const parsed = privateKeyOf(key, password)
  if (!new X509Certificate(certificates[0] ?? '').checkPrivateKey(parsed)) {
    throw new Error('its first certificate does not match its key')
  }
  const plain = parsed.export({ format: 'pem', type: 'pkcs8' }).toString()
  return { key: plain, certificate: certificates.map(each => `${each}\n`).join('') }
}

function privateKeyOf(key: string, password: string | null): KeyObject {
  try {
    return createPrivateKey({ key, ...(password === null ? {} : { passphrase: password }) })
  } catch {
    // OpenSSL's messages do not help the operator.
    const isEncrypted = key.includes('ENCRYPTED')
    throw new Error(
      isEncrypted ? 'the password of its key is missing or wrong' : 'its key is invalid',
    )
  }
}

function isPem(bytes: Buffer): boolean {
  return bytes.includes(BEGIN)
}

function inLines(pem: string): string {
  return pem.replace(PART, (_, what: string, base64: string) => {
    const lines = base64.replace(/\s/g, '').match(LINE) ?? []
    return [`-----BEGIN ${what}-----`, ...lines, `-----END ${what}-----`].join('\n')
  })
}

function checkCertificate(pem: string): void {
  try {
    new X509Certificate(pem)
  } catch {
    throw new Error('one of its certificates is invalid')
  }
}

function pkcs12Of(bytes: Buffer, password: string | null): ReturnType<typeof readPkcs12> {
  try {
    return readPkcs12(bytes, password ?? '')
  } catch (error) {
    const isPassword = errorMessage(error).includes('password')
    throw new Error(
      isPassword ? 'its password is missing or wrong' : 'it is neither PEM, PKCS12 nor JKS',
    )
  }
}

/** The certificate of the key, followed by its issuers. */
function chainOf(key: string, certificates: readonly Buffer[]): Buffer[] {
  const parsed = certificates.map(raw => new X509Certificate(raw))
  const privateKey = createPrivateKey(key)
  let next = parsed.find(each => each.checkPrivateKey(privateKey))
  if (next === undefined) throw new Error('it has no certificate for its key')
  const chain: X509Certificate[] = []
  while (next !== undefined && !chain.includes(next)) {
    const current: X509Certificate = next
    chain.push(current)
    next = parsed.find(each => each !== current && current.checkIssued(each))
  }
  return chain.map(each => each.raw)
}

function pemOfKey(der: Buffer): string {
  const key = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' })
  return key.export({ format: 'pem', type: 'pkcs8' }).toString()
}

function pemOf(der: Buffer): string {
  return new X509Certificate(der).toString()
}
