// A node in memory with its HTTP listener, for tests of the web console, and calls of its API.

import { hostname } from 'node:os'
import { WeirNode } from '@weir/broker'
import { WebConsole } from '@weir/console-api'
import type { Clock, Env } from '@weir/core'
import { InlineWorkers, MemoryDisk } from '@weir/core/memory'
import { createNodeEnv } from '@weir/core/node'
import { loadSettings } from '@weir/settings'
import { GatewayHost } from '../http/gateway-host.ts'
import { HttpEndpoint } from '../http/http-endpoint.ts'

export interface ApiAnswer {
  readonly status: number
  // biome-ignore lint/suspicious/noExplicitAny: tests look into it.
  readonly body: any
}

export interface ConsoleNode {
  readonly node: WeirNode
  readonly webConsole: WebConsole
  readonly env: Env
  /** The origin of the pages: 'http://127.0.0.1:21001'. */
  readonly origin: string
  /** With a code that logs in once. */
  readonly loginUrl: string
  readonly address: string
  /** As the operator, after `logIn`. */
  ask(method: string, path: string, body?: unknown): Promise<ApiAnswer>
  logIn(fields?: Readonly<Record<string, string>>): Promise<void>
  /** Moves the clocks of the node forward. Timers that are running keep their delays. */
  skipTime(ms: number): void
  stop(): Promise<void>
}

/** The records in the lines of a search, among which are others about its progress. */
// biome-ignore lint/suspicious/noExplicitAny: tests look into it.
export function hitsOf(lines: readonly { readonly hits?: readonly any[] }[]): any[] {
  return lines.flatMap(line => line.hits ?? [])
}

function skippingClock(real: Clock): Clock & { skip(ms: number): void } {
  let skippedMs = 0
  return {
    nowMs: () => real.nowMs() + skippedMs,
    monotonicMs: () => real.monotonicMs() + skippedMs,
    after: (delayMs, fn) => real.after(delayMs, fn),
    soon: fn => real.soon(fn),
    sleep: delayMs => real.sleep(delayMs),
    skip(ms) {
      skippedMs += ms
    },
  }
}

export async function startConsoleNode(
  assignments: readonly string[] = [],
  heapLimitBytes: number = 2 ** 32,
): Promise<ConsoleNode> {
  const real = createNodeEnv({ log: { level: 'silent' } })
  const clock = skippingClock(real.clock)
  const disk = new MemoryDisk(() => clock.nowMs())
  const env = {
    ...real,
    clock,
    heap: { limitBytes: heapLimitBytes, budgets: new Map() },
    disk,
    workers: new InlineWorkers({ disk, clock: real.clock }),
  }
  const { settings } = loadSettings({
    assignments: [
      'listeners=PLAINTEXT://127.0.0.1:0',
      'log.dirs=/weir',
      'weir.http.listen=127.0.0.1:0',
      'group.initial.rebalance.delay.ms=0',
      'offsets.topic.num.partitions=1',
      ...assignments,
    ],
  })
  const gateway = new GatewayHost('1')
  const webConsole = new WebConsole({ version: '1', openRegistry: gateway.openRegistry })
  const options = { settings, version: '1', nodeVersion: 'v20', gateway, webConsole }
  const endpoint = await HttpEndpoint.start(env, options)
  if (endpoint === null) throw new Error('no HTTP listener')
  const onFatal = (error: Error) => {
    throw error
  }
  const node = await WeirNode.start(env, {
    settings,
    hostName: hostname(),
    onFatal,
    schemaChecks: gateway.schemaChecks,
  })
  webConsole.onStarted(node)
  endpoint.onStarted(node)
  gateway.onStarted(node)
  const origin = `http://127.0.0.1:${endpoint.port}`
  const loginUrl = endpoint.consoleUrl ?? origin
  const [listener] = node.listeners
  const headers: Record<string, string> = {}
  const ask = async (method: string, path: string, body?: unknown): Promise<ApiAnswer> => {
    const response = await fetch(`${origin}/api/${path}`, {
      method,
      headers: { ...headers, ...(method === 'GET' ? {} : { 'content-type': 'application/json' }) },
      ...(method === 'GET' ? {} : { body: JSON.stringify(body ?? {}) }),
    })
    const text = await response.text()
    const isLines = response.headers.get('content-type') === 'application/x-ndjson'
    const lines = () => text.split('\n').flatMap(line => (line === '' ? [] : JSON.parse(line)))
    const cookie = response.headers.get('set-cookie')?.split(';', 1)[0]
    if (cookie !== undefined) headers['cookie'] = cookie
    return { status: response.status, body: isLines ? lines() : JSON.parse(text) }
  }
  return {
    node,
    webConsole,
    env,
    origin,
    loginUrl,
    address: `127.0.0.1:${listener?.port}`,
    ask,
    skipTime: clock.skip,
    async logIn(fields = { code: new URL(loginUrl).searchParams.get('code') ?? '' }) {
      const { status, body } = await ask('POST', 'session', fields)
      if (status !== 200) throw new Error(body.message)
      headers['x-weir-csrf'] = body.csrfToken
    },
    async stop() {
      webConsole.onStopping()
      endpoint.onStopping()
      await node.stop()
      await endpoint.close()
      await gateway.close()
      await real.workers.close()
    },
  }
}
