// Connections for the requests that are encoded and decoded each time, unlike those of the bulk loads.

import { type Address, Connection, type ConnectionOptions, parseAddresses } from '@weir/client'
import type { Env } from '@weir/core'
import { BenchError } from './bench-error.ts'
import { CLIENT_ID } from './requests.ts'

const OPTIONS = { clientId: CLIENT_ID, connectTimeoutMs: 5_000, requestTimeoutMs: 35_000 }

/** Parses HOST:PORT; of several, separated by commas, it uses the first. */
export function parseBootstrap(text: string): Address {
  const [address] = parseAddresses(text) ?? []
  if (address === undefined) throw new BenchError(`'${text}' is not HOST:PORT`)
  return address
}

/** Throws ClientError. */
export function connect(
  env: Env,
  address: Address,
  options: Partial<ConnectionOptions> = {},
): Promise<Connection> {
  return Connection.open(env, address, { ...OPTIONS, ...options })
}
