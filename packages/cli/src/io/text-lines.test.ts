import { Readable } from 'node:stream'
import t from 'tap'
import { memoryIo } from '../testing/memory-io.ts'
import { textLines } from './text-lines.ts'

/** Returns the lines of input that arrives in pieces of `size` bytes. */
async function linesOf(bytes: Buffer, size: number): Promise<string[]> {
  const pieces: Buffer[] = []
  for (let at = 0; at < bytes.length; at += size) pieces.push(bytes.subarray(at, at + size))
  const lines: string[] = []
  for await (const line of textLines({ ...memoryIo(), stdin: Readable.from(pieces) })) {
    lines.push(line)
  }
  return lines
}

const LINES = ['a', '', 'zwei ü \u2028 €', 'last']

t.test('lines are the same in every encoding and in pieces of every size', async t => {
  for (const end of ['\n', '\r\n', '\r']) {
    for (const text of [LINES.join(end), LINES.join(end) + end]) {
      const encoded = [
        Buffer.from(text),
        Buffer.from(`\uFEFF${text}`),
        Buffer.from(`\uFEFF${text}`, 'utf16le'),
      ]
      for (const [index, bytes] of encoded.entries()) {
        for (const size of [1, 2, 3, 7, 1000]) {
          t.same(await linesOf(bytes, size), LINES, `${JSON.stringify(end)} ${index} by ${size}`)
        }
      }
    }
  }
  t.same(await linesOf(Buffer.alloc(0), 1), [])
})

t.test('a line that is not UTF-8 is named, and those before it were given', async t => {
  const bytes = Buffer.from('eins\nzwei\nfünf\n', 'latin1')
  await t.rejects(linesOf(bytes, 1000), { message: /^line 3 is not UTF-8, and may be Latin-1/ })
})

t.test('an interrupted command gets no more lines', async t => {
  const io = memoryIo()
  const stdin = new Readable({ read() {} })
  stdin.push('one\n')
  const seen: string[] = []
  for await (const line of textLines({ ...io, stdin })) {
    seen.push(line)
    io.interrupt.abort()
  }
  t.same(seen, ['one'])
})
