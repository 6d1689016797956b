// GET throughput?rangeMs=N: the bytes per second that all brokers received and sent, step by step.

import type { HttpResponse } from '@weir/core'
import { type ApiCall, json } from '../call/api-call.ts'
import { gather } from '../call/gather.ts'
import { queryNumber } from '../call/input.ts'
import type { Throughput } from '../types.ts'
import { type NodeHistory, stepFor } from './node-history.ts'

const DEFAULT_RANGE_MS = 15 * 60_000
const MAX_RANGE_MS = 24 * 3_600_000
/** A step is left out until all brokers have had time to sample it. */
const SETTLE_MS = 5_500

export async function throughput(call: ApiCall, history: NodeHistory): Promise<HttpResponse> {
  const rangeMs = Math.min(MAX_RANGE_MS, queryNumber(call, 'rangeMs') ?? DEFAULT_RANGE_MS)
  const { parts, silent } = await gather(call, () => history.throughput(rangeMs))
  if (call.isFromPeer) return json(parts[0])
  const sums = new Map<number, readonly [number, number]>()
  for (const [timeMs, received, sent] of parts.flat()) {
    if (timeMs > call.nowMs - SETTLE_MS) continue
    const [allReceived, allSent] = sums.get(timeMs) ?? [0, 0]
    sums.set(timeMs, [allReceived + received, allSent + sent])
  }
  const stepMs = stepFor(rangeMs)
  const timeMs: number[] = []
  const lastMs = Math.max(...sums.keys())
  const firstMs = Math.max(Math.min(...sums.keys()), lastMs - MAX_RANGE_MS)
  for (let atMs = firstMs; atMs <= lastMs; atMs += stepMs) timeMs.push(atMs)
  return json<Throughput>({
    timeMs,
    bytesInPerSecond: timeMs.map(each => sums.get(each)?.[0] ?? null),
    bytesOutPerSecond: timeMs.map(each => sums.get(each)?.[1] ?? null),
    silent,
  })
}
