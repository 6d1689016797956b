// Makes docs/reference/limits.md from the settings that are limits and from the constants that are tagged in the source:
//
//   /** @limit AREA | What is limited | UNIT | What happens past the limit. */
//   export const MAX_X = 16 * 1024
//
// UNIT is `bytes`, `ms` or a plural noun. A value that is not a product of numbers is read from the built module.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { ROOT } from '../prepare.mjs'
import { generatedNote } from './markdown.mjs'

/** The areas in the order of the page, each with its settings that are limits. */
const SETTINGS_BY_AREA = {
  'Kafka protocol': [
    'socket.request.max.bytes',
    'sasl.server.max.receive.size',
    'queued.max.request.bytes',
    'max.connections',
    'max.connections.per.ip',
    'max.connection.creation.rate',
    'connections.max.idle.ms',
    'fetch.max.bytes',
    'max.incremental.fetch.session.cache.slots',
    'max.request.partition.size.limit',
    'transaction.max.timeout.ms',
  ],
  Topics: [
    'message.max.bytes',
    'max.decompressed.message.bytes',
    'log.message.timestamp.before.max.ms',
    'log.message.timestamp.after.max.ms',
    'log.cleaner.dedupe.buffer.size',
    'weir.dedup.memory.bytes',
    'weir.tail.memory.bytes',
  ],
  Groups: [
    'offset.metadata.max.bytes',
    'group.max.size',
    'group.consumer.max.size',
    'group.streams.max.size',
    'group.max.session.timeout.ms',
  ],
  Queues: [
    'group.share.max.size',
    'group.share.max.share.sessions',
    'group.share.delivery.count.limit',
    'group.share.partition.max.record.locks',
    'weir.share.max.in.flight',
    'weir.share.fair.max.in.flight',
    'weir.share.pending.max',
  ],
  HTTP: ['weir.http.max.connections'],
  'REST Proxy': [],
  'Schema registry': [],
  Console: [],
  'Command line': [],
}

const INTRO = `# Limits

${generatedNote('the constants and settings in the code')}

Each area lists its fixed limits and then the [settings](config.md) that are limits, with their defaults.

Some limits are a share of the JavaScript heap, which \`NODE_OPTIONS=--max-old-space-size=MB\` sets. A request that
would pass one is refused, and the node logs a warning with the limit in bytes. State that is already stored always
loads, even if it exceeds the limit.
`

const TAGGED = /@limit\s+([\s\S]*?)\*\/\s*(?:(?:export )?const (\w+)(?:: number)? =\s+(.+))?/g
const PRODUCT = /^[\d_]+( \* [\d_]+)*$/
const SCALES = {
  bytes: { GiB: 1024 ** 3, MiB: 1024 ** 2, KiB: 1024 },
  ms: { h: 3_600_000, min: 60_000, s: 1000 },
}
/** The defaults by which Kafka's settings say that there is no limit. */
const UNLIMITED = ['2147483647', '9223372036854775807']

function amount(value, unit) {
  const scale = Object.entries(SCALES[unit] ?? {}).find(([, size]) => value % size === 0)
  const [name, size] = value > 0 && scale !== undefined ? scale : [unit, 1]
  return `${(value / size).toLocaleString('en-US')} ${name}`.replace(' %', '%').trim()
}

/** The paths of the source files, below packages/. */
function sourceFiles() {
  return readdirSync(join(ROOT, 'packages'))
    .flatMap(name =>
      readdirSync(join(ROOT, 'packages', name, 'src'), { recursive: true }).map(file =>
        join(name, 'src', file),
      ),
    )
    .filter(path => path.endsWith('.ts') && !path.endsWith('.test.ts'))
    .sort()
}

async function constantValue(path, name, expression) {
  if (PRODUCT.test(expression)) {
    const factors = expression.replaceAll('_', '').split(' * ')
    return factors.reduce((product, factor) => product * Number(factor), 1)
  }
  const built = join(ROOT, 'packages', path.replace('src', 'dist').replace(/\.ts$/, '.js'))
  return (await import(pathToFileURL(built).href))[name]
}

async function fixedLimits(problems) {
  const limits = []
  for (const path of sourceFiles()) {
    const source = readFileSync(join(ROOT, 'packages', path), 'utf8')
    for (const [, tag, name, expression] of source.matchAll(TAGGED)) {
      const cells = tag.replaceAll(/\s*\n\s*\*?\s*/g, ' ').split(' | ')
      const [area, what, unit, beyond] = cells.map(cell => cell.trim())
      const value = name === undefined ? undefined : await constantValue(path, name, expression)
      if (cells.length !== 4 || !(area in SETTINGS_BY_AREA)) {
        problems.push(`${path}: the @limit of ${name} needs a known area and three more cells`)
      } else if (typeof value !== 'number') {
        problems.push(`${path}: the @limit "${what}" is not followed by an exported number`)
      } else {
        limits.push({ area, line: `| ${what} | ${amount(value, unit)} | ${beyond} |` })
      }
    }
  }
  return limits
}

function settingLine({ key, defaultText, unit, doc }) {
  const isUnlimited = defaultText === null || UNLIMITED.includes(defaultText)
  return `| \`${key}\` | ${isUnlimited ? 'no limit' : amount(Number(defaultText), unit ?? '')} | ${doc} |`
}

const table = (head, lines) =>
  lines.length === 0 ? [] : [head, '| --- | --- | --- |', ...lines, '']

/** `settingRows` are the rows of all settings. Faulty tags and unknown settings are added to `problems`. */
export async function limitsPage(settingRows, problems) {
  const limits = await fixedLimits(problems)
  const sections = Object.entries(SETTINGS_BY_AREA).flatMap(([area, keys]) => {
    const settingLines = keys.flatMap(key => {
      const row = settingRows.find(each => each.key === key && each.support === 'supported')
      if (row === undefined) problems.push(`the limit ${key} is not a supported setting`)
      return row === undefined ? [] : [settingLine(row)]
    })
    const fixedLines = limits.filter(limit => limit.area === area).map(limit => limit.line)
    return [
      `## ${area}\n`,
      ...table('| what is limited | limit | past the limit |', fixedLines),
      ...table('| setting | default | meaning |', settingLines),
    ]
  })
  return [INTRO, ...sections].join('\n')
}
