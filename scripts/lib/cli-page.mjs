// Makes docs/reference/cli.md from the tree of commands and the definitions that `--help` shows.
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../prepare.mjs'
import { built, generatedNote, prose, table, wrap } from './markdown.mjs'

const { COMMAND_TREE } = await built('cli', 'parsing/command-tree')
const { bootstrapOption } = await built('cli', 'options')
const { startEntry } = await built('weir', 'start-entry')

const INTRO = `# Commands

${generatedNote('the definitions of the commands')}

\`weir COMMAND --help\` shows the same text. A command exits with code 0 on success, 1 on failure, and 2 for a wrong
command line. \`source <(weir completion bash)\` turns on completion, and works for \`zsh\` and \`fish\`, too.`

function optionRow([name, option]) {
  const flags = [...[option.alias ?? []].flat(), name]
    .map(each => `\`${each.length === 1 ? '-' : '--'}${each}\``)
    .join(', ')
  const choices = option.choices?.map(choice => `\`${choice}\``).join(', ')
  const meaning =
    prose(option.describe ?? '') + (choices === undefined ? '' : `. Values: ${choices}`)
  const value = option.defaultDescription ?? (option.default === false ? '' : option.default)
  return [flags, meaning, prose(String(value ?? ''))]
}

function optionTable(options) {
  const rows = options.filter(([, option]) => !option.hidden).map(optionRow)
  return rows.length === 0 ? [] : [table(['Option', 'Meaning', 'Default'], rows)]
}

function exampleBlock(examples) {
  const lines = examples.map(([line, text]) => `# ${text}\n${line.replaceAll('$0', 'weir')}`)
  return lines.length === 0 ? [] : [`\`\`\`sh\n${lines.join('\n')}\n\`\`\``]
}

const nameOf = node => node.usage.split(' ')[0]

async function sectionsOf(node, parent) {
  const heading = `${parent === 'weir' ? '##' : '###'} ${parent} ${nameOf(node)}`
  const head = [heading, wrap(`${prose(node.describe)}.`)]
  if (node.children !== undefined) {
    const children = node.children.map(child => sectionsOf(child, `${parent} ${nameOf(node)}`))
    return [...head, ...(await Promise.all(children)).flat()]
  }
  const { positionals, options, examples, epilogue } = await node.load()
  const own = Object.entries(options).filter(([name, option]) => bootstrapOption[name] !== option)
  const connects = options.bootstrap === bootstrapOption.bootstrap
  const argumentRows = Object.entries(positionals).map(([name, { describe }]) => [
    `\`${name}\``,
    prose(describe ?? ''),
  ])
  return [
    ...head,
    `Usage: \`${parent} ${node.usage}\``,
    ...(connects ? ['This command also takes the [connection options](#connection-options).'] : []),
    ...(argumentRows.length === 0 ? [] : [table(['Argument', 'Meaning'], argumentRows)]),
    ...optionTable(own),
    ...exampleBlock(examples),
    ...(epilogue === undefined ? [] : [epilogueText(epilogue)]),
  ]
}

/** An epilogue with indented lines is a table that its author has aligned. */
function epilogueText(epilogue) {
  if (/^ /m.test(epilogue)) return `\`\`\`text\n${epilogue}\n\`\`\``
  return epilogue
    .split('\n\n')
    .map(paragraph => wrap(prose(paragraph)))
    .join('\n\n')
}

function kafkaTools() {
  const names = readdirSync(join(ROOT, 'packages', 'weir', 'bin', 'kafka'))
    .filter(name => /^kafka-[\w-]+$/.test(name))
    .sort()
  return [
    "## Kafka's tools",
    wrap(`These scripts take the options of Apache Kafka's scripts and need no JVM. Each also exists with the ending
\`.sh\`. They are in \`bin/kafka\` of the installed package, and in \`packages/weir/bin/kafka\` of a clone.`),
    wrap(names.map(name => `\`${name}\``).join(', ')),
  ]
}

export async function cliPage() {
  const nodes = [startEntry(''), ...COMMAND_TREE]
  const index = nodes.map(node => [
    `[\`weir ${nameOf(node)}\`](#weir-${nameOf(node)})`,
    prose(node.describe),
  ])
  const sections = await Promise.all(nodes.map(node => sectionsOf(node, 'weir')))
  const parts = [
    INTRO,
    table(['Command', 'Purpose'], index),
    '## Connection options',
    'Every command that connects to a cluster takes these options.',
    ...optionTable(Object.entries(bootstrapOption)),
    ...sections.flat(),
    ...kafkaTools(),
  ]
  return `${parts.join('\n\n')}\n`
}
