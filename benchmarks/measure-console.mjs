// `node benchmarks/measure-console.mjs`: the web console's ten tasks with their clicks and times on a node with
// many topics, what an open page costs the node, and the speed of a search for a text that is not there, with a
// producer beside it. Needs Chromium. `--topics N`, `--megabytes N`, `--no-tasks`, `--no-page` and `--port N` (it
// takes ports from there on) change it.
import { parseArgs } from 'node:util'
import { commitAt, fillShop, startReader } from '../scripts/console/demo-data.mjs'
import { startDemo } from '../scripts/console/demo-node.mjs'
import { prepare } from '../scripts/prepare.mjs'
import { measurePage } from './console/measure-page.mjs'
import { fillLarge, measureSearch, measureStop } from './console/measure-search.mjs'
import { measureTasks } from './console/measure-tasks.mjs'

const { values } = parseArgs({
  allowNegative: true,
  options: {
    topics: { type: 'string', default: '10000' },
    megabytes: { type: 'string', default: '2048' },
    port: { type: 'string', default: '21500' },
    tasks: { type: 'boolean', default: true },
    page: { type: 'boolean', default: true },
  },
})
const port = Number(values.port)

await prepare()
const demo = await startDemo({ port, httpPort: port + 100, settings: ['log.retention.hours=4'] })
const http = `http://127.0.0.1:${port + 100}`
try {
  await fillShop(demo.address, { more: Number(values.topics) })
  await commitAt(demo.address, 'billing', 'orders', 0.1)
  const reader = await startReader(demo.address, {
    clientId: 'shipping-1',
    groupId: 'shipping',
    topic: 'orders',
  })
  if (values.tasks) await measureTasks(demo.newUrl())
  await reader.disconnect()
  if (values.page) await measurePage({ address: demo.address, http, pid: demo.pid })
  if (Number(values.megabytes) > 0) {
    await fillLarge(demo.address, Number(values.megabytes))
    await measureSearch(demo.address, http)
    await measureStop(http)
  }
} finally {
  await demo.stop()
}
