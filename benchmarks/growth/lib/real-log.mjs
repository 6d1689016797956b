import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createNodeEnv } from '@weir/core/node'
import { DEFAULT_LOG_CONFIG, LogManager } from '@weir/log'

/** Runs `use` with the log of one partition in a temporary directory. */
export async function withLog(changes, use) {
  const env = createNodeEnv({ log: { level: 'silent' } })
  const directory = mkdtempSync(join(tmpdir(), 'weir-growth-'))
  const config = { ...DEFAULT_LOG_CONFIG, ...changes }
  const manager = await LogManager.open(env, { directories: [directory], defaultConfig: config })
  const log = manager.getOrCreate('growth', 'Z3Jvd3RoLWJlbmNobWFyaw', 0, config)
  const append = batch => log.append(batch, { origin: 'client', leaderEpoch: 0, nowMs: Date.now() })
  /** Resolves when the files of all closed segments are written. */
  const settle = async () => {
    await log.flush()
    log.updateHighWatermark(log.logEndOffset)
    // This call deletes nothing, but it waits in line behind the segments that are being closed.
    await log.advanceLogStartOffset(0)
  }
  try {
    await use({ log, append, settle })
  } finally {
    await manager.close()
    await env.workers.close()
    rmSync(directory, { recursive: true })
  }
}
