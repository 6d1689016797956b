// Whether the files that the documentation names exist: a name is the end of a path below the
// repository, with or without `packages/` and `src/` (`broker/partition/partition.ts`, `log.ts`,
// `{topic,config}-control.ts`). Names of what others add are no names of files: `<api>.ts`.
// Links with their anchors, and pages that the code names, have to exist as well. Lines of prose
// have at most 120 columns, the index lists every page, and a guide names no source file.
import { execFileSync } from 'node:child_process'
import { lstatSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { MAX_COLUMNS } from './lib/markdown.mjs'
import { ROOT } from './prepare.mjs'

/** In examples of how to name a file, and programs that a reader is told to write. */
const EXAMPLES = /^(?:x\.|kebab-case\.|src\/definitions\/NAME\.)|^[\w-]+\.mjs$/

const NAME = /(?<![\w<>/.-])[\w.@*{][\w./@*{},-]*\.(?:ts|mjs)\b/g

const files = execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard'], {
  cwd: ROOT,
  encoding: 'utf8',
})
  .split('\n')
  .filter(path => path !== '')

function short(path) {
  return path.replace(/^packages\//, '').replaceAll(/\bsrc\//g, '')
}

const known = files.map(path => `/${short(path)}`)

/** `a-{b,c}.ts` is two names. */
function expand(name) {
  const [whole, choices] = /\{([^}]*)\}/.exec(name) ?? []
  if (whole === undefined) return [name]
  return choices.split(',').flatMap(choice => expand(name.replace(whole, choice)))
}

function exists(name) {
  const end = `/${short(name)}`
  if (!end.includes('*')) return known.some(path => path.endsWith(end))
  const escaped = end.replaceAll(/[.+^$()|[\]\\]/g, '\\$&').replaceAll('*', '[^/]*')
  const pattern = new RegExp(`${escaped}$`)
  return known.some(path => pattern.test(path))
}

/** `file.ts: name` promises that the file has the name. */
const MEMBER = /`(?<file>[\w.@*{][\w./@*{},-]*\.ts): (?<member>#?\w+)`/g

function hasMember(file, member) {
  const end = `/${short(file)}`
  const pattern = new RegExp(`(?<![\\w#])${member}(?!\\w)`)
  return files.some(
    (path, index) =>
      known[index].endsWith(end) && pattern.test(readFileSync(join(ROOT, path), 'utf8')),
  )
}

let problemCount = 0
// A symbolic link keeps the released path of a page that has moved.
const pages = files.filter(
  path =>
    path.endsWith('.md') &&
    !path.includes('testdata/') &&
    !lstatSync(join(ROOT, path)).isSymbolicLink(),
)
for (const doc of pages) {
  for (const [at, line] of readFileSync(join(ROOT, doc), 'utf8').split('\n').entries()) {
    const names = [...line.matchAll(NAME)].flatMap(([name]) => expand(name))
    const missing = names.filter(name => !EXAMPLES.test(name) && !exists(name))
    for (const { groups } of line.matchAll(MEMBER)) {
      if (!hasMember(groups.file, groups.member)) missing.push(`${groups.member} in ${groups.file}`)
    }
    problemCount += missing.length
    for (const name of missing) console.error(`${doc}:${at + 1}: there is no ${name}`)
  }
}

function report(place, problem) {
  problemCount++
  console.error(`${place}: ${problem}`)
}

/** The lines of a page, with those of code blocks emptied. */
function proseLines(page) {
  let isCode = false
  return readFileSync(join(ROOT, page), 'utf8')
    .split('\n')
    .map(line => {
      const isFence = /^ *```/.test(line)
      if (isFence) isCode = !isCode
      return isCode || isFence ? '' : line
    })
}

/** The anchors of a page, as GitHub makes them from its headings. */
function anchorsOf(page) {
  return proseLines(page)
    .filter(line => /^#+ /.test(line))
    .map(line =>
      line
        .replace(/^#+ /, '')
        .toLowerCase()
        .replaceAll(/[^\w\- ]/g, '')
        .replaceAll(' ', '-'),
    )
}

function checkLinks(page, line, place) {
  for (const [, path, anchor] of line.matchAll(/\]\((?!\w+:)([^)#]*)(?:#([^)]+))?\)/g)) {
    const target = path === '' ? page : join(dirname(page), path)
    if (!files.some(each => each === target || each.startsWith(`${target}/`))) {
      report(place, `there is no ${target}`)
    } else if (anchor !== undefined && !anchorsOf(target).includes(anchor)) {
      report(place, `there is no ${target}#${anchor}`)
    }
  }
}

/** Table rows, headings, comments and indented code cannot be wrapped. */
const UNWRAPPABLE = /^(?: *[|#]| *<!--| {4})/
/** The benchmark writes the performance page, with its descriptions of runs on one line each. */
const isWrapped = page => page !== 'docs/reference/performance.md'
const SOURCE_FILE = /\b[\w-]+\.ts\b|\bpackages\/[\w-]+\/src\b/

for (const page of pages) {
  for (const [index, line] of proseLines(page).entries()) {
    const place = `${page}:${index + 1}`
    checkLinks(page, line, place)
    if (
      isWrapped(page) &&
      line.length > MAX_COLUMNS &&
      !UNWRAPPABLE.test(line) &&
      line.trim().includes(' ')
    ) {
      report(place, `the line has ${line.length} columns; wrap prose at ${MAX_COLUMNS}`)
    }
    if (page.startsWith('docs/guides/') && SOURCE_FILE.test(line)) {
      report(place, 'a guide must not name a source file')
    }
  }
}

const index = readFileSync(join(ROOT, 'docs', 'README.md'), 'utf8')
for (const page of pages.filter(path => /^docs\/\w+\/[^/]+$/.test(path))) {
  if (!index.includes(`(${page.slice('docs/'.length)})`))
    report('docs/README.md', `it lacks ${page}`)
}

const isText = path =>
  /\.(?:md|ts|mjs|json|ya?ml)$|^\.ci\/run$/.test(path) && !/testdata|dist/.test(path)
for (const file of files.filter(isText)) {
  const text = readFileSync(join(ROOT, file), 'utf8')
  for (const [page] of text.matchAll(/\bdocs\/[\w/-]+\.md\b/g)) {
    if (!files.includes(page)) report(file, `there is no ${page}`)
  }
}
if (problemCount > 0) process.exitCode = 1
