// Rights for subjects of the registry. A subject has the rights of its topic: whoever may write to `orders` may
// register schemas for `orders-value`, since producers do that by themselves. A subject that is not named after
// a topic counts as a topic of its own name, so that rules for the beginning of a name cover both.

import type { User } from './users.ts'

export type SubjectOperation = 'DESCRIBE' | 'WRITE' | 'DELETE' | 'ALTER_CONFIGS'

export interface Question {
  readonly principal: string
  readonly address: string
  readonly operation: SubjectOperation
  readonly resourceType: 'TOPIC' | 'CLUSTER'
  readonly name: string
}

/** Asks the broker's authorizer. With `isQuiet`, which lists use, a refusal is not logged. */
export type Allows = (question: Question, options: { readonly isQuiet: boolean }) => boolean

export class AccessError extends Error {
  constructor(message: string) {
    super(message)
    this.name = 'AccessError'
  }
}

/** The user who asks, and from where. */
export type Viewer = Pick<User, 'principal' | 'address'>

const CONTEXT = /^:\.[^:]*:/
const PART = /-(?:key|value)$/
const CLUSTER_NAME = 'kafka-cluster'

/** The topic whose rights count for a subject; empty for a whole context. */
export function topicOfSubject(subject: string): string {
  return subject.replace(CONTEXT, '').replace(PART, '')
}

export class SubjectRights {
  readonly #allows: Allows

  constructor(allows: Allows) {
    this.#allows = allows
  }

  /** For lists, which leave out what the user may not see. */
  sees(user: Viewer, subject: string): boolean {
    return this.#allows(questionOf(user, 'DESCRIBE', subject), { isQuiet: true })
  }

  /** Throws AccessError. An empty subject stands for the settings of all. */
  check(user: Viewer, operation: SubjectOperation, subject: string): void {
    const question = questionOf(user, operation, subject)
    if (this.#allows(question, { isQuiet: false })) return
    const { resourceType, name } = question
    const what = resourceType === 'CLUSTER' ? 'the cluster' : `topic '${name}'`
    const why = resourceType === 'CLUSTER' ? '' : `, whose ACLs apply to subject '${subject}'`
    throw new AccessError(`${user.principal} is not authorized to ${operation} on ${what}${why}`)
  }
}

function questionOf(
  { principal, address }: Viewer,
  operation: SubjectOperation,
  subject: string,
): Question {
  const topic = topicOfSubject(subject)
  return topic === ''
    ? { principal, address, operation, resourceType: 'CLUSTER', name: CLUSTER_NAME }
    : { principal, address, operation, resourceType: 'TOPIC', name: topic }
}
