// Random interleavings of the threads of a streams application, with lost responses, timeouts,
// topics that are created, deleted and extended, refused appends, restarts and compaction. Checks
// what the threads may rely on.

import { SimRandom } from '@weir/core/sim'
import { assertProperty } from '@weir/core/testing'
import { errorName, type OffsetCommitResponse } from '@weir/protocol'
import fc from 'fast-check'
import t from 'tap'
import type { GroupEffects } from './effects.ts'
import type { GroupShard } from './group-shard.ts'
import type { StreamsHeartbeatReply } from './streams/heartbeat-response.ts'
import { NO_TOPICS, ShardHarness } from './testing/shard-harness.ts'
import { streamsHeartbeatOf } from './testing/streams.ts'
import { DEFAULT_GROUPS_CONFIG, DEFAULT_STREAMS_SETTINGS } from './types.ts'

const GROUP = 'g'
/** A stateful subtopology and a stateless one. */
const TOPOLOGY = '0/fixed/log,1/growing'
const STATEFUL_TASKS = 3
const MAX_PARTITIONS = 6
const STANDBYS = 1
/** Steps between two comparisons with a shard that is rebuilt from all records. */
const REBUILD_EVERY = 7

/** Task names such as `0_2`. */
type TaskNames = ReadonlySet<string>

interface Thread {
  readonly name: string
  readonly processId: string
  readonly instanceId: string | null
  memberId: string
  /** 0: it has to join. */
  epoch: number
  /** The tasks that the group has assigned to the thread. */
  told: Record<'active' | 'standby', TaskNames>
  /** The tasks that the thread runs. They follow `told` with a delay. */
  running: Record<'active' | 'standby', TaskNames>
}

type Op =
  | {
      readonly kind: 'beat' | 'lose' | 'work' | 'leave' | 'pause' | 'crash' | 'commit'
      readonly thread: number
    }
  | { readonly kind: 'advance'; readonly ms: number }
  | { readonly kind: 'refuse' | 'restart' | 'grow' | 'drop' | 'create' }
  | { readonly kind: 'compact'; readonly percent: number; readonly dropsTombstones: boolean }

const NOTHING = () => ({ active: new Set<string>(), standby: new Set<string>() })

class World {
  nowMs = 0
  readonly topics = new Map([
    ['fixed', STATEFUL_TASKS],
    ['log', STATEFUL_TASKS],
    ['growing', 2],
  ])
  change = 1
  readonly threads: Thread[]
  readonly harness: ShardHarness
  readonly epochs = new Map<string, number>()
  readonly acked = new Map<string, number>()
  groupEpoch = 0
  moves = 0
  #nextId = 1
  #nextOffset = 1

  constructor(seed: number) {
    this.threads = [
      ['a', 'p1'],
      ['b', 'p1'],
      ['c', 'p2'],
      ['d', 'p3'],
    ].map(([name = '', processId = '']) => ({
      name,
      processId,
      instanceId: name === 'd' ? 'i' : null,
      memberId: `${name}-1`,
      epoch: 0,
      told: NOTHING(),
      running: NOTHING(),
    }))
    const settings = { ...DEFAULT_STREAMS_SETTINGS, standbyReplicas: STANDBYS }
    const streams = { ...DEFAULT_GROUPS_CONFIG.streams, ofGroup: () => settings }
    const { topics } = this
    const change = () => this.change
    this.harness = new ShardHarness(
      new SimRandom(seed),
      { ...DEFAULT_GROUPS_CONFIG, streams },
      {
        ...NO_TOPICS,
        topicId: name => (topics.has(name) ? topicIdOf(name) : null),
        topicName: id => [...topics.keys()].find(name => topicIdOf(name) === id) ?? null,
        partitionCount: name => topics.get(name) ?? 0,
        names: () => topics.keys(),
        get changeCount() {
          return change()
        },
        get namesVersion() {
          return change()
        },
      },
    )
  }

  run(op: Op): void {
    switch (op.kind) {
      case 'advance':
        this.advance(op.ms)
        return
      case 'refuse':
        this.harness.refusesNext = true
        return
      case 'restart':
        this.harness.restart(this.nowMs)
        return
      case 'compact':
        this.harness.compact(Math.floor((this.harness.log.length * op.percent) / 100), op)
        return
      case 'grow': {
        const count = this.topics.get('growing') ?? 0
        this.#setTopic('growing', Math.min(count + 1, MAX_PARTITIONS))
        return
      }
      case 'drop':
        this.topics.delete('log')
        this.change++
        return
      case 'create':
        this.#setTopic('log', STATEFUL_TASKS)
        return
      default:
        this.#act(op.kind, this.threads[op.thread]!)
    }
  }

