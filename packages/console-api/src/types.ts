export interface DecodedData {
  readonly subject: string
  readonly version: number
  readonly type: string
  /** JSON; null if the data does not fit the schema. */
  readonly text: string | null
  readonly problem: string | null
}
