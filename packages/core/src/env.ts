// The outside world as one object. Time, timers, randomness, disk, network, worker threads and the
// process log all reach the code through an `Env`. The real one is in `src/node`; the simulator
// (`src/sim`) has another one that can be replayed from a seed.
//
// Nothing outside `src/node` may use Node's own clock, timers, randomness, files or sockets.

export interface Env {
  readonly clock: Clock
  readonly random: Random
  readonly disk: Disk
  readonly net: Net
  readonly workers: Workers
  readonly log: Logger
  /** Memory budgets are unlimited without it. */
  readonly heap?: Heap
}

export interface Heap {
  /** The size to which the JavaScript heap may grow. */
  readonly limitBytes: number
  /** The memory budgets in this heap, by name, which also have a common limit. */
  readonly budgets: Map<string, { readonly usedBytes: number }>
}

export interface Clock {
  /**
   * Wall clock in milliseconds since 1970. May jump, so nothing that must be safe depends on it.
   */
  nowMs(): number
  /** Milliseconds since an arbitrary start, with fractions. Never goes back. */
  monotonicMs(): number
  /** Calls `fn` once after `delayMs`, which may be of any length, even beyond 2^31 ms. */
  after(delayMs: number, fn: () => void): Timer
  /** Calls `fn` once, after the I/O events that are ready in this turn. Used to combine work. */
  soon(fn: () => void): void
  sleep(delayMs: number): Promise<void>
}

export interface Timer {
  /** Does nothing if the timer has fired or was cancelled. */
  cancel(): void
}

export interface Random {
  /** Returns an integer in [0, 2^32). */
  u32(): number
  /** Returns an integer in [0, limit); limit is at most 2^32. */
  below(limit: number): number
  /** Returns a number in [0, 1). */
  fraction(): number
  bytes(count: number): Buffer
  /** Returns a random version 4 uuid as 22 characters of URL-safe base64, Kafka's text form. */
  uuid(): string
}

/**
 * A file system. Paths are absolute or relative to the process, with '/' as separator. Promises
 * reject with a `DiskError` whose `code` is the system's ('ENOENT', 'ENOSPC', 'EIO' ...).
 */
export interface Disk {
  /** 'read' fails with ENOENT; 'write' opens for reading and writing and creates a missing file. */
  open(path: string, mode: 'read' | 'write'): Promise<DiskFile>
  /**
   * Opens a file synchronously: for small files where the caller cannot wait (start, first append).
   */
  openSync(path: string, mode: 'read' | 'write'): DiskFile
  /** Creates missing parents, too. No error if the directory exists. */
  mkdir(path: string): Promise<void>
  mkdirSync(path: string): void
  /**
   * Returns the entries in no particular order. Rejects with ENOENT if the directory is missing.
   */
  readdir(path: string): Promise<DiskEntry[]>
  /** Null if the path does not exist. */
  stat(path: string): Promise<DiskStat | null>
  /** Replaces an existing target. Durable only after `syncDir` of the parents. */
  rename(from: string, to: string): Promise<void>
  unlink(path: string): Promise<void>
  /** Removes an empty directory. */
  rmdir(path: string): Promise<void>
  /** Makes creations, renames and removals in this directory durable. */
  syncDir(path: string): Promise<void>
  /** Reads the whole file. Rejects with EFBIG if it is larger than `maxBytes`. */
  readFile(path: string, maxBytes: number): Promise<Buffer>
  /**
   * Takes an exclusive lock on a directory, which ends with the process, even after kill -9.
   * Rejects with code 'ELOCKED' and the owner's pid in the message, if known.
   */
  lock(directory: string): Promise<DiskLock>
  /** Free bytes for this process on the file system of the path. */
  freeBytes(path: string): Promise<number>
  /** The size of the file system of the path, used and free. */
  totalBytes(path: string): Promise<number>
}

export interface DiskEntry {
  readonly name: string
  readonly isDirectory: boolean
}

export interface DiskStat {
  readonly isDirectory: boolean
  readonly bytes: number
  readonly modifiedMs: number
}

export interface DiskLock {
  release(): Promise<void>
}

/**
 * An open file. Reads and writes take a position, and may be short: the caller loops. A call that
 * returns a number is complete; a promise completes later. The implementation uses the synchronous
 * system call if the data is small and recent calls were fast.
 */
export interface DiskFile {
  readonly path: string
  /**
   * Writes the buffers one after the other, starting at `position`. Returns the number of bytes
   * written.
   */
  write(buffers: readonly Buffer[], position: number): number | Promise<number>
  writeSync(buffers: readonly Buffer[], position: number): number
  /** Reads up to `length` bytes into `target` at `targetOffset`; 0 at the end of the file. */
  read(
    target: Buffer,
    targetOffset: number,
    length: number,
    position: number,
  ): number | Promise<number>
  readSync(target: Buffer, targetOffset: number, length: number, position: number): number
  /**
   * Runs fdatasync. After a rejection the file must not be synced again, because its pages are
   * marked clean.
   */
  sync(): Promise<void>
  truncate(bytes: number): Promise<void>
  truncateSync(bytes: number): void
  sizeSync(): number
  /**
   * A number that is different after every change of the file's content, by any process, if the
   * changes are milliseconds apart. Null if this disk cannot tell.
   */
  stampSync(): number | null
  /**
   * Must not be called while a read or write of the file is running: the owner counts its users.
   */
  close(): Promise<void>
  closeSync(): void
}

