// The memory that connections read into. By default Node allocates a buffer of 64 KiB per read,
// which costs three times as much CPU as the read itself, and makes the garbage collector run for
// every 64 MiB of input. Here all connections read into one buffer, which stays in the processor's
// cache, and receivers copy what they keep. So an idle connection holds no memory.

import net from 'node:net'

/** The maximum of one read: a receiver can only stop a connection after it. */
const READ_BYTES = 128 * 1024

/** libuv reads and calls back immediately, so two connections never use it at the same time. */
const shared = Buffer.allocUnsafeSlow(READ_BYTES)

/** The handle below a socket, which Node's types hide. */
interface SocketInside {
  _handle: object | null
}

export class SharedReads {
  /** Receives every chunk, which is valid during the call. */
  onChunk: (chunk: Buffer) => void = () => undefined
  /** Option for `net.Socket` and `net.connect`. */
  readonly onread: net.OnReadOpts = {
    buffer: shared,
    callback: bytes => {
      this.onChunk(shared.subarray(0, bytes))
      return true
    },
  }
}

/**
 * Windows fills a read buffer at any later moment, which would overwrite a shared one. Bun takes no buffers for its
 * sockets, and reads nothing then.
 */
export const CAN_SHARE_READS = process.platform !== 'win32' && !('bun' in process.versions)

/**
 * Moves the handle of an accepted socket, which was not read from yet, to a new socket that reads
 * into the shared buffer. A server cannot set that for its connections. Null if that is not possible here.
 */
export function adoptSocket(accepted: net.Socket, reads: SharedReads): net.Socket | null {
  const inside = accepted as unknown as SocketInside
  const handle = inside._handle
  if (!CAN_SHARE_READS || handle === null || handle === undefined) return null
  inside._handle = null
  const options = { handle, readable: true, writable: true, allowHalfOpen: true }
  return new net.Socket({ ...options, onread: reads.onread } as net.SocketConstructorOpts)
}
