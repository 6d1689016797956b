import t from 'tap'
import { hostBeforePort, isLoopback, isWildcard } from './host.ts'

const LOOPBACK = [
  '127.0.0.1',
  '127.8.9.10',
  '::1',
  '[::1]',
  '0:0:0:0:0:0:0:1',
  '::ffff:127.0.0.1',
  'LocalHost',
]
const WILDCARD = ['', '0.0.0.0', '::', '[::]', '::0', '0:0:0:0:0:0:0:0']
const OTHERS = [
  '127.example.com',
  '127.0.0.1.example.com',
  'localhost.example.com',
  '10.0.0.1',
  '::11',
  '1::1',
  '::1:0',
  '::ffff:10.0.0.1',
]

t.test('a host is loopback, a wildcard or neither, however it is spelled', async t => {
  const all = [...LOOPBACK, ...WILDCARD, ...OTHERS]
  t.same(all.filter(isLoopback), LOOPBACK)
  t.same(all.filter(isWildcard), WILDCARD)
})

t.test('an IPv6 address gets one pair of brackets', async t => {
  t.same(['::1', '[::1]', 'a.example'].map(hostBeforePort), ['[::1]', '[::1]', 'a.example'])
})
