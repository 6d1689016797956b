// The part of the list of topics that depends on the metadata only, as columns in the order of the names. The
// lists stay the same objects until the metadata changes, so comparing them takes no time.

import type { Services } from '@weir/broker/inspect'
import { isInternalTopic } from '@weir/controller'
import { CHANGES_TOPIC } from '../call/api-call.ts'
import type { TopicFacts } from '../types.ts'
import { healthOf, isWhole, minInsyncOf } from './partition-health.ts'

export class TopicFactsCache {
  readonly #services: Services
  #metadataOffset = -1
  #facts: TopicFacts = { name: [], partitions: [], copies: [], isInternal: [], health: [] }

  constructor(services: Services) {
    this.#services = services
  }

  read(): TopicFacts {
    const offset = this.#services.metadataOffset()
    if (this.#metadataOffset !== offset) this.#facts = factsOf(this.#services)
    this.#metadataOffset = offset
    return this.#facts
  }
}

function factsOf(services: Services): TopicFacts {
  const topics = [...services.metadata.topics].sort((a, b) => (a.name < b.name ? -1 : 1))
  return {
    name: topics.map(({ name }) => name),
    partitions: topics.map(({ partitions }) => partitions.length),
    copies: topics.map(({ partitions }) => partitions[0]?.replicas.length ?? 0),
    isInternal: topics.map(({ name }) => Number(isInternalTopic(name) || name === CHANGES_TOPIC)),
    health: topics.map(topic => {
      if (topic.partitions.every(isWhole)) return 0
      const minInsync = minInsyncOf(services, topic)
      return Math.max(0, ...topic.partitions.map(each => healthOf(each, minInsync)))
    }),
  }
}