  #setTopic(name: string, count: number): void {
    this.topics.set(name, count)
    this.change++
  }

  advance(ms: number): void {
    const endMs = this.nowMs + ms
    for (;;) {
      const deadlineMs = this.harness.shard.nextDeadlineMs()
      if (deadlineMs > endMs) break
      this.nowMs = Math.max(this.nowMs, deadlineMs)
      this.harness.apply(this.harness.shard.expire(this.nowMs), this.nowMs)
    }
    this.nowMs = endMs
  }

  #act(kind: Extract<Op, { thread: number }>['kind'], thread: Thread): void {
    switch (kind) {
      case 'beat':
      case 'lose':
        this.beat(thread, kind === 'lose')
        return
      case 'work':
        thread.running = thread.told
        return
      case 'crash':
        this.#startAnew(thread)
        return
      case 'commit':
        this.#commit(thread)
        return
      default:
        this.#leave(thread, kind === 'pause' && thread.instanceId !== null ? -2 : -1)
    }
  }

  #startAnew(thread: Thread): void {
    thread.memberId = `${thread.name}-${++this.#nextId}`
    this.#abandon(thread)
  }

  #abandon(thread: Thread): void {
    thread.epoch = 0
    thread.told = NOTHING()
    thread.running = NOTHING()
  }

  #send<R>(run: (shard: GroupShard) => GroupEffects): R | undefined {
    const answers = this.harness.apply(run(this.harness.shard), this.nowMs)
    return answers[0]?.response as R | undefined
  }

  #heartbeat(thread: Thread, epoch: number): StreamsHeartbeatReply['response'] | undefined {
    const options = new Map([
      ['member', thread.memberId],
      ['epoch', String(epoch)],
      ['process', thread.processId],
      ['active', taskText(thread.running.active)],
      ['standby', taskText(thread.running.standby)],
    ])
    if (thread.instanceId !== null) options.set('instance', thread.instanceId)
    if (epoch === 0) options.set('topology', TOPOLOGY)
    const context = { nowMs: this.nowMs, apiVersion: 1, clientId: 'c', clientHost: '/h' }
    const reply = this.#send<StreamsHeartbeatReply>(shard =>
      shard.streams.heartbeat(1, streamsHeartbeatOf(GROUP, options), context),
    )
    return reply?.response
  }

  beat(thread: Thread, isLost: boolean): void {
    const response = this.#heartbeat(thread, thread.epoch)
    if (isLost || response === undefined) return
    const name = errorName(response.errorCode)
    if (name === 'UNRELEASED_INSTANCE_ID') return
    if (name !== 'NONE') {
      this.#abandon(thread)
      return
    }
    const last = this.epochs.get(thread.memberId) ?? 0
    if (response.memberEpoch < last) throw new Error('a member epoch decreased')
    this.epochs.set(thread.memberId, response.memberEpoch)
    thread.epoch = response.memberEpoch
    const { activeTasks, standbyTasks } = response
    if (activeTasks === null || standbyTasks === null) return
    const told = { active: namesOf(activeTasks), standby: namesOf(standbyTasks) }
    if ([...told.active].some(each => !thread.told.active.has(each))) this.moves++
    thread.told = told
  }

  #leave(thread: Thread, epoch: number): void {
    if (thread.epoch === 0 || this.#heartbeat(thread, epoch) === undefined) return
    this.#startAnew(thread)
  }

  /**
   * Commits offsets. A member may commit for the tasks that it runs, even if it missed the last
   * response.
   */
  #commit(thread: Thread): void {
    const [task] = thread.running.active
    if (thread.epoch === 0 || task === undefined) return
    const [subtopologyId, index] = task.split('_')
    const name = subtopologyId === '0' ? 'fixed' : 'growing'
    const committedOffset = this.#nextOffset++
    const partition = {
      partitionIndex: Number(index),
      committedOffset,
      committedLeaderEpoch: -1,
      committedMetadata: '',
    }
    const request = {
      groupId: GROUP,
      generationIdOrMemberEpoch: thread.epoch,
      memberId: thread.memberId,
      groupInstanceId: thread.instanceId,
      retentionTimeMs: -1,
      topics: [{ name, topicId: topicIdOf(name), partitions: [partition] }],
    }
    const context = { nowMs: this.nowMs, apiVersion: 9, clientId: 'c', clientHost: '/h' }
    const response = this.#send<OffsetCommitResponse>(shard =>
      shard.offsets.commit(1, request, context),
    )
    if (response === undefined) return
    const isAccepted = response.topics[0]!.partitions[0]!.errorCode === 0
    const isMember = describe(this.harness.shard).members.some(
      each => each.memberId === thread.memberId,
    )
    if (isAccepted !== isMember) throw new Error(`commit of a member: ${isMember}, ${isAccepted}`)
    if (isAccepted) this.acked.set(`${name}_${index}`, committedOffset)
  }

  check(withRebuild: boolean): void {
    const live = describe(this.harness.shard)
    const rebuilt = withRebuild ? this.harness.rebuild(this.nowMs) : this.harness.shard
    if (JSON.stringify(live) !== JSON.stringify(describe(rebuilt))) {
      throw new Error('the replayed group differs from the live one')
    }
    if (live.errorCode === 0) {
      if (live.groupEpoch < this.groupEpoch) throw new Error('the group epoch decreased')
      if (live.assignmentEpoch > live.groupEpoch)
        throw new Error('the target assignment has a future epoch')
      this.groupEpoch = live.groupEpoch
    }
    this.#checkOwners(new Set(live.members.map(each => each.memberId)))
  }

  /**
   * Checks that every active task runs on one member, and that no other thread of the same process
   * has it in any role.
   */
  #checkOwners(memberIds: ReadonlySet<string>): void {
    const owners = new Map<string, string>()
    for (const thread of this.threads) {
      if (thread.epoch === 0 || !memberIds.has(thread.memberId)) continue
      const { active, standby } = thread.running
      const keys = new Set([
        ...[...active].map(task => `task ${task}`),
        ...[...active, ...standby].map(task => `task ${task} in ${thread.processId}`),
      ])
      for (const key of keys) {
        const other = owners.get(key)
        if (other !== undefined) throw new Error(`${key} is run by ${other} and ${thread.name}`)
        owners.set(key, thread.name)
      }
    }
  }

  /**
   * Sends steady heartbeats. Then every task must have an owner, and stateful ones a standby in
   * another process.
   */
  settle(): void {
    this.harness.refusesNext = false
    this.#setTopic('log', STATEFUL_TASKS)
    for (let round = 0; round < 30; round++) {
      for (const thread of this.threads) {
        this.beat(thread, false)
        thread.running = thread.told
      }
      this.advance(5000)
    }
    const live = describe(this.harness.shard)
    if (live.groupState !== 'Stable') throw new Error(`the group stays ${live.groupState}`)
    const active = this.threads.flatMap(each => [...each.running.active])
    const standby = this.threads.flatMap(each => [...each.running.standby])
    const taskCount = STATEFUL_TASKS + (this.topics.get('growing') ?? 0)
    if (new Set(active).size !== taskCount) throw new Error(`only ${active.length} tasks run`)
    if (standby.length !== STATEFUL_TASKS * STANDBYS) {
      throw new Error(`${standby.length} standby tasks`)
    }
    const shares = this.threads.map(({ running }) => running.active.size)
    if (Math.max(...shares) - Math.min(...shares) > 2) throw new Error(`shares are ${shares}`)
  }
}

