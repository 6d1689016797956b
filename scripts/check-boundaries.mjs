// Who may import whom (docs/internals/architecture.md): each package lists only the packages that its row
// allows, imports only what it lists, and its TypeScript references say the same. What code inside a
// package may touch (clock, disk, network ...) is checked by Biome: see the overrides in biome.json.
// Inside a package that has a row in FOLDERS, imports point down that row only, and the packages of
// SMALL_FOLDERS keep their folders small.
import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join, relative, sep } from 'node:path'
import { ROOT } from './prepare.mjs'

const ALLOWED = {
  core: [],
  settings: ['core'],
  protocol: ['core'],
  raft: ['core'],
  security: ['core'],
  schemas: ['core'],
  log: ['core', 'protocol'],
  filter: ['protocol'],
  controller: ['core', 'settings', 'protocol', 'security'],
  groups: ['core', 'protocol'],
  transactions: ['core', 'protocol'],
  shares: ['core', 'protocol'],
  client: ['core', 'protocol', 'security'],
  quorum: ['core', 'raft', 'log', 'protocol', 'client'],
  broker: [
    'core',
    'settings',
    'protocol',
    'log',
    'quorum',
    'controller',
    'groups',
    'client',
    'security',
    'transactions',
    'shares',
  ],
  gateway: ['core', 'protocol', 'settings', 'client', 'schemas'],
  'console-api': [
    'core',
    'settings',
    'protocol',
    'security',
    'log',
    'filter',
    'controller',
    'groups',
    'client',
    'broker',
    'gateway',
    'schemas',
  ],
  // The pages of the web console speak only HTTP: they import the types of its responses and no code.
  console: ['console-api'],
  bench: ['core', 'protocol', 'client'],
  cli: ['core', 'settings', 'protocol', 'client', 'log', 'quorum', 'bench', 'schemas'],
  'kafka-tools': ['core', 'settings', 'protocol', 'security', 'client', 'log', 'quorum', 'cli'],
  weir: [
    'core',
    'settings',
    'security',
    'client',
    'broker',
    'gateway',
    'console-api',
    'cli',
    'kafka-tools',
  ],
  sim: [
    'core',
    'settings',
    'protocol',
    'log',
    'raft',
    'controller',
    'groups',
    'client',
    'quorum',
    'broker',
    'security',
    'transactions',
    'shares',
  ],
}

/** The folders and files of a package's src, from top to bottom: each imports only what stands below it. */
const FOLDERS = {
  cli: [
    'testing',
    'index.ts',
    'toolkit.ts',
    'cli.ts',
    'describe-failure.ts',
    'parsing',
    'commands',
    'command.ts',
    'doctor',
    'queues',
    'reassign',
    'registry',
    'lookups',
    'connection',
    'options.ts',
    'output',
    'values',
    'io',
    'errors.ts',
  ],
  'console-api': [
    'index.ts',
    'console-site.ts',
    'web-console.ts',
    'console-api.ts',
    'routes.ts',
    'overview',
    'timeline',
    'queues',
    'dead-letters',
    'groups',
    'topics',
    'changes',
    'records',
    'schemas',
    'access',
    'login',
    'call',
    'types.ts',
  ],
  gateway: ['index.ts', 'inspect.ts', 'gateway.ts', 'rest', 'registry', 'access', 'http'],
  'kafka-tools': [
    'main.ts',
    'run-class.ts',
    'storage',
    'groups',
    'topics',
    'cluster',
    'records',
    'security',
    'tool-table.ts',
    'tool.ts',
    'java-errors.ts',
    'parsing',
  ],
  log: [
    'testing',
    'index.ts',
    'internals.ts',
    'inspect',
    'store',
    'compaction',
    'recovery',
    'partition-log',
    'segment',
    'producers',
    'files',
    'log-types.ts',
  ],
  broker: [
    'testing',
    'index.ts',
    'internals.ts',
    'inspect.ts',
    'main.ts',
    'metrics',
    'node',
    'faults',
    'handlers',
    'queues',
    'coordinator',
    'peers',
    'quorum',
    'controller-client',
    'login',
    'server',
    'access',
    'metadata',
    'replication',
    'partition',
    'limits',
  ],
}

const SMALL_FOLDERS = ['broker', 'cli', 'kafka-tools', 'console-api']
/** Tests do not count. */
const MAX_SOURCES = 25

/** In these packages not even imports of types form a circle. Biome finds circles of code in all. */
const WITHOUT_CIRCLES = ['console-api']

/** The only entry through which a package may import another one. */
const ENTRIES = {
  'console-api': { broker: '/inspect', gateway: '/inspect' },
  console: { 'console-api': '/types' },
}

