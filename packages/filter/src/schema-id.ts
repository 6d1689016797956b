// Serializers of a schema registry write 0 and the id of the schema in front of the data.

const PREFIX_BYTES = 5

export function withoutSchemaId(bytes: Buffer): Buffer {
  return bytes.length >= PREFIX_BYTES && bytes[0] === 0 ? bytes.subarray(PREFIX_BYTES) : bytes
}
