#!/usr/bin/env node
// A node with every kind of listener, users and an authorizer, as the conformance kit asks for one
// (`run --security`). Prints the path of security.json, and leaves the node running:
//
//   secured-node.mjs DIR [PORT] [NAME=VALUE ...]   the plain listener has PORT (9092), the others follow
//   cluster-control.mjs DIR down --clean           ends it
//
// The area scram wants a listener without PLAIN: `--sasl 127.0.0.1:PORT+9`.
//
// The kit is in ../shared/conformance of the checkout, or where CONFORMANCE_KIT says.
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { ClusterControl } from './cluster-control.mjs'
import { PROGRAM } from './node-process.mjs'

const ROOT = fileURLToPath(new URL('../..', import.meta.url))
const KIT = resolve(process.env.CONFORMANCE_KIT ?? join(ROOT, '../shared/conformance'))
const PKI = join(KIT, 'reference/pki')
const KAFKA_CONFIGS = join(ROOT, 'packages/weir/bin/kafka/kafka-configs')
const SHORT_MS = 3000
/** How far each port is from the plain one, and what is spoken there. */
const LISTENERS = {
  plaintext: [0, 'PLAINTEXT'],
  controller: [1, 'PLAINTEXT'],
  sasl_plaintext: [4, 'SASL_PLAINTEXT'],
  ssl: [5, 'SSL'],
  sasl_ssl: [6, 'SASL_SSL'],
  mtls: [7, 'SSL'],
  short: [8, 'SASL_PLAINTEXT'],
  scram: [9, 'SASL_PLAINTEXT'],
}

/** Its settings are in a file, where `ps` does not show the passwords. */
class SecuredNode extends ClusterControl {
  arguments() {
    return [PROGRAM, 'start', ...this.flags()]
  }

  flags() {
    return ['--config', join(this.directory, 'server.properties')]
  }
}

function address(name, port) {
  return `127.0.0.1:${port + LISTENERS[name][0]}`
}

function makeKeys(directory, port, settings) {
  const clients = ['sasl_plaintext', 'ssl', 'sasl_ssl', 'mtls', 'short']
  const isOpen = settings.includes('allow.everyone.if.no.acl.found=true')
  execFileSync(PKI, [
    directory,
    ...clients.map(name => `${name}=${address(name, port)}`),
    `short_ms=${SHORT_MS}`,
    `renew=${PKI} ${directory} renew`,
    ...(isOpen ? ['allow_everyone=true'] : []),
  ])
  const lines = readFileSync(join(directory, 'users.env'), 'utf8').trim().split('\n')
  return Object.fromEntries(lines.map(line => line.split('=')))
}

function serverProperties({ directory, keys, port, secrets, settings }) {
  const names = Object.keys(LISTENERS)
  const listeners = names.map(name => `${name.toUpperCase()}://${address(name, port)}`)
  const protocols = names.map(name => `${name.toUpperCase()}:${LISTENERS[name][1]}`)
  const users = `user_admin="${secrets.admin_password}" user_alice="${secrets.user_password}"`
  const login = `org.apache.kafka.common.security.plain.PlainLoginModule required ${users};`
  return [
    'process.roles=broker,controller',
    'node.id=1',
    `controller.quorum.voters=1@${address('controller', port)}`,
    `listeners=${listeners.join(',')}`,
    `listener.security.protocol.map=${protocols.join(',')}`,
    'controller.listener.names=CONTROLLER',
    'inter.broker.listener.name=PLAINTEXT',
    `log.dirs=${join(directory, 'data-1')}`,
    'weir.http.listen=off',
    'auto.create.topics.enable=false',
    'group.initial.rebalance.delay.ms=0',
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:ANONYMOUS;User:admin',
    `delegation.token.secret.key=${secrets.token_secret}`,
    'delegation.token.expiry.check.interval.ms=1000',
    'sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
    `sasl.oauthbearer.jwks.endpoint.url=file://${keys}/jwks.json`,
    'sasl.oauthbearer.expected.issuer=https://issuer.example',
    'sasl.oauthbearer.expected.audience=weir',
    ...['sasl_plaintext', 'sasl_ssl'].map(name => {
      return `listener.name.${name}.plain.sasl.jaas.config=${login}`
    }),
    'listener.name.short.sasl.enabled.mechanisms=SCRAM-SHA-256,OAUTHBEARER',
    'listener.name.scram.sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512',
    `listener.name.short.connections.max.reauth.ms=${SHORT_MS}`,
    `ssl.keystore.location=${keys}/server-keystore.pem`,
    `ssl.truststore.location=${keys}/ca.pem`,
    'listener.name.ssl.ssl.client.auth=requested',
    'listener.name.mtls.ssl.client.auth=required',
    'listener.name.mtls.ssl.principal.mapping.rules=RULE:^CN=([^,]+),OU=kit,.*$/$1/L,DEFAULT',
    ...settings,
    '',
  ].join('\n')
}

function addUser(directory, port, [name, password]) {
  const file = join(directory, `${name}.properties`)
  const mechanisms = ['SCRAM-SHA-256', 'SCRAM-SHA-512']
  const lines = mechanisms.map(mechanism => `${mechanism}=password=${password}`)
  writeFileSync(file, lines.join('\n'), { mode: 0o600 })
  execFileSync(process.execPath, [
    ...[KAFKA_CONFIGS, '--bootstrap-server', address('plaintext', port), '--alter'],
    ...['--entity-type', 'users', '--entity-name', name, '--add-config-file', file],
  ])
}

async function main([folder, ...rest]) {
  if (folder === undefined || folder.startsWith('-')) {
    console.error('secured-node.mjs DIR [PORT] [NAME=VALUE ...]')
    return 2
  }
  const settings = rest.filter(word => word.includes('='))
  const port = Number(rest.find(word => !word.includes('=')) ?? 9092)
  const directory = resolve(folder)
  const keys = join(directory, 'pki')
  mkdirSync(directory, { recursive: true })
  const secrets = makeKeys(keys, port, settings)
  const text = serverProperties({ directory, keys, port, secrets, settings })
  writeFileSync(join(directory, 'server.properties'), text, { mode: 0o600 })
  await new SecuredNode(directory).up({ nodes: 1, port })
  addUser(directory, port, ['admin', secrets.admin_password])
  addUser(directory, port, ['alice', secrets.user_password])
  console.log(join(keys, 'security.json'))
  return 0
}

try {
  process.exitCode = await main(process.argv.slice(2))
} catch (error) {
  console.error(error.message)
  process.exitCode = 1
}
