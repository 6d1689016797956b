// A server in a simulated network that responds to each frame. For tests.

import type { Env, Socket } from '@weir/core'
import {
  apiVersionsApi,
  decodeRequestHeader,
  encodeResponseFrame,
  FrameSplitter,
} from '@weir/protocol'

/** Listens at broker:9092. `answer` receives each frame but ApiVersions, without its size. */
export async function serveFrames(
  env: Env,
  answer: (frame: Buffer, socket: Socket) => void,
): Promise<void> {
  await env.net.listen({ host: 'broker', port: 9092 }, socket => {
    const frames = new FrameSplitter()
    socket.start({
      onData: chunk =>
        void frames.push(chunk, frame => {
          const { requestApiKey, requestApiVersion, correlationId } = decodeRequestHeader(frame)
          if (requestApiKey !== apiVersionsApi.key) return answer(frame, socket)
          const body = { errorCode: 0, apiKeys: [] }
          socket.write(encodeResponseFrame(apiVersionsApi, requestApiVersion, correlationId, body))
        }),
      onEnd: () => socket.destroy(),
      onDrain: () => undefined,
      onClose: () => undefined,
    })
  })
}
