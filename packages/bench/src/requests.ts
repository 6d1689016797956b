// The requests of the load, encoded once, and the format of their responses. It uses versions whose
// responses have their fields at fixed positions: Produce 7, Fetch 11.

import {
  type Codec,
  encodeRequestFrame,
  errorName,
  fetchApi,
  type NewRecord,
  produceApi,
  RecordBatchBuilder,
} from '@weir/protocol'

export const CLIENT_ID = 'weir-bench'
const PRODUCE_VERSION = 7
const FETCH_VERSION = 11

export interface ProduceTemplate {
  readonly topic: string
  /** The request has the same batch for each of these partitions. */
  readonly partitions: readonly number[]
  readonly acks: number
  readonly recordCount: number
  readonly recordBytes: number
  readonly nowMs: number
  /** 'none' by default. */
  readonly codec?: Codec
  /** Records have so many keys, in turn from `firstKey` on; none by default. */
  readonly keys?: number
  readonly firstKey?: number
  readonly headers?: NewRecord['headers']
}

/** A produce request whose records contain pieces of `content`. */
export function produceRequest(template: ProduceTemplate, content: Buffer): Buffer {
  const { codec = 'none', keys = 0, firstKey = 0, headers = [] } = template
  const builder = new RecordBatchBuilder({ codec })
  for (let i = 0; i < template.recordCount; i++) {
    const start = (i * template.recordBytes) % Math.max(1, content.length - template.recordBytes)
    const value = content.subarray(start, start + template.recordBytes)
    const key = keys === 0 ? null : `key-${(firstKey + i) % keys}`
    builder.append({ timestamp: template.nowMs, key, value, headers })
  }
  const records = builder.build()
  const partitionData = template.partitions.map(index => ({ index, records }))
  const chunks = encodeRequestFrame(
    produceApi,
    { version: PRODUCE_VERSION, correlationId: 1, clientId: CLIENT_ID },
    {
      acks: template.acks,
      timeoutMs: 30_000,
      topicData: [{ name: template.topic, partitionData }],
    },
  )
  return Buffer.concat(chunks)
}

export interface ProduceAnswer {
  readonly error: string
  readonly baseOffset: number
}

/** Index, error, base offset, append time and log start offset. */
const PRODUCED_PARTITION_BYTES = 4 + 2 + 8 + 8 + 8

/**
 * Reads a response for one topic, without its size. Returns the first error of any partition, and the
 * offset of the first partition.
 */
export function readProduceAnswer(answer: Buffer): ProduceAnswer {
  // correlationId, topic count, name length, name, partition count, index
  const at = 4 + 4 + 2 + answer.readInt16BE(8) + 4 + 4
  const partitionCount = answer.readInt32BE(at - 8)
  let code = 0
  for (let i = 0; i < partitionCount && code === 0; i++) {
    code = answer.readInt16BE(at + i * PRODUCED_PARTITION_BYTES)
  }
  return { error: errorName(code), baseOffset: Number(answer.readBigInt64BE(at + 2)) }
}

export interface FetchTemplate {
  readonly topic: string
  readonly partition: number
  readonly maxBytes: number
  readonly maxWaitMs: number
}

/** A fetch request for one partition whose offset can be changed in place. */
export class FetchRequest {
  readonly #bytes: Buffer
  readonly #offsetAt: number

  constructor(template: FetchTemplate) {
    const marker = 0x0012_3456_789a_bcde
    const { partition, maxBytes } = template
    const partitions = [{ partition, fetchOffset: marker, partitionMaxBytes: maxBytes }]
    this.#bytes = Buffer.concat(
      encodeRequestFrame(
        fetchApi,
        { version: FETCH_VERSION, correlationId: 1, clientId: CLIENT_ID },
        {
          maxWaitMs: template.maxWaitMs,
          minBytes: 1,
          topics: [{ topic: template.topic, partitions }],
          forgottenTopicsData: [],
        },
      ),
    )
    const wanted = Buffer.alloc(8)
    wanted.writeBigInt64BE(BigInt(marker))
    this.#offsetAt = this.#bytes.indexOf(wanted)
  }

  /** The request with this offset. A copy, since an earlier one may still wait to be sent. */
  from(offset: number): Buffer {
    const bytes = Buffer.from(this.#bytes)
    bytes.writeBigInt64BE(BigInt(offset), this.#offsetAt)
    return bytes
  }
}

/**
 * The size of a fetch response before its records, including the correlation id, without its size
 * field.
 */
export function fetchHeaderBytes(topic: string): number {
  const top = 4 + 4 + 2 + 4 + 4
  const perTopic = 2 + Buffer.byteLength(topic) + 4
  const perPartition = 4 + 2 + 8 + 8 + 8 + 4 + 4 + 4
  return top + perTopic + perPartition
}

export interface FetchHeader {
  readonly error: string
  readonly highWatermark: number
  readonly recordBytes: number
}

export function readFetchHeader(header: Buffer, topic: string): FetchHeader {
  const topError = header.readInt16BE(8)
  const at = 4 + 4 + 2 + 4 + 4 + 2 + Buffer.byteLength(topic) + 4 + 4
  return {
    error: errorName(topError === 0 ? header.readInt16BE(at) : topError),
    highWatermark: Number(header.readBigInt64BE(at + 2)),
    recordBytes: header.readInt32BE(header.length - 4),
  }
}
