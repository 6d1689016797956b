// The `weir` program: the command line plus `weir start`. Only this package can have that command,
// since it knows the broker. The broker's code is loaded when `weir start` needs it.
import { fileURLToPath } from 'node:url'
import { runCliProcess } from '@weir/cli'
import { startEntry } from './start-entry.ts'
import { VERSION } from './version.ts'

await runCliProcess({
  version: VERSION,
  extraCommands: [startEntry(fileURLToPath(import.meta.url))],
})
