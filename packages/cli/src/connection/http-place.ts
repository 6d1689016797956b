// Asks a broker where its HTTP listener is.
import { type Address, Connection, parseAddresses } from '@weir/client'
import { hostBeforePort, isWildcard } from '@weir/core'
import { consoleCallApi } from '@weir/protocol'
import { CommandError, UsageError } from '../errors.ts'
import type { CliIo } from '../io/io.ts'
import { bootstrapText, type ConnectArguments, commandEnv, timeoutMsOf } from './connect.ts'

export interface HttpPlace {
  readonly broker: Address
  /** The address, ending in a slash. */
  readonly url: string
  /** A code for one login to the console; null where users have passwords. */
  readonly code: string | null
}

/** The HTTP listener of the first bootstrap broker. Throws CommandError or ClientError. */
export async function findHttpPlace(io: CliIo, args: ConnectArguments): Promise<HttpPlace> {
  const [broker] = parseAddresses(bootstrapText(io, args)) ?? []
  if (broker === undefined) throw new UsageError('--bootstrap takes HOST:PORT')
  const timeoutMs = timeoutMsOf(args)
  const options = { clientId: 'weir', connectTimeoutMs: timeoutMs, requestTimeoutMs: timeoutMs }
  const connection = await Connection.open(commandEnv(io, args), broker, options)
  try {
    const { errorCode, body } = await connection.requestAt(consoleCallApi, 0, {
      principalType: 'User',
      principalName: 'ANONYMOUS',
      host: '',
      mayChange: false,
      method: 'POST',
      path: 'node/code',
      body: Buffer.alloc(0),
    })
    if (errorCode !== 0) {
      throw new CommandError('the node did not issue a login code: open its HTTP address directly')
    }
    const { listen, scheme, code } = JSON.parse(body.toString('utf8')) as {
      readonly listen: string
      readonly scheme: string
      readonly code: string | null
    }
    if (listen === 'off') throw new CommandError('weir.http.listen of this node is off')
    const colon = listen.lastIndexOf(':')
    const listenHost = listen.slice(0, colon)
    const name = isWildcard(listenHost) ? hostBeforePort(broker.host) : listenHost
    return { broker, url: `${scheme}://${name}:${listen.slice(colon + 1)}/`, code }
  } finally {
    connection.close()
  }
}
