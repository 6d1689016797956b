// Makes the tables of HTTP routes for the reference. The routes of the REST API carry their own
// summaries. Those of the console and the registry are described here, and a route without a
// description, or a description without a route, is a problem.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../prepare.mjs'
import { built, prose, table } from './markdown.mjs'

const RECORD = 'topics/{topic}/{partition}/{offset}'
const CONSOLE = {
  'GET me': 'Returns the current user and what that user may do. It needs no login.',
  'GET events': 'Streams changes of the responses that `of` names. See [Events](#events).',
  'GET overview': 'Returns the state of the cluster and its current problems.',
  'GET throughput':
    'Returns the bytes per second in and out during the last `rangeMs`, up to 24 hours.',
  'GET nodes': 'Lists the nodes with their disks and replicas.',
  'GET topics': 'Lists the topics. With `names=1`, it returns only their names.',
  'POST topics': 'Creates a topic.',
  'GET topics/{topic}': 'Describes a topic with its partitions and settings.',
  'PATCH topics/{topic}': 'Changes a topic.',
  'DELETE topics/{topic}': 'Deletes a topic.',
  'POST topics/{topic}/purge': 'Deletes records of a topic.',
  'GET topics/{topic}/records': 'Reads, searches or exports records. See [Records](#records).',
  'POST topics/{topic}/records': 'Produces records.',
  'GET groups': 'Lists the groups with their lag. With `names=1`, it returns only their names.',
  'GET groups/{group}': 'Describes a group with its members, offsets and lag.',
  'GET groups/{group}/history': "Returns a group's lag during the last `rangeMs`, up to 24 hours.",
  'POST groups/{group}/offsets': "Resets a group's offsets, at once or when its members have left.",
  'DELETE groups/{group}/offsets': 'Cancels an offset reset that is waiting.',
  'GET queues': 'Lists the share groups with their record counts.',
  'GET queues/{group}': 'Describes a share group with its next records and largest tenants.',
  'PATCH queues/{group}': 'Pauses or resumes a share group.',
  'GET dead-letters': 'Lists the dead-letter topics.',
  'GET dead-letters/{topic}': 'Describes the dead-letter records of a topic, by reason.',
  'POST redrives': 'Starts sending dead-letter records back.',
  'GET redrives/{id}': 'Returns the progress of a redrive.',
  'DELETE redrives/{id}': 'Stops a redrive.',
  'GET schemas': 'Lists the subjects of the schema registry.',
  'GET schemas/{subject}': 'Describes a subject with its versions.',
  'GET clients': 'Lists the connected clients, or with `topic` those of one topic.',
  'GET access': 'Lists users, ACLs and quotas.',
  'GET access/why':
    'Explains an authorization decision. It takes `user`, `operation`, `type`, `name` and `from`.',
  'GET changes': 'Lists the changes that were made through the console.',
  'POST changes/{id}/undo': 'Undoes a change.',
  [`GET ${RECORD}`]: 'Returns one record.',
  [`GET ${RECORD}/value`]: "Downloads the bytes of a record's value.",
  [`GET ${RECORD}/life`]: "Returns a record's timeline: its producer, replicas and consumers.",
  'GET search': 'Searches the recent records of all topics for the text in `q`.',
}

