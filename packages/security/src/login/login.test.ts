import t from 'tap'
import { parseJaas, plainUsers } from './jaas.ts'
import { MappingRules } from './mapping-rules.ts'
import { oauthMessage, parseOAuthMessage } from './oauth-bearer.ts'
import { plainMessage, plainStep } from './plain.ts'
import { clientProof, credentialOfPassword, type ScramMechanism, saltPassword } from './scram.ts'
import { ScramClient } from './scram-client.ts'
import { type ScramAccount, ScramServer } from './scram-server.ts'

const SALT = Buffer.from('W22ZaJ0SNY7soEsUEjb6gQ==', 'base64')
const secret = Buffer.from('a secret of the server')

function account(mechanism: ScramMechanism, user = 'user', password = 'pencil'): ScramAccount {
  const credential = credentialOfPassword(mechanism, password, { salt: SALT, iterations: 4096 })
  return { credential, user, expiresMs: null }
}

t.test('the example of RFC 7677 comes out byte by byte, on both sides', t => {
  const mechanism = 'SCRAM-SHA-256'
  const nonce = 'rOprNGfwEbeRWgbNEkqO'
  const serverNonce = '%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0'
  const client = new ScramClient({
    mechanism,
    user: 'user',
    password: 'pencil',
    isToken: false,
    nonce,
  })
  const find = () => account(mechanism)
  const server = new ScramServer({ mechanism, nonce: serverNonce, find, secret })
  t.equal(client.first().toString(), `n,,n=user,r=${nonce}`)
  const challenge = server.step(client.first())
  t.match(challenge, { kind: 'challenge' })
  if (challenge.kind !== 'challenge') throw new Error(challenge.kind)
  t.equal(
    challenge.response.toString(),
    `r=${nonce}${serverNonce},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`,
  )
  const proof = client.prove(challenge.response)
  t.equal(
    proof.toString(),
    `c=biws,r=${nonce}${serverNonce},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=`,
  )
  const done = server.step(proof)
  t.match(done, { kind: 'done', user: 'user', expiresMs: null, isByToken: false })
  if (done.kind !== 'done') throw new Error(done.kind)
  t.equal(done.response.toString(), 'v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=')
  t.doesNotThrow(() => client.verify(done.response))
  t.throws(() => client.verify(Buffer.from(`v=${SALT.toString('base64')}`)), /could not prove/)
  t.end()
})

/** A complete authentication. `change` may alter the client's messages. */
function login(
  mechanism: ScramMechanism,
  given: { user: string; password: string; isToken?: boolean },
  change: (message: string, round: number) => string = message => message,
) {
  const client = new ScramClient({ mechanism, isToken: false, nonce: 'abcdef', ...given })
  const asked: [string, boolean][] = []
  const server = new ScramServer({
    mechanism,
    nonce: 'SERVER',
    secret,
    find: (name, isToken) => {
      asked.push([name, isToken])
      return name === 'nobody' ? null : account(mechanism, name)
    },
  })
  const send = (message: Buffer, round: number) =>
    server.step(Buffer.from(change(message.toString(), round)))
  const first = send(client.first(), 1)
  const last = first.kind === 'challenge' ? send(client.prove(first.response), 2) : null
  return { asked, first, last }
}

t.test('SCRAM lets in who knows the password, and nobody else', t => {
  for (const mechanism of ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const) {
    const odd = { user: 'a=b,c', password: 'pencil' }
    t.match(login(mechanism, odd).last, { kind: 'done', user: 'a=b,c' })
    t.same(login(mechanism, { ...odd, isToken: true }).asked, [['a=b,c', true]])
    t.match(login(mechanism, { user: 'x', password: 'pencils' }).last, { kind: 'refused' })
    // A client cannot tell an unknown user from a wrong password.
    const unknown = login(mechanism, { user: 'nobody', password: 'pencil' })
    t.match(unknown.last, { kind: 'refused', message: null })
    t.same(login(mechanism, { user: 'nobody', password: 'x' }).first, unknown.first)
  }
  t.end()
})

t.test('a SCRAM message that was tampered with is refused', t => {
  const given = { user: 'user', password: 'pencil' }
  const cases: [string, number, (message: string) => string][] = [
    ['another nonce', 2, text => text.replace('SERVER', 'SERVEs')],
    ['only the own nonce', 2, text => text.replace('SERVER', '')],
    ['another channel binding', 2, text => text.replace('biws', 'eSws')],
    ['no proof', 2, text => text.replace(/,p=.*/, '')],
    ['an empty proof', 2, text => text.replace(/,p=.*/, ',p=')],
    ['a short proof', 2, text => text.replace(/,p=.*/, ',p=AAAA')],
    ['another user to act for', 1, text => text.replace('n,,', 'n,a=admin,')],
    ['channel binding asked for', 1, text => text.replace('n,,', 'p=tls-unique,,')],
    ['no user', 1, text => text.replace('n=user', 'n=')],
    ['a broken escape', 1, text => text.replace('n=user', 'n=us=er')],
    ['nothing', 1, () => ''],
  ]
  for (const [name, where, change] of cases) {
    const { first, last } = login('SCRAM-SHA-256', given, (text, round) =>
      round === where ? change(text) : text,
    )
    t.equal((where === 1 ? first : last)?.kind, 'refused', name)
  }
  t.end()
})

