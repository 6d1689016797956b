// Checks each step from an address to a working cluster: name, TCP, Kafka protocol, metadata, and
// the addresses that the brokers advertise, which are the most common mistake.
import { lookup } from 'node:dns/promises'
import {
  type Address,
  ClientError,
  Cluster,
  Connection,
  describeCluster,
  formatAddress,
  listTopics,
  parseAddresses,
} from '@weir/client'
import { type Env, errorMessage, isWildcard, NetError } from '@weir/core'
import { isForbidden } from '../errors.ts'
import { featuresOff } from '../lookups/features-off.ts'
import {
  abortCommandOf,
  DEFAULT_MIN_AGE_MS,
  hangingTransactions,
} from '../lookups/hanging-transactions.ts'
import { quorumOf } from '../lookups/quorum-of.ts'
import { counted } from '../output/counted.ts'
import { bad, doubtful, type Finding, good } from './finding.ts'

const MAX_CLOCK_STEP_MS = 1_000
const MAX_HANGING_FINDINGS = 5

interface Reach {
  readonly env: Env
  readonly timeoutMs: number
}

/** Checks the addresses. Returns null if the text is not a list of addresses. */
export async function checkAddresses(
  env: Env,
  text: string,
  timeoutMs: number,
): Promise<Finding[] | null> {
  const addresses = parseAddresses(text)
  if (addresses === null) return null
  const findings: Finding[] = []
  const working: Address[] = []
  for (const address of addresses) {
    const reached = await checkHop({ env, timeoutMs }, address, findings, 'bootstrap address')
    if (reached) working.push(address)
  }
  if (working.length > 0) await checkCluster({ env, timeoutMs }, working, findings)
  return findings
}

/** Returns whether a broker responds at the address. */
async function checkHop(
  { env, timeoutMs }: Reach,
  address: Address,
  findings: Finding[],
  what: string,
): Promise<boolean> {
  const text = formatAddress(address)
  try {
    const { address: resolved } = await lookup(address.host)
    if (resolved !== address.host) findings.push(good(`${address.host} is ${resolved}`))
  } catch (error) {
    findings.push(
      bad(
        `${what} ${text}: the name ${address.host} cannot be resolved (${errorMessage(error)})`,
        'Correct the name, or add it to DNS or /etc/hosts of this machine.',
      ),
    )
    return false
  }
  const startedMs = performance.now()
  try {
    const connection = await Connection.open(env, address, {
      clientId: 'weir-doctor',
      connectTimeoutMs: timeoutMs,
      requestTimeoutMs: timeoutMs,
    })
    const tookMs = Math.round(performance.now() - startedMs)
    findings.push(
      good(`${what} ${text} answers with ${connection.versions.size} APIs after ${tookMs} ms`),
    )
    connection.close()
    return true
  } catch (error) {
    findings.push(describeHop(text, what, error))
    return false
  }
}

function describeHop(text: string, what: string, error: unknown): Finding {
  const code =
    error instanceof ClientError && error.cause instanceof NetError ? error.cause.code : ''
  if (code === 'ECONNREFUSED') {
    return bad(
      `${what} ${text}: nothing listens there`,
      "Start a broker ('weir start'), or correct the address; a broker in a container has to publish the port.",
    )
  }
  if (error instanceof ClientError && error.kind === 'connect') {
    return bad(
      `${what} ${text}: ${error.message}`,
      'Look for a firewall or a wrong network between here and there.',
    )
  }
  if (error instanceof ClientError && error.kind === 'security') {
    return bad(
      `${what} ${text}: ${error.message}`,
      'Look at ssl.* and sasl.* in the file of --command-config.',
    )
  }
  if (error instanceof ClientError && error.kind === 'timeout') {
    return bad(
      `${what} ${text}: the port is open, but there is no answer to Kafka's first request`,
      'It may be a TLS listener (see --command-config), or a proxy whose target is gone.',
    )
  }
  return bad(
    `${what} ${text}: the port is open, but it does not speak Kafka's protocol (${errorMessage(error)})`,
    'It may be a TLS or SASL listener, which takes --command-config, or one for HTTP.',
  )
}

