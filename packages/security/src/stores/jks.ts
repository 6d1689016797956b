// Java's own key store format (JKS), which keytool wrote before PKCS12 and which is still in use.
// Certificates are stored in plain form. Keys are encrypted with Sun's scheme, a stream of SHA-1
// hashes, which offers little protection.

import { createHash } from 'node:crypto'

const MAGIC = 0xfeedfeed
const PRIVATE_KEY = 1
const TRUSTED_CERTIFICATE = 2
const DIGEST_BYTES = 20
/** A constant of the format, hashed between the password and the contents. */
const PHRASE = 'Mighty Aphrodite'

export interface JksContents {
  /** Keys as PKCS8 in DER, with their certificate chains. */
  readonly keys: readonly { readonly key: Buffer; readonly chain: readonly Buffer[] }[]
  readonly trusted: readonly Buffer[]
}

export function isJks(bytes: Buffer): boolean {
  return bytes.length >= 4 && bytes.readUInt32BE(0) === MAGIC
}

/**
 * Reads a key store. With `password` null the contents are not checked and keys cannot be read.
 * Throws an Error for a wrong password.
 */
export function readJks(
  bytes: Buffer,
  password: string | null,
  keyPassword: string | null = password,
): JksContents {
  const body = bytes.subarray(0, -DIGEST_BYTES)
  if (password !== null) {
    const digest = sha1(javaChars(password), Buffer.from(PHRASE), body)
    if (!digest.equals(bytes.subarray(-DIGEST_BYTES))) throw new Error('the password is wrong')
  }
  const reader = new JksReader(body)
  reader.int()
  const version = reader.int()
  const keys: { key: Buffer; chain: Buffer[] }[] = []
  const trusted: Buffer[] = []
  const count = reader.int()
  for (let i = 0; i < count; i++) {
    const tag = reader.int()
    reader.text()
    reader.skip(8)
    if (tag === PRIVATE_KEY) {
      const hidden = reader.bytes()
      const chain: Buffer[] = []
      const length = reader.int()
      for (let j = 0; j < length; j++) chain.push(reader.certificate(version))
      if (keyPassword !== null) keys.push({ key: revealed(hidden, keyPassword), chain })
    } else if (tag === TRUSTED_CERTIFICATE) trusted.push(reader.certificate(version))
    else throw new Error(`entry ${i + 1} is of an unknown kind`)
  }
  return { keys, trusted }
}

/**
 * Decrypts a key. It follows a header of fixed length: salt, encrypted key, hash of password and
 * key.
 */
function revealed(hidden: Buffer, password: string): Buffer {
  const chars = javaChars(password)
  // In an EncryptedPrivateKeyInfo, the encrypted bytes are the last element.
  const at = hidden.indexOf(Buffer.from('2b060104012a02110101', 'hex'))
  if (at < 0) throw new Error('the key is encrypted with an unsupported algorithm')
  const octets = hidden.indexOf(0x04, at + 10)
  const short = hidden.readUInt8(octets + 1)
  const start = octets + 2 + (short < 0x80 ? 0 : short & 0x7f)
  const salt = hidden.subarray(start, start + DIGEST_BYTES)
  const secret = hidden.subarray(start + DIGEST_BYTES, -DIGEST_BYTES)
  const key = Buffer.alloc(secret.length)
  let digest = salt
  for (let i = 0; i < secret.length; i++) {
    if (i % DIGEST_BYTES === 0) digest = sha1(chars, digest)
    key[i] = (secret[i] ?? 0) ^ (digest[i % DIGEST_BYTES] ?? 0)
  }
  if (!sha1(chars, key).equals(hidden.subarray(-DIGEST_BYTES))) {
    throw new Error('the password of the key is wrong')
  }
  return key
}

function javaChars(password: string): Buffer {
  return Buffer.from(password, 'utf16le').swap16()
}

function sha1(...parts: readonly Buffer[]): Buffer {
  const hash = createHash('sha1')
  for (const part of parts) hash.update(part)
  return hash.digest()
}

/** Reads values in sequence. Throws a RangeError at the end of the file. */
class JksReader {
  readonly #bytes: Buffer
  #at = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  int(): number {
    this.#at += 4
    return this.#bytes.readUInt32BE(this.#at - 4)
  }

  text(): string {
    const length = this.#bytes.readUInt16BE(this.#at)
    this.#at += 2
    return this.#take(length).toString()
  }

  bytes(): Buffer {
    return this.#take(this.int())
  }

  skip(count: number): void {
    this.#take(count)
  }

  /** Reads a certificate. Version 1 does not store its type. */
  certificate(version: number): Buffer {
    if (version > 1) this.text()
    return this.bytes()
  }

  #take(count: number): Buffer {
    const end = this.#at + count
    if (end > this.#bytes.length) throw new RangeError('the file is truncated')
    const taken = this.#bytes.subarray(this.#at, end)
    this.#at = end
    return taken
  }
}
