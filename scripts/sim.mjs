// `npm run sim -- WHAT --seed N | --seeds COUNT [--from N]`: prepares the checkout, then runs the simulation of
// packages/sim, one run a seed. WHAT is nothing for the consensus alone, or
//   --quorum        its driver, storage and transport
//   --controller    three controllers, with simulated brokers and clients
//   --node          one node with producers and consumers
//   --cluster       whole nodes, producers, readers, groups, operators; with --queues users of queues
//   --combined      whole nodes with a random mix of features; --switches dedup,compaction chooses them
//   --shares        share groups and queues on partitions in memory
//   --transactions  whole nodes with transactions and exactly-once jobs; with --core only their state
//                   machines and logs, 100 times faster
//
// A failure prints its seed, which together with the commit is the whole report. A single seed prints its
// options and the end of its diary: --lines 5000 for more, --faults kill,pause for only these.
// `--cluster --hunt COUNT` stops at the first seed that fails.
//
// Planted bugs, one after the other, and which seed notices each: `--hunt COUNT` for the consensus,
// `--cluster --planted`, `--shares --planted` and `--transactions --planted`; `--bug NAME` for one of them.
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { showHelp } from './lib/options.mjs'
import { prepare, ROOT } from './prepare.mjs'

const words = process.argv.slice(2)
if (!words.some(word => ['--seed', '--seeds', '--hunt', '--planted'].includes(word))) showHelp()
await prepare()
await import(pathToFileURL(join(ROOT, 'packages', 'sim', 'dist', 'main.js')).href)
