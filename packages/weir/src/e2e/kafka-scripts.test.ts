// The drop-in scripts against a node in this process.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { runCli } from '@weir/cli'
import { memoryIo } from '@weir/cli/testing'
import { runKafkaTool } from '@weir/kafka-tools'
import t from 'tap'
import { startWeir } from '../start-weir.ts'
import { startCliNode } from '../testing/cli-node.ts'

const node = await startCliNode()
const { ok, run, tool } = node
t.teardown(() => node.stop())

t.test('kafka-topics, -console-producer and -console-consumer as scripts use them', async t => {
  t.match(await tool('kafka-topics.sh', ['--create', '--topic', 'java', '--partitions', '1']), {
    code: 0,
    out: 'Created topic java.\n',
  })
  t.match(await tool('kafka-topics', ['--create', '--topic', 'java']), {
    code: 1,
    out: "Error while executing topic command : Topic 'java' already exists.\n",
  })
  const misplaced = ['--create', '--topic', 'odd', '--replica-assignment', '1:x']
  t.match(await tool('kafka-topics', misplaced), { code: 1, out: /For input string: "x"\n/ })
  const both = ['--create', '--topic', 'odd', '--partitions', '3', '--replica-assignment', '1']
  t.match(await tool('kafka-topics', both), {
    code: 1,
    err: /Option "\[replica-assignment\]" can't be used with option "\[partitions\]"/,
  })
  const more = ['--alter', '--topic', 'java', '--partitions', '2', '--replication-factor', '1']
  t.match(await tool('kafka-topics', more), {
    code: 1,
    err: /Option "\[replication-factor\]" can't be used with option "\[alter\]"/,
  })
  const described = await tool('kafka-topics', ['--describe', '--topic', 'java'])
  t.match(
    described.out,
    /^Topic: java\tTopicId: \S{22}\tPartitionCount: 1\tReplicationFactor: 1\tConfigs: .*\n\tTopic: java\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\tElr: .*\tLastKnownElr: .*\n$/,
  )
  const properties = ['--reader-property', 'parse.key=true', '--reader-property', 'key.separator=:']
  const produced = await tool(
    'kafka-console-producer',
    ['--topic', 'java', ...properties],
    'a:1\nb:2\n',
  )
  t.match(produced, { code: 0, out: '', err: '' })
  const consumed = await tool('kafka-console-consumer', [
    '--topic',
    'java',
    '--from-beginning',
    '--max-messages',
    '2',
    '--formatter-property',
    'print.key=true',
  ])
  t.match(consumed, { code: 0, out: 'a\t1\nb\t2\n', err: 'Processed a total of 2 messages\n' })
  t.match(await tool('kafka-get-offsets', ['--topic', 'java']), { code: 0, out: 'java:0:2\n' })
  const dirs = ['--describe', '--topic-list', 'java,none']
  t.match(await tool('kafka-log-dirs', dirs), {
    code: 0,
    out: /"partitions":\[\{"partition":"java-0"/,
  })
})

t.test('kafka-consumer-groups, -configs and -delete-records as scripts use them', async t => {
  await ok('topics', 'create', 'jg', '-p', '1')
  await run(['produce', 'jg'], 'a\nb\nc\n')
  await ok('consume', 'jg', '-g', 'jgroup', '--from', 'earliest', '-n', '2')
  const described = await tool('kafka-consumer-groups', ['--describe', '--group', 'jgroup'])
  t.match(described.out, /\njgroup +jg +0 +2 +3 +1 +- +- +-\n$/)
  const half = ['--describe', '--group', 'jgroup', '--group', 'nobody']
  t.match(await tool('kafka-consumer-groups', half), {
    out: /^\nError: Executing consumer group command failed .* Group nobody not found\.\n/,
  })
  const reset = await tool('kafka-consumer-groups', [
    '--reset-offsets',
    '--group',
    'jgroup',
    '--topic',
    'jg',
    '--to-earliest',
    '--execute',
  ])
  t.match(reset.out, /NEW-OFFSET\njgroup +jg +0 +0\n/)
  const config = ['--entity-type', 'topics', '--entity-name', 'jg']
  t.match(await tool('kafka-configs', [...config, '--alter', '--add-config', 'retention.ms=777']), {
    code: 0,
    out: 'Completed updating config for topic jg.\n',
  })
  t.match(
    (await tool('kafka-configs', [...config, '--describe'])).out,
    /retention\.ms=777 sensitive/,
  )
  const folder = t.testdir({
    'quota.properties': 'producer_byte_rate=1000\n',
    'scram.properties': 'SCRAM-SHA-256=iterations=8192,password=hunter2\n',
  })
  const user = ['--entity-type', 'users', '--entity-name', 'ann']
  t.match(await tool('kafka-configs', [...user, '--alter']), { code: 1, err: /^At least one of / })
  for (const name of ['quota.properties', 'scram.properties']) {
    const added = ['--alter', '--add-config-file', join(folder, name)]
    t.match(await tool('kafka-configs', [...user, ...added]), { code: 0 })
  }
  t.equal(
    (await tool('kafka-configs', [...user, '--describe'])).out,
    "Quota configs for user-principal 'ann' are producer_byte_rate=1000.0\n" +
      "SCRAM credential configs for user-principal 'ann' are SCRAM-SHA-256=iterations=8192\n",
  )
  const file = join(folder, 'offsets.json')
  writeFileSync(file, '{"version":1,"partitions":[{"topic":"jg","partition":0,"offset":2}]}')
  const deleted = await tool('kafka-delete-records', ['--offset-json-file', file])
  t.match(deleted.out, /partition: jg-0\tlow_watermark: 2\n$/)
  t.match(await tool('kafka-consumer-groups', ['--delete', '--group', 'nobody']), {
    code: 0,
    out: /'nobody' could not be deleted due to: org\.apache\.kafka\.common\.errors\.GroupIdNotFoundException/,
  })
})

t.test('a script that comes before its broker waits for it', async t => {
  const late = await startWeir({ topics: ['there'] })
  t.teardown(() => late.stop())
  await late.brokers[0]?.kill()
  const io = memoryIo()
  const words = ['--bootstrap-server', late.bootstrap, '--list']
  const listing = runKafkaTool(io, 'kafka-topics', words)
  await Promise.race([listing, new Promise<void>(resolve => io.stderr.onText(() => resolve()))])
  t.match(io.stderr.text, /^\[.*\] WARN cannot connect to .*NetworkClient\)\n$/)
  await late.brokers[0]?.restart()
  t.equal(await listing, 0)
  t.equal(io.stdout.text, 'there\n')
})

t.test('--timeout says how long a script about groups tries', async t => {
  node.weir.faults.fail('ListGroups', 'COORDINATOR_LOAD_IN_PROGRESS')
  t.teardown(() => node.weir.faults.clear())
  const { out } = await tool('kafka-consumer-groups', ['--list', '--timeout', '300'])
  t.match(out, /\nError: Executing consumer group command failed .*CoordinatorLoadInProgress/)
})

t.test(
  'numbers are printed by the deserializers that the examples of Kafka Streams name',
  async t => {
    await ok('topics', 'create', 'counts', '-p', '1')
    const long = Buffer.from([255, 255, 255, 255, 255, 255, 255, 254]).toString('base64')
    await run(['produce', 'counts', '-i', 'json'], `{"key":"word","valueBase64":"${long}"}\n`)
    const words = ['--topic', 'counts', '--from-beginning', '--max-messages', '1']
    const class_ = (name: string) => `org.apache.kafka.common.serialization.${name}Deserializer`
    const key = ['--formatter-property', 'print.key=true', '--key-deserializer', class_('String')]
    const value = ['--formatter-property', `value.deserializer=${class_('Long')}`]
    t.match(await tool('kafka-console-consumer', [...words, ...key, ...value]), {
      code: 0,
      out: 'word\t-2\n',
    })
    const wrong = [...words, '--value-deserializer', class_('Integer')]
    t.match(await tool('kafka-console-consumer', wrong), {
      code: 1,
      err: /IntegerDeserializer is not 4/,
    })
    t.match(await tool('kafka-console-consumer', [...wrong, '--skip-message-on-error']), {
      code: 0,
      out: '',
    })
    await run(['produce', 'counts', '-i', 'json'], '{"valueBase64":"AAAABw=="}\n{"value":"x"}\n')
    const last = ['--topic', 'counts', '--partition', '0', '--offset', '1', '--max-messages', '2']
    const integers = ['--value-deserializer', class_('Integer')]
    t.match(await tool('kafka-console-consumer', [...last, ...integers]), { code: 1, out: '7\n' })
  },
)

t.test('what a script asks for in vain is no success', async t => {
  await ok('topics', 'create', 'refusing', '-p', '1')
  const fault = node.weir.faults.fail('Produce', 'INVALID_REQUIRED_ACKS')
  t.teardown(() => fault.remove())
  const sync = await tool('kafka-console-producer', ['--topic', 'refusing', '--sync'], 'a\nb\n')
  t.match(sync, { code: 1, err: /InvalidRequiredAcksException/ })
  t.equal(fault.hits, 1, 'it ends with the first record that is not written')
  const unclear = ['--topic', 'refusing', '--isolation-level', 'read_comitted']
  t.match(await tool('kafka-console-consumer', unclear), {
    code: 1,
    err: /Invalid value read_comitted for configuration isolation\.level/,
  })
  const groups = (...words: string[]) => tool('kafka-consumer-groups', words)
  t.match(await groups('--list', '--state', 'stabel'), {
    code: 1,
    err: /Invalid state list 'stabel'/,
  })
  t.match(await groups('--list', '--type', 'share'), { code: 1, err: /Invalid types list 'share'/ })
})

t.test('offsets of --all-groups name the group, even if there is only one', async t => {
  const alone = await startWeir({ topics: ['t'] })
  t.teardown(() => alone.stop())
  const io = () => memoryIo('a\n', { WEIR_BOOTSTRAP: alone.bootstrap })
  await runCli(['produce', 't'], { io: io(), version: '1' })
  const consume = ['consume', 't', '-g', '#1, ours', '--from', 'earliest', '-n', '1']
  t.equal(await runCli(consume, { io: io(), version: '1' }), 0)
  const words = ['--reset-offsets', '--all-groups', '--all-topics', '--to-earliest', '--export']
  const exported = io()
  await runKafkaTool(exported, 'kafka-consumer-groups', [
    '--bootstrap-server',
    alone.bootstrap,
    ...words,
  ])
  t.equal(exported.stdout.text, '"#1, ours",t,0,0\n\n')
})

t.test('members are described in the order of the Java tool, and without idle ones', async t => {
  const words = ['--describe', '--group', 'pair']
  const io = [memoryIo(), memoryIo(), memoryIo(), memoryIo()]
  const join = (index: number) => {
    const place = { ...io[index]!, env: { WEIR_BOOTSTRAP: node.weir.bootstrap } }
    return runCli(['consume', 'three', '-g', 'pair'], { io: place, version: '1' })
  }
  const until = async (count: number) => {
    const state = new RegExp(`Stable +${count}$`)
    for (;;) {
      const { out } = await tool('kafka-consumer-groups', [...words, '--state'])
      if (state.test(out.trimEnd())) return
      await new Promise(resolve => setTimeout(resolve, 50))
    }
  }
  await ok('topics', 'create', 'three', '-p', '3')
  const running = [join(0), join(1)]
  await until(2)
  const { out } = await tool('kafka-consumer-groups', words)
  t.same(out.match(/(?<=three +)\d(?= )/g), ['0', '1', '2'])
  running.push(join(2), join(3))
  await until(4)
  t.equal((await tool('kafka-consumer-groups', words)).out.match(/^pair /gm)?.length, 3)
  for (const each of io) each.interrupt.abort()
  t.same(await Promise.all(running), [0, 0, 0, 0])
})

t.test('a script that is asked to encrypt sends nothing in the clear', async t => {
  await ok('topics', 'create', 'secret', '-p', '1')
  const file = join(t.testdir(), 'client.properties')
  // There is no Kerberos, which is the mechanism unless another one is named.
  const refusal = { code: 1, err: /ConfigException: sasl\.mechanism GSSAPI is not supported/ }
  for (const line of ['security.protocol=SASL_SSL', 'security.protocol SASL_SSL ']) {
    writeFileSync(file, `${line}\n`)
    for (const option of ['--producer.config', '--command-config']) {
      t.match(
        await tool('kafka-console-producer', ['--topic', 'secret', option, file], 'a\n'),
        refusal,
      )
    }
    t.match(
      await tool('kafka-console-consumer', ['--topic', 'secret', '--consumer.config', file]),
      refusal,
    )
    const address = ['-b', node.weir.bootstrap]
    t.match(await local('kafka-cluster', 'cluster-id', ...address, '-c', file), refusal)
    const election = ['--election-type', 'preferred', '--all-topic-partitions', '--admin.config']
    t.match(await tool('kafka-leader-election', [...election, file]), refusal)
  }
  for (const option of ['--producer-property', '--command-property']) {
    const words = ['--topic', 'secret', option, 'security.protocol=SASL_SSL']
    t.match(await tool('kafka-console-producer', words, 'a\n'), refusal)
  }
  // This broker speaks no TLS: the record is not sent in another way.
  const tls = ['--topic', 'secret', '--command-property', 'security.protocol=SSL']
  t.match(await tool('kafka-console-producer', [...tls, '--max-block-ms', '2000'], 'a\n'), {
    err: /TLS failed: the peer .*uses? TLS/,
  })
  t.match(await tool('kafka-get-offsets', ['--topic', 'secret']), { out: 'secret:0:0\n' })
})

t.test('kafka-broker-api-versions lists what each broker serves', async t => {
  const { code, out } = await tool('kafka-broker-api-versions', [])
  t.equal(code, 0)
  t.match(
    out,
    /^127\.0\.0\.1:\d+ \(id: 1 rack: \S+ isFenced: false\) -> \(\n\tProduce\(0\): 0 to \d+ \[usable: \d+\],\n/,
  )
  t.match(out, /\tDescribeTopicPartitions\(75\): 0 \[usable: 0\],\n[\s\S]*\n\)\n$/)
})

t.test('the scripts are those of Kafka 4.4.0, with what is new there', async t => {
  t.match(await tool('kafka-topics', ['--version']), { code: 0, out: '4.4.0\n' })
  const cluster = (...words: string[]) =>
    local('kafka-cluster', ...words, '--bootstrap-server', node.weir.bootstrap)
  const versions = await tool('kafka-broker-api-versions', [])
  t.match(await cluster('api-versions'), { code: 0, out: versions.out })
  t.match(await cluster('unregister-controller', '--id', '9'), {
    code: 0,
    out: 'The target cluster does not support the controller unregistration API.\n',
  })
  const remove = ['remove-controller', '-i', '9', '-d', 'AAAAAAAAAAAAAAAAAAAAAQ', '--unregister']
  t.match(await tool('kafka-metadata-quorum', [...remove, '--dry-run']), {
    code: 0,
    out: /^DRY RUN of removing KRaft controller 9 with .*\nDRY RUN of unregistering KRaft controller 9\n$/,
  })
  t.match(await tool('kafka-metadata-quorum', remove), {
    code: 1,
    err: /^Failed to remove KRaft voter 9: .* run `kafka-cluster\.sh unregister-controller --id 9`\.\n$/,
  })
  t.match(await local('kafka-consumer-groups', '--validate-regex', '(a'), {
    code: 0,
    out: 'The regular expression `(a` is invalid: missing closing ).\n',
  })
  const mapping = ['version-mapping', '--release-version']
  t.match(await local('kafka-storage', ...mapping, '4.4'), {
    out: /^metadata\.version=33 \(4\.4\)\n[\s\S]*\nshare\.version=2\n/,
  })
  t.match(await local('kafka-storage', ...mapping, '4.3'), { out: /\nshare\.version=1\n/ })
})

t.test('the perf tests print what scripts read from them', async t => {
  await ok('topics', 'create', 'perf', '-p', '1')
  const size = ['--record-size', '10', '--throughput', '-1']
  const address = ['--producer-props', `bootstrap.servers=${node.weir.bootstrap}`, 'acks=1']
  const sent = await tool('kafka-producer-perf-test', [
    '--topic',
    'perf',
    '--num-records',
    '50',
    ...size,
    ...address,
    ...['--key-distribution', 'range', '--record-key-range', '5'],
  ])
  t.match(sent, {
    code: 0,
    out: /\n50 records sent, \d+\.\d{6} records\/sec \(\d+\.\d\d MB\/sec\), \d+\.\d\d ms avg latency, .* ms 99\.9th\.\n$/,
  })
  const read = await tool('kafka-consumer-perf-test', ['--topic', 'perf', '--num-records', '50'])
  t.match(read, {
    code: 0,
    out: /^start\.time, end\.time, data[^\n]*\n[\d-]{10} [\d:]{12}, [\d-]{10} [\d:]{12}, 0\.0005, \d+\.\d{4}, 50, /,
  })
})

/** A script that asks no broker. */
async function local(name: string, ...words: string[]) {
  const io = memoryIo()
  const code = await runKafkaTool(io, name, words)
  return { code, out: io.stdout.text, err: io.stderr.text }
}

t.test('kafka-dump-log prints batches and records as the Java tool', async t => {
  await ok('topics', 'create', 'dumped', '-p', '1')
  await run(['produce', 'dumped', '-K', ':'], 'a:1\n')
  const path = join(node.dataDirectory, 'dumped-0', '00000000000000000000.log')
  const { code, out } = await local('kafka-dump-log', '--files', path, '--print-data-log')
  t.equal(code, 0)
  t.match(
    out,
    /^Dumping .*\.log\nLog starting offset: 0\nbaseOffset: 0 lastOffset: 0 count: 1 baseSequence: 0 lastSequence: 0 producerId: \d+ producerEpoch: 0 partitionLeaderEpoch: 0 isTransactional: false isControl: false deleteHorizonMs: OptionalLong\.empty position: 0 CreateTime: \d+ size: \d+ magic: 2 compresscodec: none crc: \d+ isvalid: true\n\| offset: 0 CreateTime: \d+ keySize: 1 valueSize: 1 sequence: 0 headerKeys: \[\] key: a payload: 1\n$/,
  )
})

t.test('kafka-dump-log reads what is in internal topics', async t => {
  await ok('topics', 'create', 'decoded', '-p', '1')
  await run(['produce', 'decoded'], 'a\n')
  const consumed = await run(['consume', 'decoded', '-g', 'reader', '--from', 'earliest', '-e'])
  t.equal(consumed.out, 'a\n')
  await ok('groups', 'delete', 'reader', '-y')
  const formatter = ['--formatter', 'org.apache.kafka.tools.consumer.OffsetsMessageFormatter']
  const all = ['--topic', '__consumer_offsets', '--from-beginning', '--timeout-ms', '1000']
  t.match(
    (await tool('kafka-console-consumer', [...all, ...formatter])).out,
    /^{"key":{"type":1,"data":{"group":"reader","topic":"decoded","partition":0}},"value":{"version":4,"data":{"offset":1,.*}}}$/m,
  )
  const files = [0, 1].map(partition => {
    return join(node.dataDirectory, `__consumer_offsets-${partition}`, `${'0'.repeat(20)}.log`)
  })
  const words = ['--offsets-decoder', '--skip-record-metadata', '--files', files.join()]
  const { out } = await local('kafka-dump-log', ...words)
  const offset = `| key: {"type":"1","data":{"group":"reader","topic":"decoded","partition":0}} payload: {"version":"4","data":{"offset":1,"leaderEpoch":-1,"metadata":"",`
  t.ok(out.includes(offset), out)
  t.match(out, /"subscription":\{"topics":\["decoded"\],"userData":null,"ownedPartitions":\[\]\}/)
  t.match(out, /payload: <DELETE>\n/)
})
