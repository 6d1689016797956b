// A progress line that is rewritten in place. It is only shown on a terminal.
import type { CliIo } from '../io/io.ts'
import { control } from './style.ts'

const INTERVAL_MS = 200
const DELAY_MS = 500

/**
 * Shows the text of `describe`, after half a second and then several times per second, until `stop`
 * is called.
 */
export function startProgress(io: CliIo, describe: () => string): { stop(): void } {
  if (!io.stderr.isTerminal) return { stop() {} }
  const startedMs = performance.now()
  const clearLine = control(io.stderr, '\r\u001b[K')
  let isShown = false
  const timer = setInterval(() => {
    if (performance.now() - startedMs < DELAY_MS) return
    isShown = true
    const columns = Number.isFinite(io.stderr.columns) ? io.stderr.columns - 1 : 79
    void io.stderr.write(clearLine + describe().slice(0, columns))
  }, INTERVAL_MS)
  timer.unref()
  return {
    stop() {
      clearInterval(timer)
      if (isShown) void io.stderr.write(clearLine)
      isShown = false
    },
  }
}
