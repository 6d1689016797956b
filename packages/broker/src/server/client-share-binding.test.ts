import t from 'tap'
import { ClientShares } from '../limits/client-share.ts'
import { ClientShareBinding } from './client-share-binding.ts'
import { ANONYMOUS } from './request-context.ts'

t.test('long client ids are bounded in bytes, and usual ones are always admitted', async t => {
  const shares = new ClientShares()
  const connect = () => new ClientShareBinding(shares, '10.0.0.1', ANONYMOUS)
  const long = { clientId: 'x'.repeat(32_000), principal: ANONYMOUS }
  const open: ClientShareBinding[] = []
  for (let next = connect(); open.length < 1_000 && next.admits(long); next = connect()) {
    next.take(long, 0)
    open.push(next)
  }
  t.equal(open.length, 262)
  t.ok(open[0]?.admits(long), 'an open connection goes on')
  t.ok(connect().admits({ ...long, clientId: 'orders' }))
  open[0]?.leave()
  t.ok(connect().admits(long))
})
