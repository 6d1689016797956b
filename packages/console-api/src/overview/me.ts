// GET me: the user, the cluster, and what the console may show to this user.

import type { HttpResponse } from '@weir/core'
import { CLUSTER_NAME } from '@weir/security'
import { type ApiCall, json } from '../call/api-call.ts'
import type { AccessCheck } from '../login/access-check.ts'
import type { TopicFactsCache } from '../topics/topic-facts.ts'
import { visibleTopics } from '../topics/topics.ts'
import type { Me } from '../types.ts'

/** The pages that this node serves: others are not in the menu. */
const FEATURES: readonly string[] = [
  'overview',
  'topics',
  'groups',
  'queues',
  'dead-letters',
  'schemas',
  'clients',
  'access',
  'nodes',
  'changes',
  'search',
]

export async function me(
  call: ApiCall,
  { passwords }: AccessCheck,
  topics: TopicFactsCache,
): Promise<HttpResponse> {
  const { services, user } = call
  const { metadata, settings, nodeId, clusterId } = services
  const endpoint = metadata.brokers.get(nodeId)?.endpoints[0]
  return json<Me>({
    user: user.principal.name,
    mayChange: call.whyReadOnly === null,
    whyReadOnly: call.whyReadOnly,
    isLoggedIn: user.csrfToken !== null,
    csrfToken: user.csrfToken,
    isReadOnly: settings.get('weir.console.mode') !== 'full',
    login: passwords.isUsed ? 'password' : 'code',
    cluster: { id: clusterId, label: settings.get('weir.console.label') },
    nodeId,
    nodes: metadata.brokers.size,
    topics: user.mayRead ? visibleTopics(call, topics).name.length : 0,
    address: endpoint === undefined ? null : `${endpoint.host}:${endpoint.port}`,
    nowMs: call.nowMs,
    features: FEATURES,
    createTopic: call.lack('CREATE', 'CLUSTER', CLUSTER_NAME),
  })
}

/** For `weir console`: where the console is, with a code that logs in once where nobody has a password. */
export async function newCode(
  { services }: ApiCall,
  { passwords, sessions }: AccessCheck,
): Promise<HttpResponse> {
  const isSecure = services.settings.get('weir.http.security.protocol') === 'SSL'
  return json({
    listen: services.settings.get('weir.http.listen'),
    scheme: isSecure ? 'https' : 'http',
    code: passwords.isUsed ? null : sessions.newCode(),
  })
}
