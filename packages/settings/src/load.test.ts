// Existing configurations: files of older releases and of distributions, and the environment of
// containers.
import t from 'tap'
import {
  BrokerSettings,
  brokerRows,
  clientLoginOf,
  loadSettings,
  loginFileOf,
  topicConfig,
} from './index.ts'

const file = (...lines: string[]) => ({ file: { name: 'f', text: lines.join('\n') } })

t.test('a file of the days of ZooKeeper is taken, with one warning for all that is gone', t => {
  const { settings, warnings } = loadSettings(
    file(
      'broker.id=0',
      'num.partitions=3',
      'zookeeper.connect=localhost:2181',
      'log.message.format.version=2.8',
      'inter.broker.protocol.version=2.8',
      'confluent.license.topic.replication.factor=1',
    ),
  )
  t.equal(settings.get('node.id'), 0)
  t.equal(settings.get('num.partitions'), 3)
  t.same(warnings, [
    'ignoring obsolete settings: zookeeper.connect, log.message.format.version, inter.broker.protocol.version, ' +
      'confluent.license.topic.replication.factor (f)',
  ])
  t.end()
})

t.test('settings that were replaced are taken as their successors, unless those are there', t => {
  const old = ['host.name=10.0.0.1', 'port=9192', 'advertised.host.name=kafka']
  const { settings, warnings } = loadSettings(file(...old))
  t.same(settings.get('listeners'), ['PLAINTEXT://10.0.0.1:9192'])
  t.same(settings.get('advertised.listeners'), ['PLAINTEXT://kafka:9192'])
  t.match(warnings[0], /^host\.name, port, advertised\.host\.name: .* treated as listeners=PLAIN/)
  const both = loadSettings(file('listeners=PLAINTEXT://:9092', 'port=1'))
  t.same(both.settings.get('listeners'), ['PLAINTEXT://:9092'])
  t.match(both.warnings[0], /^port: from an older Kafka release, ignored because listeners is set/)
  t.end()
})

t.test('a name that nobody knows is a warning in a file, and an error where it is typed', t => {
  const { warnings } = loadSettings(file('event.logger.exporter=1'))
  t.match(warnings, [
    /^event\.logger\.exporter is not a setting of Kafka or Weir and is ignored.* \(f:1\)$/,
  ])
  t.throws(
    () => loadSettings({ assignments: ['event.logger.exporter=1'] }),
    /unknown setting event/,
  )
  t.throws(
    () => loadSettings(file('advertised.isteners=x')),
    /did you mean advertised\.listeners\?/,
  )
  t.end()
})

t.test('the environment of the container images counts, below our own variables', t => {
  const environment = {
    KAFKA_NUM_PARTITIONS: '7',
    KAFKA_CFG_LOG_RETENTION_HOURS: '24',
    KAFKA_ZOOKEEPER_CONNECT: 'zk:2181',
    KAFKA_MAX_CONNECTIONS: '5',
    WEIR_MAX_CONNECTIONS: '6',
    KAFKA_JMX_OPTS: '-Dcom.sun.management.jmxremote',
    // Kubernetes sets these variables for services called kafka, weir and weir-headless.
    KAFKA_PORT: 'tcp://10.0.0.1:9092',
    KAFKA_PORT_9092_TCP_ADDR: '10.0.0.1',
    KAFKA_SERVICE_HOST: '10.0.0.1',
    WEIR_PORT: 'tcp://10.0.0.1:9092',
    WEIR_PORT_9092_TCP_ADDR: '10.0.0.1',
    WEIR_HEADLESS_SERVICE_PORT_CLIENTS: '9092',
  }
  const { settings, warnings } = loadSettings({ environment })
  t.equal(settings.get('num.partitions'), 7)
  t.equal(settings.get('log.retention.hours'), 24)
  t.equal(settings.get('max.connections'), 6)
  t.same(settings.get('listeners'), ['PLAINTEXT://127.0.0.1:9092'])
  t.match(warnings, [
    /: KAFKA_JMX_OPTS\. .* WEIR_NUM_PARTITIONS/,
    /^ignoring obsolete settings: zookeeper\.connect/,
  ])
  t.equal(warnings.length, 2)
  t.end()
})

t.test('one note, and no warning, names what Kafka ships with and nobody misses here', t => {
  const { warnings, notes } = loadSettings({
    ...file(
      // As in Kafka's server.properties.
      'num.network.threads=3',
      'num.io.threads=8',
      'socket.send.buffer.bytes=102400',
      'socket.receive.buffer.bytes=102400',
      'num.recovery.threads.per.data.dir=1',
      'ssl.keystore.type=PEM',
      'listener.name.outside.ssl.truststore.type=PKCS12',
    ),
    environment: { KAFKA_HEAP_OPTS: '-Xmx1g', KAFKA_LOG4J_ROOT_LOGLEVEL: 'WARN' },
  })
  t.same(warnings, [])
  t.same(notes, [
    'these settings have no effect in Weir and can be ignored: num.recovery.threads.per.data.dir, ssl.keystore.type, ' +
      'listener.name.outside.ssl.truststore.type, KAFKA_HEAP_OPTS, KAFKA_LOG4J_ROOT_LOGLEVEL',
  ])
  t.same(loadSettings(file('num.network.threads=3')).notes, [])
  t.end()
})