/** A uuid in text form. */
function topicIdOf(name: string): string {
  return `${name.padEnd(21, '_')}A`
}

function taskText(tasks: TaskNames): string {
  return [...tasks].map(each => each.replace('_', ':')).join()
}

function namesOf(
  tasks: readonly { readonly subtopologyId: string; readonly partitions: readonly number[] }[],
): TaskNames {
  return new Set(
    tasks.flatMap(({ subtopologyId, partitions }) =>
      partitions.map(index => `${subtopologyId}_${index}`),
    ),
  )
}

interface Described {
  readonly errorCode: number
  readonly groupState: string
  readonly groupEpoch: number
  readonly assignmentEpoch: number
  readonly members: { readonly memberId: string }[]
}

/** The state of the shard without what a coordinator may lose. */
function describe(shard: GroupShard): Described {
  const [described] = shard.streams.describe(1, [GROUP], false).replies[0]!.response as Described[]
  const members = [...described!.members]
    .sort((a, b) => (a.memberId < b.memberId ? -1 : 1))
    .map(each => ({ ...each, taskOffsets: [], taskEndOffsets: [] }))
  return { ...described!, topology: null, members } as Described
}

const thread = fc.nat({ max: 3 })
const of = (kind: Extract<Op, { thread: number }>['kind'], weight: number) => ({
  weight,
  arbitrary: fc.record({ kind: fc.constant(kind), thread }) as fc.Arbitrary<Op>,
})
const plain = (kind: 'refuse' | 'restart' | 'grow' | 'drop' | 'create', weight: number) => ({
  weight,
  arbitrary: fc.constant<Op>({ kind }),
})
const op: fc.Arbitrary<Op> = fc.oneof(
  of('beat', 50),
  of('work', 30),
  of('lose', 8),
  of('commit', 10),
  of('leave', 3),
  of('pause', 3),
  of('crash', 2),
  plain('refuse', 2),
  plain('restart', 2),
  plain('grow', 2),
  plain('drop', 1),
  plain('create', 3),
  {
    weight: 10,
    arbitrary: fc.record({
      kind: fc.constant('advance' as const),
      ms: fc.constantFrom(1000, 3000, 5000, 10_000, 31_000, 46_000),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant('compact' as const),
      percent: fc.constantFrom(50, 90, 100),
      dropsTombstones: fc.boolean(),
    }),
  },
)

t.test('a task has one owner at any time, epochs grow, and in the end every task runs', async t => {
  const seen = { moves: 0, acked: 0 }
  assertProperty(
    fc.property(
      fc.nat(),
      fc.array(op, { minLength: 60, maxLength: 250, size: 'max' }),
      (seed, ops) => {
        const world = new World(seed)
        ops.forEach((each, index) => {
          world.run(each)
          world.check(index % REBUILD_EVERY === 0)
        })
        world.settle()
        world.check(true)
        seen.moves += world.moves
        seen.acked += world.acked.size
      },
    ),
    { numRuns: 60 },
  )
  t.ok(seen.moves > 300, `${seen.moves} times a thread got active tasks`)
  t.ok(seen.acked > 60, `${seen.acked} partitions had accepted commits`)
})
