// Commands and drop-in scripts that operate a cluster, against three brokers in this process.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runCli } from '@weir/cli'
import { memoryIo } from '@weir/cli/testing'
import { runKafkaTool } from '@weir/kafka-tools'
import t from 'tap'
import { startWeir } from '../start-weir.ts'
import type { Weir } from '../weir.ts'

let weir: Weir
const directory = mkdtempSync(join(tmpdir(), 'weir-cluster-cli-'))

// Three nodes run besides the other test files.
t.setTimeout(120_000)

t.before(async () => {
  weir = await startWeir({ brokers: 3, settings: { 'auto.create.topics.enable': false } })
})

t.teardown(async () => {
  await weir.stop()
  rmSync(directory, { recursive: true, force: true })
})

interface Answer {
  readonly code: number
  readonly out: string
  readonly err: string
}

async function run(words: readonly string[], input = ''): Promise<Answer> {
  const io = memoryIo(input, { WEIR_BOOTSTRAP: weir.bootstrap })
  const code = await runCli(words, { io, version: '1' })
  return { code, out: io.stdout.text, err: io.stderr.text }
}

async function ok(...words: readonly string[]): Promise<string> {
  const { code, out, err } = await run(words)
  if (code !== 0) throw new Error(`weir ${words.join(' ')} ends with ${code}: ${err}`)
  return out
}

async function tool(name: string, ...words: readonly string[]): Promise<Answer> {
  const io = memoryIo('')
  const code = await runKafkaTool(io, name, ['--bootstrap-server', weir.bootstrap, ...words])
  return { code, out: io.stdout.text, err: io.stderr.text }
}

function file(name: string, document: unknown): string {
  const path = join(directory, name)
  writeFileSync(path, JSON.stringify(document))
  return path
}

async function until(what: string, holds: () => Promise<boolean>): Promise<void> {
  const deadline = Date.now() + 120_000
  while (!(await holds())) {
    if (Date.now() > deadline) throw new Error(`not within 2 minutes: ${what}`)
    await new Promise(resolve => setTimeout(resolve, 50))
  }
}

async function replicasOf(topic: string): Promise<number[][]> {
  const [described] = JSON.parse(await ok('topics', 'describe', topic, '--json'))
  return described.partitions.map((partition: { replicas: number[] }) => partition.replicas)
}

t.test('the cluster and its quorum are described', async t => {
  const { nodes, controllerId } = JSON.parse(await ok('cluster', 'describe', '--json'))
  t.same(
    nodes.map((node: { nodeId: number; isFenced: boolean }) => [node.nodeId, node.isFenced]),
    [1, 2, 3].map(id => [id, false]),
  )
  const { leaderId, replicas } = JSON.parse(await ok('quorum', 'status', '--json'))
  t.equal(leaderId, controllerId)
  t.equal(replicas.filter(({ role }: { role: string }) => role === 'leader').length, 1)
  t.match(await ok('cluster', 'describe'), /NODE +ADDRESS +RACK +ROLES +STATE\n +1 /)
  t.match(await ok('quorum', 'status'), /NODE +ROLE +END +LAG +CAUGHT UP +DIRECTORY\n/)
  t.match(await run(['cluster', 'unregister', '2', '--yes']), {
    code: 1,
    err: /Node 2 .*'weir quorum remove 2'.*broker 2 is still running: follow the steps/s,
  })
  t.match(await run(['quorum', 'remove', '9', '--yes']), { code: 1, err: /node 9 is not a voter/ })
  t.match(await run(['quorum', 'add', '9']), { code: 1, err: /node 9 is not an observer/ })
})

