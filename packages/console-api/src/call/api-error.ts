import { HttpError, type Logger } from '@weir/core'
import { errorText, KafkaError } from '@weir/protocol'

/** Becomes a response with this status and `{"error","message","fix"}`. */
export class ApiError extends Error {
  readonly status: number
  readonly error: string
  /** What the user can do about it. */
  readonly fix: string | null

  constructor(status: number, error: string, message: string, fix: string | null = null) {
    super(message)
    this.name = 'ApiError'
    this.status = status
    this.error = error
    this.fix = fix
  }
}

/** What a call that threw is answered with. */
export function apiErrorOf(error: unknown, log: Logger): ApiError {
  if (error instanceof ApiError) return error
  if (error instanceof HttpError) return new ApiError(error.status, 'HTTP', error.message)
  if (error instanceof KafkaError) {
    return new ApiError(400, error.errorName, error.message || errorText(error.errorName))
  }
  log.error('a call of the web console failed', { error })
  const fix = "see the broker's log for details"
  return new ApiError(500, 'INTERNAL', 'the request failed with an internal error', fix)
}
