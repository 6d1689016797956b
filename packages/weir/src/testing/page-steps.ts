// Reads the steps of a Markdown page: its commands, the files that it tells the reader to save, and
// the output that it shows. "Writing a guide" in docs/internals/style.md explains the notation.

export type Attributes = ReadonlyMap<string, string>

/** A `text output` block. `start` and `end` are the range of its content in the page's lines. */
export interface ShownOutput {
  readonly text: string
  readonly attributes: Attributes
  readonly indent: string
  readonly start: number
  readonly end: number
}

export interface Step {
  /** The line of the page at which the step begins, counted from 1. */
  readonly line: number
  /** A shell script, or the content of the file that the attribute `file` names. */
  readonly text: string
  readonly attributes: Attributes
  output: ShownOutput | null
}

const FENCE = /^(?<indent> *)```(?<language>\w*)(?<rest>.*)$/
const HIDDEN_STEP = /^ *<!-- test\b(?<rest>[^:]*?)(?:: (?<command>.*))? -->$/
const ATTRIBUTE = /([\w-]+)(?:=(?:"([^"]*)"|(\S+)))?/g
const KNOWN_ATTRIBUTES = new Set(
  'background eventually exact expect fails file needs output run skip stop until'.split(' '),
)
/** A block in one of these languages has to be saved as a file, or say why it is not. */
const PROGRAM_LANGUAGES = new Set(['js', 'ts', 'java', 'python', 'go'])

function readAttributes(text: string, line: number): Attributes {
  const attributes = new Map<string, string>()
  for (const [, name = '', quoted, plain] of text.matchAll(ATTRIBUTE)) {
    if (!KNOWN_ATTRIBUTES.has(name)) throw new Error(`line ${line}: unknown attribute '${name}'`)
    attributes.set(name, quoted ?? plain ?? '')
  }
  return attributes
}

export function readSteps(lines: readonly string[]): Step[] {
  const steps: Step[] = []
  for (let index = 0; index < lines.length; index++) {
    const line = index + 1
    const hidden = HIDDEN_STEP.exec(lines[index] ?? '')?.groups
    if (hidden !== undefined) {
      const attributes = readAttributes(hidden['rest'] ?? '', line)
      steps.push({ line, text: hidden['command'] ?? '', attributes, output: null })
    }
    const fence = FENCE.exec(lines[index] ?? '')?.groups
    if (fence === undefined) continue
    const { indent = '', language = '', rest = '' } = fence
    const start = index + 1
    const end = lines.indexOf(`${indent}\`\`\``, start)
    if (end < 0) throw new Error(`line ${line}: the block does not end`)
    index = end
    const text = lines
      .slice(start, end)
      .map(each => each.slice(indent.length))
      .join('\n')
    const attributes = readAttributes(rest, line)
    if (attributes.has('output')) {
      const step = steps.at(-1)
      if (step === undefined) throw new Error(`line ${line}: output without a command`)
      step.output = { text, attributes, indent, start, end }
    } else if (language === 'sh' || attributes.has('file')) {
      steps.push({ line, text, attributes, output: null })
    } else if (language === '' || (PROGRAM_LANGUAGES.has(language) && attributes.size === 0)) {
      throw new Error(`line ${line}: the block needs a language, and a program 'file' or 'skip'`)
    }
  }
  return steps
}

/** Whether `actual` has what the page pins of an output. Most outputs are shown and not pinned. */
export function isExpected({ text, attributes }: ShownOutput, actual: string): boolean {
  if (attributes.has('exact')) return actual === text
  const pattern = new RegExp(attributes.get('expect') ?? '', 's')
  return pattern.test(actual)
}

/** The lines of the page with the given outputs in place of those that it shows. */
export function withOutputs(
  lines: readonly string[],
  outputs: ReadonlyMap<ShownOutput, string>,
): string[] {
  const result = [...lines]
  for (const [{ start, end, indent }, text] of [...outputs].reverse()) {
    const indented = text.split('\n').map(line => (line === '' ? '' : indent + line))
    result.splice(start, end - start, ...indented)
  }
  return result
}
