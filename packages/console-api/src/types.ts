// The responses of the API, by area. The endpoints return these types and the pages import them, so this
// file imports nothing. Offsets are strings, and times are milliseconds since 1970.

export interface SilentNode {
  readonly nodeId: number
  readonly reason: string
}

export type Difference = readonly [unknown] | readonly [] | { readonly [key: string]: Difference }

interface Gaps {
  /** The nodes whose part of the response is missing. */
  readonly silent: readonly SilentNode[]
}

/** For each action: null if the user may do it, or else the reason why not. */
type Lacks<Action extends string> = Readonly<Record<Action, string | null>>

/** A list as one array per field, which is shorter in JSON. */
type Columns<Row> = { readonly [Key in keyof Row]-?: readonly Required<Row>[Key][] }

/** The response to `?names=1` for topics and groups. */
export interface Names {
  readonly name: readonly string[]
}

export interface Me {
  readonly user: string
  readonly mayChange: boolean
  /** Null if the user may change what the ACLs allow. */
  readonly whyReadOnly: string | null
  readonly isLoggedIn: boolean
  readonly csrfToken: string | null
  readonly isReadOnly: boolean
  readonly login: 'password' | 'code'
  readonly cluster: { readonly id: string; readonly label: string }
  readonly nodeId: number
  readonly nodes: number
  readonly topics: number
  readonly address: string | null
  readonly nowMs: number
  readonly features: readonly string[]
  readonly createTopic: string | null
}

// Overview, nodes and clients

export interface Finding {
  readonly level: 'bad' | 'warn'
  readonly text: string
  readonly sinceMs: number | null
  readonly fix: string
  /** The page that shows more. */
  readonly to: string
  /** The nodes that are missing. */
  readonly nodes?: readonly number[]
}

export interface Disk {
  readonly path: string
  readonly isOnline: boolean
  readonly failure: string | null
  readonly freeBytes: number
  readonly totalBytes: number
  /** The bytes received in the last day, less those that retention will delete in the next. */
  readonly growthBytesPerDay: number
}

export interface Traffic {
  readonly bytesInPerSecond: number
  readonly bytesOutPerSecond: number
}

export interface Overview extends Traffic, Gaps {
  readonly findings: readonly Finding[]
  readonly nodes: number
  readonly topics: number
  readonly groups: number
  readonly connections: number
  readonly isMeasured: boolean
  readonly disks: readonly (Disk & Pick<ClusterNode, 'nodeId'>)[]
  readonly nowMs: number
  readonly partitions: number
  readonly underReplicatedPartitions: number
  readonly offlinePartitions: number
  /** By their traffic in the last minute. Null in the first seconds after a start. */
  readonly busiestTopics: readonly BusyTopic[] | null
  /** The consumer groups with the most lag. */
  readonly laggingGroups: readonly GroupRow[]
  /** Empty for a user without DESCRIBE on the cluster. */
  readonly brokers: readonly ClusterNode[]
}

export interface BusyTopic extends Traffic {
  readonly name: string
}

/** A null value marks a step that no broker has recorded. */
export interface Throughput extends Gaps {
  readonly timeMs: readonly number[]
  readonly bytesInPerSecond: readonly (number | null)[]
  readonly bytesOutPerSecond: readonly (number | null)[]
}

export interface NodeFigures extends Traffic {
  readonly version: string
  /** False in the first seconds after a start, when there are no rates yet. */
  readonly isMeasured: boolean
  readonly connections: number
  readonly partitions: number
  readonly ledPartitions: number
  readonly disks: readonly Disk[]
}

export interface ClusterNode extends Partial<NodeFigures> {
  readonly nodeId: number
  readonly address: string
  readonly rack: string | null
  readonly isActive: boolean
  readonly isController: boolean
  readonly isLeader: boolean
  /** The reason why the figures are missing. */
  readonly silent: string | null
  readonly lastSeenMs: number | null
}

export interface ClusterNodes {
  readonly nodes: readonly ClusterNode[]
}

export interface ClientError {
  readonly error: string
  readonly topic: string | null
  readonly message: string
  readonly count: number
  readonly firstMs: number
  readonly lastMs: number
}

export interface Client {
  readonly clientId: string
  readonly user: string
  readonly host: string
  readonly software: string
  readonly connections: number
  /** When the oldest connection was opened; null: the client is not connected now. */
  readonly sinceMs: number | null
  /** Since it has connected. */
  readonly topics: readonly TopicUse[]
  readonly errors: readonly ClientError[]
}

