// One client connection: starts requests, and sends responses in the order of the requests. What it
// has received and not started yet is in connection-input.ts.
//
// Produce requests may overlap, limited in number and bytes; every other request runs alone. While
// a request cannot start, the connection reads only a little further. A peer that does not read its
// responses is not read from either.

import { NetError, type Socket, shortText } from '@weir/core'
import type { ErrorName } from '@weir/protocol'
import type { ClientShare } from '../limits/client-share.ts'
import { ClientPause } from './client-pause.ts'
import { ClientShareBinding, TOO_MANY_LONG_IDS } from './client-share-binding.ts'
import { ClientUsage } from './client-usage.ts'
import type { ConnectionHost } from './connection-host.ts'
import { ConnectionInput, type Frame, type InputOwner, keepable } from './connection-input.ts'
import { type ConnectionLogin, type LoginConnection, refusalOf } from './connection-login.ts'
import { FrameAssembler, FrameError } from './frame-assembler.ts'
import type { AnswerSink, PendingRequest } from './pending-request.ts'
import { chargeRequest, runMeasured } from './request-charge.ts'
import { ANONYMOUS, type ListenerInfo, type Principal } from './request-context.ts'

/**
 * The maximum number of overlapping requests per connection.
 * @limit Kafka protocol | Requests in progress on one connection | requests | Further requests wait.
 */
const MAX_IN_FLIGHT = 64
/**
 * The maximum size of overlapping requests per connection; a single one may be larger.
 * @limit Kafka protocol | Size of the requests in progress on one connection, unless there is only one | bytes | Further requests wait.
 */
const MAX_IN_FLIGHT_BYTES = 8 * 1024 * 1024
/** How long the peer may take to close its side after this one is closed. */
const LINGER_MS = 1_000

export class Connection implements AnswerSink, LoginConnection, InputOwner {
  readonly id: number
  readonly login: ConnectionLogin | undefined
  clientSoftwareName = ''
  clientSoftwareVersion = ''
  readonly usage = new ClientUsage()
  /** In monotonic time. */
  readonly openedMs: number
  readonly #host: ConnectionHost
  readonly #socket: Socket
  readonly #input: ConnectionInput
  readonly #pauseOfClient: ClientPause
  readonly #seat: ClientShareBinding
  /** Started requests whose response was not sent yet, oldest first. */
  readonly #inFlight: PendingRequest[] = []
  #inFlightBytes = 0
  #isPumping = false
  /** Whether it waits for `onTurn`: other connections used up this turn of the event loop. */
  #awaitsTurn = false
  #isPeerSlow = false
  #hasPeerEnded = false
  /** Whether no more requests start, and the connection closes after the remaining responses. */
  #isClosing = false
  #hasEnded = false
  #isOpen = true
  #lastActiveMs: number

  /** With a `login` the client is known already, and the listener does not ask. */
  constructor(host: ConnectionHost, socket: Socket, id: number, login?: ConnectionLogin) {
    this.#host = host
    this.#socket = socket
    this.id = id
    this.login = login ?? host.newLogin?.(this)
    const { pool } = host.memory
    const assembler = new FrameAssembler({
      maxFrameBytes: () => this.login?.maxFrameBytes ?? host.maxRequestBytes,
      beginStream: (start, frameBytes) => host.dispatcher.stream(start, frameBytes, pool),
      pool,
    })
    this.#input = new ConnectionInput(host, this, socket, assembler)
    this.#seat = new ClientShareBinding(host.shares, this.remoteAddress, this.principal)
    this.#lastActiveMs = host.nowMs()
    this.openedMs = this.#lastActiveMs
    this.#pauseOfClient = new ClientPause(host, this, () => this.#startWaiting())
    socket.start({
      onData: chunk => this.#onData(chunk),
      onEnd: () => this.#onEnd(),
      onDrain: () => this.#onDrain(),
      onClose: error => this.#onClose(error),
    })
  }

  get principal(): Principal {
    return this.login?.principal ?? ANONYMOUS
  }

  /** What the client has shown in TLS. */
  get peerCertificate(): Buffer | null {
    return this.#socket.peerCertificate ?? null
  }

  /** The client id of the newest request. */
  get clientId(): string | null {
    return this.#seat.clientId
  }

  get share(): ClientShare {
    return this.#seat.share
  }

  get listener(): ListenerInfo {
    return this.#host.listener
  }

  get remoteAddress(): string {
    return this.#socket.remoteAddress
  }

  get remotePort(): number {
    return this.#socket.remotePort
  }

  get localAddress(): string {
    return this.#socket.localAddress
  }

  get localPort(): number {
    return this.#socket.localPort
  }

  get isOpen(): boolean {
    return this.#isOpen
  }

