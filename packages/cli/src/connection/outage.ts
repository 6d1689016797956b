// Commands without an end outlast the time when no broker can be reached, as Kafka's consumers do.
import { setTimeout } from 'node:timers/promises'
import { ClientError, isPassing } from '@weir/client'

/** Some errors come at once, and the caller tries again. */
const PAUSE_MS = 250

/** The result of one step, or the error that no broker was found, which may pass. Throws all others. */
export async function orOutage<T>(step: Promise<T>): Promise<T | ClientError> {
  try {
    return await step
  } catch (error) {
    if (!(error instanceof ClientError && isPassing(error))) throw error
    await setTimeout(PAUSE_MS)
    return error
  }
}
