// For work that takes milliseconds and that strangers can cause, such as checking a password: one piece is
// done per turn of the event loop, however many are asked for together.

import type { Clock } from './env.ts'
import { FewAtOnce } from './few-at-once.ts'

const queues = new WeakMap<Clock, FewAtOnce>()

/** Resolves in a later turn than for any earlier caller. */
export function ownTurn(clock: Clock): Promise<void> {
  const queue = queues.get(clock) ?? new FewAtOnce(1)
  queues.set(clock, queue)
  // biome-ignore lint/nursery/noMisusedPromises: resolve returns nothing.
  return queue.run(() => new Promise<void>(resolve => clock.soon(resolve)))
}