t.test('replicas move by a plan, which is only shown unless --execute', async t => {
  await ok('topics', 'create', 'moving', '--assignment', '1:2,2:1')
  await run(['produce', 'moving'], 'a\nb\nc\n')
  const shown = await run(['reassign', 'move', 'moving', '--to', '2-3'])
  t.match(shown.out, /TOPIC +PARTITION +FROM +TO +ADDS +REMOVES\nmoving +0 +1,2 /)
  t.match(shown.err, /Replicas on broker 1: 2 -> 0, broker 2: 2 -> 2, broker 3: 0 -> 2\n/)
  t.match(shown.err, /Nothing was changed/)
  t.same(await replicasOf('moving'), [
    [1, 2],
    [2, 1],
  ])
  const plan = await ok('reassign', 'move', 'moving', '--to', '2-3', '--json')
  const path = file('plan.json', JSON.parse(plan))
  const done = await run(['reassign', 'move', '--plan', path, '--throttle', '50MB', '--execute'])
  t.match(done, { code: 0, err: /Started to reassign 2 partitions/ })
  const verified = await run(['reassign', 'verify', '--wait'])
  t.match(verified, { code: 0, out: /No reassignments are in progress/ })
  t.match(verified.out, /Removed the throttle of topic moving/)
  t.notMatch(await ok('configs', 'get', 'broker/2'), /throttled/)
  for (const replicas of await replicasOf('moving')) t.same(replicas.toSorted(), [2, 3])
  t.match(await run(['reassign', 'list']), {
    code: 0,
    out: '',
    err: 'No reassignments are in progress.\n',
  })
  t.match(await run(['reassign', 'cancel', '--all']), {
    code: 0,
    err: 'No reassignments are in progress.\n',
  })
  t.match(await run(['reassign', 'move', 'moving', '--to', '2-3']), { err: /already in place/ })
  t.match(await run(['reassign', 'move', 'moving', '--to', '7']), {
    code: 1,
    err: /broker 7 is not in the cluster/,
  })
  const nowhere = { version: 1, partitions: [{ topic: 'moving', partition: 0, replicas: [2, 7] }] }
  const toNowhere = ['reassign', 'move', '--plan', file('nowhere.json', nowhere), '--execute']
  t.match(await run([...toNowhere, '--throttle', '1MB']), { code: 1, err: /broker 7 is not in/ })
  t.notMatch(await ok('configs', 'get', 'topic/moving'), /throttled/, 'nothing is left of it')
  t.match(await run(['reassign', 'move', 'moving', '--to', '1', '-r', '2']), {
    code: 1,
    err: /factor of 2 needs that many brokers, but the plan can use only 1/,
  })
})

t.test('partitions in need are found, and their leaders given back', async t => {
  await ok('topics', 'create', 'safe', '-p', '3', '-r', '3', '-c', 'min.insync.replicas=2')
  t.match(await run(['topics', 'describe', '--under-replicated']), {
    code: 0,
    out: '',
    err: 'No partition is under-replicated.\n',
  })
  const broker = weir.brokers.find(candidate => candidate.id === 3)
  await broker?.kill()
  await until('broker 3 is fenced', async () =>
    /3 +\S+ +\S+ +\S+ +fenced/.test(await ok('cluster', 'describe')),
  )
  // On a busy machine another broker may be out of sync for a moment, too.
  await until('each partition has two replicas in sync', async () => {
    const inNeed = await ok('topics', 'describe', 'safe', '--under-replicated', '--at-min-isr')
    return inNeed.match(/^safe /gm)?.length === 3
  })
  await until('none has fewer', async () => {
    return (await ok('topics', 'describe', '--under-min-isr', '--json')) === '[]\n'
  })
  await broker?.restart()
  await until('all are in sync', async () => {
    return (await ok('topics', 'describe', '--under-replicated', '--json')) === '[]\n'
  })
  t.match(await ok('elect-leaders', 'safe'), /Elected a leader for safe-\d\n/)
  t.match(await run(['elect-leaders', 'safe']), { code: 0, err: 'No election was needed.\n' })
  t.match(await run(['elect-leaders', 'safe', '--unclean']), { code: 1, err: /Add --yes/ })
})

