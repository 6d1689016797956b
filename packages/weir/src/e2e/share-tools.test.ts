// kafka-share-groups, kafka-console-share-consumer and `weir groups` on share groups, against a node in this process.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { ShareConsumer } from '../client/share-consumer.ts'
import { startCliNode } from '../testing/cli-node.ts'

const node = await startCliNode()
const { ok, run, tool } = node
t.teardown(() => node.stop())

/** A member that has accepted two records of the topic, which has three. */
async function startMember(groupId: string, topic: string): Promise<ShareConsumer> {
  await ok('topics', 'create', topic, '-p', '1')
  await run(['produce', topic], 'a\nb\nc\n')
  const { bootstrap } = node.weir
  const options = { bootstrap, groupId, topics: [topic], startAt: 'earliest', prefetch: 0 } as const
  const consumer = new ShareConsumer(options)
  for (let count = 0; count < 2; count++) await (await consumer.next())?.accept()
  return consumer
}

const shareGroups = (...words: readonly string[]) => tool('kafka-share-groups', words)

t.test('kafka-share-groups describes, resets and deletes a group as scripts expect', async t => {
  const member = await startMember('paint', 'walls')
  t.match(await shareGroups('--list'), { code: 0, out: 'paint\n' })
  t.match(await tool('kafka-groups', ['--list', '--share']), {
    code: 0,
    out: /^GROUP +TYPE +PROTOCOL +\npaint +Share +share +\n$/,
  })
  t.match(await tool('kafka-groups', ['--list', '--consumer']), { out: /^GROUP[^\n]*\n$/ })
  const offsets = await shareGroups('--describe', '--group', 'paint')
  t.match(offsets.out, /^\nGROUP +TOPIC +PARTITION +START-OFFSET +LAG\npaint +walls +0 +2 +1\n$/)
  const members = await shareGroups('--describe', '--group', 'paint', '--members')
  t.match(members.out, /ASSIGNMENT\npaint +\S+ +\/127\.0\.0\.1 +weir-share-consumer +1 +walls:0\n$/)
  t.match(await tool('kafka-consumer-groups', ['--describe', '--group', 'paint']), {
    out: /GroupIdNotFoundException: Group paint not found\.\n$/,
  })
  const reset = ['--reset-offsets', '--group', 'paint', '--topic', 'walls', '--to-earliest']
  t.match(await shareGroups(...reset, '--execute'), {
    code: 1,
    err: "Share group 'paint' is not empty.\n",
  })
  await member.close()

  const state = await shareGroups('--describe', '--group', 'paint', '--state')
  t.match(state.out, /#MEMBERS\npaint +127\.0\.0\.1:\d+ {2}\(1\) +Empty +0\n$/)
  t.match(
    (await shareGroups(...reset, '--dry-run')).out,
    /^\nGROUP.* NEW-OFFSET\npaint +walls +0 +0\n$/,
  )
  t.match((await shareGroups('--describe', '--group', 'paint')).out, /walls +0 +2 +1\n$/)
  await shareGroups(...reset, '--execute')
  t.match((await shareGroups('--describe', '--group', 'paint')).out, /walls +0 +0 +3\n$/)
  const one = ['--reset-offsets', '--group', 'paint', '--topic', 'walls', '--execute']
  t.match((await shareGroups(...one, '--to-offset', '2', '--export')).out, /^walls,0,2\n/)
  t.match((await shareGroups(...one, '--to-current')).out, /walls +0 +2\n$/)
  const file = join(node.dataDirectory, 'plan.csv')
  writeFileSync(file, '"walls",0,1\n')
  const imported = ['--reset-offsets', '--group', 'paint', '--from-file', file, '--execute']
  t.match((await shareGroups(...imported)).out, /walls +0 +1\n$/)
  const unknown = ['--reset-offsets', '--group', 'new', '--topic', 'walls', '--dry-run']
  t.match(await shareGroups(...unknown, '--to-current'), { out: /\nnew +walls +0 +3\n$/ })
  const topics = ['--topic', 'walls', '--topic', 'none']
  t.match(await shareGroups('--delete-offsets', '--group', 'paint', ...topics), {
    code: 0,
    out: /STATUS\nnone +Error: This server does not host this topic-partition\.\nwalls +Successful\n$/,
  })
  t.match(await shareGroups('--delete', '--group', 'paint'), {
    code: 0,
    out: "Deletion of requested share groups ('paint') was successful.\n",
  })
  t.match(await shareGroups('--list'), { code: 0, out: '' })
})

t.test('kafka-share-groups refuses what does not go together', async t => {
  const cases: readonly (readonly [string[], RegExp])[] = [
    [['--describe'], /Option \[describe\] takes one of these options: \[all-groups\], \[group\]/],
    [['--list', '--members'], /Option\(s\) \[members\] are unavailable/],
    [['--list', '--state', 'odd'], /Invalid state list 'odd'/],
    [['--reset-offsets', '--group', 'g'], /takes the option: \[execute\] or \[dry-run\]/],
    [['--delete-offsets', '--group', 'g'], /takes the following options: \[group\], \[topic\]/],
  ]
  for (const [words, expected] of cases) {
    t.match(await shareGroups(...words), { code: 1, err: expected }, words.join(' '))
  }
})

t.test('kafka-console-share-consumer accepts, releases and rejects what it prints', async t => {
  await ok('topics', 'create', 'mail', '-p', '1')
  await run(['produce', 'mail'], 'a\nb\nc\nd\n')
  const start = ['--group', 'post', '--topic', 'mail', '--to-earliest', '--execute']
  await shareGroups('--reset-offsets', ...start)
  const consume = (...words: readonly string[]) =>
    tool('kafka-console-share-consumer', ['--topic', 'mail', '--group', 'post', ...words])
  const deliveries = ['--formatter-property', 'print.delivery=true']

  t.match(await consume('--max-messages', '1'), {
    code: 0,
    out: 'a\n',
    err: 'Processed a total of 1 messages\n',
  })
  t.match(await consume('--max-messages', '1', '--release', ...deliveries), {
    out: 'Delivery:1\tb\n',
  })
  t.match(await consume('--max-messages', '1', '--reject', ...deliveries), {
    out: 'Delivery:2\tb\n',
  })
  t.match(await consume('--max-messages', '2'), { code: 0, out: 'c\nd\n' })
  t.match(await consume('--timeout-ms', '500'), {
    code: 0,
    out: '',
    err: /TimeoutException\nProcessed a total of 0 mess/,
  })
  t.match((await shareGroups('--describe', '--group', 'post')).out, /mail +0 +4 +0\n$/)

  t.match(await consume('--reject', '--release'), { code: 1, err: /^At most one of --reject and/ })
  t.match(await consume('--command-property', 'group.id=other'), { code: 1, err: /do not match/ })
})

t.test('weir groups lists, describes, resets and deletes share groups', async t => {
  const member = await startMember('print', 'pages')
  t.match(await ok('groups', 'list'), /^print +Stable +share +share$/m)
  const described = await ok('groups', 'describe', 'print')
  t.match(described, /Protocol: +share\n/)
  t.match(described, /START +END +LAG +TIME-LAG +MEMBERS\npages +0 +2 +3 +1 +\d.* +1\n/)
  t.match(described, /PARTITIONS\n\S+ +weir-share-consumer +127\.0\.0\.1 +pages:0\n$/)
  const [report] = JSON.parse(await ok('groups', 'describe', 'print', '--json'))
  t.match(report, { type: 'share', members: 1, lag: 1 })
  t.match(report.partitions, [{ topic: 'pages', committed: 2, memberIds: [/./] }])
  t.match(await ok('groups', 'members', 'print'), /weir-share-consumer.* pages:0\n/)
  t.match(await run(['groups', 'delete', 'print', '--yes']), { code: 1, err: /has 1 member:/ })
  const reset = ['groups', 'reset-offsets', 'print', '--to', 'earliest', '--execute']
  t.match(await run(reset), { code: 1, err: /is Stable with 1 member:/ })
  await member.close()

  t.match(await ok('groups', 'describe', 'print'), /State: +Empty\n[\s\S]*\npages +0 +2 +3 +1 /)
  t.match(await ok('groups', 'reset-offsets', 'print', '--shift', '-1'), /pages +0 +2 +1/)
  t.match(await run(['groups', 'export', 'print']), { code: 1, err: /'print' is a share group/ })
  t.match(await run(['groups', 'export', '--all']), {
    code: 0,
    err: /\nSkipped share groups, .*: .*print/,
  })
  await ok('groups', 'reset-offsets', 'print', 'pages', '--to', 'earliest', '--execute')
  t.match(await ok('groups', 'describe', 'print'), /\npages +0 +0 +3 +3 /)
  t.equal(await ok('groups', 'delete', 'print', '--yes'), 'Deleted print\n')
  t.match(await run(['groups', 'describe', 'print']), { code: 1, err: /does not exist/ })
})
