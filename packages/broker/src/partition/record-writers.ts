// The clients that wrote the newest records of the partitions led here, for the page of a record. They are only
// kept in memory; the writer of older records is unknown.
//
// This is on the hot path: while one client writes to a partition, a batch costs a comparison. Only the first
// batch after one of another client is noted, in a ring of a fixed size.

import { shortText } from '@weir/core'

/** The part of a request that says who sent it. */
interface Sender {
  readonly clientId: string | null
  readonly principal: { readonly name: string }
  readonly connection: {
    /** 0 for requests of the node itself. */
    readonly id: number
    readonly remoteAddress: string
    readonly clientSoftwareName: string
    readonly clientSoftwareVersion: string
  }
}

export interface Writer {
  readonly clientId: string
  readonly user: string
  readonly host: string
  readonly software: string
}

/** The newest run of batches by one client in a partition. */
export interface WriterRun {
  /** The number of the partition in the ring. */
  readonly serial: number
  connectionId: number
  /** The number of the run, counted from the first one of the node. */
  run: number
  /** Exclusive. */
  endOffset: number
}

interface Written {
  writerRun: WriterRun | null
}

const MAX_RUNS = 32_768
const MAX_WRITERS = 1_000
const UNKNOWN = 0

export class RecordWriters {
  /** Writers by their number in the ring. */
  readonly #writers = new Map<number, Writer>()
  readonly #numbers = new Map<number, number>()
  #partitionCount = 0
  #writerCount = UNKNOWN
  #runCount = 0
  /** The ring: the partition, the writer and the first offset of each run. */
  #partitions = new Uint32Array(0)
  #runWriters = new Uint32Array(0)
  #baseOffsets = new Float64Array(0)

  /** Notes that the sender has written the records from `baseOffset` to `lastOffset`, inclusive. */
  note(partition: Written, baseOffset: number, lastOffset: number, sender: Sender): void {
    const endOffset = lastOffset + 1
    const { id } = sender.connection
    const last = partition.writerRun
    if (last === null) {
      const serial = ++this.#partitionCount
      const run = this.#add(serial, baseOffset, this.#numberOf(sender))
      partition.writerRun = { serial, connectionId: id, run, endOffset }
      return
    }
    const isNext = last.endOffset === baseOffset
    const isRecent = this.#runCount - last.run < MAX_RUNS / 2
    if (!isNext || !isRecent || last.connectionId !== id || id === 0) {
      // The records in between were written by another leader, or by the broker itself.
      if (last.endOffset < baseOffset) this.#add(last.serial, last.endOffset, UNKNOWN)
      last.run = this.#add(last.serial, baseOffset, this.#numberOf(sender))
      last.connectionId = id
    }
    last.endOffset = endOffset
  }

  /** The writer of a record; null if it is unknown. */
  find(partition: Written, offset: number): Writer | null {
    const last = partition.writerRun
    if (last === null || offset >= last.endOffset) return null
    const oldest = Math.max(0, this.#runCount - MAX_RUNS)
    for (let run = this.#runCount - 1; run >= oldest; run--) {
      const at = run % MAX_RUNS
      if (this.#partitions[at] !== last.serial || (this.#baseOffsets[at] as number) > offset)
        continue
      return this.#writers.get(this.#runWriters[at] as number) ?? null
    }
    return null
  }

  #add(serial: number, baseOffset: number, writer: number): number {
    if (this.#partitions.length === 0) {
      this.#partitions = new Uint32Array(MAX_RUNS)
      this.#runWriters = new Uint32Array(MAX_RUNS)
      this.#baseOffsets = new Float64Array(MAX_RUNS)
    }
    const run = this.#runCount++
    const at = run % MAX_RUNS
    this.#partitions[at] = serial
    this.#runWriters[at] = writer
    this.#baseOffsets[at] = baseOffset
    return run
  }

  #numberOf({ connection, clientId, principal }: Sender): number {
    const { id, remoteAddress, clientSoftwareName, clientSoftwareVersion } = connection
    // Requests of the node itself have no connection of their own.
    const known = id === 0 ? undefined : this.#numbers.get(id)
    if (known !== undefined && this.#writers.has(known)) return known
    const number = ++this.#writerCount
    this.#numbers.set(id, number)
    this.#writers.set(number, {
      clientId: shortText(clientId ?? ''),
      user: principal.name,
      host: remoteAddress,
      software: shortText(`${clientSoftwareName} ${clientSoftwareVersion}`.trim()),
    })
    if (this.#writers.size > MAX_WRITERS) forgetFirst(this.#writers)
    if (this.#numbers.size > MAX_WRITERS) forgetFirst(this.#numbers)
    return number
  }
}

function forgetFirst(map: Map<number, unknown>): void {
  const [first] = map.keys()
  if (first !== undefined) map.delete(first)
}
