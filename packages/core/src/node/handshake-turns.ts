// Lets TLS handshakes take turns with everything else. The server's part takes up to 4 ms, and Node does it
// for every hello that has arrived: a thousand clients that connect together would stop the node for
// seconds, before any of them has logged in.
//
// So one handshake goes on per turn of the event loop, and the addresses of the clients take turns. Reading
// a hello takes 0.15 ms, too: after some in one turn, the other new connections wait before they are read.
//
// The second half of a handshake costs as much: the key exchange of TLS 1.2, and the check of a client
// certificate. It cannot be paused, so once one has run, all other unfinished handshakes wait for a turn.

import type tls from 'node:tls'
import { setImmediate } from './real-timers.ts'

const MAX_HELLOS_PER_TURN = 16

/** What Node does not document, and its own server uses to choose a certificate after the hello. */
interface PausableHandle {
  /** Whether the socket wants data. */
  readonly reading: boolean
  oncertcb: () => void
  onkeylog: () => void
  enableKeylogCallback?(): void
  enableCertCb?(): void
  certCbDone(): void
  readStart(): void
  readStop(): void
}

interface Handshake {
  readonly socket: tls.TLSSocket
  readonly handle: PausableHandle
  readonly address: string
  readonly onTurn: () => void
  state: 'new' | 'hello' | 'responding' | 'secondHalf' | 'done'
}

/** Those that are read from and have not finished. */
const expected = new Set<Handshake>()
/** Those that are not read from, by address; the next one first. */
const waiting = new Map<string, Set<Handshake>>()
let helloCount = 0

/** To be called before anything is read. `onTurn` is called when the server responds to the hello. */
export function takeTurns(socket: tls.TLSSocket, onTurn: () => void): void {
  const handle = (socket as unknown as { readonly _handle: PausableHandle | null })._handle
  if (handle?.enableCertCb === undefined) return
  const handshake: Handshake = {
    socket,
    handle,
    address: socket.remoteAddress ?? '',
    onTurn,
    state: 'new',
  }
  expected.add(handshake)
  const onSecondHalf = () => {
    if (handshake.state !== 'secondHalf') return
    for (const other of expected)
      if (other !== handshake && other.state === 'secondHalf') wait(other)
  }
  const onEnd = () => {
    onSecondHalf()
    handshake.state = 'done'
    expected.delete(handshake)
  }
  socket.once('secure', onEnd).once('_tlsError', onEnd).once('close', onEnd)
  // OpenSSL reports a finished key exchange only in this way, even if the client then stays silent. The secret
  // that it passes is not looked at.
  handle.onkeylog = onSecondHalf
  handle.enableKeylogCallback?.()
  handle.oncertcb = () => {
    handshake.state = 'hello'
    wait(handshake)
    if (++helloCount >= MAX_HELLOS_PER_TURN) for (const other of expected) wait(other)
  }
  handle.enableCertCb()
}

function wait(handshake: Handshake): void {
  const { socket, handle, address } = handshake
  expected.delete(handshake)
  if (socket.destroyed) return
  handle.readStop()
  if (waiting.size === 0) setImmediate(nextTurn)
  waiting.set(address, (waiting.get(address) ?? new Set()).add(handshake))
}

function nextTurn(): void {
  helloCount = 0
  const next = takeNext()
  if (waiting.size > 0) setImmediate(nextTurn)
  if (next === null) return
  if (next.handle.reading) next.handle.readStart()
  if (next.state !== 'done') expected.add(next)
  if (next.state !== 'hello') return
  next.state = 'responding'
  next.onTurn()
  next.handle.certCbDone()
  if (next.state === 'responding') next.state = 'secondHalf'
}

function takeNext(): Handshake | null {
  for (const [address, queue] of waiting) {
    waiting.delete(address)
    for (const handshake of queue) {
      queue.delete(handshake)
      if (handshake.socket.destroyed) continue
      if (queue.size > 0) waiting.set(address, queue)
      return handshake
    }
  }
  return null
}
