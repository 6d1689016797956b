// Starts a node or a small cluster in a folder of its own, for pictures and trials of the web console.

import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PROGRAM, startNode } from '../lib/node-process.mjs'

const CONTROLLER_OFFSET = 50

/** Resolves when it serves: `url` logs in once, `address` is for clients. */
export async function startDemo({ port, httpPort, brokers = 1, settings = [] }) {
  const folder = mkdtempSync(join(tmpdir(), 'weir-console-'))
  const flags = {
    listen: `127.0.0.1:${port}`,
    http: `127.0.0.1:${httpPort}`,
    // By default it is 1,000 above the port for clients: here all ports stay together.
    'controller-listen': `127.0.0.1:${port + CONTROLLER_OFFSET}`,
    'data-dir': folder,
    ...(brokers > 1 ? { brokers } : {}),
  }
  const node = await startNode(flags, { settings })
  const address = `127.0.0.1:${port}`
  return {
    address,
    pid: node.child.pid,
    folder,
    newUrl() {
      const args = [PROGRAM, 'console', '--print', '--bootstrap', address]
      return spawnSync(process.execPath, args, { encoding: 'utf8' }).stdout.trim()
    },
    async stop() {
      await node.stop()
      rmSync(folder, { recursive: true, force: true })
    },
  }
}