t.test('the drop-in scripts for a cluster', async t => {
  const status = await tool('kafka-metadata-quorum', 'describe', '--status')
  t.match(status.out, /^ClusterId: +\S+\nLeaderId: +\d\n[\s\S]*CurrentVoters: +\[\{"id": \d, "d/)
  const replication = await tool('kafka-metadata-quorum', 'describe', '--replication')
  t.match(replication.out, /\tLeader {2}\t\n.*\tFollower\t\n.*\tFollower\t\n$/)
  t.match(await tool('kafka-metadata-quorum', 'describe'), { code: 1, err: /^One of --status/ })
  const plan = { version: 1, partitions: [{ topic: 'safe', partition: 0, replicas: [2, 3] }] }
  const json = ['--reassignment-json-file', file('tool.json', plan)]
  const reassign = (...words: string[]) => tool('kafka-reassign-partitions', ...words)
  t.match(await reassign(...json, '--execute'), {
    code: 0,
    out: /^Current partition replica assignment\n\n\{"version":1.*\n\n.*\nSuccessfully started partition reassignment for safe-0\n$/,
  })
  await until('it is completed', async () => {
    return (await reassign(...json, '--verify')).out.includes('safe-0 is completed.\n')
  })
  t.match(await reassign('--list'), { out: 'No partition reassignments found.\n' })
  t.match(await reassign('--list', '--verify'), { code: 1, err: /exactly one action/ })
  const elect = await tool(
    'kafka-leader-election',
    ...['--election-type', 'preferred', '--topic', 'none', '--partition', '0'],
  )
  t.match(elect, { code: 1, out: /^Error completing leader election \(PREFERRED\) for partition/ })
  const io = memoryIo('')
  t.equal(await runKafkaTool(io, 'kafka-cluster', ['cluster-id', '-b', weir.bootstrap]), 0)
  t.match(io.stdout.text, /^Cluster ID: \S{22}\n$/)
  t.match(await tool('kafka-features', 'describe'), {
    code: 0,
    out: /Feature: metadata\.version .*FinalizedVersionLevel: 4\.3-IV0/,
  })
  const dirs = await tool('kafka-log-dirs', '--describe', '--topic-list', 'safe')
  const { brokers } = JSON.parse(dirs.out.split('\n')[2] ?? '')
  t.same(
    brokers.map(({ broker }: { broker: number }) => broker),
    [1, 2, 3],
  )
  const [{ logDir }] = brokers[1].logDirs
  const here = { topic: 'safe', partition: 0, replicas: [2, 3], log_dirs: [logDir, 'any'] }
  const stay = ['--reassignment-json-file', file('dirs.json', { version: 1, partitions: [here] })]
  const limit = ['--replica-alter-log-dirs-throttle', '1234567']
  t.match(await reassign(...stay, '--execute', ...limit), {
    code: 0,
    out: /\nWarning: .*\nThe replica-alter-dir throttle limit was set to 1234567 B\/s\n/,
  })
  const changed = () => ok('configs', 'get', 'broker/2')
  t.match(await changed(), /replica\.alter\.log\.dirs\S+ +1234567/)
  await until('the limit is gone', async () => {
    await reassign(...stay, '--verify')
    return !(await changed()).includes('1234567')
  })
  const rate = 'replica.alter.log.dirs.io.max.bytes.per.second'
  t.match(await run(['configs', 'get', 'broker/2', rate]), { err: /is not set for broker 2\n$/ })
})

t.test('kafka-configs changes whom it names, and says what is not there', async t => {
  await ok('topics', 'create', 'named')
  const configs = (...words: readonly string[]) => tool('kafka-configs', ...words)
  t.match(await configs('--topic', 'named', '--alter', '--delete-config', 'retention.mss'), {
    code: 1,
    err: 'Invalid config(s): retention.mss\n',
  })
  t.match(await configs('--entity-type', 'brokers', '--entity-name', '99', '--describe'), {
    code: 0,
    out: "The broker '99' doesn't exist and doesn't have dynamic config.\n",
  })
  const [users, clients] = [
    ['--entity-type', 'users'],
    ['--entity-type', 'clients'],
  ] as const
  const rate = ['--alter', '--add-config', 'consumer_byte_rate=1e3']
  const mixed = [...users, '--entity-default', ...clients, '--entity-name', 'app']
  t.match(await configs(...mixed, ...rate), { code: 0 })
  t.equal(
    (await configs(...mixed, '--describe')).out,
    "Quota configs for the default user-principal, client-id 'app' are consumer_byte_rate=1000.0\n",
  )
  const defaults = [...users, '--entity-default', ...clients, '--entity-default']
  t.match(await configs(...defaults, ...rate), { code: 0 })
  t.match(await configs(...users, ...clients, '--entity-name', 'app', ...rate), {
    code: 1,
    err: /An entity name must be specified for every entity type/,
  })
  const unset = ['--alter', '--delete-config', 'producer_byte_rate']
  t.match(await configs(...defaults, ...unset), { code: 1, err: /^Invalid config\(s\): producer/ })
})

// The last one: broker 3 stays away.
t.test('replicas move while a broker is dead', async t => {
  await ok('topics', 'create', 'stuck', '--assignment', '1:2')
  await ok('topics', 'create', 'alone', '--assignment', '3')
  const dead = weir.brokers.find(candidate => candidate.id === 3)
  await dead?.kill()
  const place = { topic: 'stuck', partition: 0 }
  const plan = { version: 1, partitions: [{ ...place, replicas: [1, 3] }] }
  await ok('reassign', 'move', '--plan', file('stuck.json', plan), '--execute')
  t.same(await replicasOf('stuck'), [[1, 3, 2]])
  t.match(
    (await tool('kafka-topics', '--describe', '--topic', 'stuck')).out,
    /ReplicationFactor: 2\t/,
  )
  const next = JSON.parse(await ok('reassign', 'move', 'stuck', '--to', '1-2', '--json'))
  t.equal(next.partitions[0].replicas.length, 2, 'as many as before')
  await ok('reassign', 'cancel', 'stuck')
  await ok('topics', 'create', 'away', '--assignment', '3:1')
  await until('broker 3 is fenced', async () =>
    /3 +\S+ +\S+ +\S+ +fenced/.test(await ok('cluster', 'describe')),
  )
  const replaced = ['reassign', 'move', 'away', '--to', '1-2', '--throttle', '50MB', '--execute']
  t.match(
    await run(replaced),
    { code: 0, err: /Started to reassign 1 partition/ },
    'a dead broker is replaced',
  )
  t.match(await run(['reassign', 'verify', '--wait']), {
    code: 0,
    out: /No reassignments are in progress/,
  })
})

t.test('a move of a partition without a leader names the broker to start', async t => {
  const reason = /Partition alone-0 has no leader, so it cannot move until you start broker 3\./
  t.match((await run(['reassign', 'move', 'alone', '--to', '1', '--execute'])).err, reason)
  t.match(await run(['reassign', 'verify']), { code: 1, err: reason })
  await ok('reassign', 'cancel', 'alone')
})

t.test('--all plans every topic, including internal topics', async t => {
  const names = (await ok('topics', 'list', '--internal', '--names')).trim().split('\n')
  const plan = await ok('reassign', 'move', '--all', '--to', '1-2', '-r', '2', '--json')
  const planned = JSON.parse(plan).partitions.map(({ topic }: { topic: string }) => topic)
  t.same([...new Set(planned)].sort(), names.sort())
  t.match((await run(['reassign', 'move', '*'])).err, /'\*' is not a valid topic name/)
})

t.test('who asks all brokers does not ask those that are away', async t => {
  const settings = await tool('kafka-configs', '--describe', '--entity-type', 'brokers')
  t.match(settings, { code: 0, out: /configs for broker 2 are:/ })
  t.notMatch(settings.out, /broker 3/)
  const versions = await tool('kafka-broker-api-versions')
  t.match(versions, { code: 0, out: /id: 2 / })
  t.notMatch(versions.out, /id: 3 /)
})

t.test('before a broker is forgotten, what still counts on it is named', async t => {
  const { code, err } = await run(['cluster', 'unregister', '3', '--yes'])
  t.equal(code, 0)
  t.match(err, /Broker 3 still has replicas.* 'weir reassign move .*moving.* --to 1,2 --execute'/)
  t.match(err, /Node 3 is still a voter.* 'weir quorum remove 3'/)
})

t.test('the doctor misses the active controller, though a broker names one', async t => {
  await weir.brokers.find(({ id }) => id === 2)?.kill()
  const [first = ''] = weir.bootstrap.split(',')
  // Without the other voters a leader goes on for a moment.
  for (let out = ''; !out.includes('bad  there is no active controller'); ) {
    const answer = await run(['doctor', '-b', first])
    t.equal(answer.code, 1)
    out = answer.out
  }
})
