// The entry of `weir start` in the tree of commands. It loads the broker's code only when it runs.
import type { Command } from '@weir/cli'

/** `script` is the program of this process. */
export function startEntry(script: string): {
  usage: string
  describe: string
  load: () => Promise<Command>
} {
  return {
    usage: 'start',
    describe: 'Run a node, or with --brokers a whole cluster on this machine',
    load: async () => (await import('./start-command.ts')).startCommandOf(script),
  }
}
