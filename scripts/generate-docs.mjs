// Generates the reference under docs/reference from the code: commands, settings, APIs, metrics,
// limits, HTTP routes, and the tables of differences from Kafka. It also renews the measured figures.
// With --check it only reports whether the pages are up to date, whether every supported setting is
// read somewhere, and whether handlers and routes match their descriptions (exit code 1 if not).
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { limitsPage } from './lib/limits-page.mjs'
import { built, generatedNote, pageWithRegions, table, wrap } from './lib/markdown.mjs'
import { consoleRoutes, registryRoutes, restRoutes } from './lib/route-tables.mjs'
import { prepare, ROOT } from './prepare.mjs'

if (!process.argv.includes('--no-build')) await prepare()
const { pagesWithFigures } = await import('../benchmarks/harness/pages.mjs')
const { allGroupRows, allTopicRows, BROKER_AREAS } = await built('settings', 'index')
const { LATENCY_BOUNDS_SECONDS, METRIC_AREAS } = await built('core', 'metrics/index')
const { API_ROWS } = await built('broker', 'handlers/api-table')
// This module imports built code, so it is loaded after the build.
const { cliPage } = await import('./lib/cli-page.mjs')

const problems = []

const INTRO = `# Settings

${generatedNote('the tables in packages/settings')}

Settings have Kafka's names, types and defaults, so an existing \`server.properties\` works. Where Weir's default differs,
the table also gives Kafka's. Settings that begin with \`weir.\` exist only in Weir.
[Running a node](node.md#where-settings-come-from) lists the sources of settings and their precedence.

The column "change" says whether a setting can change without a restart: **no**, for one **broker**, or for **all**
brokers at once.
`

const CHANGE = { 'read-only': 'no', 'per-broker': 'broker', 'cluster-wide': 'all' }

function text(value) {
  if (value === null) return '-'
  return value === '' ? '(empty)' : `\`${value.replaceAll('|', '\\|')}\``
}

function range(row) {
  if (row.oneOf !== undefined) return row.oneOf.join(', ')
  if (row.min === undefined && row.max === undefined) return ''
  return `${row.min ?? ''}..${row.max ?? ''}`
}

function kind(row) {
  const parts = [row.unit === undefined ? row.type : `${row.type}, ${row.unit}`, range(row)]
  return parts.filter(part => part !== '').join('; ')
}

function usedTable(rows, isTopic) {
  const lines = [
    `| setting | type and range | default | ${isTopic ? 'broker setting' : 'change'} | meaning |`,
    '| --- | --- | --- | --- | --- |',
  ]
  for (const row of rows) {
    const from = isTopic
      ? (row.brokerKeys ?? []).map(key => `\`${key}\``).join(', ')
      : CHANGE[row.update]
    const kafka = row.kafkaDefault === undefined ? '' : ` (Kafka: ${text(row.kafkaDefault)})`
    const cells = [`\`${row.key}\``, kind(row), text(row.defaultText) + kafka, from, row.doc]
    lines.push(`| ${cells.join(' | ')} |`)
  }
  return lines.join('\n')
}

function unusedTable(rows) {
  const lines = ['| setting | default | meaning | reason |', '| --- | --- | --- | --- |']
  for (const row of rows) {
    lines.push(`| \`${row.key}\` | ${text(row.defaultText)} | ${row.doc} | ${row.reason} |`)
  }
  return lines.join('\n')
}

function section(title, rows, isTopic = false) {
  const of = support => rows.filter(row => row.support === support)
  const parts = [`### ${title}`]
  if (of('supported').length > 0) parts.push(usedTable(of('supported'), isTopic))
  if (of('refused').length > 0) {
    parts.push(
      'The node refuses any value other than the default for these settings:',
      unusedTable(of('refused')),
    )
  }
  if (of('accepted').length > 0) {
    parts.push(
      'The node accepts these settings with a warning, and they have no effect:',
      unusedTable(of('accepted')),
    )
  }
  return parts.join('\n\n')
}

const configPage = [
  INTRO,
  '## Broker settings\n',
  ...Object.entries(BROKER_AREAS).map(([title, rows]) => `${section(title, rows)}\n`),
  '## Topic and group settings\n',
  `${section('Topics', [...allTopicRows()], true)}\n`,
  `${section('Groups', [...allGroupRows()], true)}\n`,
].join('\n')

