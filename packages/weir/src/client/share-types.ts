// The published types of the share consumer. They must not refer to other packages.

/** Certificates and keys, as PEM strings. */
export interface ClientTls {
  /** Certificates to trust. Default: those that Node trusts. */
  readonly ca?: string
  /** The client's own certificate and key, if the broker requires one. */
  readonly cert?: string
  readonly key?: string
}

export interface ClientSasl {
  readonly mechanism: 'plain' | 'scram-sha-256' | 'scram-sha-512'
  readonly username: string
  readonly password: string
}

export interface ShareConsumerOptions {
  /** HOST:PORT of one or several brokers, separated by commas. */
  readonly bootstrap: string
  readonly groupId: string
  readonly topics: readonly string[]
  /**
   * Where the group starts in topics that it has never consumed: at the first record, or with
   * 'latest' (the default) at new records. This sets share.auto.offset.reset of the group
   * permanently.
   */
  readonly startAt?: 'earliest' | 'latest'
  /**
   * The maximum number of records locked in advance. Default: 10. A higher number is faster for
   * short tasks; a lower one distributes records more evenly. Fewer are locked while tasks take so
   * long that the locks would run out.
   */
  readonly prefetch?: number
  /** The maximum time in milliseconds that a request waits for records. Default: 500. */
  readonly maxWaitMs?: number
  /** The name of this client in the broker's logs. */
  readonly clientId?: string
  /** Enables TLS. Pass `true`, or the certificates to use. */
  readonly tls?: boolean | ClientTls
  readonly sasl?: ClientSasl
}

export interface ShareRunOptions {
  /** The number of records processed at the same time. Default: 1. */
  readonly concurrency?: number
  /** Called with an error thrown by the handler. The record is released in any case. */
  readonly onError?: (error: unknown, record: ShareRecord) => void
}

/** A record that is locked for this consumer. */
export interface ShareRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  /** Milliseconds since 1970. -1 if the producer set no timestamp. */
  readonly timestamp: number
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly { readonly key: string; readonly value: Buffer | null }[]
  /** How often the record was delivered, including this time. */
  readonly deliveryCount: number
  /**
   * Marks the record as processed. Like the other methods, it resolves when the broker has stored
   * this.
   */
  accept(): Promise<void>
  /** Returns the record to the group for another delivery. */
  release(): Promise<void>
  /**
   * Marks the record as impossible to process. It goes to the group's dead-letter topic, if there
   * is one.
   */
  reject(): Promise<void>
  /** Extends the lock because processing takes longer. */
  renew(): Promise<void>
}
