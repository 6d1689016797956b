// /docs: the endpoints with examples that can be pasted into a shell. One page without scripts, which asks no
// other host for anything.

import type { HttpResponse } from '@weir/core'
import type { EndpointRow, EndpointTable } from './endpoint.ts'

const STYLE = `:root{color-scheme:light dark}
body{font:15px/1.5 system-ui,sans-serif;max-width:60rem;margin:2rem auto;padding:0 1rem}
h1{font-size:1.6rem}h2{margin-top:2.5rem}
section{border-top:1px solid #8885;padding:.8rem 0}
h3{font:600 .95rem ui-monospace,monospace;margin:0;overflow-wrap:anywhere}
b{display:inline-block;min-width:4.5rem}p{margin:.3rem 0}
pre{background:#8882;padding:.7rem;border-radius:.3rem;overflow-x:auto;margin:.5rem 0 0;font-size:.85rem}`

const HEADERS = {
  'content-security-policy':
    "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'referrer-policy': 'no-referrer',
  'x-frame-options': 'DENY',
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
}

export function docsResponse(
  table: EndpointTable,
  baseUrl: string,
  clusterId: string,
): HttpResponse {
  const page = new DocsPage(baseUrl, clusterId)
  return {
    status: 200,
    contentType: 'text/html; charset=utf-8',
    headers: HEADERS,
    body: page.html(Object.entries(table)),
  }
}

/** Names for the examples. */
const NAMES: Readonly<Record<string, string>> = {
  topic_name: 'orders',
  partition_id: '0',
  broker_id: '1',
  consumer_group_id: 'billing',
  group_name: 'readers',
  instance: 'reader',
  name: 'retention.ms',
}

class DocsPage {
  readonly #baseUrl: string
  readonly #clusterId: string

  constructor(baseUrl: string, clusterId: string) {
    this.#baseUrl = baseUrl
    this.#clusterId = clusterId
  }

  html(rows: readonly (readonly [string, EndpointRow])[]): string {
    const isThird = ([pattern]: readonly [string, EndpointRow]) => pattern.includes(' /v3/')
    const sections = (some: typeof rows) =>
      some.map(([pattern, row]) => this.#section(pattern, row)).join('\n')
    return `<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>Weir REST API</title><style>${STYLE}</style></head><body>
<h1>Weir REST API</h1>
<p>Records, topics and consumer groups over HTTP, compatible with Confluent's REST proxy. Tools can read
<a href="/openapi.json">/openapi.json</a>. If the brokers require authentication, add <code>-u NAME:PASSWORD</code>. A request has the permissions of that user.</p>
<h2>Version 3</h2>
<p><code>CLUSTER</code> stands for the <code>cluster_id</code> that the first request returns.</p>
${sections(rows.filter(isThird))}
<h2>Version 2, and consuming</h2>
${sections(rows.filter(row => !isThird(row)))}
</body></html>
`
  }

  #section(pattern: string, row: EndpointRow): string {
    const [method = '', path = ''] = pattern.split(' ')
    return `<section><h3><b>${method}</b>${escaped(path)}</h3>
<p>${escaped(row.summary)}.</p><pre>${escaped(this.#example(method, path, row))}</pre></section>`
  }

  #example(method: string, path: string, { body, responseTypes }: EndpointRow): string {
    const filled = path.replace(/\{(\w+)\}/g, (_, name: string) =>
      name === 'cluster_id' ? this.#clusterId : (NAMES[name] ?? name),
    )
    const type = body?.types?.[0] ?? 'application/json'
    const hasExample = body?.example !== undefined
    return [
      'curl',
      ...(method === 'GET' || (method === 'POST' && hasExample) ? [] : [`-X ${method}`]),
      ...(path.endsWith('/records') && responseTypes !== undefined
        ? [`-H 'accept: application/vnd.kafka.json.v2+json'`]
        : []),
      ...(hasExample ? [`-H 'content-type: ${type}'`, `-d '${JSON.stringify(body.example)}'`] : []),
      `'${this.#baseUrl}${filled}'`,
    ].join(' ')
  }
}

function escaped(text: string): string {
  return text
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;')
}
