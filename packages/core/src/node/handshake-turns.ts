// Lets TLS handshakes take turns with everything else. The server's part takes up to 4 ms, and Node does it
// for every hello that has arrived: a thousand clients that connect together would stop the node for
// seconds, before any of them has logged in.
//
// So one handshake goes on per turn of the event loop, and the addresses of the clients take turns. Reading
// a hello takes 0.15 ms, too: after some in one turn, the other new connections wait before they are read.

import type tls from 'node:tls'
import { setImmediate } from './real-timers.ts'

const MAX_HELLOS_PER_TURN = 16

/** What Node does not document, and its own server uses to choose a certificate after the hello. */
interface PausableHandle {
  /** Whether the socket wants data. */
  readonly reading: boolean
  oncertcb: () => void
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
  hasHello: boolean
}

/** Those that are read from and have sent no hello yet. */
const expected = new Set<Handshake>()
/** Those that are not read from, by address; the next one first. */
const waiting = new Map<string, Set<Handshake>>()
let helloCount = 0

/** To be called before anything is read. `onTurn` is called when the server responds to the hello. */
export function takeTurns(socket: tls.TLSSocket, onTurn: () => void): void {
  const handle = (socket as unknown as { readonly _handle: PausableHandle | null })._handle
  if (handle?.enableCertCb === undefined) return
  const handshake = { socket, handle, address: socket.remoteAddress ?? '', onTurn, hasHello: false }
  expected.add(handshake)
  socket.once('close', () => expected.delete(handshake))
  handle.oncertcb = () => {
    handshake.hasHello = true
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
  if (!next.hasHello) {
    expected.add(next)
    return
  }
  next.onTurn()
  next.handle.certCbDone()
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