t.test('a node says its id under the name of older releases, too', t => {
  t.equal(loadSettings(file('node.id=7')).settings.get('broker.id'), 7)
  t.end()
})

t.test('the log-ins of KAFKA_OPTS are for listeners without their own', t => {
  const environment = {
    KAFKA_OPTS: '-Xmx1g -Djava.security.auth.login.config=/etc/kafka/kafka_jaas.conf',
  }
  t.equal(loginFileOf(environment), '/etc/kafka/kafka_jaas.conf')
  const text = `// who may log in
KafkaServer {
  org.apache.kafka.common.security.scram.ScramLoginModule required /* of nodes */ username="a";
  org.apache.kafka.common.security.plain.PlainLoginModule required
    username="admin"  password="}; //";
};
inside.KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_b="c"; };
Client { org.apache.zookeeper.server.auth.DigestLoginModule required username="z"; };`
  const { settings, warnings } = loadSettings({
    logins: { name: 'kafka_jaas.conf', text },
    environment,
    assignments: ['listener.name.third.sasl.jaas.config=own'],
  })
  const jaas = (listener: string) => settings.forListener(listener, 'sasl.jaas.config', 'PLAIN')
  t.match(
    jaas('OUTSIDE'),
    /^org\S+PlainLoginModule required\s+username="admin" {2}password="}; \/\/";$/,
  )
  t.match(jaas('INSIDE'), /user_b="c";$/)
  t.equal(jaas('THIRD'), 'own')
  t.equal(clientLoginOf(text), null)
  t.equal(clientLoginOf(`${text}\nKafkaClient {\n  a.B required x="1";\n};`), 'a.B required x="1";')
  t.same(warnings, [])
  t.end()
})

t.test('whatever number a setting takes, topics can live with it', t => {
  const kinds = new Set(['int', 'long', 'short', 'double'])
  for (const { key } of [...brokerRows()].filter(row => kinds.has(row.type))) {
    for (const value of ['-2', '-1', '0', '1']) {
      let settings: BrokerSettings
      try {
        settings = loadSettings({ assignments: [`${key}=${value}`] }).settings
      } catch {
        continue // Refused, with a sentence.
      }
      t.doesNotThrow(() => topicConfig(new Map(), settings), `${key}=${value}`)
    }
  }
  t.throws(() => loadSettings({ assignments: ['log.flush.interval.ms=-1'] }), /at least 0/)
  t.end()
})

t.test('-1 is no limit, and a pause of 0 ms does not keep a loop busy', t => {
  const { settings, warnings } = loadSettings({
    assignments: ['connections.max.idle.ms=-1', 'log.flush.offset.checkpoint.interval.ms=0'],
  })
  t.equal(settings.get('connections.max.idle.ms'), Number.POSITIVE_INFINITY)
  t.equal(settings.get('log.flush.offset.checkpoint.interval.ms'), 100)
  t.match(warnings, [
    /^log\.flush\.offset\.checkpoint\.interval\.ms=0 is raised to the minimum of 100 ms/,
  ])
  t.end()
})

t.test('assignors are known by the names of their classes, too, and others refused', t => {
  const of = (value: string) => loadSettings({ assignments: [`group.consumer.assignors=${value}`] })
  t.doesNotThrow(() => of('org.apache.kafka.coordinator.group.assignor.RangeAssignor,uniform'))
  t.throws(() => of('org.example.Mine'), /'org\.example\.Mine' is neither uniform nor range/)
  t.throws(() => of(''), /at least one assignor/)
  t.end()
})

t.test('a setting of the start that another one overrules is named', t => {
  const settings = new BrokerSettings({
    fixed: new Map([['min.insync.replicas', '2']]),
    clusterWide: new Map([['min.insync.replicas', '1']]),
  })
  t.same(settings.overruled(), [
    { key: 'min.insync.replicas', given: '2', inForce: '1', isOwn: false },
  ])
  t.end()
})

t.test('a tool that needs only the data directories asks for no log-ins', t => {
  const secured = file(
    'listeners=SASL_PLAINTEXT://:9092',
    'listener.security.protocol.map=SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms=PLAIN',
    'log.dirs=/data',
  )
  t.throws(() => loadSettings(secured), /has no user_NAME/)
  t.same(loadSettings({ ...secured, isForData: true }).settings.get('log.dirs'), ['/data'])
  t.throws(() => loadSettings({ ...file('log.dirs=/a,/a'), isForData: true }), /twice/)
  t.end()
})
