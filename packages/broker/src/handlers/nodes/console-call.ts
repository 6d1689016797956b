// WeirConsoleCall, version 0: another node asks for this node's part of an answer of the web console.
// Difference from Kafka: it has no such API.

import { type consoleCallApi, errorCode, type Init } from '@weir/protocol'
import type { PeerRequest } from '../../peers/console-peers.ts'
import type { RequestContext } from '../../server/request-context.ts'
import type { ConsoleServices } from '../services.ts'

type Response = Init<typeof consoleCallApi.response>

export async function handleConsoleCall(
  { peers }: ConsoleServices,
  _context: RequestContext,
  request: PeerRequest,
): Promise<Response> {
  const { answer } = peers
  if (answer === null) {
    return { errorCode: errorCode('UNSUPPORTED_VERSION'), status: 0, body: Buffer.alloc(0) }
  }
  return { errorCode: 0, ...(await answer(request)) }
}
