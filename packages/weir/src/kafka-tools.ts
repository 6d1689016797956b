// Entry of the scripts in bin/kafka. Those that need the broker itself are of this package.
import { type OtherTool, runKafkaToolProcess } from '@weir/kafka-tools'

const OWN_TOOLS: ReadonlyMap<string, OtherTool> = new Map<string, OtherTool>([
  [
    'kafka-server-start',
    async (io, script, words) =>
      await (await import('./kafka-server.ts')).startKafkaServer(io, script, words),
  ],
  [
    'kafka-server-stop',
    async (io, _, words) => (await import('./kafka-server.ts')).stopKafkaServer(io, words),
  ],
])

await runKafkaToolProcess(OWN_TOOLS)
