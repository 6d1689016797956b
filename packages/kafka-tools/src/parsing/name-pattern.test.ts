import t from 'tap'
import { namePattern } from './name-pattern.ts'

t.test('name patterns match whole names without backtracking', async t => {
  t.notOk(namePattern('(a+)+b').test('a'.repeat(249)))
  t.same(
    ['a', 'bb', 'ab'].map(name => namePattern('a, b+').test(name)),
    [true, true, false],
  )
  t.ok(namePattern('(?!a).*').test('b'))
  t.throws(() => namePattern('(?=a)(a+)+b').test('a'.repeat(249)), /takes more than/)
  t.throws(() => namePattern('('), /invalid regex/)
})
