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

/** @limit REST Proxy | Key or value that is encoded or decoded with a schema, also in the console | values | The record is refused, or shown without its schema. */
export const MAX_DATA_VALUES = 100_000

/** Throws DataError. A few bytes can stand for very many values, such as nulls and defaults. */
export function checkValueCount(count: number): void {
  if (count > MAX_DATA_VALUES) throw new DataError('', `more than ${MAX_DATA_VALUES} values`)
}
