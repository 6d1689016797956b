// GET clients: who is connected, what each writes and reads, and the errors that each got. With ?topic=T only
// who uses the topic.

import type { HttpResponse } from '@weir/core'
import { CLUSTER_NAME } from '@weir/security'
import { type ApiCall, CLIENT_ID, json } from '../call/api-call.ts'
import { gather } from '../call/gather.ts'
import type { Client, ClientsInUse, TopicUse } from '../types.ts'

const MAX_CLIENTS = 2_000
/** Brokers are connected to each other all the time. */
const OF_NODES = /^((broker|replica)-\d+|weir-gateway)$/

export async function listClients(call: ApiCall): Promise<HttpResponse> {
  const topic = call.query.get('topic')
  if (topic === undefined) call.need('DESCRIBE', 'CLUSTER', CLUSTER_NAME)
  else call.need('DESCRIBE', 'TOPIC', topic)
  const { parts, silent } = await gather(call, () => clientsHere(call))
  if (call.isFromPeer) return json(parts[0])
  const all = mergeClients(parts.flat())
  const clients = topic === undefined ? all : all.flatMap(client => usersOf(client, topic))
  const sorted = clients.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
  return json<ClientsInUse>({ clients: sorted.slice(0, MAX_CLIENTS), silent, nowMs: call.nowMs })
}

/** The client with nothing but what is about the topic: the asker may not know of others. None if it does not use it. */
function usersOf(client: Client, topic: string): readonly Client[] {
  const isOfTopic = (each: { readonly topic: string | null }) => each.topic === topic
  const topics = client.topics.filter(isOfTopic)
  const errors = client.errors.filter(isOfTopic)
  return topics.length + errors.length === 0 ? [] : [{ ...client, topics, errors }]
}

export function clientsHere({ services }: ApiCall): Client[] {
  const { clock } = services.env
  const wallAheadMs = clock.nowMs() - clock.monotonicMs()
  const rows: Client[] = []
  for (const server of services.servers.all) {
    if (server.listener.kind !== 'broker') continue
    for (const connection of server.connections) {
      const { clientId, principal, remoteAddress, usage, openedMs } = connection
      if (clientId === null || OF_NODES.test(clientId) || clientId === CLIENT_ID) continue
      const { clientSoftwareName: name, clientSoftwareVersion: version } = connection
      rows.push({
        clientId,
        user: principal.name,
        host: remoteAddress,
        software: name === '' ? '' : `${name} ${version}`,
        connections: 1,
        sinceMs: Math.round(openedMs + wallAheadMs),
        topics: [...usage.topics].map(([topic, each]) => ({ topic, ...each })),
        errors: [],
      })
    }
    for (const { errors, ...client } of server.clientErrors.all()) {
      if (OF_NODES.test(client.clientId)) continue
      const gone = { software: '', connections: 0, sinceMs: null, topics: [] }
      rows.push({ ...client, ...gone, errors })
    }
  }
  return mergeClients(rows)
}

const keyOf = ({ clientId, user, host }: Client) => JSON.stringify([clientId, user, host])

/** One row for a client, however many connections and nodes it uses. */
function mergeClients(rows: readonly Client[]): Client[] {
  const clients = new Map<string, Client>()
  for (const row of rows) {
    const known = clients.get(keyOf(row))
    clients.set(keyOf(row), known === undefined ? row : merged(known, row))
  }
  return [...clients.values()]
}

function merged(a: Client, b: Client): Client {
  const topics = new Map<string, TopicUse>()
  for (const use of [...a.topics, ...b.topics]) {
    const known = topics.get(use.topic)
    topics.set(use.topic, {
      topic: use.topic,
      receivedBytes: (known?.receivedBytes ?? 0) + use.receivedBytes,
      sentBytes: (known?.sentBytes ?? 0) + use.sentBytes,
    })
  }
  const times = [a.sinceMs, b.sinceMs].filter(ms => ms !== null)
  return {
    ...a,
    software: a.software || b.software,
    connections: a.connections + b.connections,
    sinceMs: times.length === 0 ? null : Math.min(...times),
    topics: [...topics.values()],
    errors: [...a.errors, ...b.errors].sort((x, y) => y.lastMs - x.lastMs),
  }
}
