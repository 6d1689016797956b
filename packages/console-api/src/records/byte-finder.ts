// Finds a text in the bytes of a log. Most of the data of a search does not contain the text, and there this is
// three times as fast as `Buffer.indexOf`: it compares two bytes of the text, which are rare in the data, at 16
// places at a time. The loop is in `find-instructions.ts`. Without WebAssembly `indexOf` is used.

import { findInstructions } from './find-instructions.ts'

interface Memory {
  readonly buffer: ArrayBuffer
  grow(pages: number): number
}

interface WebAssemblyApi {
  Module: new (bytes: Uint8Array) => object
  Instance: new (module: object, imports: object) => { readonly exports: unknown }
  Memory: new (size: { readonly initial: number }) => Memory
}

declare const WebAssembly: WebAssemblyApi

interface Loop {
  readonly memory: Memory
  /** The first place of the text from `from` on and before `end`, or -1. All are addresses. */
  find(from: number, end: number, text: number, length: number, a: number, b: number): number
}

const PAGE_BYTES = 65_536
/** The text is in front of the data. */
const DATA_AT = PAGE_BYTES
/** The size of data from which on the loop is compiled, which takes some milliseconds. */
const MIN_BYTES = 1024 * 1024
/** The size of memory that is kept. WebAssembly memory never shrinks, so a larger one is replaced after use. */
const KEPT_BYTES = 32 * 1024 * 1024
const SAMPLE_BYTES = 4_096

export class ByteFinder {
  #plain = Buffer.alloc(0)
  /** Null if this platform cannot run it. */
  #loop: Loop | null | undefined

  /** Returns a buffer to read data into, which is valid until the next call. */
  room(byteLength: number): Buffer {
    const isLarge = (this.#loop?.memory.buffer.byteLength ?? 0) > KEPT_BYTES
    if (isLarge && byteLength < KEPT_BYTES / 2) this.#loop = undefined
    if (byteLength >= MIN_BYTES && this.#loop === undefined) this.#loop = createLoop()
    if (this.#loop === null || this.#loop === undefined) {
      if (this.#plain.length < byteLength) this.#plain = Buffer.allocUnsafeSlow(byteLength)
      return this.#plain.subarray(0, byteLength)
    }
    this.#plain = Buffer.alloc(0)
    const { memory } = this.#loop
    // The loop reads 16 bytes at a time, and so beyond the end of the data.
    const missing = DATA_AT + byteLength + PAGE_BYTES - memory.buffer.byteLength
    if (missing > 0) memory.grow(Math.ceil(missing / PAGE_BYTES))
    return Buffer.from(memory.buffer, DATA_AT, byteLength)
  }

  /** Returns a function like `from => data.indexOf(text, from)`. `data` is the beginning of the last `room`. */
  seek(data: Buffer, text: Buffer): (from: number) => number {
    const loop = this.#loop
    const isHere = loop?.memory.buffer === data.buffer
    if (!loop || !isHere || text.length === 0 || text.length > PAGE_BYTES) {
      return from => data.indexOf(text, from)
    }
    const [a, b] = rarest(data, text)
    const end = DATA_AT + data.length - text.length + 1
    return from => {
      text.copy(Buffer.from(loop.memory.buffer, 0, PAGE_BYTES))
      const place = loop.find(DATA_AT + from, end, 0, text.length, a, b)
      return place < 0 ? -1 : place - DATA_AT
    }
  }
}

function createLoop(): Loop | null {
  try {
    const memory = new WebAssembly.Memory({ initial: 2 })
    const module = new WebAssembly.Module(findInstructions())
    const { exports } = new WebAssembly.Instance(module, { room: { memory } })
    return { memory, find: (exports as Loop).find }
  } catch {
    // Old processors lack the instructions, and some platforms do not allow to compile code.
    return null
  }
}

/** The places in the text of the two bytes that are rarest at the beginning of the data. */
function rarest(data: Buffer, text: Buffer): readonly [number, number] {
  const counts = new Uint32Array(256)
  for (const byte of data.subarray(0, SAMPLE_BYTES)) counts[byte] = (counts[byte] as number) + 1
  const countAt = (place: number) => counts[text[place] as number] as number
  const [first = 0, second = first] = [...text.keys()].sort((a, b) => countAt(a) - countAt(b))
  return [first, second]
}
