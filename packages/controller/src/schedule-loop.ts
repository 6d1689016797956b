// Records of a scheduled topic (weir.schedule.to) go on to another one, which may be scheduled, too. They must not
// come back: each would go round for ever.

import type { MetadataImage } from './image.ts'

const SCHEDULE_TO = 'weir.schedule.to'

/** Null if the records of the topic never come back to it with these overrides. */
export function scheduleLoopProblem(
  image: MetadataImage,
  topic: string,
  overrides: ReadonlyMap<string, string>,
): string | null {
  const path = new Set([topic])
  let next = overrides.get(SCHEDULE_TO) ?? ''
  while (next !== '' && !path.has(next)) {
    path.add(next)
    next = image.topicConfigs(next).get(SCHEDULE_TO) ?? ''
  }
  if (next !== topic) return null
  return `${SCHEDULE_TO}: scheduled records would loop forever: ${[...path, next].join(' > ')}`
}
