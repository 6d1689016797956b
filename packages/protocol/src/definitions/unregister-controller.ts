// UnregisterController (94): removes a controller that will not come back. Weir asks Apache Kafka for it, and has no use for it itself.

import { api, int16, int32, string } from '../schema.ts'

export const unregisterControllerApi = api({
  key: 94,
  name: 'UnregisterController',
  versions: [0, 0],
  flexible: 0,
  isOfController: true,
  request: {
    controllerId: int32(),
  },
  response: {
    throttleTimeMs: int32({ default: 0 }),
    errorCode: int16(),
    errorMessage: string({ nullable: true }),
  },
})
