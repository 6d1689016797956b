import t from 'tap'
import { decodeText } from './index.ts'

const TEXT = 'num.partitions=3\nname=Zoë\n'
const bigEndian = (text: string) => Buffer.from(text, 'utf16le').swap16()

const CASES: readonly [string, Buffer][] = [
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a mark', Buffer.from(`\uFEFF${TEXT}`)],
  ['UTF-16, little endian', Buffer.from(`\uFEFF${TEXT}`, 'utf16le')],
  ['UTF-16, big endian', bigEndian(`\uFEFF${TEXT}`)],
  ['UTF-16 without a mark', Buffer.from(TEXT, 'utf16le')],
  ['UTF-16 without a mark, big endian', bigEndian(TEXT)],
]

for (const [name, bytes] of CASES) {
  t.test(`${name} is read, without its mark`, t => {
    t.same(decodeText(bytes, 'refused'), { kind: 'text', text: TEXT })
    t.end()
  })
}

t.test('Latin-1 is read where the format allows it, and else named with its line', t => {
  const bytes = Buffer.from(TEXT, 'latin1')
  t.same(decodeText(bytes, 'latin1'), { kind: 'text', text: TEXT })
  t.match(decodeText(bytes, 'refused'), {
    kind: 'refused',
    reason: /^line 2 is not UTF-8.*Latin-1/,
  })
  t.end()
})

t.test('what is no text is told, whatever is allowed', t => {
  const picture = Buffer.from([0x89, 0x50, 0x4e, 0x47, 0, 0, 0, 1, 0xff, 0xfe, 0, 0x10])
  for (const legacy of ['latin1', 'refused'] as const) {
    t.same(decodeText(picture, legacy), { kind: 'refused', reason: 'it is not a text file' })
  }
  t.end()
})
