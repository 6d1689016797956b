// Iterates over the records of one batch by their varints, without creating an object per record.

/**
 * If `next()` returns true, the fields describe one record. If it returns false, `failure` is the
 * problem, or null at the end.
 */
export class RecordWalker {
  timestampDelta = 0
  offsetDelta = 0
  keyAt = 0
  /** -1 if the key is null; the same applies to the value. */
  keyLength = -1
  valueAt = 0
  valueLength = -1
  headerCount = 0
  headersAt = 0
  /** Null as long as the bytes are valid. */
  failure: string | null = null

  #buffer: Buffer = Buffer.alloc(0)
  #at = 0
  #end = 0
  #limit = 0

  /** Starts again with the uncompressed records in `buffer[start, end)`. */
  reset(buffer: Buffer, start: number, end: number): void {
    this.#buffer = buffer
    this.#at = start
    this.#end = end
    this.#limit = end
    this.failure = null
  }

  /** Where the next record begins: after `next()`, the end of the current one. */
  get position(): number {
    return this.#at
  }

  /** Whether all bytes were read. */
  get isAtEnd(): boolean {
    return this.#at === this.#end
  }

  next(): boolean {
    const buffer = this.#buffer
    const end = this.#end
    this.#limit = end
    const length = this.#varint()
    if (this.failure !== null) return false
    if (length < 1 || length > end - this.#at) return this.#fail('record length', length)
    const recordEnd = this.#at + length
    this.#limit = recordEnd
    // The first byte has the record attributes, which are not used and not checked.
    let at = this.#at + 1
    // Most numbers have one byte, which is read here; the methods below read longer ones.
    let byte = at < recordEnd ? (buffer[at] as number) : 0xff
    if (byte < 0x80) {
      this.timestampDelta = (byte >>> 1) ^ -(byte & 1)
      at++
    } else {
      this.#at = at
      this.timestampDelta = this.#varlong()
      at = this.#at
    }
    byte = at < recordEnd ? (buffer[at] as number) : 0xff
    if (byte < 0x80) {
      this.offsetDelta = (byte >>> 1) ^ -(byte & 1)
      this.#at = at + 1
    } else {
      this.#at = at
      this.offsetDelta = this.#varint()
    }
    this.keyLength = this.#varint()
    this.keyAt = this.#at
    if (!this.#skip(this.keyLength)) return this.#fail('key length', this.keyLength)
    this.valueLength = this.#varint()
    this.valueAt = this.#at
    if (!this.#skip(this.valueLength)) return this.#fail('value length', this.valueLength)
    this.headerCount = this.#varint()
    this.headersAt = this.#at
    if (this.failure !== null) return false
    if (this.headerCount !== 0 && !this.#skipHeaders()) return false
    if (this.#at !== recordEnd) return this.#fail('record end', this.#at - recordEnd)
    return true
  }

  /** The headers of the current record. Only valid after `next()` returned true. */
  headers(maxCount: number = this.headerCount): RecordHeader[] {
    const result: RecordHeader[] = []
    const behind = this.#at
    this.#at = this.headersAt
    for (let index = 0; index < Math.min(maxCount, this.headerCount); index++) {
      const key = this.#slice(this.#varint())
      const value = this.#slice(this.#varint())
      result.push({ key: key === null ? '' : key.toString('utf8'), value })
    }
    this.#at = behind
    return result
  }

  /**
   * The value of the current record's first or last header with this key, without objects for the other headers.
   * Headers whose value is null are skipped. Only valid after `next()` returned true.
   */
  headerValue(key: Buffer, which: 'first' | 'last'): Buffer | null {
    const behind = this.#at
    let valueAt = 0
    let valueLength = -1
    this.#at = this.headersAt
    for (let index = 0; index < this.headerCount; index++) {
      const keyLength = this.#varint()
      const isMatch = keyLength === key.length && this.#startsWith(key)
      this.#at += keyLength
      const length = this.#varint()
      if (length < 0) continue
      if (isMatch) {
        valueAt = this.#at
        valueLength = length
        if (which === 'first') break
      }
      this.#at += length
    }
    this.#at = behind
    return valueLength < 0 ? null : this.#buffer.subarray(valueAt, valueAt + valueLength)
  }

  #startsWith(bytes: Buffer): boolean {
    for (let index = 0; index < bytes.length; index++) {
      if (this.#buffer[this.#at + index] !== bytes[index]) return false
    }
    return true
  }

  #slice(length: number): Buffer | null {
    if (length < 0) return null
    this.#at += length
    return this.#buffer.subarray(this.#at - length, this.#at)
  }

  #skipHeaders(): boolean {
    const count = this.headerCount
    // A header has at least two bytes.
    if (count < 0 || count * 2 > this.#limit - this.#at) return this.#fail('header count', count)
    for (let index = 0; index < count; index++) {
      const keyLength = this.#varint()
      if (keyLength < 0 || !this.#skip(keyLength)) return this.#fail('header key length', keyLength)
      const valueLength = this.#varint()
      if (!this.#skip(valueLength)) return this.#fail('header value length', valueLength)
    }
    return this.failure === null
  }

  #skip(length: number): boolean {
    if (length < -1 || length > this.#limit - this.#at || this.failure !== null) return false
    if (length > 0) this.#at += length
    return true
  }

  #fail(what: string, value: number): false {
    this.failure ??= `${what} ${value}`
    return false
  }

  #varint(): number {
    const buffer = this.#buffer
    const limit = this.#limit
    let at = this.#at
    if (at < limit) {
      const first = buffer[at] as number
      if (first < 0x80) {
        this.#at = at + 1
        return (first >>> 1) ^ -(first & 1)
      }
    }
    let raw = 0
    for (let shift = 0; shift < 35; shift += 7) {
      if (at >= limit) {
        this.#fail('varint cut off at', at)
        return 0
      }
      const byte = buffer[at++] as number
      raw |= (byte & 0x7f) << shift
      if (byte < 0x80) {
        this.#at = at
        return (raw >>> 1) ^ -(raw & 1)
      }
    }
    this.#fail('varint too long at', at)
    return 0
  }

  #varlong(): number {
    const buffer = this.#buffer
    const limit = this.#limit
    let at = this.#at
    let low = 0
    for (let shift = 0; shift < 28; shift += 7) {
      if (at >= limit) {
        this.#fail('varint cut off at', at)
        return 0
      }
      const byte = buffer[at++] as number
      low |= (byte & 0x7f) << shift
      if (byte < 0x80) {
        this.#at = at
        return (low >>> 1) ^ -(low & 1)
      }
    }
    let high = 0
    for (let scale = 1; scale < 2 ** 42; scale *= 128) {
      if (at >= limit) {
        this.#fail('varint cut off at', at)
        return 0
      }
      const byte = buffer[at++] as number
      high += (byte & 0x7f) * scale
      if (byte < 0x80) {
        this.#at = at
        // Half of the zigzag number, which is exact up to 2^53.
        const half = high * 134217728 + (low >>> 1)
        return (low & 1) === 0 ? half : -half - 1
      }
    }
    this.#fail('varint too long at', at)
    return 0
  }
}

export interface RecordHeader {
  readonly key: string
  readonly value: Buffer | null
}
