import type { Env } from '@weir/core'
import { ManualClock } from '@weir/core/memory'
import { errorCode } from '@weir/protocol'
import { type LoginStep, REFUSED } from '@weir/security'
import { exportJWK, type GenerateKeyPairResult, generateKeyPair, SignJWT } from 'jose'
import t from 'tap'
import { type ListenerMechanisms, SaslLogin } from './sasl-login.ts'
import { TokenVerifier } from './token-verifier.ts'

const API_VERSIONS = 18
const HANDSHAKE = 17
const AUTHENTICATE = 36
const PRODUCE = 0

function connect(options: Partial<ListenerMechanisms> = {}) {
  const clock = new ManualClock({ startMs: 1_000_000, soon: fn => fn() })
  const ended: string[] = []
  const mechanisms: ListenerMechanisms = {
    names: ['PLAIN', 'OTHER'],
    // The token is the user; 'wait' is asked for more, 'nobody' is refused.
    begin: name => (name === 'PLAIN' || name === 'OTHER' ? { step: stepOf } : null),
    maxSessionMs: 0,
    failureDelayMs: 100,
    maxFrameBytes: 524_288,
    ...options,
  }
  const connection = {
    remoteAddress: '',
    peerCertificate: null,
    fail: (why: string) => ended.push(why),
  }
  return { clock, ended, login: new SaslLogin(clock, mechanisms, connection) }
}

function stepOf(token: Buffer): LoginStep {
  const user = token.toString()
  const response = Buffer.from('!')
  if (user === 'nobody') return REFUSED
  if (user === 'wait') return { kind: 'challenge', response }
  const expiresMs = user === 'short' ? 1_000_000 + 500 : null
  return { kind: 'done', response, user, expiresMs, isByToken: false }
}

/** Lets time pass, and what it brings about happen. */
async function pass(clock: ManualClock, ms: number): Promise<void> {
  const untilMs = clock.monotonicMs() + ms
  while (!clock.step(untilMs)) await new Promise(setImmediate)
  await new Promise(setImmediate)
}

const token = (text: string) => Buffer.from(text)

t.test('before the log-in nothing is served but what belongs to it', t => {
  const { login } = connect()
  const served = () => {
    const apis: number[] = []
    // ApiVersions in a version of the future does not count as the first one.
    for (let key = 0; key < 100; key++) if (login.refusalOf(key, 99) === null) apis.push(key)
    return apis
  }
  t.same(served(), [HANDSHAKE, API_VERSIONS])
  t.equal(login.maxFrameBytes, 524_288)
  t.equal(login.refusalOf(API_VERSIONS, 3), null)
  t.match(login.refusalOf(API_VERSIONS, 3), /before authentication/, 'a second one')
  t.same(served(), [HANDSHAKE])
  t.match(login.handshake('PLAIN', 1), { errorCode: 0, mechanisms: ['PLAIN', 'OTHER'] })
  t.same(served(), [AUTHENTICATE])
  t.match(login.authenticate(token('wait')), { errorCode: 0, authBytes: token('!') })
  t.same(served(), [AUTHENTICATE])
  t.equal(login.principal.name, 'ANONYMOUS')
  t.match(login.authenticate(token('ann')), { errorCode: 0, sessionLifetimeMs: 0 })
  t.equal(served().length, 100)
  t.match(login, { principal: { type: 'User', name: 'ann' }, isSettled: true, maxFrameBytes: null })
  t.equal(login.handshake('PLAIN', 1).errorCode, errorCode('ILLEGAL_SASL_STATE'))
  t.match(login.authenticate(token('bob')), { errorCode: errorCode('ILLEGAL_SASL_STATE') })
  t.equal(login.principal.name, 'ann')
  t.end()
})

t.test('a refusal comes late, says why, and ends the connection', async t => {
  const { login, clock, ended } = connect()
  login.handshake('PLAIN', 1)
  let isAnswered = false
  const answer = Promise.resolve(login.authenticate(token('nobody'))).then(each => {
    isAnswered = true
    return each
  })
  t.match(
    login.refusalOf(AUTHENTICATE, 1),
    /authentication failed/,
    'there is no second guess meanwhile',
  )
  await pass(clock, 99)
  t.notOk(isAnswered)
  t.same(ended, [])
  await pass(clock, 1)
  t.match(await answer, {
    errorCode: errorCode('SASL_AUTHENTICATION_FAILED'),
    errorMessage: /during authentication due to invalid credentials with SASL mechanism PLAIN$/,
  })
  t.match(ended, [/authentication failed \(PLAIN\)/])
})

t.test('an unknown mechanism is answered with the list, and ends the connection', t => {
  const { login, ended } = connect()
  t.match(login.handshake('GSSAPI\n', 1), {
    errorCode: errorCode('UNSUPPORTED_SASL_MECHANISM'),
    mechanisms: ['PLAIN', 'OTHER'],
  })
  t.same(ended, ['the mechanism "GSSAPI\\n" is not enabled'])
  t.end()
})

