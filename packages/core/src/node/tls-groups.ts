// The key exchanges that a server accepts: those of this machine's OpenSSL, without the large ones over
// finite fields. Before OpenSSL 3.5 a client may choose one of 8,192 bits, which costs it nothing and the
// server 150 ms (CVE-2002-20001).
//
// Node cannot list them, and a list of our own would override what an operator has forbidden. So they are
// read from the hello that a client on this machine would send.

import { Duplex } from 'node:stream'
import tls from 'node:tls'

const SUPPORTED_GROUPS = 10
/** Record header, handshake header, version and random bytes. */
const HELLO_FIXED_BYTES = 5 + 4 + 2 + 32
/** ffdhe4096, ffdhe6144 and ffdhe8192. */
const SLOW_GROUPS = [258, 259, 260]
const NAMES: Readonly<Record<number, string>> = {
  23: 'P-256',
  24: 'P-384',
  25: 'P-521',
  29: 'X25519',
  30: 'X448',
  256: 'ffdhe2048',
  257: 'ffdhe3072',
  4588: 'X25519MLKEM768',
}

let known: string | undefined

/** The value for `ecdhCurve`. */
export function serverGroups(): string {
  known ??= withoutSlowGroups(clientHello())
  return known
}

/** 'auto' if the hello offers no slow group, or nothing else. */
export function withoutSlowGroups(hello: Buffer | null): string {
  const ids = hello === null ? [] : groupsOf(hello)
  if (!ids.some(id => SLOW_GROUPS.includes(id))) return 'auto'
  return ids.flatMap(id => NAMES[id] ?? []).join(':') || 'auto'
}

/** Null where it is not written at once, as in Bun. */
export function clientHello(options: tls.ConnectionOptions = {}): Buffer | null {
  const written: Buffer[] = []
  const socket = new Duplex({
    read: () => undefined,
    write: (chunk: Buffer, _encoding, done) => {
      written.push(Buffer.from(chunk))
      done()
    },
  })
  // No certificate is checked, and loading the trusted ones takes long.
  const client = tls.connect({ ...options, socket, ca: [] })
  client.on('error', () => undefined).destroy()
  return written[0] ?? null
}

function groupsOf(hello: Buffer): number[] {
  let at = HELLO_FIXED_BYTES
  // The session id, the cipher suites and the compression methods, each after its length.
  for (const lengthBytes of [1, 2, 1]) at += lengthBytes + hello.readUIntBE(at, lengthBytes)
  for (at += 2; at < hello.length; at += 4 + hello.readUInt16BE(at + 2)) {
    if (hello.readUInt16BE(at) !== SUPPORTED_GROUPS) continue
    const length = hello.readUInt16BE(at + 4) / 2
    return Array.from({ length }, (_, index) => hello.readUInt16BE(at + 6 + 2 * index))
  }
  return []
}
