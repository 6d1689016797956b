// kafka-delegation-tokens against a node in this process, and a log-in with what it made.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { memoryIo } from '@weir/cli/testing'
import { runKafkaTool } from '@weir/kafka-tools'
import t from 'tap'
import { startWeir } from '../index.ts'

const SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule required'
const DATE = /\d{4}-\d\d-\d\dT\d\d:\d\d/.source

t.test(
  'a token is made, logs in, is renewed and ended, and only --create tells its secret',
  { timeout: 120_000 },
  async t => {
    const users = { ann: 'a', bob: 'b', cid: 'c' }
    const settings = { 'delegation.token.secret.key': 'signs' }
    const weir = await startWeir({ users, settings, topics: ['t'] })
    t.teardown(() => weir.stop())
    const folder = t.testdir()
    const run = async (name: string, login: string, ...words: readonly string[]) => {
      const file = join(folder, 'client.properties')
      const lines = ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=SCRAM-SHA-512']
      writeFileSync(file, [...lines, `sasl.jaas.config=${SCRAM} ${login};`].join('\n'))
      const io = memoryIo('')
      const server = ['--bootstrap-server', weir.bootstrap, '--command-config', file]
      const code = await runKafkaTool(io, name, [...server, ...words])
      return { code, out: io.stdout.text, err: io.stderr.text }
    }
    const tokens = (user: keyof typeof users, ...words: readonly string[]) =>
      run('kafka-delegation-tokens', `username="${user}" password="${users[user]}"`, ...words)

    const renewer = ['--renewer-principal', 'User:bob']
    const made = await tokens('ann', '--create', '--max-life-time-period', '-1', ...renewer)
    t.match(made, { code: 0, err: '' })
    const [, id = '', hmac = ''] = /\n(\S{22}) (\S{86}==) User:ann /.exec(made.out) ?? []
    t.match(made.out, `with renewers :[User:bob] , max-life-time-period :-1\n`)
    t.match(made.out, `Created delegation token with tokenId : ${id}\n\nTOKENID         HMAC   `)
    t.match(made.out, new RegExp(`User:ann {8}User:ann {8}\\[User:bob\\] {16}(${DATE} ?){3}\n$`))

    const login = `username="${id}" password="${hmac}" tokenauth="true"`
    t.match(await run('kafka-topics', login, '--list'), { code: 0, out: 't\n' })
    t.match(await run('kafka-delegation-tokens', login, '--describe'), {
      code: 1,
      err: /^org\.apache\.kafka\.common\.errors\.UnsupportedByAuthenticationException: /,
    })

    const found = await tokens('ann', '--describe')
    t.match(found.out, 'for current user.\nTotal number of tokens : 1\nTOKENID ')
    t.match(found.out, `\n${id} ${hmac} User:ann `)
    const others = await tokens('ann', '--describe', '--owner-principal', 'User:cid')
    t.match(others.out, 'for owners: [User:cid]\nTotal number of tokens : 0\nTOKENID ')

    const renew = ['--renew', '--renew-time-period', '60000', '--hmac']
    const renewed = await tokens('bob', ...renew, hmac)
    t.match(renewed, { code: 0, err: '' })
    t.match(renewed.out, new RegExp(`\nCompleted renew operation. New expiry date : ${DATE}$`))
    const refused = await tokens('cid', ...renew, hmac)
    t.match(refused, { code: 1, err: /DelegationTokenOwnerMismatchException: Specified / })
    const misspelt = await tokens('ann', ...renew, `${hmac}-`)
    t.match(misspelt, { code: 1, err: /^The value of --hmac is not base64/ })
    const ended = await tokens('ann', '--expire', '--expiry-time-period', '-1', '--hmac', hmac)
    t.match(ended, { code: 0, out: /\nCompleted expire operation. New expiry date : / })
    const gone = await tokens('ann', ...renew, hmac)
    t.match(gone, { code: 1, err: /DelegationTokenNotFoundException: Delegation Token is not / })
    t.match(await run('kafka-topics', login, '--list'), { code: 1, err: /Authentication/ })
    for (const { out, err } of [renewed, refused, misspelt, ended, gone]) {
      t.notMatch(out + err, hmac.slice(0, 20))
    }
  },
)

t.test('kafka-delegation-tokens refuses what does not go together', async t => {
  const refusal = async (...words: readonly string[]) => {
    const io = memoryIo('')
    t.equal(await runKafkaTool(io, 'kafka-delegation-tokens', words), 1)
    return io.stderr.text.split('\n')[0]
  }
  const server = ['--bootstrap-server', '127.0.0.1:1', '--command-config', 'none']
  const one = 'Command must include exactly one action: --create, --renew, --expire or --describe'
  t.equal(await refusal(...server), one)
  t.equal(await refusal(...server, '--create', '--describe'), one)
  t.equal(await refusal('--create'), 'Missing required argument "[bootstrap-server]"')
  t.equal(
    await refusal(...server, '--create'),
    'Missing required argument "[max-life-time-period]"',
  )
  t.equal(
    await refusal(...server, '--describe', '--hmac', 'x'),
    'Option "[describe]" can\'t be used with option "[hmac]"',
  )
})
