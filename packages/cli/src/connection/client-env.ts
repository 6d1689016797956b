// The real clock, randomness and network for a client in this process. Command-line tools have no
// log: background errors show up in the requests that the tool waits for.
import { ClientError, type ClientSecurity, IN_THE_CLEAR, secureEnv } from '@weir/client'
import type { Env, Logger, WorkerContext, Workers } from '@weir/core'
import { NodeDisk, NodeNet, nodeClock, nodeRandom } from '@weir/core/node'
import { KafkaError } from '@weir/protocol'

const silentLog: Logger = {
  debug() {},
  info() {},
  warn() {},
  error() {},
  child: () => silentLog,
  background(promise) {
    promise.catch((error: unknown) => {
      // An unexpected error is a bug. Throwing it here ends the process; otherwise the tool could
      // wait for ever.
      if (!(error instanceof ClientError) && !(error instanceof KafkaError)) throw error
    })
  },
}

/** Runs jobs in this thread: the tool has nothing else to do meanwhile. */
function inlineWorkers(context: WorkerContext): Workers {
  return { run: async (job, input) => await job.run(context, input) }
}

/** Connects as `security` says, or not at all. */
export function createClientEnv(security: ClientSecurity = IN_THE_CLEAR): Env {
  const disk = new NodeDisk()
  const env: Env = {
    clock: nodeClock,
    random: nodeRandom,
    disk,
    net: new NodeNet(silentLog),
    workers: inlineWorkers({ disk, clock: nodeClock }),
    log: silentLog,
  }
  return secureEnv(env, security)
}
