// Reads PKCS12, the format that keytool writes today. Node reads only files that contain a key, and
// none of the older encryptions; node-forge reads all of them (docs/internals/decisions).

import { createRequire } from 'node:module'
import type Forge from 'node-forge'

let library: typeof Forge | undefined

/** The library, loaded on first use because it is 1 MB of JavaScript. */
export function forge(): typeof Forge {
  library ??= createRequire(import.meta.url)('node-forge') as typeof Forge
  return library
}

export interface Pkcs12Contents {
  /** PKCS8 in DER. */
  readonly keys: readonly Buffer[]
  /** In the order of the file, chains and trusted certificates together. */
  readonly certificates: readonly Buffer[]
}

/** Reads the file. Throws an Error for a wrong password or invalid data. */
export function readPkcs12(bytes: Buffer, password: string): Pkcs12Contents {
  const { asn1, pki, pkcs12 } = forge()
  const derOf = (value: Forge.asn1.Asn1) => Buffer.from(asn1.toDer(value).getBytes(), 'binary')
  const file = pkcs12.pkcs12FromAsn1(asn1.fromDer(bytes.toString('binary')), false, password)
  const keys: Buffer[] = []
  const certificates: Buffer[] = []
  for (const { safeBags } of file.safeContents) {
    for (const { type, key, cert, asn1: other } of safeBags) {
      if (type === pki.oids['certBag']) {
        certificates.push(derOf(cert ? pki.certificateToAsn1(cert) : other))
      } else if (type === pki.oids['keyBag'] || type === pki.oids['pkcs8ShroudedKeyBag']) {
        // forge parses only RSA keys; others are taken as they are in the file.
        keys.push(derOf(key ? pki.wrapRsaPrivateKey(pki.privateKeyToAsn1(key)) : other))
      }
    }
  }
  return { keys, certificates }
}
