import t from 'tap'
import { append, batch, openWorld, readAll, reopen, settle } from '../testing/test-kit.ts'

t.test(
  'a synced record survives a power failure in a segment that was empty at the start',
  async t => {
    for (let seed = 1; seed <= 12; seed++) {
      const world = await openWorld({ flushMessages: 1 }, { seed })
      append(world.log, batch())
      await settle(world)
      await world.sim.complete(world.log.truncateFullyAndStartAt(5))
      await world.sim.complete(world.manager.close())
      await reopen(world)
      append(world.log, batch({ values: ['kept'] }))
      await world.sim.complete(world.log.flush())
      world.sim.crash('one')
      await reopen(world)
      t.same(await readAll(world), { seen: [{ offset: 5, value: 'kept' }], damaged: [] })
    }
  },
)