export interface TopicUse {
  readonly topic: string
  readonly receivedBytes: number
  readonly sentBytes: number
}

export interface ClientsInUse extends Gaps {
  readonly clients: readonly Client[]
  readonly nowMs: number
}

// Topics

export interface TopicFacts {
  readonly name: readonly string[]
  readonly partitions: readonly number[]
  readonly copies: readonly number[]
  /** 1 or 0, to keep the JSON short. */
  readonly isInternal: readonly number[]
  readonly health: readonly number[]
}

export interface TopicPart {
  bytes: number
  /** End offsets less start offsets: transaction markers and gaps from compaction or deduplication count, too. */
  records: number
  /** False while the rates are not known yet; they are 0 then. Earlier versions leave it out. */
  isMeasured?: boolean
  /** -1: unknown. */
  oldestMs: number
  recordsPerSecond: number
  bytesInPerSecond: number
  bytesOutPerSecond: number
}

export interface Cause {
  readonly text: string
  readonly fix: string
}

export interface PartitionPart {
  readonly start: string
  readonly end: string
  readonly bytes: number
  readonly oldestMs: number
}

export interface RetentionPreview {
  readonly deletedBytes: number
  /** Counted in offsets, so transaction markers and compacted records are included. */
  readonly deletedRecords: number
  readonly effects: readonly string[]
}

export interface TopicColumns extends TopicFacts, Columns<TopicPart>, Gaps {}

export interface PartitionRow extends Partial<PartitionPart> {
  readonly index: number
  readonly leader: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  readonly health: number
  readonly cause: Cause | null
}

export interface TopicSetting {
  readonly name: string
  readonly value: string | null
  readonly isDefault: boolean
  readonly doc: string
}

export interface Topic extends TopicPart, Gaps {
  readonly name: string
  readonly topicId: string
  readonly isInternal: boolean
  readonly partitions: readonly PartitionRow[]
  readonly settings: readonly TopicSetting[] | null
  readonly lacks: Lacks<'write' | 'read' | 'alter' | 'alterConfigs' | 'delete'>
}

export interface TopicChange extends RetentionPreview {
  readonly name: string
  /** The new values, with durations in milliseconds and sizes in bytes. */
  readonly settings: Readonly<Record<string, string | null>>
}

// Records

export interface DecodedData {
  readonly subject: string
  readonly version: number
  readonly type: string
  /** JSON; null if the data does not fit the schema. */
  readonly text: string | null
  readonly problem: string | null
}

export interface ShownBytes {
  readonly text?: string
  readonly base64?: string
  readonly bytes: number
  /** Only the beginning is here. */
  readonly isCut?: true
  /** By the schema that the bytes name. */
  readonly decoded?: DecodedData
}

export interface ShownRecord {
  readonly partition: number
  readonly offset: string
  /** Milliseconds since 1970; -1: none. */
  readonly timeMs: number
  readonly key: ShownBytes | null
  readonly value: ShownBytes | null
  readonly headers: readonly (readonly [name: string, value: ShownBytes | null])[]
  /** The record has more headers than these. */
  readonly hasMoreHeaders?: true
}

/** The position of the search after this piece. A client that stops here can continue from it. */
export interface SearchPlace {
  /** The value of `before` for the next page, or of `after` with `order=oldest`. */
  readonly cursor: string
  /** `after` for newer records. */
  readonly heads: string
}

export interface SearchProgress {
  readonly searchedBytes: number
  readonly leftBytes: number
  /** Everything newer was searched; -1: unknown. */
  readonly backToMs: number
}

export interface SearchEnd extends SearchProgress, SearchPlace {
  /** False: there is more, and `cursor` leads to it. */
  readonly isComplete: boolean
  /** Partitions that could not be searched, with the reason. */
  readonly skipped: readonly { readonly partition: number; readonly reason: string }[]
}

export interface Sent {
  readonly partition: number
  readonly offset: string
}

/** The strings that a filter looks for in each part of a record. Pages highlight them. */
export type SearchTerms = Readonly<Record<'key' | 'value' | 'header', readonly string[]>>

/** One line of the response to a search in a topic. */
export interface SearchLine {
  readonly hits?: readonly ShownRecord[]
  /** Comes with the hits of a search that has a filter. */
  readonly terms?: SearchTerms
  readonly progress?: SearchProgress
  readonly place?: SearchPlace
  readonly end?: SearchEnd
}