const PACKAGE_IMPORT = /(?:from|import\(|import) ?'@weir\/([a-z-]+)([^']*)'/g
const RELATIVE_IMPORT = /(?:from|import\(|import) ?'(\.\.?\/[^']*)'/g
const problems = []

function sourceFiles(directory) {
  return readdirSync(directory, { withFileTypes: true }).flatMap(entry => {
    const path = join(directory, entry.name)
    if (entry.isDirectory()) return sourceFiles(path)
    return /\.tsx?$/.test(entry.name) ? [path] : []
  })
}

/** Tests are left out: they may set up whatever they need. */
function sourcesOf(name) {
  return sourceFiles(join(ROOT, 'packages', name, 'src')).filter(each => !each.endsWith('.test.ts'))
}

function importsOf(file) {
  return [...readFileSync(file, 'utf8').matchAll(RELATIVE_IMPORT)].map(([, path]) => path)
}

function checkPackage(name) {
  const allowed = ALLOWED[name]
  if (allowed === undefined) {
    problems.push(`packages/${name}: has no row in scripts/check-boundaries.mjs`)
    return
  }
  const folder = join(ROOT, 'packages', name)
  const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
  const listed = Object.keys(manifest.dependencies ?? {})
    .filter(dependency => dependency.startsWith('@weir/'))
    .map(dependency => dependency.slice('@weir/'.length))
  for (const dependency of listed) {
    if (!allowed.includes(dependency))
      problems.push(`packages/${name}/package.json: may not depend on @weir/${dependency}`)
  }
  const config = JSON.parse(readFileSync(join(folder, 'tsconfig.json'), 'utf8'))
  const references = (config.references ?? []).map(each => each.path.replace('../', ''))
  if ([...references].sort().join() !== [...listed].sort().join())
    problems.push(`packages/${name}/tsconfig.json: its references differ from its dependencies`)
  for (const file of sourceFiles(join(folder, 'src'))) {
    const text = readFileSync(file, 'utf8')
    for (const [, imported, entry] of text.matchAll(PACKAGE_IMPORT)) {
      const only = ENTRIES[name]?.[imported] ?? entry
      if (entry !== only)
        problems.push(`${relative(ROOT, file)}: may only import @weir/${imported}${only}`)
      if (imported !== name && !listed.includes(imported))
        problems.push(`${file.slice(ROOT.length + 1)}: imports @weir/${imported}, not listed`)
    }
    for (const [, path] of text.matchAll(RELATIVE_IMPORT)) {
      if (join(file, '..', path).startsWith(join(folder, 'src'))) continue
      problems.push(`${file.slice(ROOT.length + 1)}: '${path}' leaves its package`)
    }
  }
}

function checkFolders(name) {
  const order = FOLDERS[name]
  const source = join(ROOT, 'packages', name, 'src')
  const levelOf = path => order.indexOf(relative(source, path).split(sep)[0])
  for (const file of sourcesOf(name)) {
    const level = levelOf(file)
    const shown = file.slice(ROOT.length + 1)
    if (level < 0) problems.push(`${shown}: stands nowhere in FOLDERS of check-boundaries.mjs`)
    for (const path of importsOf(file)) {
      if (levelOf(join(file, '..', path)) < level)
        problems.push(`${shown}: '${path}' stands above it (FOLDERS in check-boundaries.mjs)`)
    }
  }
}

function checkSizes(name) {
  const counts = new Map()
  for (const folder of sourcesOf(name).map(dirname))
    counts.set(folder, (counts.get(folder) ?? 0) + 1)
  for (const [folder, count] of counts) {
    if (count > MAX_SOURCES)
      problems.push(`${relative(ROOT, folder)}: has ${count} sources, more than ${MAX_SOURCES}`)
  }
}

function checkCircles(name) {
  const done = new Set()
  const visit = (file, importers) => {
    if (importers.includes(file)) {
      const circle = [...importers.slice(importers.indexOf(file)), file]
      problems.push(`a circle of imports: ${circle.map(each => relative(ROOT, each)).join(' -> ')}`)
    } else if (!done.has(file)) {
      for (const path of importsOf(file)) visit(join(file, '..', path), [...importers, file])
      done.add(file)
    }
  }
  for (const file of sourcesOf(name)) visit(file, [])
}

for (const name of readdirSync(join(ROOT, 'packages'))) checkPackage(name)
for (const name of Object.keys(FOLDERS)) checkFolders(name)
for (const name of SMALL_FOLDERS) checkSizes(name)
for (const name of WITHOUT_CIRCLES) checkCircles(name)
for (const problem of problems) console.error(problem)
if (problems.length > 0) process.exit(1)
