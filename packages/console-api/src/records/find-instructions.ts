// The loop of byte-finder.ts as a WebAssembly module. It is put together here, instruction by instruction, so
// that it can be read and needs no compiler. In JavaScript it would be:
//
//   for (; at < end; at += 16) {
//     let places = bits of those of the 16 places from `at` on where text[a] and text[b] are right
//     for (; places !== 0; places &= places - 1) {
//       const place = at + lowest bit of places
//       if (place >= end) return -1
//       if (text is at place) return place
//     }
//   }
//   return -1

// The names of the specification, with their numbers.
const I32 = 0x7f
const V128 = 0x7b
const NO_RESULT = 0x40
const I32_NE = 0x47
const I32_GE_S = 0x4e
const I32_CTZ = 0x68
const I32_ADD = 0x6a
const I32_SUB = 0x6b
const I32_AND = 0x71
const I32_LOAD8_U = [0x2d, 0, 0]
const V128_LOAD = [0xfd, 0x00, 0, 0]
const I8X16_SPLAT = [0xfd, 0x0f]
const I8X16_EQ = [0xfd, 0x23]
const V128_AND = [0xfd, 0x4e]
const I8X16_BITMASK = [0xfd, 0x64]
const RETURN = 0x0f
const END = 0x0b
const BLOCK = [0x02, NO_RESULT]
const LOOP = [0x03, NO_RESULT]
const IF = [0x04, NO_RESULT]
/** Out of so many blocks; of a loop: to its beginning. */
const branch = (depth: number) => [0x0c, depth]
const branchIf = (depth: number) => [0x0d, depth]
const get = (local: number) => [0x20, local]
const set = (local: number) => [0x21, local]
const tee = (local: number) => [0x22, local]
/** From -64 to 63. */
const number = (value: number) => [0x41, value & 0x7f]

const [at, end, text, length, a, b, places, place, index, byteA, byteB] = [
  0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10,
] as const

const copies = (offset: number) => [
  ...[...get(text), ...get(offset), I32_ADD],
  ...[...I32_LOAD8_U, ...I8X16_SPLAT],
]
const isInPlace = (offset: number, byte: number) => [
  ...[...get(at), ...get(offset), I32_ADD, ...V128_LOAD],
  ...[...get(byte), ...I8X16_EQ],
]

// The numbers of branches count the blocks and loops around them, the nearest being 0.
const FIND = [
  ...[...copies(a), ...set(byteA)],
  ...[...copies(b), ...set(byteB)],
  ...[...BLOCK, ...LOOP],
  ...[...get(at), ...get(end), I32_GE_S, ...branchIf(1)],
  ...[...isInPlace(a, byteA), ...isInPlace(b, byteB), ...V128_AND, ...I8X16_BITMASK],
  ...[...tee(places), ...IF, ...LOOP],
  ...[...get(at), ...get(places), I32_CTZ, I32_ADD, ...tee(place)],
  ...[...get(end), I32_GE_S, ...branchIf(3)],
  ...[...number(0), ...set(index)],
  ...[...BLOCK, ...LOOP],
  ...[...get(place), ...get(index), I32_ADD, ...I32_LOAD8_U],
  ...[...get(text), ...get(index), I32_ADD, ...I32_LOAD8_U],
  ...[I32_NE, ...branchIf(1)],
  ...[...get(index), ...number(1), I32_ADD, ...tee(index)],
  ...[...get(length), I32_NE, ...branchIf(0)],
  ...[...get(place), RETURN],
  ...[END, END],
  ...[...get(places), ...get(places), ...number(1), I32_SUB, I32_AND],
  ...[...tee(places), ...branchIf(0)],
  ...[END, END],
  ...[...get(at), ...number(16), I32_ADD, ...set(at), ...branch(0)],
  ...[END, END],
  ...[...number(-1), END],
]

export function findInstructions(): Uint8Array {
  const parameters = [I32, I32, I32, I32, I32, I32]
  const locals = [2, 3, I32, 2, V128]
  const code = [...locals, ...FIND]
  return Uint8Array.from([
    ...[...Buffer.from('\0asm'), 1, 0, 0, 0],
    ...section(1, [1, 0x60, parameters.length, ...parameters, 1, I32]),
    ...section(2, [1, ...name('room'), ...name('memory'), 2, 0, 1]),
    ...section(3, [1, 0]),
    ...section(7, [1, ...name('find'), 0, 0]),
    ...section(10, [1, ...unsigned(code.length), ...code]),
  ])
}

function section(id: number, content: readonly number[]): number[] {
  return [id, ...unsigned(content.length), ...content]
}

function name(value: string): number[] {
  return [value.length, ...Buffer.from(value)]
}

/** Below 2^14, in seven bits a byte. */
function unsigned(value: number): number[] {
  return value < 128 ? [value] : [(value & 127) | 128, value >> 7]
}
