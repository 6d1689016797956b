// The consumers of the v2 API: members of groups that live on this node between requests. One that nobody
// uses for five minutes is closed.

import { type Env, randomUuid } from '@weir/core'
import type { User } from '../../access/users.ts'
import { notFound, RestError } from '../rest-error.ts'
import { ConsumerBuffers } from './consumer-buffers.ts'
import { ConsumerInstance, type ConsumerSettings } from './consumer-instance.ts'

const IDLE_MS = 300_000
const CHECK_MS = 10_000
/** @limit REST Proxy | v2 consumers on a node | consumers | A new one is refused with status 503. */
export const MAX_INSTANCES = 1_000
const NAME_TAKEN = 40902
const UNKNOWN_INSTANCE = 40403

export class ConsumerInstances {
  readonly #env: Env
  readonly #instances = new Map<string, ConsumerInstance>()
  readonly #buffers = new ConsumerBuffers()
  #isClosed = false
  #isChecking = false

  constructor(env: Env) {
    this.#env = env
  }

  /** Throws RestError if the name is taken. */
  create(
    user: User,
    groupId: string,
    name: string | undefined,
    settings: ConsumerSettings,
  ): string {
    if (this.#instances.size >= MAX_INSTANCES) {
      throw new RestError(
        503,
        50003,
        `the limit of ${MAX_INSTANCES} consumers is reached: delete unused consumers`,
      )
    }
    const id = name ?? `rest-consumer-${randomUuid(this.#env.random)}`
    const key = keyOf(groupId, id)
    if (this.#instances.has(key)) {
      throw new RestError(409, NAME_TAKEN, `group '${groupId}' already has a consumer '${id}'`)
    }
    this.#instances.set(key, new ConsumerInstance(user, groupId, settings, this.#buffers))
    this.#checkLater()
    return id
  }

  /** Throws RestError for an unknown instance, and for one of another user. */
  find(user: User, groupId: string, id: string): ConsumerInstance {
    const instance = this.#instances.get(keyOf(groupId, id))
    if (instance?.principal !== user.principal) {
      throw notFound(`group '${groupId}' has no consumer '${id}' on this node`, UNKNOWN_INSTANCE)
    }
    instance.usedBy(user)
    return instance
  }

  async remove(user: User, groupId: string, id: string): Promise<void> {
    const instance = this.find(user, groupId, id)
    this.#instances.delete(keyOf(groupId, id))
    await instance.close()
  }

  async close(): Promise<void> {
    this.#isClosed = true
    const instances = [...this.#instances.values()]
    this.#instances.clear()
    await Promise.all(instances.map(instance => instance.close().catch(() => undefined)))
  }

  #checkLater(): void {
    if (this.#isChecking || this.#isClosed || this.#instances.size === 0) return
    this.#isChecking = true
    this.#env.clock.after(CHECK_MS, () => {
      this.#isChecking = false
      this.#endIdle()
      this.#checkLater()
    })
  }

  #endIdle(): void {
    const nowMs = this.#env.clock.monotonicMs()
    for (const [key, instance] of this.#instances) {
      if (instance.isBusy || nowMs - instance.usedMs < IDLE_MS) continue
      this.#instances.delete(key)
      this.#env.log.background(instance.close(), 'closing an idle REST consumer')
    }
  }
}

function keyOf(groupId: string, id: string): string {
  return JSON.stringify([groupId, id])
}
