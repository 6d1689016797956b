// The messages between the supervisor and its nodes, and the node's side of them.
import type { Logger } from '@weir/core'

/** The supervisor sends this before it stops the first node. A node confirms by sending it back. */
export const CLUSTER_STOPPING = 'weir: cluster stopping'

export interface ConsoleMessage {
  readonly consoleUrl?: string
}

/** Tells the supervisor, if there is one, the address of this node's web console. */
export function reportConsole(consoleUrl: string): void {
  send({ consoleUrl })
}

/**
 * A logger that writes warnings at debug level once the whole cluster is stopping. The nodes stop one by one, so
 * the remaining ones lose their peers and their quorum by design. Errors are still logged as errors.
 */
export function quietDuringClusterStop(log: Logger): Logger {
  let isStopping = false
  process.on('message', message => {
    if (message !== CLUSTER_STOPPING) return
    isStopping = true
    send(CLUSTER_STOPPING)
  })
  const wrap = (inner: Logger): Logger => ({
    debug: (...args) => inner.debug(...args),
    info: (...args) => inner.info(...args),
    warn: (...args) => (isStopping ? inner.debug(...args) : inner.warn(...args)),
    error: (...args) => inner.error(...args),
    child: fields => wrap(inner.child(fields)),
    background: (...args) => inner.background(...args),
  })
  return wrap(log)
}

function send(message: ConsoleMessage | string): void {
  // The callback takes the error of a supervisor that has just exited.
  if (process.connected) process.send?.(message, () => undefined)
}
