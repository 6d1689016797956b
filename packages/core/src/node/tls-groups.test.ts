import t from 'tap'
import { clientHello, withoutSlowGroups } from './tls-groups.ts'

for (const [offered, accepted] of [
  ['X25519:P-256:ffdhe2048:ffdhe4096:ffdhe8192', 'X25519:P-256:ffdhe2048'],
  ['P-384:ffdhe6144', 'P-384'],
  ['P-384:P-256', 'auto'],
] as const) {
  t.test(`where OpenSSL allows ${offered}, a server accepts ${accepted}`, async t => {
    t.equal(withoutSlowGroups(clientHello({ ecdhCurve: offered })), accepted)
  })
}
