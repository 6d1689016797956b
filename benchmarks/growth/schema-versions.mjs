import assert from 'node:assert/strict'
import { createNodeEnv, serveHttp } from '@weir/core/node'
import { Gateway } from '@weir/gateway'
import { startWeir } from '../../packages/weir/dist/start-weir.js'

export const title = 'versions of one subject, with the level BACKWARD'
export const size = 200

export async function run(versions, measure) {
  const env = createNodeEnv({ log: { level: 'silent' } })
  const weir = await startWeir()
  const [host, port] = weir.bootstrap.split(':')
  const bootstrap = { host, port: Number(port) }
  const access = {
    anonymous: () => ({ env, bootstrap }),
    loggedIn: () => [],
    allows: () => true,
    foreignHost: () => null,
  }
  const gateway = new Gateway(env, { bootstrap, version: '1', access })
  const listener = await serveHttp({ host: '127.0.0.1', port: 0 }, gateway.sites, env.log)
  try {
    await measure(async () => {
      for (let version = 1; version <= versions; version++) {
        const fields = [{ name: `f${version}`, type: 'int', default: 0 }]
        const response = await fetch(`http://127.0.0.1:${listener.port}/subjects/a/versions`, {
          method: 'POST',
          headers: { 'content-type': 'application/json' },
          body: JSON.stringify({ schema: JSON.stringify({ type: 'record', name: 'r', fields }) }),
        })
        assert.equal((await response.json()).version, version)
      }
    })
  } finally {
    await listener.close()
    await gateway.close()
    await weir.stop()
  }
}
