import t from 'tap'
import { deserializer, javaDouble } from './deserializers.ts'

t.test('numbers look as in Java', t => {
  const expected: [number, string][] = [
    [0, '0.0'],
    [-0, '-0.0'],
    [1000, '1000.0'],
    [0.25, '0.25'],
    [1e7, '1.0E7'],
    [-12345678.5, '-1.23456785E7'],
    [0.0001, '1.0E-4'],
    [Number.NaN, 'NaN'],
    [Number.NEGATIVE_INFINITY, '-Infinity'],
  ]
  for (const [value, text] of expected) t.equal(javaDouble(value), text)
  const float = Buffer.alloc(4)
  float.writeFloatBE(0.1)
  t.equal(String(deserializer('org.x.FloatDeserializer')(float)), '0.1')
  t.equal(deserializer('org.x.AvroDeserializer')(float), float, 'the bytes as they are')
  t.end()
})
