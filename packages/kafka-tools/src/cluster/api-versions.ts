// kafka-broker-api-versions
import { liveBrokers } from '@weir/client'
import { apiByKey } from '@weir/protocol'
import { requireOptions } from '../parsing/option-parser.ts'
import type { KafkaTool, ToolContext } from '../tool.ts'

/** Those that Kafka's own client may ask a broker for, as ranges of keys. */
const CLIENT_APIS: readonly (readonly [number, number])[] = [
  [0, 3],
  [8, 51],
  [55, 55],
  [57, 57],
  [60, 61],
  [64, 66],
  [68, 69],
  [71, 72],
  [74, 81],
  [83, 94],
]

/** One that this client does not know, since only brokers with a plugin serve it. */
const TOPOLOGY_KEY = 93
const TOPOLOGY_API = {
  name: 'StreamsGroupTopologyDescriptionUpdate',
  minVersion: 0,
  maxVersion: 0,
}

export const apiVersionsTool: KafkaTool = {
  description: 'This tool helps to retrieve broker version information.',
  options: {
    'bootstrap-server': { value: 'required', doc: 'REQUIRED: The server to connect to.' },
    'command-config': { value: 'required', doc: 'A file of client settings.' },
  },
  async run(context) {
    requireOptions(context.options, 'bootstrap-server')
    return await printApiVersions(context)
  },
}

/** What each broker serves. */
export async function printApiVersions(context: ToolContext): Promise<number> {
  const { cluster } = context
  for (const { nodeId, host, port, rack, isFenced } of await liveBrokers(cluster)) {
    const { versions } = await cluster.connectionTo(nodeId)
    const known = CLIENT_APIS.flatMap(([first, last]) =>
      Array.from({ length: last - first + 1 }, (_, index) => first + index),
    )
    const keys = [...new Set([...known, ...versions.keys()])].sort((a, b) => a - b)
    const lines = keys.map(key => `\t${describe(key, versions.get(key))}`)
    context.print(
      `${host}:${port} (id: ${nodeId} rack: ${rack} isFenced: ${isFenced}) -> (\n` +
        `${lines.join(',\n')}\n)\n`,
    )
  }
  return 0
}

interface Range {
  readonly minVersion: number
  readonly maxVersion: number
}

/** `Fetch(1): 4 to 18 [usable: 18]` */
function describe(key: number, served: Range | undefined): string {
  const api = key === TOPOLOGY_KEY ? TOPOLOGY_API : apiByKey(key)
  const name = `${api?.name ?? 'UNKNOWN'}(${key})`
  if (served === undefined) return `${name}: UNSUPPORTED`
  const { minVersion, maxVersion } = served
  const range = minVersion === maxVersion ? `${minVersion}` : `${minVersion} to ${maxVersion}`
  if (api === undefined) return `${name}: ${range}`
  const usable = Math.min(maxVersion, api.maxVersion)
  if (usable >= minVersion && usable >= api.minVersion)
    return `${name}: ${range} [usable: ${usable}]`
  return `${name}: ${range} [unusable: node too ${maxVersion < api.minVersion ? 'old' : 'new'}]`
}