  /** The monotonic time of the last received or sent bytes. */
  get lastActiveMs(): number {
    return this.#lastActiveMs
  }

  /** Whether no request is in progress, or the peer does not read its responses. */
  get isIdle(): boolean {
    return (this.#inFlight.length === 0 && !this.#pauseOfClient.isOn) || this.#isPeerSlow
  }

  /** Whether the peer reads its responses more slowly than they are created. */
  get isSlow(): boolean {
    return this.#isPeerSlow
  }

  /** Bytes of responses that the kernel has not accepted. */
  get unsentBytes(): number {
    return this.#socket.bufferedBytes
  }

  get heldBytes(): number {
    return this.#input.heldBytes
  }

  get hasHalfFrame(): boolean {
    return this.#input.hasHalfFrame
  }

  setClientSoftware(name: string, version: string): void {
    this.clientSoftwareName = shortText(name)
    this.clientSoftwareVersion = shortText(version)
  }

  onError(error: ErrorName, topic: string | null, message: string | null): void {
    this.#host.clientErrors.note(this, error, topic, message)
  }

  /** The peer sent something invalid: closes the connection after the requests in flight. */
  fail(reason: string): void {
    if (!this.#isOpen) return
    if (!this.#isClosing) this.#host.onBadPeer(this, reason)
    this.finish()
    this.onAnswered()
  }

  onUnencodable(request: PendingRequest, error: unknown): void {
    this.#host.onUnencodable(request, error)
    this.fail(`${request.row.definition.name} v${request.apiVersion}: internal error`)
  }

  /** Starts no more requests, and closes the connection after those in flight. */
  finish(): void {
    if (this.#isClosing) return
    this.#isClosing = true
    this.#input.pause()
    this.#maybeEnd()
  }

  destroy(): void {
    this.#socket.destroy()
  }

  resumeReading(): void {
    this.#pump(this.#host.nowMs())
  }

  onTurn(): void {
    this.#awaitsTurn = false
    this.#pump(this.#host.nowMs(), true)
    this.#maybeEnd()
  }

  onReadTurn(): void {
    this.#input.onReadTurn()
    this.#updateReading()
  }

  onResponse(request: PendingRequest): void {
    const { quotas } = this.#host
    if (!quotas.isOff) chargeRequest(quotas, request, this.#host.nowMs())
  }

  /** Nothing is served for so long after the connection was accepted. */
  holdBack(pauseMs: number): void {
    this.#pauseOfClient.begin(pauseMs)
  }

  /** A request in flight has its response: sends the next ones in order, and starts waiting requests. */
  onAnswered(): void {
    if (!this.#isOpen || this.#inFlight[0]?.isAnswered !== true) return
    const nowMs = this.#host.nowMs()
    this.#lastActiveMs = nowMs
    for (;;) {
      const request = this.#inFlight[0]
      if (request === undefined || !request.isAnswered) break
      this.#inFlight.shift()
      this.#send(request)
      if (request.pauseMs > 0) this.#pauseOfClient.begin(request.pauseMs)
      this.#host.requestStats.record(request.row, nowMs - request.receivedMs, request.frameBytes)
    }
    this.#pump()
    this.#maybeEnd()
  }

  /** Starts what had to wait for the peer, or for the end of its pause. */
  #startWaiting(): void {
    if (!this.#isOpen) return
    this.#lastActiveMs = this.#host.nowMs()
    this.#pump()
    this.#maybeEnd()
  }

  #send(request: PendingRequest): void {
    if (request.chunks.length > 0) {
      if (!this.#socket.write(request.chunks, request.onSent)) this.#isPeerSlow = true
    }
    this.#inFlightBytes -= request.frameBytes
    this.#host.memory.requestEnded()
    this.#input.giveBack(request)
  }

  #onData(chunk: Buffer): void {
    this.#lastActiveMs = this.#host.nowMs()
    if (!this.#isClosing) this.#input.push(chunk)
    this.#pump()
    if (!this.#isClosing && this.#input.pauseWithinLargeFrame())
      this.#host.soon(() => this.#updateReading())
  }

  #onEnd(): void {
    this.#hasPeerEnded = true
    // Closing also takes time, if a thousand members leave a group at once.
    if (this.#awaitsTurn || this.#mustWaitForTurn()) return
    const startedMs = this.#host.nowMs()
    this.#pump(startedMs)
    this.#maybeEnd()
    this.#host.turns.worked(this, startedMs, this.#host.nowMs())
  }

  #onDrain(): void {
    this.#isPeerSlow = false
    this.#startWaiting()
  }

  #onClose(error: Error | null): void {
    this.#isOpen = false
    if (error instanceof NetError && error.code === 'ETLS')
      this.#host.onBadPeer(this, error.message)
    for (const request of this.#inFlight) {
      this.#host.memory.requestEnded()
      // A response that waits for an earlier one will not be sent.
      if (request.isAnswered) request.onSent?.()
    }
    this.#inFlight.length = 0
    this.#input.close()
    this.#host.turns.leave(this)
    this.#seat.leave()
    this.#host.onClosed(this)
  }

  /**
   * Starts as many requests as possible. Not recursive: a request that is answered at once returns
   * here. `sinceMs` is the start of this work, for the share of the turn.
   */
  #pump(sinceMs = this.#lastActiveMs, hasTurn = false): void {
    if (this.#isPumping || !this.#isOpen) return
    this.#isPumping = true
    let hasBegun = hasTurn
    try {
      while (this.#mayBegin) {
        const frame = this.#nextFrame()
        if (frame === null) break
        if (!this.#mayStart(frame)) {
          this.#input.keepWaiting(frame)
          this.#inFlight[0]?.nextRequestWaits()
          break
        }
        if (hasBegun ? this.#isSliceOver(sinceMs) : this.#mustWaitForTurn()) {
          this.#input.keepWaiting(frame)
          break
        }
        hasBegun = true
        this.#input.stopWaiting()
        this.#start(frame)
      }
    } finally {
      this.#isPumping = false
    }
    if (hasBegun) this.#host.turns.worked(this, sinceMs, this.#host.nowMs())
    this.#updateReading()
  }

  get #mayBegin(): boolean {
    const isHeldUp = this.#isPeerSlow || this.#pauseOfClient.isOn || this.#awaitsTurn
    return this.#host.isServing && !this.#isClosing && !isHeldUp
  }

  #mustWaitForTurn(): boolean {
    this.#awaitsTurn = !this.#host.turns.mayWork(this)
    return this.#awaitsTurn
  }

  /** Whether others have their turn before the next request that the client has sent ahead. */
  #isSliceOver(sinceMs: number): boolean {
    const { turns } = this.#host
    if (!turns.isSliceOver(sinceMs, this.#host.nowMs())) return false
    this.#awaitsTurn = true
    turns.wait(this)
    return true
  }

  #nextFrame(): Frame | null {
    try {
      return this.#input.next()
    } catch (error) {
      if (!(error instanceof FrameError)) throw error
      if (error.answer !== null) this.#socket.write([error.answer])
      this.fail(error.message)
      return null
    }
  }

  #mayStart(frame: Frame): boolean {
    const { length } = this.#inFlight
    if (length === 0) return true
    if (length >= MAX_IN_FLIGHT || this.#inFlightBytes > MAX_IN_FLIGHT_BYTES) return false
    // The requests in flight either all overlap, or there is only one that does not.
    return this.#inFlight[0]?.row.overlaps === true && this.#host.dispatcher.mayOverlap(frame)
  }

  #start(frame: Frame): void {
    const { dispatcher, memory } = this.#host
    const refusal = refusalOf(this.login, frame)
    if (refusal !== null) {
      this.fail(refusal)
      return
    }
    const outcome =
      this.login?.awaitsToken === true && Buffer.isBuffer(frame)
        ? dispatcher.readToken(this, Buffer.from(frame), this.#lastActiveMs)
        : dispatcher.read(this, keepable(frame), this.#lastActiveMs)
    if (outcome.kind === 'unreadable') {
      this.fail(outcome.reason)
      return
    }
    const { request } = outcome
    if (!this.#seat.admits(request)) {
      this.fail(TOO_MANY_LONG_IDS)
      return
    }
    this.#input.passTo(request, frame)
    this.#seat.take(request, this.#input.heldBytes)
    this.#inFlight.push(request)
    this.#inFlightBytes += request.frameBytes
    memory.requestStarted()
    if (outcome.kind !== 'request') {
      dispatcher.refuseVersion(request)
      return
    }
    runMeasured(this.#host, request, outcome.body)
  }

  #updateReading(): void {
    if (!this.#isOpen || this.#isClosing) return
    this.#input.update(!this.#isPeerSlow && !this.#pauseOfClient.isOn && this.#host.isServing)
  }

  #maybeEnd(): void {
    if (!this.#isOpen || this.#hasEnded || this.#inFlight.length > 0 || this.#awaitsTurn) return
    const isHeldUp = this.#isPeerSlow || this.#pauseOfClient.isOn
    const isAllRead = this.#hasPeerEnded && !this.#input.hasWaiting && !isHeldUp
    if (!this.#isClosing && !isAllRead) return
    this.#hasEnded = true
    this.#isClosing = true
    this.#socket.end()
    // Drops what the peer still sends. Unread, it would reset the connection and lose the last responses.
    this.#input.resume()
    this.#host.after(LINGER_MS, () => this.#socket.destroy())
  }
}
