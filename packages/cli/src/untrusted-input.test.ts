// Control characters at a terminal, and files that are too large.
import { truncateSync } from 'node:fs'
import { join } from 'node:path'
import { Writable } from 'node:stream'
import t from 'tap'
import { StreamOutput } from './io/io.ts'
import { readText } from './io/read-text.ts'
import { styled } from './output/style.ts'

function outputTo(isTTY: boolean) {
  const chunks: Buffer[] = []
  const stream = new Writable({
    write(chunk, _encoding, done) {
      chunks.push(chunk)
      done()
    },
  })
  const output = new StreamOutput(Object.assign(stream, { isTTY }), {})
  return { output, written: () => Buffer.concat(chunks) }
}

t.test('a terminal shows control characters, and a pipe gets the bytes', async t => {
  const value = Buffer.from('\u001b]0;T\u0007\u001b[31m\u009b\rä\tb\r\n')
  const terminal = outputTo(true)
  const pipe = outputTo(false)
  for (const { output } of [terminal, pipe]) {
    await output.write(value.subarray(0, 15))
    await output.write(value.subarray(15))
  }
  t.equal(String(terminal.written()), '\\x1b]0;T\\x07\\x1b[31m\\u009b\\x0dä\tb\r\n')
  t.same(pipe.written(), value)
})

t.test("the command's own colours pass, and those of the data do not", async t => {
  const { output, written } = outputTo(true)
  await output.write(Buffer.from(styled(output, 'cyan', '\u001b[36mkey')))
  t.equal(String(written()), '\u001b[36m\\x1b[36mkey\u001b[39m')
})

t.test('a file that is too large is refused with the limit', async t => {
  const path = join(t.testdir({ 'large.json': '' }), 'large.json')
  truncateSync(path, 300 * 1024 * 1024)
  t.throws(() => readText(path), /larger than the limit of \d+ bytes/)
})
