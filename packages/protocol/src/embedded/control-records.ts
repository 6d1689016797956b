// The value of a transaction marker. It starts with an int16 version, like record values.

import { int32, message } from '../schema.ts'

export const endTxnMarker = message({
  name: 'EndTxnMarker',
  versions: [0, 0],
  flexible: 'never',
  fields: {
    coordinatorEpoch: int32(),
  },
})