t.test('librdkafka before 2.6.1, which sends its part of the nonce twice, gets in', t => {
  const mechanism = 'SCRAM-SHA-256'
  const how = { salt: SALT, iterations: 4096 }
  const find = () => account(mechanism)
  const server = new ScramServer({ mechanism, nonce: 'SERVER', find, secret })
  const first = server.step(Buffer.from('n,,n=user,r=abc'))
  if (first.kind !== 'challenge') throw new Error(first.kind)
  const bare = 'c=biws,r=abcabcSERVER'
  const signed = Buffer.from(`n=user,r=abc,${first.response.toString()},${bare}`)
  const { proof } = clientProof(mechanism, saltPassword(mechanism, 'pencil', how), signed)
  t.match(server.step(Buffer.from(`${bare},p=${proof.toString('base64')}`)), { kind: 'done' })
  t.end()
})

t.test('a client does not prove itself to a server that asks for too much or too little', t => {
  const parts = { user: 'u', password: 'p', isToken: false, nonce: 'abc' }
  const client = new ScramClient({ ...parts, mechanism: 'SCRAM-SHA-256' })
  const challenge = (nonce: string, count: number) => Buffer.from(`r=${nonce},s=AAAA,i=${count}`)
  t.throws(() => client.prove(challenge('abcd', 4095)), /4095 iterations, but the allowed range is/)
  t.throws(() => client.prove(challenge('abcd', 900_000_000)), /900000000 iterations/)
  t.throws(() => client.prove(challenge('abc', 4096)), /does not belong/)
  t.throws(() => client.prove(challenge('xyz', 4096)), /does not belong/)
  t.end()
})

t.test('PLAIN has three parts, and says what was wrong in the words of Kafka', t => {
  const passwordOf = (user: string) => (user === 'alice' ? 'secret' : null)
  const refusal = (text: string) => {
    const step = plainStep(Buffer.from(text), passwordOf)
    return step.kind === 'refused' ? step.message : step.kind
  }
  t.match(plainStep(plainMessage('alice', 'secret'), passwordOf), { kind: 'done', user: 'alice' })
  t.equal(refusal('alice\0alice\0secret'), 'done')
  const wrong = 'Authentication failed: Invalid username or password'
  t.equal(refusal('\0alice\0secre'), wrong)
  t.equal(refusal('\0bob\0secret'), wrong)
  t.equal(refusal('\0alice\0'), 'Authentication failed: password not specified')
  t.equal(refusal('\0\0secret'), 'Authentication failed: username not specified')
  t.match(refusal('bob\0alice\0secret'), /different from username/)
  t.match(refusal('alice\0secret'), /three parts/)
  t.match(refusal('\0alice\0secret\0'), /three parts/)
  t.end()
})

t.test('OAUTHBEARER messages: the token is found, anything else is none', t => {
  const message = oauthMessage('a.b-c.d_e', new Map([['trace', '1 2']]))
  t.same(parseOAuthMessage(message), { authzid: '', token: 'a.b-c.d_e' })
  t.match(parseOAuthMessage(Buffer.from('n,a=x,\x01auth=bearer t\x01\x01')), { authzid: 'x' })
  for (const text of [
    '',
    'n,,',
    'n,,\x01\x01',
    'n,,\x01auth=Basic x\x01\x01',
    'y,,\x01auth=Bearer t\x01\x01',
    'n,,\x01auth=Bearer t\x01',
  ]) {
    t.equal(parseOAuthMessage(Buffer.from(text)), null, JSON.stringify(text))
  }
  t.end()
})

t.test('JAAS configurations as people write them', t => {
  const text = `org.apache.kafka.common.security.plain.PlainLoginModule required \\
    username="admin" password="a\\"b;=c" user_admin='x y' user_bob=plain ;`.replace('\\\n', '\n')
  const config = parseJaas(text)
  t.equal(config.module, 'PlainLoginModule')
  t.equal(config.options.get('password'), 'a"b;=c')
  t.same(
    [...plainUsers(config)],
    [
      ['admin', 'x y'],
      ['bob', 'plain'],
    ],
  )
  t.match(
    parseJaas('M required a=";" b="=";').options,
    new Map([
      ['a', ';'],
      ['b', '='],
    ]),
  )
  for (const wrong of [
    '',
    'M required',
    'M a="b";',
    'M required a="b" c;',
    'M required a="b;',
    'A required; B required;',
  ]) {
    t.throws(() => parseJaas(wrong.replace('b', 'hunter2')), { message: /^(?!.*hunter2)/ }, wrong)
  }
  t.end()
})

t.test('mapping rules: the first that fits the whole name wins', t => {
  const name = 'CN=Client-One,OU=kit,O=Weir'
  const cases: [string, string | null][] = [
    ['DEFAULT', name],
    ['', name],
    ['RULE:^CN=([^,]+),OU=kit,.*$/$1/L,DEFAULT', 'client-one'],
    ['RULE:^CN=([^,]+),OU=other,.*$/$1/L,DEFAULT', name],
    ['RULE:CN=(.*?),.*/$1/U', 'CLIENT-ONE'],
    ['RULE:CN=([^,]+)/$1/', null],
    ['RULE:^CN=(.*?),OU=(.*?),.*$/$2\\/$1@x/, DEFAULT', 'kit/Client-One@x'],
  ]
  for (const [rules, user] of cases) t.equal(new MappingRules(rules).userOf(name), user, rules)
  t.throws(() => new MappingRules('RULE:a/b'), /does not begin with/)
  t.throws(() => new MappingRules('DEFAULT,nonsense'), /'nonsense' does not begin/)
  t.end()
})
