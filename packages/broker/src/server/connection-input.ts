// What a client has sent and no request has taken yet: splits bytes into frames, counts them in the
// node's RequestMemory until their request is answered, and reads on only while there is room.
//
// The memory of a frame is reused when its request is answered. Only Produce requests do not need
// their frame after that, because the log copies their records. All others get a copy.

import { assert, type Socket } from '@weir/core'
import { FRAME_SIZE_BYTES, produceApi } from '@weir/protocol'
import type { MemoryUser, RequestMemory } from '../limits/request-memory.ts'
import type { RequestTurns, TurnUser } from '../limits/request-turns.ts'
import { type FrameAssembler, MAX_REUSED_BYTES } from './frame-assembler.ts'
import type { FrameStream } from './frame-stream.ts'
import type { PendingRequest } from './pending-request.ts'

/** How much is read after a request that cannot start yet. */
const READ_AHEAD_BYTES = 128 * 1024

export type Frame = Buffer | FrameStream

export interface InputOwner extends MemoryUser, TurnUser {
  /** Whether the peer reads its responses more slowly than they are created: it is not read from. */
  readonly isSlow: boolean
}

interface InputLimits {
  readonly memory: RequestMemory
  readonly turns: RequestTurns
}

export class ConnectionInput {
  readonly #limits: InputLimits
  readonly #owner: InputOwner
  readonly #socket: Socket
  readonly #assembler: FrameAssembler
  /** A complete frame that cannot start yet. */
  #waiting: Frame | null = null
  /** Received bytes whose request is not answered. */
  #heldBytes = 0
  /** Whether it waits for `onReadTurn`, because much was read in this turn. */
  #awaitsTurn = false
  #isReading = true
  /** Whether nothing is given back any more. The connection is closing. */
  #keepsMemory = false

  constructor(limits: InputLimits, owner: InputOwner, socket: Socket, assembler: FrameAssembler) {
    this.#limits = limits
    this.#owner = owner
    this.#socket = socket
    this.#assembler = assembler
  }

  get heldBytes(): number {
    return this.#heldBytes
  }

  get hasHalfFrame(): boolean {
    return this.#assembler.isMidFrame && this.#waiting === null
  }

  /** Whether a complete frame cannot start yet. */
  get hasWaiting(): boolean {
    return this.#waiting !== null
  }

  push(chunk: Buffer): void {
    this.#heldBytes += chunk.length
    this.#limits.memory.hold(this.#owner, chunk.length)
    this.#assembler.push(chunk)
    this.#awaitsTurn = !this.#limits.turns.mayReadOn(this.#owner, chunk.length)
  }

  /** The next complete frame, or null. Throws FrameError if the bytes are invalid. */
  next(): Frame | null {
    return this.#waiting ?? this.#assembler.take() ?? this.#assembler.takeStream()
  }

  /** `next` returns this frame again. */
  keepWaiting(frame: Frame): void {
    this.#waiting = frame
  }

  /** The frame that waited is started now, or refused. */
  stopWaiting(): void {
    this.#waiting = null
  }

  /** The request accounts for the bytes of its frame from now on. */
  passTo(request: PendingRequest, frame: Frame): void {
    request.heldBytes = request.frameBytes + FRAME_SIZE_BYTES
    if (Buffer.isBuffer(frame)) return
    request.stream = frame
    this.#releaseDropped()
    request.heldBytes -= frame.droppedBytes
  }

  /** The request is answered. */
  giveBack({ heldBytes, stream, isAbandoned }: PendingRequest): void {
    this.#release(heldBytes)
    // The oldest frame is given back first: from here on that would be the one of this request.
    this.#keepsMemory ||= isAbandoned
    if (this.#keepsMemory) return
    if (stream === null) this.#assembler.giveBack()
    else stream.release()
  }

  /**
   * Handles one chunk of a large frame per turn, so that its sender does not slow down other
   * clients. True if the caller has to read on in the next turn.
   */
  pauseWithinLargeFrame(): boolean {
    if (!this.#assembler.isInLargeFrame) return false
    this.#releaseDropped()
    if (!this.#isReading) return false
    this.pause()
    return true
  }

  onReadTurn(): void {
    this.#awaitsTurn = false
  }

  /** Reads on if there is room: only a little if no request may start now. */
  update(mayStart: boolean): void {
    const { memory } = this.#limits
    const hasRoom =
      (mayStart && this.#waiting === null) || this.#assembler.heldBytes < READ_AHEAD_BYTES
    const mayRead =
      hasRoom && !this.#owner.isSlow && !this.#awaitsTurn && memory.mayRead(this.#owner)
    if (!mayRead) this.pause()
    else if (!this.#isReading) this.resume()
    if (this.#assembler.heldBytes === 0) memory.frameCompleted(this.#owner)
  }

  pause(): void {
    if (!this.#isReading) return
    this.#isReading = false
    this.#socket.pause()
  }

  resume(): void {
    this.#isReading = true
    this.#socket.resume()
  }

  /** The connection was closed. */
  close(): void {
    this.#waiting = null
    this.#release(this.#heldBytes)
    this.#limits.memory.leave(this.#owner)
  }

  #releaseDropped(): void {
    const dropped = this.#assembler.takeDroppedBytes()
    if (dropped > 0) this.#release(dropped)
  }

  #release(bytes: number): void {
    // When the connection was closed, everything was released at once.
    if (this.#heldBytes === 0) return
    assert(bytes <= this.#heldBytes, 'more bytes released than held', {
      bytes,
      heldBytes: this.#heldBytes,
    })
    this.#heldBytes -= bytes
    this.#limits.memory.release(this.#owner, bytes)
  }
}

/** The frame, or a copy if its memory is reused and it may be needed after the response. */
export function keepable(frame: Frame): Frame {
  if (!Buffer.isBuffer(frame) || frame.length > MAX_REUSED_BYTES || isProduce(frame)) return frame
  return Buffer.from(frame)
}

function isProduce(frame: Buffer): boolean {
  return frame.length >= 2 && frame.readInt16BE(0) === produceApi.key
}
