// Writes batches to the dead letter topic of a share group, on whichever broker leads its
// partitions. The topic must be marked as one: its name begins with the broker's prefix, and
// errors.deadletterqueue.group.enable is set.

import type { MetadataImage } from '@weir/controller'
import { KafkaError } from '@weir/protocol'
import type { AutoTopicCreator } from '../../controller-client/auto-topic-creator.ts'
import type { NodeSettings } from '../../metadata/node-settings.ts'
import type { TopicAppender } from '../../peers/topic-appender.ts'

export interface DeadLetterTopicParts {
  readonly metadata: MetadataImage
  readonly settings: NodeSettings
  readonly autoTopics: AutoTopicCreator
  readonly appender: TopicAppender
}

export class DeadLetterTopic {
  readonly #parts: DeadLetterTopicParts

  constructor(parts: DeadLetterTopicParts) {
    this.#parts = parts
  }

  /** Finds the topic. Rejects with a KafkaError that describes what is wrong with it. */
  async open(
    name: string,
  ): Promise<{ readonly partitionCount: number; readonly maxBytes: number }> {
    const { metadata, settings, autoTopics } = this.#parts
    const prefix = settings.get('errors.deadletterqueue.topic.name.prefix')
    if (!name.startsWith(prefix)) {
      throw new KafkaError('INVALID_TOPIC_EXCEPTION', `the name does not begin with '${prefix}'`)
    }
    if (metadata.topic(name) === undefined) {
      if (!settings.get('errors.deadletterqueue.auto.create.topics.enable')) {
        throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', 'the topic does not exist')
      }
      const configs = [{ name: 'errors.deadletterqueue.group.enable', value: 'true' }]
      const wanted = { name, numPartitions: -1, replicationFactor: -1, assignments: [], configs }
      const failure = (await autoTopics.createTopics([wanted])).get(name)
      if (failure !== undefined) throw new KafkaError(failure.error, failure.message)
    }
    const topic = metadata.topic(name)
    if (topic === undefined) {
      throw new KafkaError('UNKNOWN_TOPIC_OR_PARTITION', 'the topic is being created')
    }
    const config = settings.topicConfig(name)
    if (!config.takesDeadLetters) {
      const reason = 'errors.deadletterqueue.group.enable is not set on the topic'
      throw new KafkaError('INVALID_CONFIG', reason)
    }
    return { partitionCount: topic.partitions.length, maxBytes: config.maxMessageBytes }
  }

  /** Resolves when the batch is committed. Rejects with KafkaError or ClientError. */
  append(name: string, partitionIndex: number, batch: Buffer): Promise<void> {
    return this.#parts.appender.append(name, partitionIndex, batch)
  }
}
