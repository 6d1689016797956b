// weir console

import { spawn } from 'node:child_process'
import { defineCommand } from '../command.ts'
import { findHttpPlace } from '../connection/http-place.ts'
import { bootstrapOption } from '../options.ts'

const OPENERS: Readonly<Record<string, string>> = { darwin: 'open', win32: 'explorer' }

export const consoleCommand = defineCommand({
  positionals: {},
  options: {
    ...bootstrapOption,
    print: {
      type: 'boolean',
      default: false,
      describe: 'Print the address without opening a browser',
    },
  },
  examples: [
    ['$0 console', 'open the console; on a node without users, this also logs you in'],
    ['$0 console --print', 'print the address, for another machine or a script'],
  ],
  async run({ io }, args) {
    const place = await findHttpPlace(io, args)
    const url = place.code === null ? place.url : `${place.url}?code=${place.code}`
    void io.stdout.write(`${url}\n`)
    if (!args.print) open(url)
    return 0
  },
})

/** Where there is no browser, the address is on the terminal. */
function open(url: string): void {
  const child = spawn(OPENERS[process.platform] ?? 'xdg-open', [url], {
    stdio: 'ignore',
    detached: true,
  })
  child.on('error', () => undefined)
  child.unref()
}
