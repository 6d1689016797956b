// TCP over node:net, with TLS where it is asked for.

import net from 'node:net'
import type {
  ConnectOptions,
  FetchRequest,
  FetchResponse,
  Listener,
  ListenOptions,
  Logger,
  Net,
  ServerTls,
  Socket,
} from '../env.ts'
import { NetError } from '../errors.ts'
import { NodeSocket } from './node-socket.ts'
import { openFileLimit } from './open-file-limit.ts'
import { clearTimeout, setTimeout } from './real-timers.ts'
import { adoptSocket, CAN_SHARE_READS, SharedReads } from './shared-reads.ts'
import { acceptTls, connectTls, contextOf, tlsError } from './tls-sockets.ts'

const BACKLOG = 1024

export class NodeNet implements Net {
  readonly maxOpen = openFileLimit()
  readonly #log: Logger

  constructor(log: Logger) {
    this.#log = log
  }

  async listen(options: ListenOptions, onSocket: (socket: Socket) => void): Promise<Listener> {
    // A key that does not fit its certificate is told at the start, not to the first client.
    if (options.tls !== undefined) contextOf(options.tls())
    const server = net.createServer({
      noDelay: true,
      keepAlive: true,
      allowHalfOpen: true,
      pauseOnConnect: CAN_SHARE_READS,
    })
    server.on('connection', accepted => {
      if (options.tls !== undefined) {
        const secured = acceptTls(accepted, options.tls(), new SharedReads())
        onSocket(new NodeSocket(secured.socket, secured.reads))
        return
      }
      const reads = new SharedReads()
      const adopted = adoptSocket(accepted, reads)
      onSocket(adopted === null ? new NodeSocket(accepted, null) : new NodeSocket(adopted, reads))
    })
    return await new Promise((resolve, reject) => {
      const where = `${options.host}:${options.port}`
      const onError = (error: Error) => reject(netError(error, `cannot listen on ${where}`))
      server.once('error', onError)
      server.listen({ host: options.host, port: options.port, backlog: BACKLOG }, () => {
        server.off('error', onError)
        server.on('error', error => this.#log.error(`accepting on ${where} failed`, { error }))
        resolve(listenerOf(server, options.host))
      })
    })
  }

  checkTls(options: ServerTls): void {
    try {
      contextOf(options)
    } catch (error) {
      throw tlsError(error as Error)
    }
  }

  async fetch(request: FetchRequest): Promise<FetchResponse> {
    const { fetchOnce } = await import('./http-client.ts')
    return await fetchOnce(request)
  }

  connect(options: ConnectOptions): Promise<Socket> {
    const { host, port, timeoutMs, tls } = options
    return new Promise((resolve, reject) => {
      const reads = CAN_SHARE_READS ? new SharedReads() : null
      const socket =
        tls === undefined
          ? connectPlain({ host, port }, reads)
          : connectTls({ host, port }, tls, reads)
      let isConnected = false
      socket.once('connect', () => {
        isConnected = true
      })
      const timeout = setTimeout(() => {
        const what = isConnected ? 'no TLS handshake with' : 'no response from'
        socket.destroy(new NetError('ETIMEDOUT', `${what} ${host}:${port} in ${timeoutMs} ms`))
      }, timeoutMs)
      const onError = (error: Error) => {
        clearTimeout(timeout)
        const what = `cannot connect to ${host}:${port}`
        reject(isConnected ? tlsError(error) : netError(error, what))
      }
      socket.once('error', onError)
      socket.once(tls === undefined ? 'connect' : 'secureConnect', () => {
        clearTimeout(timeout)
        socket.off('error', onError)
        resolve(new NodeSocket(socket, reads))
      })
    })
  }
}

function connectPlain(
  where: { readonly host: string; readonly port: number },
  reads: SharedReads | null,
): net.Socket {
  return net.connect({
    ...where,
    noDelay: true,
    keepAlive: true,
    allowHalfOpen: true,
    ...(reads === null ? {} : { onread: reads.onread }),
  })
}

function listenerOf(server: net.Server, host: string): Listener {
  const address = server.address()
  const port = address !== null && typeof address === 'object' ? address.port : 0
  return {
    host,
    port,
    // Resolves at once: Node's own callback waits for the end of all connections, which may stay
    // open.
    close: () => {
      server.close()
      return Promise.resolve()
    },
  }
}

function netError(error: Error, what: string): NetError {
  if (error instanceof NetError) return error
  const { code } = error as NodeJS.ErrnoException
  return new NetError(code ?? 'EIO', `${what} (${code ?? error.message})`, error)
}
