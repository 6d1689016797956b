// What the objects and lists of the v3 API have in common: a kind, their own address, and links.

import type { RestCall } from '../endpoint.ts'
import { type JsonSchema, list, object, orNull, text } from '../json-schemas.ts'
import { notFound } from '../rest-error.ts'

export const LINK = object({ related: text })

export interface Resource {
  readonly kind: string
  /** Below /v3/clusters/{cluster_id}, encoded. */
  readonly path: string
  readonly members: Readonly<Record<string, unknown>>
}

function clusterUrl({ baseUrl, path }: RestCall): string {
  return `${baseUrl}/v3/clusters/${encodeURIComponent(path('cluster_id'))}`
}

export function link(call: RestCall, path: string): { readonly related: string } {
  return { related: `${clusterUrl(call)}${path}` }
}

export function resource(call: RestCall, { kind, path, members }: Resource) {
  const metadata = { self: `${clusterUrl(call)}${path}`, resource_name: null }
  return { kind, metadata, cluster_id: call.path('cluster_id'), ...members }
}

export function listed(call: RestCall, kind: string, data: readonly unknown[]) {
  const metadata = { self: `${call.baseUrl}${call.request.path}`, next: null }
  return { kind, metadata, data }
}

export function resourceSchema(members: Readonly<Record<string, JsonSchema>>): JsonSchema {
  const metadata = object({ self: text, resource_name: orNull(text) })
  return object({ kind: text, metadata, cluster_id: text, ...members })
}

export function listSchema(items: JsonSchema): JsonSchema {
  return object({
    kind: text,
    metadata: object({ self: text, next: orNull(text) }),
    data: list(items),
  })
}

/** Throws RestError if the path names another cluster. */
export async function checkCluster({ user, path }: RestCall): Promise<void> {
  const { cluster } = user
  if (cluster.clusterId === null) await cluster.refreshMetadata([])
  const wanted = path('cluster_id')
  if (cluster.clusterId === wanted) return
  throw notFound(`cluster '${wanted}' was not found: this cluster's id is '${cluster.clusterId}'`)
}