const VERSION = '/subjects/{subject}/versions/{version}'
const REGISTRY = {
  'GET /': 'Returns an empty object.',
  'GET /v1/metadata/id': 'Returns the cluster id.',
  'GET /v1/metadata/version': 'Returns the version of the node.',
  'POST /associations': 'Associates subjects with a resource, such as a topic.',
  'GET /associations/resources/{namespace}/{name}': 'Lists the associations of a resource.',
  'DELETE /associations/resources/{id}': 'Deletes the associations of a resource.',
  'GET /schemas': 'Lists schemas.',
  'GET /schemas/types': 'Lists the supported formats.',
  'GET /schemas/ids/{id}': 'Returns the schema with an id.',
  'GET /schemas/ids/{id}/schema': 'Returns only the text of that schema.',
  'GET /schemas/ids/{id}/subjects': 'Lists the subjects that use a schema.',
  'GET /schemas/ids/{id}/versions': 'Lists the subjects and versions that use a schema.',
  'GET /schemas/guids/{guid}': 'Returns the schema with a GUID.',
  'GET /schemas/guids/{guid}/ids': 'Lists the ids of that schema.',
  ...settingRoutes('config', 'configuration'),
  ...settingRoutes('mode', 'mode'),
  'GET /contexts': 'Lists the contexts.',
  'DELETE /contexts/{context}': 'Deletes an empty context.',
  'GET /subjects': 'Lists the subjects.',
  'POST /subjects/{subject}': 'Looks up a schema in a subject.',
  'DELETE /subjects/{subject}': 'Deletes a subject, with `permanent=true` permanently.',
  'GET /subjects/{subject}/metadata': 'Returns the latest version with the given metadata.',
  'GET /subjects/{subject}/versions': 'Lists the versions of a subject.',
  'POST /subjects/{subject}/versions': 'Registers a schema.',
  [`GET ${VERSION}`]: 'Returns a version, which may be `latest`.',
  [`DELETE ${VERSION}`]: 'Deletes a version, with `permanent=true` permanently.',
  [`GET ${VERSION}/schema`]: 'Returns only the text of a version.',
  [`GET ${VERSION}/referencedby`]: 'Lists the ids of the schemas that refer to a version.',
  'POST /compatibility/subjects/{subject}/versions':
    'Checks a schema against the versions that the compatibility level requires.',
  [`POST /compatibility${VERSION}`]: 'Checks a schema against one version.',
}

function settingRoutes(path, name) {
  const verbs = Object.entries({ GET: 'Returns', PUT: 'Sets', DELETE: 'Resets' })
  return Object.fromEntries([
    ...verbs.map(([method, verb]) => [`${method} /${path}`, `${verb} the global ${name}.`]),
    ...verbs.map(([method, verb]) => [
      `${method} /${path}/{subject}`,
      `${verb} the ${name} of a subject.`,
    ]),
  ])
}

function filesIn(folder, pattern) {
  return readdirSync(join(ROOT, folder), { recursive: true })
    .filter(name => pattern.test(name))
    .sort()
}

/** The keys of the route tables in the source, such as 'GET /subjects'. */
function routesIn(folder, pattern) {
  return filesIn(folder, pattern)
    .map(name => readFileSync(join(ROOT, folder, name), 'utf8'))
    .flatMap(text => [...text.matchAll(/^ +'((?:GET|POST|PUT|PATCH|DELETE) \S+)':/gm)])
    .map(([, route]) => route)
}

function routeTable(rows, prefix = '') {
  const cells = rows.map(([route, text]) => {
    const [method, path] = route.split(' ')
    return [method, `\`${prefix}${path}\``, text]
  })
  return table(['Method', 'Path', 'Description'], cells)
}

function described(routes, descriptions, problems) {
  for (const route of routes.filter(each => !(each in descriptions))) {
    problems.push(`the route '${route}' needs a description in scripts/lib/route-tables.mjs`)
  }
  for (const route of Object.keys(descriptions).filter(each => !routes.includes(each))) {
    problems.push(`scripts/lib/route-tables.mjs describes '${route}', which is not a route`)
  }
  return Object.entries(descriptions)
}

export function consoleRoutes(problems) {
  const routes = routesIn('packages/console-api/src', /^routes\.ts$/)
  // Only other nodes may call the routes below node/.
  const forUsers = routes.filter(route => !route.includes(' node/'))
  return routeTable(described(forUsers, CONSOLE, problems), '/api/')
}

export function registryRoutes(problems) {
  const routes = routesIn('packages/gateway/src/registry', /(-endpoints|registry-site)\.ts$/)
  return routeTable(described(routes, REGISTRY, problems))
}

export async function restRoutes() {
  const rows = []
  for (const name of filesIn('packages/gateway/src/rest', /-endpoints\.ts$/)) {
    const module = await built('gateway', `rest/${name.replace(/\.ts$/, '')}`)
    const tables = Object.entries(module).filter(([key]) => key.endsWith('_ENDPOINTS'))
    for (const [route, { summary }] of tables.flatMap(([, each]) => Object.entries(each))) {
      rows.push([route, `${prose(summary)}.`])
    }
  }
  return routeTable(rows)
}