/** The source of all packages but the tables themselves. */
function allSource(folder) {
  return readdirSync(folder, { withFileTypes: true })
    .flatMap(entry => {
      const path = join(folder, entry.name)
      if (entry.isDirectory()) {
        const isSource = !['dist', 'node_modules', 'testdata', 'tables'].includes(entry.name)
        return isSource ? [allSource(path)] : []
      }
      const isCode = entry.name.endsWith('.ts') && !entry.name.endsWith('.test.ts')
      return isCode ? [readFileSync(path, 'utf8')] : []
    })
    .join('\n')
}

/** Bounds of group settings: group-settings.ts puts their names together. */
const GROUP_BOUND = /^group\.(consumer|share|streams)\.(min|max)\./

/** Broker settings that are called supported although nothing reads them. */
function unreadSettings() {
  const source = allSource(join(ROOT, 'packages'))
  const inherited = [...allTopicRows(), ...allGroupRows()].flatMap(row => row.brokerKeys ?? [])
  return Object.values(BROKER_AREAS)
    .flat()
    .filter(row => row.support === 'supported' && !inherited.includes(row.key))
    .filter(row => !source.includes(`'${row.key}'`) && !GROUP_BOUND.test(row.key))
    .map(row => row.key)
}

const APIS_INTRO = `# Kafka APIs

${generatedNote('the table of APIs and the comments of their handlers')}

A node serves these APIs, with the version ranges of Apache Kafka 4.4.0. Broker listeners are for clients, and the
controller listener is for other nodes. A broker forwards the APIs that are marked *forwarded* to the active controller.

The response to ApiVersions lists the same APIs. If a client sends any other request, the node logs it and closes the
connection. [Compatibility](compatibility.md) lists the differences from Kafka that concern no single API.
`

/** The comment at the top of each handler: its lines, joined by paragraph. */
function handlerComments() {
  const folder = join(ROOT, 'packages', 'broker', 'src', 'handlers')
  return readdirSync(folder, { recursive: true })
    .filter(name => name.endsWith('.ts') && !name.endsWith('.test.ts'))
    .map(name => {
      const lines = readFileSync(join(folder, name), 'utf8').split('\n')
      const end = lines.findIndex(line => !line.startsWith('//'))
      const paragraphs = lines.slice(0, end).map(line => line.replace(/^\/\/ ?/, ''))
      return paragraphs.join('\n').split('\n\n')[0]
    })
}

/**
 * What a handler's comment says about an API after "Difference from Kafka:". A handler of several
 * APIs can describe one of them with "Difference from Kafka in NAME:".
 */
function differenceOf(name, comment) {
  const [, ...parts] = comment.split(/^Differences? from Kafka/m)
  const part = [` in ${name}: `, ': ']
    .map(start => parts.find(each => each.startsWith(start))?.slice(start.length))
    .find(each => each !== undefined)
  return part
    ?.trim()
    .replaceAll('\n', ' ')
    .replace(/^./, letter => letter.toUpperCase())
}

function apiCells(row, comments) {
  const { name } = row.definition
  const pattern = new RegExp(`\\b${name}(?: \\([^)]*\\))?, versions? (\\d+)(?:-(\\d+))?`)
  const comment = comments.find(text => pattern.test(text)) ?? ''
  const [, min, max = min] = pattern.exec(comment) ?? []
  if (Number(min) !== row.minVersion || Number(max) !== row.maxVersion) {
    const range = `${row.minVersion}-${row.maxVersion}`
    problems.push(`the handler of ${name} does not say that it answers versions ${range}`)
  }
  const difference = differenceOf(name, comment)
  if (difference === undefined) {
    problems.push(`the handler of ${name} does not say where it differs from Kafka`)
  }
  const versions = `${row.advertisedMinVersion}-${row.maxVersion}`
  const listeners = row.listeners.join(', ') + (row.definition.isOfController ? ', forwarded' : '')
  return [String(row.definition.key), name, versions, listeners, difference ?? '']
}

const comments = handlerComments()
const apis = API_ROWS.filter(row => !row.isPrivate).map(row => apiCells(row, comments))
const API_HEADS = ['Key', 'API', 'Versions', 'Listeners', 'Differences from Kafka']
const apisPage = `${APIS_INTRO}\n${table(API_HEADS, apis)}\n`

