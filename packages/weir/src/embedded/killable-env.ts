// One run of a broker, from its start until it is stopped or killed: an Env that can be taken away
// from the code using it. After `end` the code can do no more than a killed process: no timer
// fires, and nothing is sent or written.

import type { Env, LogFields, Logger } from '@weir/core'
import { KillableClock } from './killable-clock.ts'
import { KillableDisk } from './killable-disk.ts'
import { KillableNet } from './killable-net.ts'

export class KillableEnv {
  readonly env: Env
  readonly #clock: KillableClock
  readonly #net: KillableNet
  readonly #disk: KillableDisk
  #isAlive = true
  #ending: Promise<void> | null = null
  #tellEnd: () => void = () => undefined
  /** Resolves as soon as `end` is called. */
  readonly ended = new Promise<void>(resolve => {
    this.#tellEnd = resolve
  })

  constructor(world: Env) {
    this.#clock = new KillableClock(world.clock)
    this.#net = new KillableNet(world.net)
    this.#disk = new KillableDisk(world.disk)
    this.env = {
      clock: this.#clock,
      random: world.random,
      disk: this.#disk,
      net: this.#net,
      workers: world.workers,
      log: new KillableLogger(world.log, () => this.#isAlive),
    }
  }

  get isAlive(): boolean {
    return this.#isAlive
  }

  /** Resolves when no disk call is running. */
  settled(): Promise<void> {
    return this.#disk.settled()
  }

  /** Ends the run. Can be called more than once. */
  end(): Promise<void> {
    this.#ending ??= this.#end()
    return this.#ending
  }

  async #end(): Promise<void> {
    this.#isAlive = false
    this.#tellEnd()
    this.#clock.end()
    // Both end at once; only the waiting is shared. What has not happened by now never will.
    await Promise.all([this.#net.end(), this.#disk.end()])
  }
}

/** A logger that drops errors caused by the end of the run. */
class KillableLogger implements Logger {
  readonly #log: Logger
  readonly #isAlive: () => boolean

  constructor(log: Logger, isAlive: () => boolean) {
    this.#log = log
    this.#isAlive = isAlive
  }

  debug(message: string, fields?: LogFields): void {
    if (this.#isAlive()) this.#log.debug(message, fields)
  }

  info(message: string, fields?: LogFields): void {
    if (this.#isAlive()) this.#log.info(message, fields)
  }

  warn(message: string, fields?: LogFields): void {
    if (this.#isAlive()) this.#log.warn(message, fields)
  }

  error(message: string, fields?: LogFields): void {
    if (this.#isAlive()) this.#log.error(message, fields)
  }

  child(fields: LogFields): Logger {
    return new KillableLogger(this.#log.child(fields), this.#isAlive)
  }

  background(promise: Promise<unknown>, what: string): void {
    const guarded = promise.catch((error: unknown) => {
      if (this.#isAlive()) throw error
    })
    this.#log.background(guarded, what)
  }
}
