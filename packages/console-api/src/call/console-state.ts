// What the console of a node remembers between calls. It exists from the first call on.

import type { Services } from '@weir/broker/inspect'
import type { DeadCounts } from '../dead-letters/dead-counts.ts'
import type { RedriveProgress } from '../dead-letters/redrives.ts'
import type { WaitingMove } from '../groups/group-moves.ts'
import type { Pace } from '../groups/groups.ts'
import { Passwords } from '../login/passwords.ts'
import { Sessions } from '../login/sessions.ts'
import { Survey } from '../overview/survey.ts'
import { SearchSlots } from '../records/search-slots.ts'
import type { SchemaBook } from '../schemas/schemas.ts'
import { Rates } from '../topics/rates.ts'
import { TopicFactsCache } from '../topics/topic-facts.ts'

export class ConsoleState {
  readonly sessions: Sessions
  readonly passwords: Passwords
  readonly rates: Rates
  readonly survey: Survey
  readonly topicFacts: TopicFactsCache
  readonly searches: SearchSlots
  /** The number of calls whose answers visible pages follow. */
  watchedCalls = 0
  /** The JSON of the responses that event streams keep to compare with. */
  watchedBytes = 0

  /** Moves of groups that wait until nobody reads. */
  readonly moves = new Map<string, WaitingMove>()
  /** By group: a waiting move that the journal has and this node does not, and when that was read. */
  readonly droppedMoves = new Map<string, { readonly atMs: number; readonly what: string | null }>()
  readonly redrives = new Map<string, RedriveProgress>()
  /** The letters that a running redrive sends, as `partition:offset`, by its id. */
  readonly lettersOnTheirWay = new Map<string, ReadonlySet<string>>()
  /** Whether the newest record of a partition is a dead letter, and from when. */
  readonly lettersSeen = new Map<string, { endOffset: number; newestMs: number | null }>()
  /** By group. */
  readonly paces = new Map<string, { readonly atMs: number; readonly pace: Pace }>()
  /** By topic of dead letters. */
  readonly deadCounts = new Map<string, DeadCounts>()
  /** When records were written, by their place. */
  readonly timestamps = new Map<string, number>()

  /** Null: the process has no schema registry. */
  readonly schemas: SchemaBook | null

  readonly version: string

  constructor(services: Services, version: string, schemas: SchemaBook | null) {
    this.version = version
    this.schemas = schemas
    this.sessions = new Sessions(services.env)
    this.passwords = new Passwords(services)
    this.rates = new Rates(services)
    this.survey = new Survey(services)
    this.topicFacts = new TopicFactsCache(services)
    this.searches = new SearchSlots(services.env.clock)
  }
}
