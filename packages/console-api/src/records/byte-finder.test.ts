import { assertProperty } from '@weir/core/testing'
import fc from 'fast-check'
import t from 'tap'
import { ByteFinder } from './byte-finder.ts'

const LARGE = 1024 * 1024 + 7

t.test('a text is found where indexOf finds it, in small and in large data', t => {
  const finder = new ByteFinder()
  const letters = fc.uint8Array({ minLength: 1, maxLength: 40 }).map(bytes => bytes.map(x => x % 3))
  assertProperty(
    fc.property(letters, letters, fc.nat(60), fc.boolean(), (around, text, from, isLarge) => {
      const room = finder.room(isLarge ? LARGE : 200)
      // The last bytes of a larger search before are behind the data, and do not count.
      room.fill(text)
      const data = room.subarray(0, 80).fill(7)
      data.set(around, 20)
      data.set(text, 60 - text.length)
      const bytes = Buffer.from(text)
      const found = finder.seek(data, bytes)(from)
      return found === data.indexOf(bytes, from)
    }),
  )
  t.end()
})
