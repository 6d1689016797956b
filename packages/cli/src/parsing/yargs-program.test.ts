import t from 'tap'
import { resolvePath } from '../cli.ts'
import { COMMAND_TREE } from './command-tree.ts'
import { parseWithYargs } from './yargs-program.ts'

async function parse(line: string) {
  const words = line.split(' ')
  const path = resolvePath(COMMAND_TREE, words)
  const command = await path.at(-1)?.load?.()
  const options = { tree: COMMAND_TREE, path, command, version: '1', columns: 80 }
  return await parseWithYargs(words, options)
}

t.test('names and values arrive as they were typed', async t => {
  const cases: Record<string, Record<string, unknown>> = {
    'topics create a -- -b --json': { topics: ['a', '-b', '--json'] },
    'topics create - help': { topics: ['-', 'help'] },
    'topics create --if-not-exists true': { topics: ['true'] },
    'topics create -c x=1 007 -p3': { topics: ['007'], config: ['x=1'], partitions: 3 },
    'topics create a -p=3': { partitions: 3 },
    'topics list -blocalhost:9092': { bootstrap: 'localhost:9092' },
    'topics list --json false': { json: false },
    'produce -k a help': { topic: 'help', key: 'a' },
    'produce a -qkabc -Hb=2 -zgzip': { quiet: true, key: 'abc', header: ['b=2'] },
    'produce a -K=': { 'key-separator': '=' },
    'consume a --no-commit --from -5 -en5': { commit: false, from: '-5', exit: true, max: 5 },
    'groups reset-offsets g --shift -5': { shift: -5 },
  }
  for (const [line, expected] of Object.entries(cases)) {
    const parsed = await parse(line)
    const args = parsed.kind === 'command' ? parsed.args : {}
    const found = Object.keys(expected).map(name => [name, args[name]])
    t.strictSame(Object.fromEntries(found), expected, line)
  }
})

t.test('help is a request for help where it cannot be a name', async t => {
  for (const line of ['topics help', 'topics list help', 'produce a help']) {
    t.match(await parse(line), { kind: 'text', text: /Options:/ }, line)
  }
})
