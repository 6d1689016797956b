// Asks about the texts of schemas: at once where that is little work, in a worker thread where it would hold up the
// event loop. The registry runs one job at a time, so that the other users of worker threads never wait for it, and
// requests take turns job by job.

import { defineWorkerJob, type Env } from '@weir/core'
import {
  type Examination,
  type Examined,
  examineSchema,
  type SchemaRival,
  type SchemaSource,
} from '@weir/schemas'
import { refusal } from './registry-error.ts'

const examineJob = defineWorkerJob<Examination, Examined>({
  module: import.meta.url,
  name: 'examineSchema',
  run: (_context, examination) => examineSchema(examination),
})

/** @limit Schema registry | Work of one comparison of schemas; a step is about one field, property or listed value | steps | The request is refused with status 422. */
export const MAX_COMPARISON_STEPS = 4_000_000
/** Below these a comparison takes a few milliseconds at most. */
const INLINE_CHARS = 16 * 1024
const INLINE_STEPS = 20_000
/** A job takes further versions until it has this much of their text. */
const JOB_CHARS = 512 * 1024
/** No further versions are compared when there are this many reasons to refuse. */
const MAX_CONFLICTS = 100

/** `isAbandoned` says that nobody waits for the result any more. Rejects with RegistryError then. */
export type Examiner = (examination: Examination, isAbandoned?: () => boolean) => Promise<Examined>

export function examinerOf({ workers, clock }: Pick<Env, 'workers' | 'clock'>): Examiner {
  let lastJob: Promise<unknown> = Promise.resolve()
  let inlineChars = 0

  const run = async (job: Examination, isAbandoned: () => boolean): Promise<Examined> => {
    const chars = job.rivals.reduce(
      (sum, rival) => sum + charsOf(rival.source),
      charsOf(job.source),
    )
    if (chars <= INLINE_CHARS) {
      inlineChars += chars
      if (inlineChars > INLINE_CHARS) {
        inlineChars = 0
        await new Promise<void>(resolve => clock.soon(resolve))
      }
      const examined = examineSchema({ ...job, maxSteps: INLINE_STEPS })
      if (examined.kind !== 'too costly') return examined
    }
    const result = lastJob.then(() => {
      if (isAbandoned()) throw refusal('bad request', 'the client has closed its connection')
      return workers.run(examineJob, { ...job, maxSteps: MAX_COMPARISON_STEPS })
    })
    lastJob = result.then(ignore, ignore)
    return await result
  }

  return async ({ source, rivals }, isAbandoned = () => false) => {
    const conflicts: string[] = []
    for (let at = 0; ; ) {
      const some = nextRivals(rivals, at)
      at += some.length
      const examined = await run({ source, rivals: some }, isAbandoned)
      if (examined.kind !== 'valid') return examined
      conflicts.push(...examined.conflicts.slice(0, MAX_CONFLICTS - conflicts.length))
      if (at >= rivals.length || conflicts.length >= MAX_CONFLICTS)
        return { ...examined, conflicts }
    }
  }
}

function ignore(): void {}

/** Copies them: the text of a version is made when it is asked for, and only that of one job is held. */
function nextRivals(rivals: readonly SchemaRival[], from: number): SchemaRival[] {
  const some: SchemaRival[] = []
  for (let at = from, chars = 0; at < rivals.length && chars < JOB_CHARS; at++) {
    const rival = { ...(rivals[at] as SchemaRival) }
    chars += charsOf(rival.source)
    some.push(rival)
  }
  return some
}

function charsOf({ text, references }: SchemaSource): number {
  return references.reduce((sum, reference) => sum + reference.text.length, text.length)
}
