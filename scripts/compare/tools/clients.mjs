// Rows of compare/tools.mjs that need a client at work: a member of a streams group, a producer with an open
// transaction. `before` of a row runs once for each side; `spell` puts the side's own names into a text.
const built = name => import(new URL(`../../../packages/${name}`, import.meta.url).href)

const HEARTBEAT_MS = 500
const ASSIGNMENT_LIMIT_MS = 30_000

/** `rows` makes invocations of a tool. */
export function clientInvocations(bootstrap, { tool, topics, produce, anyOrder }) {
  const clients = new Clients(bootstrap)
  return {
    invocations: [
      ...streamsInvocations(clients, { tool, topics, produce }).map(anyOrder),
      ...transactionInvocations(clients, { tool, topics }),
    ],
    close: () => clients.close(),
  }
}

function streamsInvocations(clients, { tool, topics, produce }) {
  const streams = (...args) => tool('kafka-streams-groups', ...args)
  const group = ['--group', '$G-app']
  const keyed = ['--reader-property', 'parse.key=true', '--reader-property', 'key.separator=:']
  const reset = (...args) => streams('--reset-offsets', ...group, ...args)
  return [
    topics('--create', '--topic', '$T-app', '--partitions', '2'),
    { ...produce('k:one\nk:two\nk:three\n', '--topic', '$T-app', ...keyed), isNeeded: true },
    streams('--describe', ...group),
    { ...streams('--describe', ...group), before: spell => clients.join(spell) },
    streams('--describe', ...group, '--verbose'),
    streams('--describe', ...group, '--offsets'),
    streams('--describe', ...group, '--members'),
    streams('--describe', ...group, '--members', '--verbose'),
    streams('--describe', ...group, '--state'),
    streams('--describe', ...group, '--state', '--verbose'),
    streams('--list'),
    streams('--list', '--state'),
    streams('--list', '--state', 'stable'),
    streams('--list', '--state', 'wrong'),
    reset('--all-input-topics', '--to-earliest', '--execute'),
    streams('--delete', ...group),
    { ...streams('--describe', ...group), before: spell => clients.leave(spell) },
    streams('--describe', ...group, '--members'),
    streams('--describe', ...group, '--state'),
    reset('--all-input-topics', '--to-earliest', '--dry-run'),
    reset('--all-input-topics', '--to-latest', '--execute'),
    streams('--describe', ...group),
    streams('--describe', ...group, '--verbose'),
    reset('--input-topic', '$T-app:0', '--to-offset', '0', '--execute'),
    reset('--input-topic', '$T-app', '--shift-by', '-1', '--dry-run'),
    reset('--input-topic', '$T-app', '--to-current', '--export', '--dry-run'),
    reset('--input-topic', '$T-none', '--to-latest', '--dry-run'),
    reset('--all-input-topics', '--to-latest'),
    reset('--to-latest', '--execute'),
    streams('--delete-offsets', ...group, '--input-topic', '$T-app:1'),
    streams('--delete-offsets', ...group, '--input-topic', '$T-none'),
    streams('--delete-offsets', ...group),
    streams('--describe', ...group),
    streams('--delete', ...group, '--group', '$G-none'),
    streams('--describe', '--group', '$G-none', '--state'),
    streams('--describe'),
    streams('--list', '--describe'),
    streams(),
    { tool: 'kafka-streams-groups', args: ['--list'] },
    topics('--delete', '--topic', '$T-app'),
  ]
}

/** A transaction that nobody ends, until the tool does. */
function transactionInvocations(clients, { tool, topics }) {
  const transactions = (...args) => tool('kafka-transactions', ...args)
  const place = ['--topic', '$T-open', '--partition', '0']
  return [
    topics('--create', '--topic', '$T-open', '--partitions', '1'),
    {
      ...transactions('list', '--transactional-id-pattern', '$G-open'),
      before: spell => clients.open(spell),
    },
    transactions('describe', '--transactional-id', '$G-open'),
    transactions('describe-producers', ...place),
    transactions('find-hanging', '--topic', '$T-open', '--max-transaction-timeout', '0'),
    transactions('find-hanging', '--broker-id', '1'),
    transactions('abort', ...place, '--start-offset', '7'),
    transactions('abort', ...place, '--start-offset', '0'),
    transactions('describe-producers', ...place),
    transactions('forceTerminateTransaction', '--transactionalId', '$G-open'),
    transactions('describe', '--transactional-id', '$G-open'),
    topics('--delete', '--topic', '$T-open'),
  ]
}

