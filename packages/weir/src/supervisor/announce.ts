// The message of `weir start --brokers N` when all nodes serve clients.
import { formatAddress } from '@weir/client'
import { VERSION } from '../version.ts'
import { type PlannedNode, reachableHost } from './plan-nodes.ts'

/** `options` is what each command needs to connect, with a blank in front. */
export function announceCluster(
  nodes: readonly PlannedNode[],
  { command, consoleUrl }: { readonly command: string; readonly consoleUrl: string | null },
  options = ` --bootstrap ${addressesOf(nodes)}`,
): void {
  process.stdout.write(readyLine(nodes))
  if (!process.stderr.isTTY) return
  process.stderr.write(
    `Try in another terminal: ${command} cluster describe${options}\n` +
      `                         ${command} topics create hello --replicas ${Math.min(3, nodes.length)}${options}\n` +
      (consoleUrl === null ? '' : `Web console: ${consoleUrl}\n`) +
      'Ctrl-C stops the nodes.\n',
  )
}

/** `weir 1.0.0 ready: nodes 1-3 at 127.0.0.1:9092,127.0.0.1:9093,127.0.0.1:9094, data in ./data/node-1 ...` */
export function readyLine(nodes: readonly PlannedNode[]): string {
  const ids = nodes.map(node => node.nodeId)
  const [first] = ids
  const last = ids.at(-1)
  const which = first === last ? `node ${first}` : `nodes ${first}-${last}`
  const directories = nodes.flatMap(node => node.directories).join(' ')
  return `weir ${VERSION} ready: ${which} at ${addressesOf(nodes)}, data in ${directories}\n`
}

/** The addresses in the form of --bootstrap. */
function addressesOf(nodes: readonly PlannedNode[]): string {
  return nodes
    .flatMap(({ clients: [first] }) =>
      first === undefined ? [] : formatAddress({ ...first, host: reachableHost(first.host) }),
    )
    .join(',')
}