async function checkCluster(
  { env, timeoutMs }: Reach,
  bootstrap: readonly Address[],
  findings: Finding[],
): Promise<void> {
  const cluster = new Cluster(env, {
    bootstrap,
    clientId: 'weir-doctor',
    connectTimeoutMs: timeoutMs,
    requestTimeoutMs: timeoutMs,
    retryTimeoutMs: timeoutMs,
  })
  try {
    const { clusterId, brokers } = await describeCluster(cluster)
    findings.push(
      good(`cluster ${clusterId ?? 'without an id'} with ${counted(brokers.length, 'broker')}`),
    )
    // The controller that brokers name is one of them, which only passes requests on.
    if ((await quorumOf(cluster)) === 'silent') {
      findings.push(
        bad(
          'there is no active controller: nothing can be created or changed, and no leader elected',
          'Start enough controllers for a majority.',
        ),
      )
    }
    for (const broker of brokers) {
      if (broker.isFenced) {
        findings.push(
          bad(
            `broker ${broker.nodeId} is fenced`,
            'It is down or cannot reach the controller: see its log.',
          ),
        )
      }
      await checkAdvertised({ env, timeoutMs }, broker, bootstrap, findings)
    }
    for (const { problem, advice } of await featuresOff(cluster)) {
      findings.push(doubtful(problem, advice))
    }
    await checkPartitions(cluster, findings)
    await checkTransactions(cluster, findings)
  } catch (error) {
    findings.push(bad(`metadata: ${errorMessage(error)}`, "See the broker's log."))
  } finally {
    cluster.close()
  }
}

async function checkAdvertised(
  reach: Reach,
  broker: Address & { readonly nodeId: number },
  bootstrap: readonly Address[],
  findings: Finding[],
): Promise<void> {
  const what = `broker ${broker.nodeId} advertises`
  const isKnown = bootstrap.some(({ host, port }) => host === broker.host && port === broker.port)
  if (isKnown) return
  if (isWildcard(broker.host)) {
    findings.push(
      bad(
        `${what} ${formatAddress(broker)}, which is no address to connect to`,
        'Set advertised.listeners.',
      ),
    )
    return
  }
  const reached = await checkHop(reach, broker, findings, what)
  if (reached) return
  findings.push(
    doubtful(
      'clients connect to the bootstrap address first, then only to what the brokers advertise',
      `Set advertised.listeners of broker ${broker.nodeId} to an address that clients can reach.`,
    ),
  )
}

async function checkPartitions(cluster: Cluster, findings: Finding[]): Promise<void> {
  const startedMs = performance.now()
  const topics = await listTopics(cluster)
  const tookMs = performance.now() - startedMs
  const partitions = topics.flatMap(topic =>
    topic.partitions.map(partition => ({ name: topic.name, ...partition })),
  )
  const leaderless = partitions.filter(partition => partition.leaderId < 0)
  const lagging = partitions.filter(partition => partition.isr.length < partition.replicas.length)
  findings.push(
    good(`${counted(topics.length, 'topic')} with ${counted(partitions.length, 'partition')}`),
  )
  if (leaderless.length > 0) {
    const [first] = leaderless
    findings.push(
      bad(
        `${leaderless.length} partitions have no leader, ${first?.name}-${first?.partitionIndex} for one`,
        'Start the brokers that hold them.',
      ),
    )
  }
  if (lagging.length > 0) {
    const [first] = lagging
    findings.push(
      doubtful(
        `${lagging.length} partitions lack replicas in sync, ${first?.name}-${first?.partitionIndex} for one`,
        "'weir topics list' shows which; start the missing brokers or wait for them to catch up.",
      ),
    )
  }
  if (tookMs > MAX_CLOCK_STEP_MS) {
    findings.push(
      doubtful(`metadata took ${Math.round(tookMs)} ms`, 'The broker or the network is slow.'),
    )
  }
}

/** Reports hanging transactions: they hide all later records from read_committed consumers. */
async function checkTransactions(cluster: Cluster, findings: Finding[]): Promise<void> {
  const hanging = await hangingTransactions(cluster, DEFAULT_MIN_AGE_MS).catch(error => {
    // Kafka before 2.8 does not support the request.
    if (error instanceof ClientError && error.kind === 'unsupported') return []
    if (!isForbidden(error)) throw error
    const advice = 'It takes a user who may read all topics that this one sees.'
    findings.push(doubtful('this user may not look for hanging transactions', advice))
    return []
  })
  for (const transaction of hanging.slice(0, MAX_HANGING_FINDINGS)) {
    const { topic, partition, producer } = transaction
    findings.push(
      bad(
        `a transaction of producer ${producer.producerId} hangs in ${topic}-${partition}: consumers with read_committed stop at offset ${producer.transactionStartOffset}`,
        `End it with '${abortCommandOf(transaction)}'.`,
      ),
    )
  }
  if (hanging.length > MAX_HANGING_FINDINGS) {
    findings.push(
      bad(
        `${hanging.length} transactions hang in all`,
        "'weir transactions find-hanging' lists them.",
      ),
    )
  }
}
