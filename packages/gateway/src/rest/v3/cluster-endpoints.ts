// /v3/clusters and its brokers.

import { describeCluster, liveBrokers } from '@weir/client'
import type { EndpointTable, RestCall } from '../endpoint.ts'
import { int, orNull, text } from '../json-schemas.ts'
import { notFound } from '../rest-error.ts'
import { LINK, link, listed, listSchema, resource, resourceSchema } from './resources.ts'

const CLUSTER = resourceSchema({
  controller: LINK,
  brokers: LINK,
  consumer_groups: LINK,
  topics: LINK,
})
const BROKER = resourceSchema({ broker_id: int, host: text, port: int, rack: orNull(text) })

/** The call as if its path named this cluster. */
function within(call: RestCall, clusterId: string): RestCall {
  return { ...call, path: name => (name === 'cluster_id' ? clusterId : call.path(name)) }
}

async function clusterOf(call: RestCall) {
  const { clusterId, controllerId } = await describeCluster(call.user.cluster)
  const members = {
    controller: link(within(call, clusterId ?? ''), `/brokers/${controllerId}`),
    brokers: link(within(call, clusterId ?? ''), '/brokers'),
    consumer_groups: link(within(call, clusterId ?? ''), '/consumer-groups'),
    topics: link(within(call, clusterId ?? ''), '/topics'),
  }
  return resource(within(call, clusterId ?? ''), { kind: 'KafkaCluster', path: '', members })
}

async function brokersOf(call: RestCall) {
  const brokers = await liveBrokers(call.user.cluster)
  return brokers.map(({ nodeId, host, port, rack }) =>
    resource(call, {
      kind: 'KafkaBroker',
      path: `/brokers/${nodeId}`,
      members: { broker_id: nodeId, host, port, rack },
    }),
  )
}

export const CLUSTER_ENDPOINTS: EndpointTable = {
  'GET /v3/clusters': {
    summary: "A list that contains this node's cluster",
    status: 200,
    response: listSchema(CLUSTER),
    handle: async call => listed(call, 'KafkaClusterList', [await clusterOf(call)]),
  },
  'GET /v3/clusters/{cluster_id}': {
    summary: 'The cluster',
    status: 200,
    response: CLUSTER,
    handle: clusterOf,
  },
  'GET /v3/clusters/{cluster_id}/brokers': {
    summary: 'The brokers of the cluster',
    status: 200,
    response: listSchema(BROKER),
    handle: async call => listed(call, 'KafkaBrokerList', await brokersOf(call)),
  },
  'GET /v3/clusters/{cluster_id}/brokers/{broker_id}': {
    summary: 'A broker',
    status: 200,
    response: BROKER,
    async handle(call) {
      const id = call.pathNumber('broker_id')
      const found = (await brokersOf(call)).find(
        broker => 'broker_id' in broker && broker.broker_id === id,
      )
      if (found === undefined) throw notFound(`there is no broker ${id}`)
      return found
    },
  },
}
