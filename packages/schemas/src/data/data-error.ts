// Data that does not fit its schema.

/** The maximum nesting of data. Real data has some ten levels. */
export const MAX_DATA_DEPTH = 200

/** The message begins with the place in the data: 'items/0/price: 1.5 is not an int'. */
export class DataError extends Error {
  constructor(path: string, message: string) {
    super(path === '' ? message : `${path}: ${message}`)
    this.name = 'DataError'
  }
}

/** Extends a path by a field name or an index. */
export function below(path: string, part: string | number): string {
  return path === '' ? String(part) : `${path}/${part}`
}

/** @limit REST Proxy | Key or value that is encoded or decoded with a schema, also in the console | values | The record is refused, or shown without its schema. On a node with a heap below 2 GiB the limit is lower, down to 100,000. */
export const MAX_DATA_VALUES = 5_000_000
/** Data of any size may have this many values. */
export const LEAST_DATA_VALUES = 100_000
/** @limit REST Proxy | Values that each byte of Avro or Protobuf data may stand for, if there are more than 100,000 | values | The record is refused, or shown without its schema. */
export const MAX_VALUES_PER_BYTE = 32

/** A few bytes can stand for very many values, such as nulls and defaults. */
export function valueLimitOf(bytes: Buffer, maxValues: number = MAX_DATA_VALUES): number {
  return Math.min(maxValues, Math.max(LEAST_DATA_VALUES, bytes.length * MAX_VALUES_PER_BYTE))
}

/** Throws DataError. */
export function checkValueCount(count: number, limit: number): void {
  if (count > limit) throw new DataError('', `more than ${limit} values`)
}
