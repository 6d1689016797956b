import type { Services } from '@weir/broker/inspect'
import { loadSettings } from '@weir/settings'
import t from 'tap'
import { Passwords } from './passwords.ts'

t.test('the console asks for passwords only where there are some', t => {
  const isUsed = (mechanisms: string) => {
    const { settings } = loadSettings({
      assignments: [
        'listeners=PLAINTEXT://127.0.0.1:0,OUTSIDE://127.0.0.1:0',
        'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,OUTSIDE:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
        `sasl.enabled.mechanisms=${mechanisms}`,
        'sasl.oauthbearer.jwks.endpoint.url=file:///keys',
        'sasl.oauthbearer.expected.issuer=i',
        'sasl.oauthbearer.expected.audience=a',
      ],
    })
    const servers = { all: [{ listener: { name: 'OUTSIDE', kind: 'broker' } }] }
    const services = { env: {}, settings: { current: settings }, servers }
    return new Passwords(services as unknown as Services).isUsed
  }
  t.equal(isUsed('OAUTHBEARER,SCRAM-SHA-256'), true)
  t.equal(isUsed('OAUTHBEARER'), false, 'the operator has a code')
  t.end()
})
