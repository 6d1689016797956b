// The brokers that the benchmark starts itself: Weir's nodes and, where its jars are, Apache Kafka's.

import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePort } from '../../scripts/lib/free-port.mjs'
import { DELETE_AT_ONCE, prepareKafkaNodes } from '../../scripts/lib/kafka-peer.mjs'
import { startArguments } from '../../scripts/lib/node-process.mjs'

/** Everything a cluster needs is prepared first, so that its start can be timed alone. */
export class BenchBrokers {
  #directory
  #children = []
  #preparedCount = 0
  #madeKeys = null

  constructor(directory) {
    this.#directory = directory
  }

  /** `settings` are NAME=VALUE. `program` is the `weir` program, by default that of this checkout. */
  async prepareWeir({ name = 'weir', nodes: nodeCount = 1, program, settings = [] } = {}) {
    const directory = this.#newDirectory('weir')
    const ids = Array.from({ length: nodeCount }, (_, i) => i + 1)
    const ports = []
    for (const id of ids) {
      const [port, controllerPort, tlsPort] = [await freePort(), await freePort(), await freePort()]
      ports.push({ id, port, controllerPort, tlsPort })
    }
    const keys = await this.#keys()
    const voters = ports.map(node => `${node.id}@127.0.0.1:${node.controllerPort}`).join()
    const commands = ports.map(({ id, port, controllerPort, tlsPort }) => {
      const listeners = `PLAINTEXT://127.0.0.1:${port},SSL://127.0.0.1:${tlsPort},CONTROLLER://127.0.0.1:${controllerPort}`
      const given = [
        `listeners=${listeners}`,
        'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT',
        `ssl.keystore.location=${keys.file}`,
        DELETE_AT_ONCE,
        ...settings,
      ]
      const flags = { 'node-id': id, voters, 'data-dir': join(directory, String(id)), http: 'off' }
      return { command: process.execPath, args: startArguments(flags, given, program) }
    })
    const tls = { bootstrap: addresses(ports.map(({ tlsPort }) => tlsPort)), ca: keys.ca }
    return { name, directory, ports: ports.map(({ port }) => port), commands, tls }
  }

  /** Null, after a line that says so, where the jars are missing. */
  async prepareKafka(nodeCount = 1) {
    const directory = this.#newDirectory('kafka')
    const keys = await this.#keys()
    const nodes = await prepareKafkaNodes(directory, nodeCount, keys.file)
    if (nodes === null) return null
    const commands = nodes.map(({ args }) => ({ command: 'java', args }))
    const tls = { bootstrap: addresses(nodes.map(({ tlsPort }) => tlsPort)), ca: keys.ca }
    return { name: 'kafka', directory, ports: nodes.map(({ port }) => port), commands, tls }
  }

  /** Starts the processes and does not wait for them: a LaunchedBroker of packages/bench. */
  launch({ name, directory, ports, commands, tls }) {
    const begin = () =>
      commands.map(({ command, args }, index) => {
        const logFile = join(directory, `${name}-${index + 1}.log`)
        const log = openSync(logFile, 'w')
        const child = spawn(command, args, { stdio: ['ignore', log, log] })
        const node = { child, logFile, why: null, exited: once(child, 'exit') }
        node.exited.then(
          ([code, signal]) => {
            node.why = `${code ?? signal}\n${lastLines(logFile)}`
          },
          error => {
            node.why = error.message
          },
        )
        this.#children.push(child)
        return node
      })
    let nodes = begin()
    const end = async signal => {
      for (const { child } of nodes) child.kill(signal)
      await Promise.allSettled(nodes.map(({ exited }) => exited))
    }
    return {
      name,
      bootstrap: addresses(ports),
      tls,
      get pids() {
        return nodes.flatMap(({ child }) => child.pid ?? [])
      },
      whyEnded: () => nodes.find(({ why }) => why !== null)?.why ?? null,
      restart: async () => {
        await end('SIGTERM')
        nodes = begin()
      },
      kill: () => end('SIGKILL'),
      stop: async () => {
        await end('SIGKILL')
        rmSync(directory, { recursive: true, force: true, maxRetries: 5 })
      },
    }
  }

  killAll() {
    for (const child of this.#children) child.kill('SIGKILL')
  }

  /** A file with key and certificate for all brokers, and the authority as PEM text. */
  async #keys() {
    if (this.#madeKeys === null) {
      // A fresh clone is built after this file was loaded.
      const security = await import('../../packages/security/dist/index.js')
      const { createAuthority, createCertificate } = security
      const request = () => ({ fromMs: Date.now(), days: 2, serial: randomBytes(15) })
      const authority = createAuthority({ ...request(), name: 'bench', hosts: [] })
      const hosts = ['127.0.0.1']
      const made = createCertificate({ ...request(), name: 'broker', hosts }, authority)
      const file = join(this.#directory, 'broker.pem')
      writeFileSync(file, made.key + made.certificate + authority.certificate, { mode: 0o600 })
      this.#madeKeys = { file, ca: authority.certificate }
    }
    return this.#madeKeys
  }

  #newDirectory(name) {
    const directory = join(this.#directory, `${name}-${++this.#preparedCount}`)
    mkdirSync(directory)
    return directory
  }
}

function addresses(ports) {
  return ports.map(port => `127.0.0.1:${port}`).join()
}

function lastLines(logFile) {
  return readFileSync(logFile, 'utf8').trim().split('\n').slice(-15).join('\n')
}
