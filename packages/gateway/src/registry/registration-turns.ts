// Registers a schema without holding up other subjects. All changes of the topic wait for each other, so the comparison
// with earlier versions is made before the change, which repeats it only if those versions have changed meanwhile.

import type { Examiner } from './examiner.ts'
import { register } from './registration.ts'
import type { RegistryState } from './registry-state.ts'
import type { StoredSchema } from './registry-types.ts'
import type { SchemaBody } from './request-body.ts'
import type { SchemaTopic } from './schema-topic.ts'

/** The last registration of each subject that is under way. */
const registering = new WeakMap<SchemaTopic, Map<string, Promise<unknown>>>()

/** Registrations of one subject take turns, since each one is compared with the one before. Throws RegistryError. */
export async function registerInTurn(
  { topic, examiner }: { readonly topic: SchemaTopic; readonly examiner: Examiner },
  subject: string,
  body: SchemaBody,
  { normalize }: { readonly normalize: boolean },
): Promise<StoredSchema> {
  const options = { normalize, compared: new Map() }
  const decide = async (state: RegistryState) => {
    const { records, schema } = await register({ state, examiner, subject }, body, options)
    return { records, response: schema }
  }
  const work = async () => {
    const { records, response } = await decide(await topic.read())
    return records.length === 0 ? response : await topic.change(decide)
  }
  const turns = registering.get(topic) ?? new Map<string, Promise<unknown>>()
  registering.set(topic, turns)
  const result = (turns.get(subject) ?? Promise.resolve()).then(work, work)
  turns.set(subject, result)
  try {
    return await result
  } finally {
    if (turns.get(subject) === result) turns.delete(subject)
  }
}
