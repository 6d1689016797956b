// The client's side of SCRAM. It ends with the proof that the server knows the password as well.

import { isSameSecret } from './hashes.ts'
import {
  clientProof,
  escapeUser,
  GS2_HEADER,
  MAX_ITERATIONS,
  MIN_ITERATIONS,
  parseBase64,
  type ScramMechanism,
  saltPassword,
} from './scram.ts'

export interface ScramClientParts {
  readonly mechanism: ScramMechanism
  readonly user: string
  readonly password: string
  /** Whether the user is the id of a delegation token and the password its HMAC in base64. */
  readonly isToken: boolean
  /** Printable, without commas, and new for every authentication. */
  readonly nonce: string
}

export class ScramClient {
  readonly #parts: ScramClientParts
  readonly #firstBare: string
  #serverSignature: Buffer | null = null

  constructor(parts: ScramClientParts) {
    this.#parts = parts
    const extension = parts.isToken ? ',tokenauth=true' : ''
    this.#firstBare = `n=${escapeUser(parts.user)},r=${parts.nonce}${extension}`
  }

  first(): Buffer {
    return Buffer.from(GS2_HEADER + this.#firstBare)
  }

  /** Responds to the server's challenge. Throws if the challenge cannot be trusted. */
  prove(challenge: Buffer): Buffer {
    const text = challenge.toString()
    const {
      nonce = '',
      salt = '',
      iterations = '',
    } = /^r=(?<nonce>[^,]+),s=(?<salt>[^,]+),i=(?<iterations>\d{1,9})(?:,.*)?$/.exec(text)
      ?.groups ?? {}
    const saltBytes = parseBase64(salt)
    const { mechanism, password } = this.#parts
    if (saltBytes === null || !nonce.startsWith(this.#parts.nonce) || nonce === this.#parts.nonce) {
      throw new Error('the server sent a SCRAM message that does not belong to this authentication')
    }
    const count = Number(iterations)
    if (count < MIN_ITERATIONS || count > MAX_ITERATIONS) {
      throw new Error(
        `the server asks for ${count} iterations, but the allowed range is ${MIN_ITERATIONS} to ${MAX_ITERATIONS}`,
      )
    }
    const salted = saltPassword(mechanism, password, { salt: saltBytes, iterations: count })
    const bare = `c=${Buffer.from(GS2_HEADER).toString('base64')},r=${nonce}`
    const authMessage = Buffer.from(`${this.#firstBare},${text},${bare}`)
    const { proof, serverSignature } = clientProof(mechanism, salted, authMessage)
    this.#serverSignature = serverSignature
    return Buffer.from(`${bare},p=${proof.toString('base64')}`)
  }

  /** Throws if the server does not know the password. */
  verify(final: Buffer): void {
    const signature = parseBase64(/^v=([^,]+)/.exec(final.toString())?.[1] ?? '')
    const expected = this.#serverSignature
    if (expected === null || signature === null || !isSameSecret(signature, expected)) {
      throw new Error('the server could not prove that it knows the password')
    }
  }
}