class Clients {
  #bootstrap
  #parts = null
  /** By group id: ends the heartbeats of its member. */
  #members = new Map()

  constructor(bootstrap) {
    this.#bootstrap = bootstrap
  }

  async #connect() {
    if (this.#parts !== null) return this.#parts
    const { createNodeEnv } = await built('core/dist/node/index.js')
    const client = await built('client/dist/index.js')
    const protocol = await built('protocol/dist/index.js')
    const env = createNodeEnv({ log: { level: 'error' } })
    const bootstrap = client.parseAddresses(this.#bootstrap)
    const cluster = new client.Cluster(env, { bootstrap, clientId: 'compare-tools' })
    this.#parts = { client, cluster, protocol, env }
    return this.#parts
  }

  /** Returns when the member has all tasks. */
  async join(spell) {
    const groupId = spell('$G-app')
    const member = { groupId, memberId: `${groupId}-member`, memberEpoch: 0, tasks: [] }
    const endMs = Date.now() + ASSIGNMENT_LIMIT_MS
    while (countOf(member.tasks) < 2 || !member.isReported) {
      if (Date.now() > endMs) throw new Error(`${groupId} got no tasks`)
      await this.#beat(member, spell)
      await new Promise(resolve => setTimeout(resolve, HEARTBEAT_MS))
    }
    const timer = setInterval(() => this.#beat(member, spell).catch(() => {}), 4 * HEARTBEAT_MS)
    this.#members.set(groupId, { member, timer })
  }

  /** Leaves the group without members, and with an offset for each partition. */
  async leave(spell) {
    const groupId = spell('$G-app')
    const { member, timer } = this.#members.get(groupId)
    clearInterval(timer)
    member.memberEpoch = -1
    await this.#beat(member, spell)
    const { client, cluster } = await this.#connect()
    const offsets = [0, 1].map(partition => ({ topic: spell('$T-app'), partition, offset: 0 }))
    await client.commitGroupOffsets(cluster, groupId, offsets)
  }

  async #beat(member, spell) {
    const { cluster, protocol } = await this.#connect()
    const { groupId, memberId, memberEpoch, tasks } = member
    const owned = { activeTasks: tasks, standbyTasks: [], warmupTasks: [] }
    const joining = {
      rebalanceTimeoutMs: 30_000,
      processId: 'process-1',
      clientTags: [],
      topology: { epoch: 0, subtopologies: [subtopology(spell('$T-app'))] },
    }
    const response = await cluster.request('any', protocol.streamsGroupHeartbeatApi, {
      groupId,
      memberId,
      memberEpoch,
      endpointInformationEpoch: 0,
      ...(memberEpoch === 0 ? joining : {}),
      ...(memberEpoch >= 0 ? owned : {}),
    })
    if (response.errorCode !== 0) {
      const error = protocol.errorName(response.errorCode)
      if (error === 'COORDINATOR_LOAD_IN_PROGRESS' || error === 'COORDINATOR_NOT_AVAILABLE') return
      throw new Error(`${groupId}: ${error} ${response.errorMessage}`)
    }
    member.memberEpoch = response.memberEpoch
    member.isReported = response.activeTasks === null
    if (response.activeTasks !== null) member.tasks = response.activeTasks
  }

  /** One record in a transaction that stays open. */
  async open(spell) {
    const { client, cluster } = await this.#connect()
    const producer = new client.TransactionalProducer(cluster, {
      transactionalId: spell('$G-open'),
      timeoutMs: 600_000,
    })
    const record = { timestamp: Date.now(), key: null, value: 'left open' }
    await producer.send([{ topic: spell('$T-open'), partition: 0, records: [record] }])
  }

  close() {
    for (const { timer } of this.#members.values()) clearInterval(timer)
    this.#parts?.cluster.close()
  }
}

const countOf = tasks => tasks.reduce((sum, { partitions }) => sum + partitions.length, 0)

const subtopology = topic => ({
  subtopologyId: '0',
  sourceTopics: [topic],
  sourceTopicRegex: [],
  stateChangelogTopics: [],
  repartitionSinkTopics: [],
  repartitionSourceTopics: [],
  copartitionGroups: [],
})
