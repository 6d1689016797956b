// The interface of brokers inside the caller's process. These are the types of the published
// package, so they must not refer to other packages or to Node's types.

import type { ApiName } from './api-name.ts'
import type { ErrorName } from './error-name.ts'

export interface TopicOptions {
  readonly name: string
  /** Default: num.partitions from the settings. */
  readonly partitions?: number
  /** Default: default.replication.factor from the settings. */
  readonly replicationFactor?: number
  /** Topic settings as in `kafka-configs`: `{ 'cleanup.policy': 'compact' }`. */
  readonly settings?: Readonly<Record<string, string | number | boolean>>
}

export interface StartWeirOptions {
  /** Default: 1. With 3 the brokers form a cluster, whose topics have three replicas by default. */
  readonly brokers?: 1 | 3
  /** Topics that are created before `startWeir` resolves, and again by `reset`. */
  readonly topics?: readonly (string | TopicOptions)[]
  /** Default: 'memory', which is lost after `stop`. A directory keeps the data. */
  readonly storage?: 'memory' | (string & {})
  /** Broker settings as in server.properties: `{ 'num.partitions': 3 }`. */
  readonly settings?: Readonly<Record<string, string | number | boolean>>
  /** 'manual': the brokers' time stands still except during `advance` and `runUntil`. */
  readonly clock?: 'system' | 'manual'
  /** The address for clients. Default: 127.0.0.1. */
  readonly host?: string
  /** The port of the first broker; the others use the next ones. Default: any free port. */
  readonly port?: number
  /**
   * User names with their passwords. If set, clients must authenticate with PLAIN, SCRAM-SHA-256 or
   * SCRAM-SHA-512. Default: no authentication.
   */
  readonly users?: Readonly<Record<string, string>>
  /** Enables TLS for clients. The certificate to trust is in `tls.ca` of the result of `startWeir`. */
  readonly tls?: boolean
  /** Default: nothing is logged. */
  readonly logLevel?: 'debug' | 'info' | 'warn' | 'error'
}

/** One of the brokers. */
export interface WeirBroker {
  readonly id: number
  readonly host: string
  readonly port: number
  readonly isRunning: boolean
  /** Stops the broker as kill -9 would: connections are cut and nothing more is written. */
  kill(): Promise<void>
  /**
   * Starts the broker again after `kill`, on the same port and with the data that it had written.
   */
  restart(): Promise<void>
}

/** Selects the requests that a fault affects. All given fields must match. */
export interface FaultFilter {
  /** How many matching requests the fault affects. Default: all. */
  readonly times?: number
  /** The client's `client.id`. */
  readonly clientId?: string
  /** Requests that contain this topic, possibly among others. */
  readonly topic?: string
  /** Requests of the producer with this transactional id. */
  readonly transactionalId?: string
  /** Requests to this broker of a cluster. */
  readonly brokerId?: number
}

/** An active fault. */
export interface Fault {
  /** The number of requests that the fault has affected. */
  readonly hits: number
  /** Ends the fault. */
  remove(): void
}

/** Makes requests fail. If several faults match a request, the one that was added first applies. */
export interface Faults {
  /** Delays the processing of the request. */
  delay(api: ApiName, delayMs: number, filter?: FaultFilter): Fault
  /** Returns this error for everything that the request names. The request is not processed. */
  fail(api: ApiName, error: ErrorName, filter?: FaultFilter): Fault
  /** Loses the request: it gets no response. Later requests on the connection are served. */
  drop(api: ApiName, filter?: FaultFilter): Fault
  /**
   * Closes the connection instead of responding. With `afterwards` the request is processed first,
   * which the client cannot know.
   */
  disconnect(api: ApiName, filter?: FaultFilter & { readonly afterwards?: boolean }): Fault
  /**
   * Makes a transaction fail at one step, once unless `times` is set. `records` and `offsets` reject its
   * records or its offsets. `commit` aborts it just before the commit. `committed` commits it, but the
   * producer receives no response.
   */
  failTransaction(step: 'records' | 'offsets' | 'commit' | 'committed', filter?: FaultFilter): Fault
  /** Removes all faults. Delayed requests continue. */
  clear(): void
}

export interface Weir {
  readonly host: string
  /** The port of the first broker. */
  readonly port: number
  /** HOST:PORT of all brokers, separated by commas, for clients. */
  readonly bootstrap: string
  readonly clusterId: string
  /** The certificate authority that clients must trust, in PEM format. Null without TLS. */
  readonly tls: { readonly ca: string } | null
  readonly brokers: readonly WeirBroker[]
  /** Faults for requests to all brokers. */
  readonly faults: Faults
  /** The brokers' time in milliseconds since 1970. */
  now(): number
  /** Moves a manual clock forward. Timers that are due on the way run in order. */
  advance(ms: number): Promise<void>
  /** Lets a manual clock run in real time until the promise is settled. */
  runUntil<T>(promise: Promise<T>): Promise<T>
  /** Deletes all topics, groups and faults, and creates the topics of `startWeir` again. */
  reset(): Promise<void>
  /** Stops all brokers. Resolves when everything is closed. Can be called more than once. */
  stop(): Promise<void>
}