export interface FoundRecords {
  readonly records: readonly (ShownRecord & Record<'topic', string>)[]
  readonly searchedTopics: number
  readonly topics: number
}

export interface SentRecords {
  readonly sent: readonly Sent[]
}

export interface Writer {
  readonly clientId: string
  readonly user: string
  readonly host: string
  readonly software: string
}

export interface Storage {
  readonly codec: string
  readonly batchRecords: number
  readonly isTransactional: boolean
  /** Nodes that have the record. */
  readonly on: readonly number[]
  readonly copies: number
  /** Null: not known any more. */
  readonly writer: Writer | null
}

export interface Reader {
  readonly group: string
  readonly isRead: boolean
  /** When it committed an offset behind the record; null: not yet, or not known any more. */
  readonly readMs: number | null
  readonly behindMs: number
}

export interface FoundLetter {
  readonly topic: string
  readonly partition: number
  readonly offset: string
  readonly timeMs: number
  readonly reason: string
}

export interface RecordTimeline {
  readonly timeMs: number
  readonly storage: Storage | null
  readonly readers: readonly Reader[]
  readonly letters: readonly FoundLetter[]
  readonly newer: ShownRecord | null
  readonly deletedMs: number | null
}

// Groups

export interface GroupRow {
  readonly name: string
  readonly state: string
  readonly type: string
  readonly members: number
  readonly records: number
  /** Partitions whose lag is unknown. If there are any, `records` and `behindMs` are lower bounds. */
  readonly unknownPartitions?: readonly string[]
  readonly behindMs: number
  readonly lostRecords: number
  /** The earliest time at which retention deletes an unread record. */
  readonly lossMs: number | null
  /** The unread records that retention deletes then; 0 if that is more than a day away. */
  readonly expiringRecords?: number
  readonly topics: readonly string[]
  /** By topic. */
  readonly topicBehindMs: readonly number[]
}

export interface Pace {
  /** Null: unknown, since it committed nothing in the last minutes. */
  readonly readsPerSecond: number | null
  readonly getsPerSecond: number
  /** When it has caught up at this pace; null: never, or it has. */
  readonly caughtUpMs: number | null
  /** The time of the group's last offset commit; null if it is not known. */
  readonly lastCommitMs: number | null
}

export type GroupStatus =
  | 'caught up'
  | 'nobody reads'
  | 'catching up'
  | 'falling behind'
  | 'keeping its distance'
  | 'stalled'
  | 'behind'
  | 'lag unknown'

export interface GroupColumns extends Columns<Omit<GroupRow, 'expiringRecords'>>, Gaps {}

export interface GroupPartition {
  readonly topic: string
  readonly partition: number
  readonly committed: string | null
  readonly start: string
  readonly end: string
  readonly records: number
  readonly lostRecords: number
  readonly behindMs: number
  readonly lossMs: number | null
  readonly member: { readonly clientId: string; readonly host: string } | null
}

export interface Group extends GroupRow, Pace {
  readonly status: GroupStatus
  /** The status in a sentence or two. */
  readonly summary: string
  /** A sentence about unread records that were deleted, or can be within a day; null if there are none. */
  readonly lossSummary: string | null
  readonly partitions: readonly GroupPartition[]
  readonly readers: readonly {
    readonly memberId: string
    readonly clientId: string
    readonly host: string
    readonly partitions: number
  }[]
  readonly waitingMove: string | null
  readonly waitingUntilMs: number | null
  readonly droppedMove: string | null
  readonly lacks: Lacks<'move'>
}

export interface GroupHistory {
  readonly timeMs: readonly number[]
  readonly behindMs: readonly (number | null)[]
  /** The lag in offsets. */
  readonly records: readonly (number | null)[]
}

export interface MoveEffect {
  readonly partitions: readonly {
    readonly topic: string
    readonly partition: number
    readonly from: string | null
    readonly to: string | null
    /** The lag after the reset; null if the partition's end offset is unknown. */
    readonly lag?: number | null
  }[]
  readonly againRecords: number
  readonly skippedRecords: number
  readonly backPartitions: number
  readonly forwardPartitions: number
  readonly members: number
  /** The next record in one of the partitions that move back. */
  readonly first: ShownRecord | null
  readonly isWaiting?: boolean
  readonly untilMs?: number
}

// Queues and dead-letter records

