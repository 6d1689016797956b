// The public share consumer of `weir/client`. It wraps the implementation in @weir/client, whose
// types are not published.

import {
  Cluster,
  ShareConsumer as InnerConsumer,
  type ShareRecord as InnerRecord,
  parseAddresses,
  secureEnv,
} from '@weir/client'
import { createNodeEnv, type NodeEnv } from '@weir/core/node'
import { securityOf } from './client-security.ts'
import type { ShareConsumerOptions, ShareRecord, ShareRunOptions } from './share-types.ts'

/** The fraction of the time left after which a lock is renewed if the handler is still working. */
const RENEW_AT = 0.5
const MIN_RENEW_MS = 100

/**
 * Consumes records as a member of a share group. Each record is locked for one consumer until it is
 * accepted, released or rejected, or until its lock expires. Works with Weir and with Apache Kafka
 * 4.2 or later.
 */
export class ShareConsumer implements AsyncIterable<ShareRecord> {
  readonly #options: ShareConsumerOptions
  readonly #env: NodeEnv
  readonly #cluster: Cluster
  readonly #inner: InnerConsumer
  readonly #handling = new Set<Promise<void>>()
  #closing: Promise<void> | null = null

  /**
   * Creates the consumer. It connects when the first record is requested. Throws an Error for
   * invalid options.
   */
  constructor(options: ShareConsumerOptions) {
    const { bootstrap, groupId, topics, clientId, tls, sasl, ...rest } = options
    const addresses = parseAddresses(bootstrap)
    if (addresses === null)
      throw new Error(`'${bootstrap}' is not HOST:PORT or a comma-separated list of such addresses`)
    if (groupId === '') throw new Error('groupId is empty')
    if (topics.length === 0) throw new Error('topics is empty: name at least one topic')
    const { prefetch = 0 } = rest
    if (!Number.isSafeInteger(prefetch) || prefetch < 0) {
      throw new Error(`prefetch must be a positive number of records, not ${prefetch}`)
    }
    this.#options = options
    this.#env = createNodeEnv({ log: { level: 'silent' } })
    this.#cluster = new Cluster(secureEnv(this.#env, securityOf(tls, sasl)), {
      bootstrap: addresses,
      clientId: clientId ?? 'weir-share-consumer',
      // Workers are often started together with their brokers.
      onNoBroker: () => true,
    })
    const onWarning = (text: string) => process.emitWarning(`share group '${groupId}': ${text}`)
    this.#inner = new InnerConsumer(this.#cluster, { groupId, topics, ...rest, onWarning })
  }

  /**
   * Returns the next record, or null after the consumer was closed. Several calls can wait at the
   * same time.
   */
  next(): Promise<ShareRecord | null> {
    return this.#inner.next()
  }

  /** Yields records until the consumer is closed. Leaving the loop closes it. */
  async *[Symbol.asyncIterator](): AsyncGenerator<ShareRecord, void, undefined> {
    try {
      for (;;) {
        const record = await this.next()
        if (record === null) return
        yield record
      }
    } finally {
      await this.close()
    }
  }

  /**
   * Calls the handler for each record, for up to `concurrency` records at a time. A record is
   * accepted when the handler finishes and released when it throws. Its lock is renewed while the
   * handler works. Resolves when the consumer is closed.
   */
  async run(
    handler: (record: ShareRecord) => Promise<void> | void,
    options: ShareRunOptions = {},
  ): Promise<void> {
    const { concurrency = 1, onError } = options
    if (!Number.isSafeInteger(concurrency) || concurrency < 1) {
      throw new Error(`concurrency must be at least 1, not ${concurrency}`)
    }
    const work = async () => {
      for (;;) {
        const record = await this.#inner.next()
        if (record === null) return
        const handled = this.#handle(record, handler, onError)
        this.#handling.add(handled)
        await handled
        this.#handling.delete(handled)
      }
    }
    try {
      await Promise.all(Array.from({ length: concurrency }, work))
    } finally {
      await this.close()
    }
  }

  async #handle(
    record: InnerRecord,
    handler: (record: ShareRecord) => Promise<void> | void,
    onError: ShareRunOptions['onError'],
  ): Promise<void> {
    const timer = this.#renew(record)
    try {
      await handler(record)
      if (!record.isSettled) await record.accept()
    } catch (error) {
      onError?.(error, record)
      // If this fails, the record is delivered again when its lock expires.
      if (!record.isSettled) await record.release().catch(() => {})
    } finally {
      timer.stop()
    }
  }

  #renew(record: InnerRecord): { stop(): void } {
    const { clock } = this.#env
    const delayMs = Math.max(MIN_RENEW_MS, this.#inner.lockMs * RENEW_AT)
    // The record was locked when it was fetched, and may have waited for this handler.
    const leftMs = record.lockedUntilMs - clock.monotonicMs()
    let timer = clock.after(Math.min(delayMs, leftMs * RENEW_AT), function again() {
      if (record.isSettled) return
      record.renew().catch(() => {})
      timer = clock.after(delayMs, again)
    })
    return { stop: () => timer.cancel() }
  }

  /**
   * Stops handing out records, waits for the handlers of `run`, releases all records that are still
   * locked, and leaves the group.
   */
  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async #close(): Promise<void> {
    this.#inner.stop()
    await Promise.allSettled(this.#handling)
    await this.#inner.close()
    this.#cluster.close()
    await this.#env.workers.close()
  }

  /** The consumer's member id in its group. */
  get memberId(): string {
    return this.#inner.memberId
  }

  get groupId(): string {
    return this.#options.groupId
  }
}
