// Limits that depend on the heap of the process, so that a small node survives what a large one serves.

import type { Env } from './env.ts'

const SMALL_HEAP_BYTES = 512 * 1024 * 1024
const FULL_HEAP_BYTES = 2 * 1024 * 1024 * 1024

/** `least` with a heap of up to 512 MiB, `most` from 2 GiB on or without a limit, and linear in between. */
export function scaledToHeap({ heap }: Pick<Env, 'heap'>, least: number, most: number): number {
  const heapLimitBytes = heap?.limitBytes ?? FULL_HEAP_BYTES
  const share = (heapLimitBytes - SMALL_HEAP_BYTES) / (FULL_HEAP_BYTES - SMALL_HEAP_BYTES)
  return least + Math.floor((most - least) * Math.min(1, Math.max(0, share)))
}
