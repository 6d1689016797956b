// Asks other nodes for their part of an answer, in the name of the user. One that is silent is named and
// left out.

import { errorMessage } from '@weir/core'
import type { SilentNode } from '../types.ts'
import type { ApiCall } from './api-call.ts'
import { ApiError } from './api-error.ts'

const GATHER_MS = 2_000
const CHANGE_MS = 30_000

export interface Gathered<T> {
  /** By node, this one first. */
  readonly parts: readonly T[]
  readonly silent: readonly SilentNode[]
}

/** Runs `here` on this node, and the same endpoint on each other one, unless a node is asking. */
export async function gather<T>(
  call: ApiCall,
  here: () => Promise<T> | T,
  question: NodeQuestion = {},
): Promise<Gathered<T>> {
  if (call.isFromPeer) return { parts: [await here()], silent: [] }
  const { metadata, nodeId } = call.services
  const others = [...metadata.brokers.values()].filter(each => each.brokerId !== nodeId)
  const answers = others.map(async ({ brokerId, fenced }) => {
    if (fenced) return { nodeId: brokerId, reason: 'it is stopped or cannot reach the controller' }
    try {
      return { value: await askNode<T>(call, brokerId, { timeoutMs: GATHER_MS, ...question }) }
    } catch (error) {
      return { nodeId: brokerId, reason: errorMessage(error) }
    }
  })
  const [own, ...rest] = await Promise.all([here(), ...answers])
  const parts = [own as T]
  const silent: SilentNode[] = []
  for (const answer of rest as Awaited<(typeof answers)[number]>[]) {
    if ('value' in answer) parts.push(answer.value as T)
    else silent.push(answer as SilentNode)
  }
  return { parts, silent }
}

export interface NodeQuestion {
  /** By default those of the call. */
  readonly method?: string
  readonly path?: string
  readonly body?: unknown
  readonly timeoutMs?: number
}

/** Throws the ApiError that the other node answered with. */
export async function askNode<T>(
  call: ApiCall,
  brokerId: number,
  question: NodeQuestion = {},
): Promise<T> {
  const { method = call.method, path = call.path, body, timeoutMs = CHANGE_MS } = question
  const { principal, host, mayChange } = call.user
  const query = new URLSearchParams([...call.query]).toString()
  const { status, body: bytes } = await call.services.peers.ask(
    brokerId,
    {
      principalType: principal.type,
      principalName: principal.name,
      host,
      mayChange,
      method,
      path: query === '' || path.includes('?') ? path : `${path}?${query}`,
      body: Buffer.from(body === undefined ? '' : JSON.stringify(body)),
    },
    timeoutMs,
  )
  const answer = JSON.parse(bytes.toString('utf8'))
  if (status < 400) return answer as T
  throw new ApiError(status, answer.error, answer.message, answer.fix ?? null)
}