export interface QueueRow {
  readonly group: string
  readonly topic: string
  readonly hasMembers: boolean
  readonly waiting: number
  readonly held: number
  readonly retrying: number
  /** Null: the user may not read the dead letters. */
  readonly dead: number | null
  /** When the first record that waits was written; -1: none does. */
  readonly oldestMs: number
  /** Partitions whose leader does not answer: their part is missing. */
  readonly silentPartitions: number
}

export interface TenantDepth {
  readonly tenant: string
  readonly waiting: number
  readonly held: number
  readonly retrying: number
}

export interface QueueSettings {
  /** The paused tenants; `*` stands for all. */
  readonly paused: readonly string[]
  readonly deadLetterTopic: string | null
  readonly fairBy: string
}

export interface QueueNames extends Gaps {
  readonly queues: readonly Pick<QueueRow, 'group' | 'topic'>[]
}

export interface QueueList extends Gaps {
  readonly queues: readonly (QueueRow & QueueSettings)[]
}

export interface QueueTopic extends QueueRow {
  readonly next: readonly ShownRecord[]
  readonly lack: string | null
}

export interface Queue extends QueueSettings {
  readonly group: string
  readonly topics: readonly QueueTopic[]
  readonly tenants: readonly TenantDepth[]
  readonly lacks: Lacks<'pause'>
}

export interface LetterTopic {
  readonly topic: string
  readonly records: number
  readonly newestMs: number
}

export interface RedriveProgress {
  readonly id: string
  readonly topic: string
  readonly total: number
  sent: number
  /** Chosen records that another redrive sent back in the meantime. */
  sentByOthers: number
  /** Null while it runs. */
  endedMs: number | null
  failure: string | null
  isCancelled: boolean
}

export interface LetterTopics extends Gaps {
  readonly topics: readonly LetterTopic[]
}

export interface LetterReason {
  readonly reason: string
  readonly count: number
  readonly sentBack: number
  readonly newestMs: number
  readonly topics: readonly string[]
}

export interface LetterSummary {
  readonly topic: string
  readonly letters: number
  readonly isAll: boolean
  readonly reasons: readonly LetterReason[]
  readonly redrives: readonly RedriveProgress[]
}

export interface RedriveEffect {
  readonly total: number
  readonly topics: readonly string[]
  readonly sentBefore: number
  readonly tooOften: number
}

// Schemas, access and changes

export interface Subject {
  readonly subject: string
  readonly type: string
  readonly version: number
  readonly id: number
  readonly versions: number
  readonly compatibility: string
}

export interface SubjectList {
  readonly subjects: readonly Subject[]
}

export interface SchemaText {
  readonly version: number
  readonly id: number
  readonly type: string
  readonly text: string
  readonly references: readonly {
    readonly name: string
    readonly subject: string
    readonly version: number
  }[]
}

export interface SubjectVersions {
  readonly subject: string
  readonly compatibility: string
  readonly versions: readonly { readonly version: number; readonly id: number }[]
  readonly shown: SchemaText
  readonly before: SchemaText | null
}

export interface Acl {
  readonly principal: string
  readonly host: string
  readonly operation: string
  readonly isAllowed: boolean
  readonly type: string
  readonly name: string
  readonly isPrefix: boolean
}

export interface Quota {
  /** A null name stands for all that have no quota of their own. */
  readonly entity: readonly (readonly [type: string, name: string | null])[]
  readonly values: readonly (readonly [key: string, value: number])[]
}

export interface Access {
  readonly hasAuthorizer: boolean
  readonly user: string
  readonly superUsers: readonly string[]
  readonly users: readonly { readonly name: string; readonly mechanisms: string[] }[]
  readonly acls: readonly Acl[]
  readonly quotas: readonly Quota[]
  readonly lacks: Lacks<'users' | 'acls' | 'quotas'>
}

export interface AccessDecision {
  readonly principal: string
  readonly host: string
  readonly operation: string
  readonly type: string
  readonly name: string
  readonly isAllowed: boolean
  readonly reason: string
}

export interface ChangeFacts {
  readonly timeMs: number
  readonly user: string
  readonly host: string
  readonly what: string
  /** Null if the change was made. */
  readonly refusal: string | null
}

export interface ChangeRow extends ChangeFacts {
  readonly id: string
  readonly isUndone: boolean
  readonly canUndo: boolean
}

export interface ChangeList {
  readonly changes: readonly ChangeRow[]
}