const allSettings = [...Object.values(BROKER_AREAS).flat(), ...allTopicRows(), ...allGroupRows()]

function compatibilityRegions() {
  const differing = apis.filter(cells => !cells[4].startsWith('None known'))
  const otherDefaults = allSettings.filter(row => row.kafkaDefault !== undefined)
  const refused = allSettings.filter(row => row.support === 'refused')
  return {
    apis: table(
      ['API', 'Difference'],
      differing.map(cells => [cells[1], cells[4]]),
    ),
    defaults: table(
      ['Setting', 'Weir', 'Kafka'],
      otherDefaults.map(row => [`\`${row.key}\``, text(row.defaultText), text(row.kafkaDefault)]),
    ),
    'refused settings': wrap(refused.map(row => `\`${row.key}\``).join(', ')),
  }
}

const METRICS_INTRO = `# Metrics and health checks

${generatedNote('the table in packages/core/src/metrics')}

A node serves these paths on its [HTTP port](http.md). They accept only GET and HEAD, and need no password, although
metrics contain the names of topics and groups. [Monitor a cluster](../guides/monitoring.md) suggests alerts.

| Path | Response |
| --- | --- |
| \`/metrics\` | All metrics in Prometheus text format, except those that are marked "on request". |
| \`/metrics?partitions=1\` | The same, with the series of every partition, which may be many. |
| \`/metrics?area=NAME\` | One area: process, requests, cluster, topics, replication, groups or transactions. |
| \`/healthz\` | Status 200 while the process is alive. |
| \`/readyz\` | Status 200 while the broker is registered and not fenced or, on a node that is only a controller, while the quorum has a leader. Otherwise, and during the start, status 503 with the reason. |

Latency histograms have buckets that double from ${LATENCY_BOUNDS_SECONDS[0] * 1e6} microseconds to ${LATENCY_BOUNDS_SECONDS.at(-1).toFixed(1)} seconds. Topics beyond the first 500 are
counted together as \`(others)\`, and groups beyond the first 1,000 have no lag metrics. \`config/grafana/weir.json\` is a
dashboard for these metrics.
`

function metricLine({ name, kind, labels, isOnRequest, help }) {
  const shown = labels.map(label => `\`${label}\``).join(', ')
  return `| \`${name}\` | ${kind}${isOnRequest ? ', on request' : ''} | ${shown} | ${help} |`
}

function metricsPage() {
  const areas = Object.entries(METRIC_AREAS).flatMap(([title, rows]) => [
    `## ${title}\n`,
    '| metric | kind | labels | meaning |',
    '| --- | --- | --- | --- |',
    ...rows.map(metricLine),
    '',
  ])
  return [METRICS_INTRO, ...areas].join('\n')
}

const regionsByPage = {
  'docs/reference/compatibility.md': compatibilityRegions(),
  'docs/reference/console-api.md': { routes: consoleRoutes(problems) },
  'docs/reference/rest.md': { routes: await restRoutes() },
  'docs/reference/schema-registry.md': { routes: registryRoutes(problems) },
}
const pages = {
  'docs/reference/cli.md': await cliPage(),
  'docs/reference/config.md': configPage,
  'docs/reference/apis.md': apisPage,
  'docs/reference/metrics.md': metricsPage(),
  'docs/reference/limits.md': await limitsPage(allSettings, problems),
  ...Object.fromEntries(
    Object.entries(regionsByPage).map(([page, regions]) => [page, pageWithRegions(page, regions)]),
  ),
  ...pagesWithFigures(),
}
for (const key of unreadSettings()) {
  problems.push(`the setting ${key} is called supported, but nothing reads it`)
}
for (const [name, page] of Object.entries(pages)) {
  const file = join(ROOT, name)
  if (existsSync(file) && readFileSync(file, 'utf8') === page) continue
  if (process.argv.includes('--check')) {
    problems.push(`${name} is not up to date: run node scripts/generate-docs.mjs`)
  } else {
    writeFileSync(file, page)
    console.log(`wrote ${name}`)
  }
}
for (const problem of problems) console.error(problem)
if (problems.length > 0) process.exitCode = 1