export interface Net {
  /**
   * Listens on a port; port 0 takes any free one. Rejects with code 'EADDRINUSE', 'EADDRNOTAVAIL',
   * 'EACCES' ...
   */
  listen(options: ListenOptions, onSocket: (socket: Socket) => void): Promise<Listener>
  connect(options: ConnectOptions): Promise<Socket>
  /** Throws if no connection could use these options. Left out where there is no TLS. */
  checkTls?(options: ServerTls): void
  /** One HTTP exchange. Left out where there is no HTTP. Throws NetError. */
  fetch?(request: FetchRequest): Promise<FetchResponse>
  /** The number of sockets and files that may be open at once; missing if no limit is known. */
  readonly maxOpen?: number
}

export interface ListenOptions {
  readonly host: string
  readonly port: number
  /**
   * Serves TLS. Asked for each new connection: another object than before is a renewed certificate,
   * and connections that are open keep the old one.
   */
  readonly tls?: () => ServerTls
}

export interface ConnectOptions {
  readonly host: string
  readonly port: number
  /** Includes the TLS handshake. */
  readonly timeoutMs: number
  /** Speaks TLS. Without it the connection is in the clear. */
  readonly tls?: ClientTls
}

export type TlsVersion = 'TLSv1.2' | 'TLSv1.3'

/** What both sides of TLS have. All certificates and keys are PEM text. */
export interface TlsOptions {
  /** Certificates that are trusted; null: those that Node trusts. */
  readonly trusted: string | null
  readonly minVersion: TlsVersion
  readonly maxVersion: TlsVersion
  /** Names of OpenSSL, separated by colons; null: a choice of ours. */
  readonly ciphers: string | null
}

export interface ServerTls extends TlsOptions {
  readonly key: string
  /** The certificate, and behind it those that lead to its issuer. */
  readonly certificate: string
  /** Whether clients show a certificate. One that is shown has to be valid, also if it is 'requested'. */
  readonly clientAuth: 'none' | 'requested' | 'required'
}

export interface ClientTls extends TlsOptions {
  /** Null: this client shows no certificate. */
  readonly key: string | null
  readonly certificate: string | null
  /** Whether the certificate of the server has to be one for the host that was asked for. */
  readonly checksHostName: boolean
}

export interface FetchRequest {
  /** http: or https:; no redirect is followed. */
  readonly url: string
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE'
  /** For https:. Without it, the authorities that Node trusts apply. */
  readonly tls?: ClientTls
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string
  /** The limit for the response; a larger one is an error. */
  readonly maxBytes: number
  readonly timeoutMs: number
}

export interface FetchResponse {
  readonly status: number
  /** The Location header of a response with a status of 3xx. */
  readonly redirect?: string
  readonly body: Buffer
}

export interface Listener {
  readonly host: string
  readonly port: number
  /** Stops listening. Open sockets stay open. */
  close(): Promise<void>
}

export interface SocketHandlers {
  /** Receives a chunk, which is valid during the call: the next one arrives in the same memory. */
  onData(chunk: Buffer): void
  /** The peer sends no more. The socket can still be written to; close it when done. */
  onEnd(): void
  /** Enough of the written data was passed to the kernel: the caller may write again. */
  onDrain(): void
  /** Called exactly once, as the last callback. `error` is null after an orderly end. */
  onClose(error: Error | null): void
}

export interface Socket {
  readonly remoteAddress: string
  readonly remotePort: number
  readonly localAddress: string
  readonly localPort: number
  /**
   * The valid certificate that the peer has shown, as DER; null without one. Known from the first
   * `onData` on; left out where there is no TLS.
   */
  readonly peerCertificate?: Buffer | null
  /** Bytes that `write` accepted and that were not passed to the kernel yet. */
  readonly bufferedBytes: number
  /** Starts the flow of data. Must be called in the turn in which the socket was received. */
  start(handlers: SocketHandlers): void
  /**
   * Queues the chunks in order as one gather write. False: the caller should wait for `onDrain`.
   * `onFlushed` is called when the chunks may be reused, also if the socket is closed first.
   */
  write(chunks: readonly Buffer[], onFlushed?: () => void): boolean
  /** Stops and resumes reading. Data that arrives meanwhile waits in the kernel. */
  pause(): void
  resume(): void
  /** Sends the queued data, then closes. */
  end(): void
  /** Closes at once. */
  destroy(): void
}

/**
 * A job that can run in another thread, created by `defineWorkerJob`. `module` is the
 * `import.meta.url` of the defining module. Input and output have to be structured-cloneable.
 */
export interface WorkerJob<Input, Output> {
  readonly module: string
  readonly name: string
  run(context: WorkerContext, input: Input): Output | Promise<Output>
}

/** What a job may use: the disk and the clock of its thread. */
export interface WorkerContext {
  readonly disk: Disk
  readonly clock: Clock
}

export interface Workers {
  run<Input, Output>(
    job: WorkerJob<Input, Output>,
    input: Input,
    transfer?: readonly ArrayBuffer[],
  ): Promise<Output>
}

export type LogFields = Readonly<Record<string, unknown>>

export interface Logger {
  debug(message: string, fields?: LogFields): void
  info(message: string, fields?: LogFields): void
  warn(message: string, fields?: LogFields): void
  error(message: string, fields?: LogFields): void
  child(fields: LogFields): Logger
  /** Changes which lines are written from now on, of this logger and its relatives, where it can. */
  setLevel?(level: string): void
  /**
   * Takes a promise that nobody awaits. A rejection is logged as an error with `what`; a broken
   * invariant ends the process.
   */
  background(promise: Promise<unknown>, what: string): void
}
