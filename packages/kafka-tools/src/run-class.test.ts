import t from 'tap'
import { toolOfClass } from './run-class.ts'

t.test('tools are found by the names of their classes, old and new', t => {
  const words = ['--topic', 'a']
  for (const name of ['kafka.admin.ConfigCommand', 'org.apache.kafka.tools.ConfigCommand']) {
    t.match(toolOfClass([name]), { tool: 'kafka-configs' })
  }
  for (const name of ['kafka.tools.GetOffsetShell', 'org.apache.kafka.tools.GetOffsetShell']) {
    t.same(toolOfClass(['-name', 'x', name, ...words]), { tool: 'kafka-get-offsets', words })
  }
  t.match(toolOfClass(['kafka.tools.GetOffsetShell', '--broker-list', 'a:1']), {
    words: ['--bootstrap-server', 'a:1'],
  })
  t.match(toolOfClass(['kafka.Kafka', 'server.properties']), { tool: 'kafka-server-start' })
  t.match(toolOfClass(['org.example.Topic']), {
    problem: /ClassNotFoundException: org\.example\.Topic/,
  })
  t.match(toolOfClass([]), { problem: /^USAGE/ })
  t.end()
})
