// The other brokers as the web console asks them for their part of an answer, and this one as it is
// asked. The console's code is loaded by the first question.

import type { Env } from '@weir/core'
import {
  type consoleCallApi as Api,
  consoleCallApi,
  type Decoded,
  errorName,
  type Init,
  KafkaError,
} from '@weir/protocol'
import { BrokerCalls, type BrokerCallsParts } from './broker-calls.ts'

export type PeerRequest = Decoded<typeof Api.request>
export type PeerResponse = Omit<Init<typeof Api.response>, 'errorCode'>

export class ConsolePeers {
  /** Null: this node has no console. */
  answer: ((request: PeerRequest) => Promise<PeerResponse>) | null = null
  readonly #env: Env
  readonly #parts: BrokerCallsParts
  #calls: BrokerCalls | null = null

  constructor(env: Env, parts: BrokerCallsParts) {
    this.#env = env
    this.#parts = parts
  }

  /** Rejects with ClientError or KafkaError. */
  async ask(
    brokerId: number,
    request: Init<typeof Api.request>,
    timeoutMs: number,
  ): Promise<{ readonly status: number; readonly body: Buffer }> {
    this.#calls ??= new BrokerCalls(this.#env, this.#parts)
    const response = await this.#calls.requestAt(brokerId, consoleCallApi, request, timeoutMs)
    if (response.errorCode === 0) return response
    throw new KafkaError(errorName(response.errorCode), `node ${brokerId} does not respond`)
  }

  close(): void {
    this.#calls?.close()
  }
}
