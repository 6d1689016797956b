// weir console

import { spawn } from 'node:child_process'
import { type Address, Connection, parseAddresses } from '@weir/client'
import { hostBeforePort, isWildcard } from '@weir/core'
import { consoleCallApi } from '@weir/protocol'
import { defineCommand } from '../command.ts'
import { bootstrapText, commandEnv, timeoutMsOf } from '../connection/connect.ts'
import { CommandError, UsageError } from '../errors.ts'
import { bootstrapOption } from '../options.ts'

interface Place {
  readonly listen: string
  readonly scheme: string
  /** Logs in once; null where users have passwords. */
  readonly code: string | null
}

const OPENERS: Readonly<Record<string, string>> = { darwin: 'open', win32: 'explorer' }

export const consoleCommand = defineCommand({
  positionals: {},
  options: {
    ...bootstrapOption,
    print: { type: 'boolean', default: false, describe: 'Only print the address' },
  },
  examples: [
    ['$0 console', 'in the browser, logged in where the node has no users'],
    ['$0 console --print', 'the address, for another machine or a script'],
  ],
  async run({ io }, args) {
    const [address] = parseAddresses(bootstrapText(io, args)) ?? []
    if (address === undefined) throw new UsageError('--bootstrap is HOST:PORT')
    const timeoutMs = timeoutMsOf(args)
    const options = { clientId: 'weir', connectTimeoutMs: timeoutMs, requestTimeoutMs: timeoutMs }
    const connection = await Connection.open(commandEnv(io, args), address, options)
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
      if (errorCode !== 0) throw new CommandError('this node gives no code: open its HTTP address')
      const url = urlOf(address, JSON.parse(body.toString('utf8')) as Place)
      void io.stdout.write(`${url}\n`)
      if (!args.print) open(url)
      return 0
    } finally {
      connection.close()
    }
  },
})

function urlOf({ host }: Address, { listen, scheme, code }: Place): string {
  if (listen === 'off') throw new CommandError('weir.http.listen of this node is off')
  const colon = listen.lastIndexOf(':')
  const listenHost = listen.slice(0, colon)
  const name = isWildcard(listenHost) ? hostBeforePort(host) : listenHost
  return `${scheme}://${name}:${listen.slice(colon + 1)}/${code === null ? '' : `?code=${code}`}`
}

/** Where there is no browser, the address is on the terminal. */
function open(url: string): void {
  const child = spawn(OPENERS[process.platform] ?? 'xdg-open', [url], {
    stdio: 'ignore',
    detached: true,
  })
  child.on('error', () => undefined)
  child.unref()
}
