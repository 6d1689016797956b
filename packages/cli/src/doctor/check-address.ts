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
    if (resolved !== address.host) findings.push(good(`${address.host} resolves to ${resolved}`))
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
      good(
        `${what} ${text}: connected in ${tookMs} ms, ${connection.versions.size} APIs are supported`,
      ),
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
      `${what} ${text}: the connection was refused`,
      "Start a broker with 'weir start', or correct the address. A broker in a container must publish its port.",
    )
  }
  if (error instanceof ClientError && error.kind === 'connect') {
    return bad(
      `${what} ${text}: ${error.message}`,
      'Check the firewall and the network route to this address.',
    )
  }
  if (error instanceof ClientError && error.kind === 'security') {
    return bad(
      `${what} ${text}: ${error.message}`,
      'Check the ssl.* and sasl.* settings in the --command-config file.',
    )
  }
  if (error instanceof ClientError && error.kind === 'timeout') {
    return bad(
      `${what} ${text}: the port is open, but the ApiVersions request got no response`,
      'It may be a TLS listener, which needs --command-config, or a proxy whose target is down.',
    )
  }
  return bad(
    `${what} ${text}: the port is open, but it does not use the Kafka protocol (${errorMessage(error)})`,
    'It may be an HTTP port, or a TLS or SASL listener, which needs --command-config.',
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
          'there is no active controller, so metadata cannot change and leaders cannot be elected',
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
      } else await checkAdvertised({ env, timeoutMs }, broker, bootstrap, findings)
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
  const what = `broker ${broker.nodeId} at advertised address`
  const isKnown = bootstrap.some(({ host, port }) => host === broker.host && port === broker.port)
  if (isKnown) return
  if (isWildcard(broker.host)) {
    findings.push(
      bad(
        `${what} ${formatAddress(broker)}: clients cannot connect to a wildcard address`,
        'Set advertised.listeners.',
      ),
    )
    return
  }
  const reached = await checkHop(reach, broker, findings, what)
  if (reached) return
  findings.push(
    doubtful(
      'clients use the bootstrap address only at first, and then connect to the advertised addresses',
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
  const lagging = partitions.filter(
    ({ leaderId, isr, replicas }) => leaderId >= 0 && isr.length < replicas.length,
  )
  const internalCount = topics.filter(topic => topic.isInternal).length
  const internal =
    internalCount === 0 ? '' : `, including ${counted(internalCount, 'internal topic')}`
  findings.push(
    good(
      `${counted(topics.length, 'topic')} with ${counted(partitions.length, 'partition')}${internal}`,
    ),
  )
  if (leaderless.length > 0) {
    const [first] = leaderless
    findings.push(
      bad(
        `${leaderless.length} partitions have no leader, for example ${first?.name}-${first?.partitionIndex}`,
        'Start the brokers that have their replicas.',
      ),
    )
  }
  if (lagging.length > 0) {
    const [first] = lagging
    findings.push(
      doubtful(
        `${lagging.length} partitions are under-replicated, for example ${first?.name}-${first?.partitionIndex}`,
        "'weir topics list' shows the affected topics. Start the missing brokers, or wait for them to catch up.",
      ),
    )
  }
  if (tookMs > MAX_CLOCK_STEP_MS) {
    findings.push(
      doubtful(
        `the metadata request took ${Math.round(tookMs)} ms`,
        'The broker or the network is slow.',
      ),
    )
  }
}

/** Reports hanging transactions: they hide all later records from read_committed consumers. */
async function checkTransactions(cluster: Cluster, findings: Finding[]): Promise<void> {
  const hanging = await hangingTransactions(cluster, DEFAULT_MIN_AGE_MS).catch(error => {
    // Kafka before 2.8 does not support the request.
    if (error instanceof ClientError && error.kind === 'unsupported') return []
    if (!isForbidden(error)) throw error
    const advice = 'Run the check as a user that is authorized to read all these topics.'
    findings.push(doubtful('this user is not authorized to check for hanging transactions', advice))
    return []
  })
  for (const transaction of hanging.slice(0, MAX_HANGING_FINDINGS)) {
    const { topic, partition, producer } = transaction
    findings.push(
      bad(
        `producer ${producer.producerId} has a hanging transaction in ${topic}-${partition}, which blocks read_committed consumers at offset ${producer.transactionStartOffset}`,
        `Abort it with '${abortCommandOf(transaction)}'.`,
      ),
    )
  }
  if (hanging.length > MAX_HANGING_FINDINGS) {
    findings.push(
      bad(
        `there are ${hanging.length} hanging transactions in total`,
        "'weir transactions find-hanging' lists them.",
      ),
    )
  }
}
