// The current settings of this node: those of the start, with overrides from the metadata image. A
// change takes effect in the turn in which it is committed.

import { CONFIG_RESOURCE, type MetadataImage } from '@weir/controller'
import type { Logger } from '@weir/core'
import {
  type BrokerKey,
  type BrokerSettings,
  type BrokerValue,
  type TopicConfig,
  topicConfig,
} from '@weir/settings'

export class NodeSettings {
  readonly #nodeId: string
  readonly #image: MetadataImage
  readonly #log: Logger
  #current: BrokerSettings

  constructor(nodeId: number, fixed: BrokerSettings, image: MetadataImage, log: Logger) {
    this.#log = log
    this.#nodeId = String(nodeId)
    this.#image = image
    this.#current = fixed
  }

  /** The current settings. Do not store the object. */
  get current(): BrokerSettings {
    return this.#current
  }

  get<Key extends BrokerKey>(key: Key): BrokerValue<Key> {
    return this.#current.get(key)
  }

  topicConfig(topic: string): TopicConfig {
    return topicConfig(this.#image.topicConfigs(topic), this.#current)
  }

  /** Warns about start settings that are overridden by changes made at runtime. */
  warnOfOverruled(): void {
    for (const { key, given, inForce, isOwn } of this.#current.overruled()) {
      const who = isOwn ? `broker/${this.#nodeId}` : 'broker'
      this.#log.warn(
        `${key} is ${inForce}, not ${given} as given at startup, because it was set for ${isOwn ? 'this broker' : 'all brokers'} at runtime, which takes precedence. Change it with 'weir configs set ${who} ${key}=${given}'`,
      )
    }
  }

  /** Has to be called after overrides of brokers changed. */
  onBrokerConfigsChanged(): void {
    const { broker } = CONFIG_RESOURCE
    const levelBefore = this.#current.get('weir.log.level')
    this.#current = this.#current.withDynamic(
      this.#image.configs(broker, ''),
      this.#image.configs(broker, this.#nodeId),
    )
    const level = this.#current.get('weir.log.level')
    if (level !== levelBefore) this.#log.setLevel?.(level)
  }
}