t.test(
  'a session ends with its time or its credential, unless the client logs in again',
  async t => {
    const { login, clock } = connect({ maxSessionMs: 3_000 })
    login.handshake('PLAIN', 1)
    t.match(login.authenticate(token('ann')), { sessionLifetimeMs: 3_000 })
    t.equal(login.isSettled, false)
    t.equal(login.handshake('PLAIN', 1).errorCode, errorCode('ILLEGAL_SASL_STATE'), 'too soon')
    await pass(clock, 2_500)
    t.equal(login.handshake('PLAIN', 1).errorCode, 0)
    t.equal(login.refusalOf(PRODUCE, 9), null, 'the old session lasts meanwhile')
    t.match(login.authenticate(token('ann')), { errorCode: 0, sessionLifetimeMs: 3_000 })
    await pass(clock, 2_999)
    t.equal(login.refusalOf(PRODUCE, 9), null)
    await pass(clock, 1)
    t.match(login.refusalOf(PRODUCE, 9), /the session expired/)
    t.equal(login.refusalOf(HANDSHAKE, 1), null)

    const brief = connect({ maxSessionMs: 3_000 })
    brief.login.handshake('PLAIN', 1)
    t.match(brief.login.authenticate(token('short')), { sessionLifetimeMs: 500 })
  },
)

t.test('nobody becomes somebody else by logging in again', async t => {
  for (const [mechanism, user] of [
    ['PLAIN', 'root'],
    ['OTHER', 'ann'],
  ] as const) {
    const { login, clock } = connect({ maxSessionMs: 3_000, failureDelayMs: 0 })
    login.handshake('PLAIN', 1)
    await login.authenticate(token('ann'))
    await pass(clock, 1_500)
    login.handshake(mechanism, 1)
    const { errorCode: code } = await login.authenticate(token(user))
    t.equal(code, errorCode('SASL_AUTHENTICATION_FAILED'), `${mechanism} ${user}`)
    t.equal(login.principal.name, 'ann')
    t.match(login.refusalOf(PRODUCE, 9), /authentication failed/)
  }
})

t.test('an issuer that cannot be reached is asked now and then, not by every log-in', async t => {
  const clock = new ManualClock({ startMs: 1_000_000, soon: fn => fn() })
  let asked = 0
  let status = 200
  const body = Buffer.from('{"keys":[{"kid":"known"}]}')
  const net = { fetch: async () => ({ status, body, asked: ++asked }) }
  const log = { warn: () => undefined }
  const verifier = new TokenVerifier({ clock, net, log } as unknown as Env, {
    keysUrl: 'https://issuer.invalid/keys',
    issuer: 'i',
    audience: ['a'],
    userClaim: 'sub',
    clockSkewSeconds: 0,
    refreshMs: 3_600_000,
  })
  await verifier.load()
  t.equal(asked, 1)
  const logIn = (kid: string) => {
    const header = Buffer.from(JSON.stringify({ alg: 'RS256', kid })).toString('base64url')
    return verifier.verify(`${header}.e30.AA`)
  }
  status = 503
  await pass(clock, 3_700_000)
  for (let count = 0; count < 3; count++) await logIn('known')
  t.equal(asked, 2)
  for (let count = 0; count < 3; count++) await logIn('made up')
  t.equal(asked, 2)
  await pass(clock, 11_000)
  await logIn('known')
  t.equal(asked, 3)
})

t.test('an issuer changes its keys, and clocks differ, without a refused log-in', async t => {
  const clock = new ManualClock({ startMs: 1_000_000, soon: fn => fn() })
  const pairs = [await generateKeyPair('EdDSA'), await generateKeyPair('EdDSA')]
  const keys = await Promise.all(pairs.map(({ publicKey }) => exportJWK(publicKey)))
  const net = { fetch: async () => ({ status: 200, body: Buffer.from(JSON.stringify({ keys })) }) }
  const verifier = new TokenVerifier({ clock, net } as unknown as Env, {
    keysUrl: 'https://issuer.invalid/keys',
    issuer: 'i',
    audience: ['a'],
    userClaim: 'sub',
    clockSkewSeconds: 30,
    refreshMs: 3_600_000,
  })
  const logIn = async (key: GenerateKeyPairResult['privateKey'], endsAt: number) => {
    const claims = new SignJWT({ sub: 'ann', iss: 'i', aud: 'a' }).setIssuedAt(900)
    const text = await claims
      .setExpirationTime(endsAt)
      .setProtectedHeader({ alg: 'EdDSA' })
      .sign(key)
    return await verifier.verify(text)
  }
  for (const { privateKey } of pairs) {
    t.match(await logIn(privateKey, 2_000), { kind: 'done', user: 'ann', expiresMs: 2_000_000 })
    t.match(await logIn(privateKey, 990), { kind: 'done', expiresMs: 1_020_000 }, 'just ended')
    t.match(await logIn(privateKey, 960), { kind: 'refused' })
  }
  const { privateKey: foreign } = await generateKeyPair('EdDSA')
  t.match(await logIn(foreign, 2_000), { kind: 'refused' })
})
